import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkContent } from '../../../helpers/check-content.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

type Fields = Readonly<Record<string, unknown>>;

const lines = (...records: readonly Fields[]): string =>
  records.map((record) => `${JSON.stringify(record)}\n`).join('');

/** A read that misses a write, with the time that `timeOf` gives each of the six events. */
function staleRead(timeOf: (event: number) => unknown): string {
  const events: readonly (readonly [process: number, type: string, f: string, value: number | null])[] = [
    [0, 'invoke', 'write', 1],
    [0, 'ok', 'write', 1],
    [0, 'invoke', 'write', 2],
    [0, 'ok', 'write', 2],
    [1, 'invoke', 'read', null],
    [1, 'ok', 'read', 1],
  ];
  return lines(...events.map(([process, type, f, value], i) => ({ time: timeOf(i), process, type, f, value })));
}

const now = 1_714_731_015;

test.each<readonly [unit: string, timeOf: (event: number) => unknown]>([
  ['seconds since 1970 with a fraction', (i) => (i === 0 ? now : now + i / 2)],
  ['seconds since the start with a fraction', (i) => i / 2],
  ['milliseconds since 1970', (i) => now * 1000 + i * 500],
  ['microseconds since 1970', (i) => now * 1_000_000 + i * 500_000],
  ['a text with a zone', (i) => `2024-05-03T10:15:3${Math.floor(i / 2)}.${i % 2 === 0 ? 0 : 5}+02:00`],
  ['digits in a text', (i) => `${BigInt(now) * 1_000_000_000n + BigInt(i) * 500_000_000n}`],
])('times may be %s', async (_, timeOf) => {
  const { code, out } = await checkContent('h.jsonl', staleRead(timeOf), '--spec', 'register');
  expect(code).toBe(1);
  expect(out).toContain('at 2.500 s (line 6)');
});

test('JSON objects may follow each other on one line', async () => {
  const content = staleRead((i) => i).replaceAll('\n', '');
  expect(await checkContent('h.json', content, '--spec', 'register')).toMatchObject({ code: 1 });
});

test('older dbcop events mark their operation with a flag', async () => {
  const event = (write: boolean, value: number): Fields => ({ write, variable: 0, value, success: true });
  const session = (...events: readonly Fields[]): readonly Fields[] =>
    events.map((one) => ({ events: [one], success: true }));
  const content = JSON.stringify([session(event(true, 1)), session(event(false, 1), event(false, 0))]);
  expect(await checkContent('h.json', content, '--isolation', 'causal')).toMatchObject({ code: 1 });
});

test('read-only transactions need no workload name', async () => {
  const { code, out } = await checkContent('h.txt', 'r(1,5,1,1)\n', '--isolation', 'read-committed');
  expect(code).toBe(1);
  expect(out).toContain('thin-air: T1 (client 1) read key 1 as 5');
});

test('suggests initial values from reads of a single value', async () => {
  const read = [
    ['r', 'x', 10],
    ['r', 'y', 20],
  ];
  const content = lines(
    { process: 0, type: 'invoke', f: 'txn', value: read },
    { process: 0, type: 'ok', f: 'txn', value: read },
  );
  const { out } = await checkContent('h.jsonl', content, '--isolation', 'serializable');
  expect(out).toContain(`--initial '{"x":10,"y":20}'`);
});

test.each<readonly [style: string, f: string, value: unknown]>([
  ['the oldest nemesis of Jepsen', 'start', 'Cut off {"n4" #{"n1" "n2"}}'],
  ['a fault by its name', 'partition', 'majorities-ring'],
  ['a package of Jepsen', 'start-partition', { n4: ['n1'] }],
  ['a process that is killed', 'kill', { n4: 'killed' }],
])('the fault of %s is named', async (_, f, value) => {
  const fault = lines(
    { time: 1, process: 'nemesis', type: 'info', f, value: null },
    { time: 2, process: 'nemesis', type: 'info', f, value },
  );
  const { out } = await checkContent('h.jsonl', fault + staleRead((i) => 10 + i), '--spec', 'register');
  expect(out.split('\n')[1]).toMatch(/active fault since 0\.000 s: \w+.* \(/);
});

test.each([
  ['strict-1SR', 1],
  ['SERIALIZABLE', 1],
  ['repeatable read', 1],
  ['strong-session-PL-3', 1],
  ['Snapshot Isolation', 0],
  ['PL-2+', 254],
])('a level may be called %s', async (level, code) => {
  const skew = (process: number, read: string, write: string, seen: unknown): Fields => ({
    process,
    f: 'txn',
    value: [
      ['r', read, seen],
      ['append', write, 1],
    ],
  });
  const content = lines(
    { ...skew(0, 'x', 'y', null), type: 'invoke' },
    { ...skew(1, 'y', 'x', null), type: 'invoke' },
    { ...skew(0, 'x', 'y', []), type: 'ok' },
    { ...skew(1, 'y', 'x', []), type: 'ok' },
  );
  expect(await checkContent('h.jsonl', content, '--isolation', level)).toMatchObject({ code });
});

/** A put of etcd's robustness tests, made if the last write to the key had a revision. */
function putIf(client: number, expected: number, value: string, revision: number): Fields {
  const put = { Type: 'put-operation', Put: { Key: 'k', Value: { Value: value } } };
  const conditions = [{ Key: 'k', ExpectedRevision: expected }];
  return {
    ClientId: client,
    Input: { Type: 'txn', Txn: { Conditions: conditions, OperationsOnSuccess: [put] } },
    Call: client * 100,
    Output: { Txn: { Results: [{}] }, Revision: revision },
    Return: client * 100 + 50,
  };
}

test.each<readonly [what: string, expected: number, code: number]>([
  ['the newest one', 3, 0],
  ['one that was replaced', 2, 1],
  ['none, although the key was there', 0, 1],
])('etcd took the success branch of a revision comparison: %s', async (_, expected, code) => {
  const content = lines(putIf(1, 0, 'a', 2), putIf(2, 2, 'b', 3), putIf(3, expected, 'c', 4));
  const checked = await checkContent('h.json', content, '--isolation', 'strict-serializable');
  expect(checked).toMatchObject({ code });
});

test.each<readonly [what: string, expected: number, code: number]>([
  ['one that was replaced', 2, 0],
  ['the newest one', 3, 1],
  ['none, and the key was there', 0, 0],
])('etcd took the other branch after a comparison with a revision: %s', async (_, expected, code) => {
  const compared = putIf(3, expected, 'c', 3) as { Output: object };
  const failed = { ...compared, Output: { Txn: { Failure: true, Results: [] }, Revision: 3 } };
  const content = lines(putIf(1, 0, 'a', 2), putIf(2, 2, 'b', 3), failed);
  const checked = await checkContent('h.json', content, '--isolation', 'strict-serializable');
  expect(checked).toMatchObject({ code });
});

test('a comparison may fail although the key has the same value again', async () => {
  const compared = putIf(3, 2, 'c', 3) as { Output: object };
  const failed = { ...compared, Output: { Txn: { Failure: true, Results: [] }, Revision: 3 } };
  const content = lines(putIf(1, 0, 'a', 2), putIf(2, 2, 'a', 3), failed);
  expect(await checkContent('h.json', content, '--isolation', 'strict-serializable')).toMatchObject({ code: 0 });
});

const call = (process: number | bigint, f: string, argument: unknown, result: unknown): readonly Fields[] => [
  { process, type: 'invoke', f, value: argument },
  { process, type: 'ok', f, value: result },
];

test('each key of a workload can be an independent object', async () => {
  const added = [...call(0, 'add', ['a', 1], ['a', 1]), ...call(0, 'add', ['b', 2], ['b', 2])];
  const read = (b: readonly number[]): string =>
    lines(...added, ...call(1, 'read', ['a', null], ['a', [1]]), ...call(1, 'read', ['b', null], ['b', b]));
  const check = (content: string, ...flags: readonly string[]): ReturnType<typeof checkContent> =>
    checkContent('h.jsonl', content, '--workload', 'set-full', ...flags);
  expect(await check(read([2]), '--independent')).toMatchObject({ code: 0 });
  const { code, out } = await check(read([]), '--independent', '--last-reads-final');
  expect(code).toBe(1);
  expect(out).toMatch(/lost: Key b: .* is missing 2,/);
  expect((await check(read([2]))).err).toContain('use --independent');
});

test('integers beyond 2^53 stay distinct in the formats of isolation checkers', async () => {
  const check = (content: string): ReturnType<typeof checkContent> =>
    checkContent('h.txt', content, '--isolation', 'read-committed');
  expect(await check('w(1,9007199254740993,0,0)\nr(1,9007199254740992,1,1)\n')).toMatchObject({ code: 1 });
  expect(
    await check('w(9007199254740993,1,0,0)\nw(9007199254740992,1,0,0)\nr(9007199254740993,1,1,1)\n'),
  ).toMatchObject({ code: 0 });
});

test('clients may have numbers beyond 2^53', async () => {
  const content = lines(...call(0, 'write', 1, 1), ...call(1, 'read', null, null))
    .replaceAll('"process":0', '"process":9007199254740993')
    .replaceAll('"process":1', '"process":9007199254740995');
  const { out } = await checkContent('h.jsonl', content, '--spec', 'register');
  expect(out).toContain('by 9007199254740995');
});

test('transaction steps can be renamed', async () => {
  const content = lines(...call(0, 'txn', [['read', 'x', 5]], [['read', 'x', 5]]));
  expect((await checkContent('h.jsonl', content, '--isolation', 'serializable')).err).toContain('--rename');
  const renamed = await checkContent('h.jsonl', content, '--isolation', 'serializable', '--rename', 'read=r');
  expect(renamed).toMatchObject({ code: 1 });
});

test('a directory of runs resolves to the latest', async () => {
  const folder = temporaryFolder();
  for (const [run, seen] of [
    ['20260101T000000.000Z', 1],
    ['20260102T000000.000Z', 0],
  ] as const) {
    mkdirSync(join(folder, run));
    writeFileSync(
      join(folder, run, 'history.edn'),
      `{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value ${seen}}\n`,
    );
  }
  const { out } = await runCliHere('check', folder, '--spec', 'register');
  expect(out).toContain(join('20260102T000000.000Z', 'history.edn'));
});

test('opening balances are equivalent to a first read', async () => {
  const transfer = { from: 'a', to: 'b', amount: 5 };
  const content = (b: number): string =>
    lines(...call(0, 'transfer', transfer, transfer), ...call(1, 'read', null, { a: 5, b }));
  const check = (b: number): ReturnType<typeof checkContent> =>
    checkContent('h.jsonl', content(b), '--workload', 'bank', '--initial', '{"a":10,"b":10}');
  expect(await check(15)).toMatchObject({ code: 0 });
  expect(await check(14)).toMatchObject({ code: 1 });
});
