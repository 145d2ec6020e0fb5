import { expect, test } from 'vitest';
import { streamDelivery } from '../../src/checkers/stream/stream-delivery.ts';
import { expectEveryOperation } from '../helpers/declared-operations.ts';
import { Random } from '../helpers/linearizability/random.ts';
import { compare, SUBJECTS, textOf } from '../helpers/messaging/compare.ts';
import { randomRun } from '../helpers/messaging/random-run.ts';
import { streamStore } from '../helpers/messaging/stores.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

// `npm run soak -- messaging` compares 100,000 histories of each workload.
test.each(SUBJECTS)('$name: the check agrees with a search of all executions, offline and online', (subject) => {
  const results: string[] = [];
  for (const seed of seeds(scaled(5_000))) {
    const { result, history } = compare(subject, seed);
    expect(['valid', 'invalid'], `seed ${seed}\n${textOf(history)}`).toContain(result);
    results.push(result);
  }
  for (const kind of ['valid', 'invalid'])
    expect(results.filter((result) => result === kind).length / results.length).toBeGreaterThan(0.15);
});

test.each(['stream', 'queue', 'payments'])('the stores have every operation of %s', (workload) => {
  const subjects = SUBJECTS.filter(({ name }) => name.startsWith(workload));
  const histories = subjects.flatMap((subject) =>
    Array.from({ length: 50 }, (_, seed) => compare(subject, seed).history),
  );
  expectEveryOperation(workload, histories);
});

test.each([false, true])('long streams with atLeastOnce %s: only a buggy store is reported', (atLeastOnce) => {
  const { check } = streamDelivery({ atLeastOnce, allowUnreadWrites: true });
  const shape = { operations: 300, clients: 8, failing: 5, unknown: 5, misreported: 0, marked: 50 };
  for (const seed of seeds(scaled(300))) {
    const random = new Random(seed);
    const verdictWith = (bugs: number): string =>
      check(randomRun(streamStore(random, bugs, atLeastOnce), shape, random)).verdict;
    expect([verdictWith(0), verdictWith(40)], `seed ${seed}`).toEqual(['holds', 'violated']);
  }
});
