import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { checkContent, linesOf } from '../../../helpers/check-content.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../../fixtures/histories/${name}`, import.meta.url));

interface Reported {
  readonly verdict: string;
  readonly reason?: string;
  readonly hints?: readonly string[];
  readonly anomalies?: readonly {
    readonly kind: string;
    readonly message: string;
    readonly operations: readonly number[];
  }[];
}

/** The verdict of the first check on a file. */
async function checkFile(file: string, ...flags: readonly string[]): Promise<Reported> {
  const { out, err } = await runCliHere('check', file, ...flags, '--json');
  if (out === '') throw new Error(err);
  const { results } = JSON.parse(out) as { results: { guarantees: { verdict: Reported }[] }[] };
  return results[0]!.guarantees[0]!.verdict;
}

test.each<readonly [file: string, flags: string, verdict: string, kind: string | undefined]>([
  ['all-failed.jsonl', '--spec register', 'vacuous', undefined],
  ['writes-only.jsonl', '--spec register', 'vacuous', undefined],
  ['aborted.jsonl', '--spec register', 'violated', 'aborted-read'],
  ['set-lacks-an-item.jsonl', '--spec set', 'violated', 'lost-item'],
  ['string-process.jsonl', '--spec register', 'violated', 'thin-air-read'],
  ['goes-on-after-info.jsonl', '--spec register', 'violated', 'stale-read'],
  [
    'home-made-log.jsonl',
    '--spec register --independent --map ts=time,client=process,event=type,op=f --rename call=invoke,return=ok',
    'violated',
    'stale-read',
  ],
  ['porcupine-operations.json', '--spec register --initial 0 --rename put=write,get=read', 'violated', 'stale-read'],
  ['porcupine-operations.json', '--spec key-value --initial 0', 'violated', 'stale-read'],
  ['pretty-printed.json', '--spec register', 'violated', 'stale-read'],
  ['maelstrom-console.log', '--spec register', 'violated', 'stale-read'],
  ['stale-read.test.jepsen', '--spec register', 'violated', 'stale-read'],
  ['seeded-with-zero.jsonl', '--isolation serializable', 'violated', 'thin-air'],
  ['seeded-with-zero.jsonl', '--isolation serializable --workload rw-register --initial 0', 'holds', undefined],
  ['seeded-with-zero.jsonl', '--isolation serializable --initial {"x":0,"y":0}', 'holds', undefined],
  ['write-skew.jsonl', '--isolation serializable --workload rw-register', 'violated', 'G2-item'],
  ['write-skew.jsonl', '--isolation snapshot-isolation', 'holds', undefined],
  ['plume-long-fork.txt', '--isolation snapshot-isolation', 'violated', 'G-nonadjacent'],
  ['plume-long-fork.txt', '--isolation psi', 'holds', undefined],
  ['dbcop-write-skew.json', '--isolation serializable', 'violated', 'G2-item'],
  ['dbcop-write-skew.json', '--isolation PL-SI', 'holds', undefined],
  ['dbcop-write-skew.bincode', '--isolation serializable', 'violated', 'G2-item'],
  ['dbcop-write-skew.bincode', '--isolation snapshot-isolation', 'holds', undefined],
  ['etcd-robustness.json', '--isolation strict-serializable', 'holds', undefined],
  ['etcd-robustness-stale.json', '--isolation strict-serializable', 'violated', 'G-single-realtime'],
  ['queue-drain-lost-item.edn', '--spec fifo-queue', 'violated', 'empty-read'],
  ['queue-drain-lost-item.edn', '--workload total-queue', 'violated', 'lost'],
  ['gossip-broadcast.edn', '--workload set-full', 'holds', undefined],
  ['set-lacks-an-item.jsonl', '--workload set-full --last-reads-final', 'violated', 'lost'],
])('%s %s: %s', async (file, flags, verdict, kind) => {
  const reported = await checkFile(fixture(file), ...flags.split(' '));
  expect(reported.verdict).toBe(verdict);
  expect(reported.anomalies?.[0]?.kind).toBe(kind);
});

test('suggests that a single value that was never written may be the initial one', async () => {
  const { hints } = await checkFile(fixture('seeded-with-zero.jsonl'), '--isolation', 'serializable');
  expect(hints).toEqual([expect.stringContaining('--initial 0')]);
});

test('a grow-only set is decided immediately, whatever the outcome of its additions', async () => {
  const add = (item: number, outcome: string): string[] => [
    `${item} invoke add ${item}`,
    `${item} ${outcome} add ${item}`,
  ];
  const items = Array.from({ length: 2000 }, (_, item) => item);
  const lines = [
    ...items.flatMap((item) => add(item, 'ok')),
    ...items.slice(0, 8).flatMap((item) => add(2000 + item, 'info')),
  ];
  const read = (found: readonly number[]): string =>
    linesOf(...lines, '9 invoke read', `9 ok read ${JSON.stringify(found)}`);
  expect(await checkContent('h.jsonl', read([...items, 2003]), '--spec', 'set')).toMatchObject({ code: 0 });
  expect(await checkContent('h.jsonl', read(items.slice(1)), '--spec', 'set')).toMatchObject({ code: 1 });
});

test('reports unrecognized fields, with the option that maps them', async () => {
  const { code, err } = await runCliHere('check', fixture('home-made-log.jsonl'), '--spec', 'register');
  expect(code).toBe(254);
  expect(err).toContain('needs flags that say what its fields mean. It has ts, client, event, op, key');
});

test("a run's directory resolves to the history in it", async () => {
  const folder = join(temporaryFolder(), 'latest');
  mkdirSync(folder);
  cpSync(fixture('stale-read.test.jepsen'), join(folder, 'test.jepsen'));
  // A file that a crashed run created but never wrote.
  writeFileSync(join(folder, 'history.edn'), '');
  const { code, out } = await runCliHere('check', folder, '--spec', 'register');
  expect(code).toBe(1);
  expect(out).toContain(join(folder, 'test.jepsen'));
});

test('detects concatenated logs, and sorts them on request', async () => {
  const line = (time: number, process: number, type: string, f: string, value: unknown): string =>
    `${JSON.stringify({ time, process, type, f, value })}\n`;
  const writer = Array.from({ length: 8 }, (_, i) => [
    line(i * 100, 0, 'invoke', 'write', i),
    line(i * 100 + 50, 0, 'ok', 'write', i),
  ]);
  const reader = Array.from({ length: 8 }, (_, i) => [
    line(i * 100 + 60, 1, 'invoke', 'read', null),
    line(i * 100 + 90, 1, 'ok', 'read', i),
  ]);
  const content = [...writer, ...reader].flat().join('');
  const { code, out } = await checkContent('h.jsonl', content, '--spec', 'register');
  expect([code, out]).toEqual([2, expect.stringContaining('To go by the times, add --sort')]);
  expect(await checkContent('h.jsonl', content, '--spec', 'register', '--sort')).toMatchObject({ code: 0 });
});

test('a rebalance may rewind a subscribed consumer', async () => {
  const { out } = await runCliHere('check', fixture('kafka-subscribe-rebalance.edn'), '--workload', 'kafka');
  expect(out).toContain('record-order: holds');
});

test('fractional amounts are rejected, with a remedy', async () => {
  const { code, err } = await runCliHere('check', fixture('bank-of-fractions.jsonl'), '--workload', 'bank');
  expect(code).toBe(254);
  expect(err).toContain('use cents instead of fractions');
});

test('an operation that the workload does not declare is an error', async () => {
  await expect(checkFile(fixture('account-by-credits.jsonl'), '--workload', 'bank')).rejects.toThrow(
    'unknown operation "credit" in workload bank',
  );
});

test('the first two lines say what, how often, when, who, where and under which fault', async () => {
  const second = 1_000_000_000;
  const event = (time: number, fields: object): string => `${JSON.stringify({ time: time * second, ...fields })}\n`;
  const call = (time: number, process: number, f: string, value: unknown): string =>
    event(time, { process, type: 'invoke', f, value: f === 'read' ? null : value, node: `n${process}` }) +
    event(time, { process, type: 'ok', f, value, node: `n${process}` });
  const content = [
    call(1, 1, 'write', 1),
    event(2, { process: 'nemesis', type: 'info', f: 'start-partition', value: 'majority' }),
    call(3, 1, 'write', 2),
    ...[4, 5, 6].map((time) => call(time, time === 5 ? 2 : 3, 'read', 1)),
    event(7, { process: 'nemesis', type: 'info', f: 'stop-partition', value: null }),
    call(8, 3, 'read', 2),
  ].join('');
  const { out } = await checkContent('h.jsonl', content, '--spec', 'register');
  const [what, when] = out.split('\n');
  expect(what).toMatch(
    /h\.jsonl: stale-read: client 3's read → 1 \(operation 5\) is stale: client 1's write 2 \(operation 3\) had completed before it began$/,
  );
  expect(when).toBe(
    '  3 occurrences, the first at 4.000 s (line 7), the last at 6.000 s (line 11), by client 3 and client 2 on n3 and n2; ' +
      'active fault since 2.000 s: Partition (majority)',
  );
});

test('clients are shown by name, and no times are shown if there are none', async () => {
  const { out } = await runCliHere('check', fixture('string-process.jsonl'), '--spec', 'register');
  expect(out.split('\n')[1]).toBe('  on line 4, by client-b');
});

test('reads from a lagging replica satisfy every level that does not require real time', async () => {
  const append = (i: number): string => `[["append",${i % 50},${i}]]`;
  const state = (until: number, key: number): string =>
    JSON.stringify(Array.from({ length: until }, (_, i) => i).filter((i) => i % 50 === key));
  const lines = Array.from({ length: 1500 }, (_, i) => {
    const [a, b] = [i % 50, (i * 7) % 50];
    // The replica is a few writes behind, and goes forward.
    const seen = Math.max(0, i - 20);
    return [
      `0 invoke txn ${append(i)}`,
      `0 ok txn ${append(i)}`,
      `1 invoke txn [["r",${a},null],["r",${b},null]]`,
      `1 ok txn [["r",${a},${state(seen, a)}],["r",${b},${state(seen, b)}]]`,
    ];
  });
  for (const level of ['strong-session-serializable', 'snapshot-isolation', 'causal', 'read-atomic'])
    expect((await checkContent('h.jsonl', linesOf(...lines.flat()), '--isolation', level)).code, level).toBe(0);
});

test('the first line of each kind of violation is a sentence', async () => {
  const first = async (spec: string, ...operations: readonly string[]): Promise<string | undefined> => {
    const { out } = await checkContent('h.jsonl', linesOf(...operations), ...spec.split(' '));
    return /h\.jsonl: (.*)/.exec(out)?.[1];
  };
  const put = (item: number): string[] => [`0 invoke enqueue ${item}`, `0 ok enqueue ${item}`];
  expect(await first('--spec fifo-queue', ...put(1), ...put(2), '0 invoke dequeue', '0 ok dequeue 2')).toBe(
    "out-of-order: client 0's dequeue → 2 (operation 4) is out of order: the item from client 0's enqueue 1 (operation 0) was still ahead of it",
  );
  expect(
    await first('--spec unique-ids', '0 invoke generate', '0 ok generate 7', '1 invoke generate', '1 ok generate 7'),
  ).toBe(
    "duplicate-id: client 0's generate → 7 (operation 0) and client 1's generate → 7 (operation 2) returned the same item, which existed only once",
  );
  expect(
    await first(
      '--spec cas-register',
      '0 invoke cas [null,1]',
      '1 invoke cas [null,2]',
      '0 ok cas [null,1]',
      '1 ok cas [null,2]',
    ),
  ).toBe(
    "lost-update: client 0's cas [null,1] (operation 0) and client 1's cas [null,2] (operation 1) both replaced the same value, so one update was lost",
  );
  expect(await first('--spec mutex', '0 invoke acquire', '0 ok acquire', '1 invoke acquire', '1 ok acquire')).toBe(
    "non-linearizable: client 1's acquire (operation 2) was granted, although client 0's acquire (operation 0) still held the lock",
  );
});
