import { expect, test } from 'vitest';
import type { SerialOrderCertificate } from '../../../../src/checkers/core/verdict.ts';
import { checkIsolation } from '../../../../src/checkers/isolation/check-isolation.ts';
import { History } from '../../../../src/history/history.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import { replaySerialOrder } from '../../../helpers/isolation/replay-serial-order.ts';
import { Random } from '../../../helpers/linearizability/random.ts';

type Step = readonly unknown[];

/**
 * Transactions of a store that runs them in an order which has nothing to do with real time. Two values and deletions
 * leave each read a dozen writes that it may have seen.
 */
function shuffled(seed: number, count: number): Step[][] {
  const random = new Random(seed);
  const step = (): Step => {
    const key = random.pick(['a', 'b', 'c', 'd']);
    return random.pick([
      ['r', key],
      ['r', key],
      ['w', key, 1 + random.below(2)],
      ['delete', key],
    ]);
  };
  const asked = Array.from({ length: count }, () => Array.from({ length: 1 + random.below(3) }, step));
  const state = new Map<unknown, unknown>();
  const run = ([f, key, value]: Step): Step => {
    if (f === 'r') return [f, key, state.get(key) ?? null];
    state.set(key, value ?? null);
    return f === 'w' ? [f, key, value] : [f, key];
  };
  const results = new Map<number, Step[]>();
  const left = asked.map((_, t) => t);
  while (left.length > 0) {
    const [t] = left.splice(random.below(left.length), 1);
    results.set(t!, asked[t!]!.map(run));
  }
  return asked.map((_, t) => results.get(t)!);
}

/** Each transaction ends before the next one begins. */
function historyOf(transactions: readonly (readonly Step[])[]): History {
  const operations = transactions.flatMap((value, process): Operation[] => {
    const asked = value.map(([f, key, given]) => (f === 'r' ? [f, key] : f === 'w' ? [f, key, given] : [f, key]));
    const common = { time: 0, process, f: 'txn' };
    return [
      { ...common, index: 2 * process, type: 'invoke', value: asked },
      { ...common, index: 2 * process + 1, type: 'ok', value },
    ];
  });
  return new History(operations);
}

const checkHistory = (history: History): ReturnType<typeof checkIsolation> =>
  checkIsolation(history, { level: 'serializable', workload: 'key-value' });

test.each([1, 2, 3, 4])('forty transactions whose values repeat are decided, with an order that holds (%i)', (seed) => {
  const history = historyOf(shuffled(seed, 40));
  const verdict = checkHistory(history);
  if (verdict.verdict !== 'holds') throw new Error(verdict.verdict);
  expect(replaySerialOrder(history, (verdict.certificate as SerialOrderCertificate).operations, false)).toBeUndefined();
});

test.each([1, 2, 3, 4])(
  'write skew among forty such transactions is found, and reported without the others (%i)',
  (seed) => {
    const others = shuffled(seed, 38);
    const skew = [
      [
        ['r', 'x', null],
        ['w', 'y', 1],
      ],
      [
        ['r', 'y', null],
        ['w', 'x', 1],
      ],
    ];
    const verdict = checkHistory(historyOf([...others.slice(0, 19), skew[0]!, ...others.slice(19), skew[1]!]));
    if (verdict.verdict !== 'violated') throw new Error(verdict.verdict);
    expect(verdict.anomalies[0]).toMatchObject({ kind: 'G2-item', operations: [39, 79] });
  },
);
