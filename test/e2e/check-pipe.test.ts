import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { linesOf } from '../helpers/check-content.ts';
import { runCliHere } from '../helpers/run-cli-here.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

/** Checks input from a pipe, which can be read only once. */
async function checkPiped(content: string, ...flags: readonly string[]): ReturnType<typeof runCliHere> {
  const pipe = join(temporaryFolder(), 'pipe');
  execFileSync('mkfifo', [pipe]);
  const [result] = await Promise.all([runCliHere('check', pipe, ...flags), writeFile(pipe, content)]);
  return { ...result, err: result.err.replace(pipe, 'pipe') };
}

test('a stale read in a history from a pipe is found', async () => {
  const stale = linesOf('0 invoke write 1', '0 ok write 1', '0 invoke read', '0 ok read');
  expect((await checkPiped(stale, '--spec', 'register')).code).toBe(1);
});

test.each([
  ['registers', '["w","x",1]', '["w","x",2]'],
  ['registers with repeated values', '["w","x",1]', '["w","x",1]'],
  ['lists', '["append","x",1]', '["append","x",2]'],
])('transactions on %s are recognized without a second read', async (_, ...writes) => {
  const steps = [...writes, '["r","x",null]'];
  const stale = linesOf(...steps.flatMap((step) => [`0 invoke txn [${step}]`, `0 ok txn [${step}]`]));
  const { code, out } = await checkPiped(stale, '--isolation', 'strict-serializable');
  expect(code).toBe(1);
  expect(out).toContain('violated (3 transactions');
});

test('an invalid value is reported by operation, since its line would require a second read', async () => {
  const { code, err } = await checkPiped(linesOf('0 invoke read', '1 invoke cas 3'), '--spec', 'cas-register');
  expect({ code, err }).toEqual({
    code: 254,
    err: 'capcheck: pipe, operation 1, field "value": invalid value 3: cas takes a pair [old, new] (spec cas-register)\n',
  });
});

test('a line that is not an operation is reported with its number', async () => {
  const { err } = await checkPiped(`${linesOf('0 invoke read')}[1]\n`, '--spec', 'register');
  expect(err).toMatch(/^capcheck: pipe, line 2: \[ 1 \] is not an operation/);
});

test('a timestamp violation is explained without a second read', async () => {
  const stamped = (type: string, list: string): string =>
    `{"process":0,"type":"${type}","f":"txn","value":[["r","x",${list}]],"readTimestamp":20}\n`;
  const appended = linesOf('0 invoke txn [["append","x",1]]').trimEnd();
  const committed = appended.replace('"invoke"', '"ok"').replace(/}$/, ',"commitTimestamp":10}');
  const content = `${appended}\n${committed}\n${stamped('invoke', 'null')}${stamped('ok', '[]')}`;
  const question = ['--workload', 'list-append', '--isolation', 'serializable', '--assume', 'timestamps'];
  const { code, out } = await checkPiped(content, ...question);
  expect(code).toBe(1);
  expect(out).toContain('missing-commit: ');
});
