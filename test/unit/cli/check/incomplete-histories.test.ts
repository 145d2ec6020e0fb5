import { expect, test } from 'vitest';
import { CATALOGUE, workloadNamed } from '../../../../src/workloads/catalogue/catalogue.ts';
import { Random } from '../../../../src/workloads/random.ts';
import { REQUIRED_OPTIONS } from '../../../helpers/catalogue-samples.ts';
import { checkContent, linesOf, written } from '../../../helpers/check-content.ts';

const REGISTER = ['--spec', 'register'];

test.each(['ok', 'fail'])('a completion (%s) whose process has no invocation is refused', async (type) => {
  const { code, err } = await checkContent(
    'h.jsonl',
    written + linesOf('1 invoke read', `"1" ${type} read 0`),
    ...REGISTER,
  );
  expect([code, err]).toEqual([254, expect.stringMatching(/line 4.*"1" completes .* without an invocation/)]);
});

test.each([
  [[0, 1, 2, 3], undefined],
  [[1, 2, 3, 4], undefined],
  [[0, 1, 5, 9], '5'],
  [[4, 5, 6, 7], '4'],
])('the first gap in the indices %j is named', async (indices, expected) => {
  const lines = ['0 invoke write 1', '0 ok write 1', '1 invoke read', '1 ok read 1'];
  const text = lines.map((line, i) => linesOf(line).replace('{', `{"index":${indices[i]},`)).join('');
  const { out } = await checkContent('h.jsonl', text, ...REGISTER);
  expect(/a gap before (\d+)/.exec(out)?.[1]).toBe(expected);
});

test('a last line of history.txt that may be truncated is named', async () => {
  const text = '0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1';
  expect((await checkContent('history.txt', text, ...REGISTER)).out).toContain('its newline is missing');
  expect((await checkContent('history.txt', `${text}\n`, ...REGISTER)).out).not.toContain('newline');
});

test.each(['--workload', '--spec'])('%s counter reads null as 0', async (flag) => {
  const [absent, added] = [linesOf('0 invoke read', '0 ok read'), linesOf('0 invoke add 1', '0 ok add 1')];
  expect(
    (await checkContent('h.jsonl', absent + added + linesOf('0 invoke read', '0 ok read 1'), flag, 'counter')).code,
  ).toBe(0);
  expect((await checkContent('h.jsonl', added + absent, flag, 'counter')).code).toBe(1);
});

test.each([
  [7, 1],
  [8, 0],
])("Plume's transaction -1 is aborted: a read of %i exits with %i", async (value, expected) => {
  const text = `w(1,7,0,-1)\nw(1,8,0,0)\nr(1,${value},1,1)\n`;
  expect((await checkContent('h.txt', text, '--isolation', 'read-committed')).code).toBe(expected);
});

/** For workloads whose updates are checked through later reads: an update's result, from its argument and its number. */
const UPDATES: Record<string, (value: never, id: number) => unknown> = {
  ...Object.fromEntries(
    ['write', 'add', 'broadcast', 'enqueue', 'publish', 'transfer'].map((f) => [f, (value: unknown) => value]),
  ),
  send: (steps: unknown[][], id) => steps.map(([f, key, value], i) => [f, key, [10 * id + i, value]]),
  charge: (value: object) => ({ ...value, charge: JSON.stringify(value) }),
};

test.each(CATALOGUE)('$name does not pass if nothing is read back', async ({ name }) => {
  const [options, flags] = REQUIRED_OPTIONS[name] ?? [{}, []];
  const generator = workloadNamed(name, options).generator(new Random(name));
  const entries = Array.from({ length: 30 }, (_, id) => generator.next(id, 0)).flatMap(([f, value], id) => [
    { process: 0, type: 'invoke', f, value },
    {
      process: 0,
      f,
      ...(f in UPDATES ? { type: 'ok', value: UPDATES[f]!(value as never, id) } : { type: 'fail', value }),
    },
  ]);
  const text = entries.map((entry) => `${JSON.stringify(entry)}\n`).join('');
  const { code, out, err } = await checkContent('h.jsonl', text, '--workload', name, ...flags);
  expect(code, out + err).toBe(2);
});
