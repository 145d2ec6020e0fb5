import { describe, expect, test } from 'vitest';
import { rateText } from '../../../../../src/checkers/core/claims/claim-result.ts';
import { stableLatencies } from '../../../../../src/checkers/set-full/check-set-full.ts';
import { History } from '../../../../../src/history/history.ts';
import { type MaelstromOptions, maelstromWorkload } from '../../../../../src/services/maelstrom/workloads/catalogue.ts';
import { LATENCY_STATISTICS } from '../../../../../src/services/maelstrom/workloads/program-workload.ts';
import { scheduleOperations } from '../../../../../src/services/maelstrom/workloads/schedule.ts';
import { Random } from '../../../../../src/workloads/random.ts';
import { proxyTo, runNodes } from '../../../../helpers/maelstrom/run-nodes.ts';
import type { Step } from '../../../../helpers/maelstrom/transaction-nodes.ts';
import { operationsOf } from '../../../../helpers/operations.ts';

function operationsFor(name: string, options: MaelstromOptions = {}) {
  const random = new Random(name);
  const generator = maelstromWorkload(name, options).workload.generator(random);
  const clients = ['c1', 'c2', 'c3'].map((client) => ({ name: client }));
  return scheduleOperations(generator, random, clients, { count: 1_000, durationMicros: 20e6, concurrency: 2 });
}

test('the load fills its duration, half of it reads, and clients beyond the concurrency only read at the end', () => {
  const operations = operationsFor('broadcast');
  const load = operations.filter(({ phase }) => phase === 'chaos');
  const byClient = Map.groupBy(load, ({ client }) => client);
  expect([...byClient.keys()].sort()).toEqual(['c1', 'c2']);
  for (const own of byClient.values()) {
    const endMicros = own.at(-1)!.earliestMicros;
    expect(endMicros).toBeGreaterThan(19.5e6);
    expect(endMicros).toBeLessThan(20e6);
  }
  expect(load.filter(({ f }) => f === 'read').length / 1_000).toBeCloseTo(0.5, 1);
  expect(operations.slice(1_000).map(({ client, f }) => `${client} ${f}`)).toEqual(['c1 read', 'c2 read', 'c3 read']);
});

test('transactions keep the limits of their options, and the final ones read every key', () => {
  const operations = operationsFor('txn-list-append', { keyCount: 5, maxTxnLength: 2, maxWritesPerKey: 3 });
  const stepsIn = (phase: string) =>
    operations.filter((one) => one.phase === phase).flatMap(({ value }) => value as Step[]);
  expect(new Set(operations.map(({ value }) => (value as Step[]).length))).toEqual(new Set([1, 2]));
  const appends = Map.groupBy(
    stepsIn('chaos').filter(([f]) => f === 'append'),
    ([, key]) => key,
  );
  expect(Math.max(...[...appends.values()].map(({ length }) => length))).toBe(3);
  expect(stepsIn('final').map(([, key]) => key)).toEqual(expect.arrayContaining([...appends.keys()]));
});

test('the keys of lin-kv are integers, and those of kafka are strings', () => {
  const [first] = operationsFor('lin-kv');
  expect((first!.value as unknown[])[0]).toBeTypeOf('number');
  expect(operationsFor('kafka', { keyCount: 2 })[0]).toMatchObject({ f: 'assign', value: ['0', '1'] });
});

describe('topologies', () => {
  const neighbors = (topology: string, nodes: string) => {
    const [request] = maelstromWorkload('broadcast', { topology }).setup(nodes.split(''));
    return Object.values(request!['topology'] as Record<string, string[]>).map((list) => list.join(''));
  };

  test.each([
    // abc
    // de
    ['grid', ['db', 'eca', 'b', 'ae', 'bd']],
    ['line', ['b', 'ac', 'bd', 'ce', 'd']],
    ['total', ['bcde', 'acde', 'abde', 'abce', 'abcd']],
    ['tree', ['bc', 'ade', 'a', 'b', 'b']],
    ['tree2', ['bc', 'ade', 'a', 'b', 'b']],
    ['tree3', ['bcd', 'ae', 'a', 'a', 'b']],
    ['tree4', ['bcde', 'a', 'a', 'a', 'a']],
  ])('%s', (topology, expected) => {
    expect(neighbors(topology, 'abcde')).toEqual(expected);
    expect(neighbors(topology, 'a')).toEqual(['']);
  });
});

test('a proxy needs two messages of clients and two of servers for each operation', () => {
  const { tradeoffs } = runNodes('lin-kv', proxyTo('lin-kv'));
  expect(tradeoffs.map((measure) => `${measure.name}: ${rateText(measure)}`)).toEqual([
    'messages: 4.00 per operation',
    'client-messages: 2.00 per operation',
    'server-messages: 2.00 per operation',
  ]);
});

test('a stable latency ends when the last read that misses the element begins', () => {
  const add = (element: string) => [[0, 'invoke', 'add', element] as const, [0, 'ok', 'add', element] as const];
  const read = (...found: string[]) => [[1, 'invoke', 'read'] as const, [1, 'ok', 'read', found] as const];
  // Each entry takes 10 ms: a is acknowledged at 10 and missed at 80, b at 30 and 60, c is never missed, d is lost.
  const operations = operationsOf(
    ...add('a'),
    ...add('b'),
    ...add('d'),
    ...read('a'),
    ...read('b'),
    ...add('c'),
    ...read('a', 'b', 'c'),
  ).map((operation) => ({ ...operation, time: operation.time * 1e7 }));
  const history = new History(operations);
  expect(stableLatencies(history)).toEqual([0, 30, 70]);
  expect(LATENCY_STATISTICS.map(({ measure }) => measure(history).observed)).toEqual([30, 70, 70]);
});
