import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const EFFORT: Readonly<Record<string, readonly string[]>> = {
  shrink: ['--workers', '1'],
  explain: ['--futures', '2', '--rerun-steps', '3', '--workers', '1'],
};

test('from a seed to its cause, each command printed by the one before', async () => {
  const cwd = temporaryFolder();
  const first = [
    'replay',
    'dynamo',
    '--seed',
    '5',
    '--faults',
    'split-brain',
    '--variant',
    'strict-quorum',
    '--ops',
    '60',
  ];
  const printed: string[] = [];
  let words: readonly string[] = [...first, '--case', 'found case.json'];
  for (const next of ['shrink', 'explain', undefined]) {
    const effort = EFFORT[words[0]!] ?? [];
    const { code, out } = await runBuiltCli([...words, ...effort], { cwd });
    expect(code).toBe(1);
    printed.push(out);
    if (next === undefined) break;
    const [, path = ''] = new RegExp(`^${next}: npx capcheck ${next} '(.*)'$`, 'm').exec(out) ?? [];
    words = [next, path];
  }
  expect(words).toEqual(['explain', 'found case.shrunk.json']);
  expect(printed[2]).toMatch(/^Required \(the run passes without it\):\n {2}Fault 1: Partition /m);
  const again = await runBuiltCli(['replay', 'found case.shrunk.json'], { cwd });
  expect(again.out).toContain("\nexplain: npx capcheck explain 'found case.shrunk.json'\n");
  expect((await runBuiltCli(['report', '.', '--out', 'pages'], { cwd })).code).toBe(0);
  const [, page = ''] = /^report: (.*)$/m.exec(printed[2]!) ?? [];
  expect(readFileSync(resolve(cwd, page), 'utf8')).toContain('total-availability');
});
