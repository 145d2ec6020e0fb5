import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { entryFile, PROGRAMS } from '../../src/support/package-files.ts';
import { calls, jsonLinesOf } from '../helpers/calls.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

function checkInSmallHeap(lines: readonly string[], ...flags: string[]) {
  const file = join(temporaryFolder(), 'history.jsonl');
  writeFileSync(file, lines.map((line) => jsonLinesOf(calls(line))).join(''));
  const command = [fileURLToPath(entryFile(PROGRAMS.command)), 'check', file, '--spec', 'register', ...flags];
  return spawnSync(process.execPath, ['--max-old-space-size=32', ...command], { encoding: 'utf8' });
}

test('a check that fills the heap is unknown', () => {
  const lines = Array.from({ length: 4000 }, (_, i) => `write [${i}${',{}'.repeat(500)}]`);
  const { status, stdout, stderr } = checkInSmallHeap(lines, '--json');
  expect(stderr).not.toContain('GCs');
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringContaining('--max-old-space-size') as unknown,
  });
  expect(status).toBe(2);
});

test('a check that fits keeps its output and exit code', () => {
  expect(checkInSmallHeap(['write 1', 'read → 2'])).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('thin-air-read') as unknown,
  });
  expect(checkInSmallHeap(['wrote 1'])).toMatchObject({
    status: 254,
    stderr: expect.stringContaining('unknown operation') as unknown,
  });
});
