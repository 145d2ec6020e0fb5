import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const [KEY, WRITTEN, READ] = [1n, 2n, 3n].map((small) => 2n ** 60n + small);

function call(process: number, f: string, argument: bigint | null, result: bigint): string {
  const line = (type: string, value: bigint | null): string =>
    `{"process":${process},"node":"n${process}","type":"${type}","f":"${f}","value":[${KEY},${value}],"final?":${f === 'read'}}\n`;
  return line('invoke', argument) + line('ok', result);
}

test.each([
  ['--spec', 'register'],
  ['--workload', 'convergence'],
])('a history with integers beyond 2^53 has a page under %s %s', async (...check) => {
  const folder = temporaryFolder();
  const path = join(folder, 'large.jsonl');
  writeFileSync(
    path,
    call(0, 'write', WRITTEN!, WRITTEN!) + call(0, 'read', null, WRITTEN!) + call(1, 'read', null, READ!),
  );
  const { code, err } = await runCliHere('check', path, ...check, '--independent', '--out', folder);
  expect([code, err]).toEqual([1, expect.stringContaining('report: ')]);
});
