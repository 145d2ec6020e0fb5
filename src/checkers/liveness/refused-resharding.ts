import { groupBy } from '../../group-by.ts';
import type { History, Invocation } from '../../history/history.ts';
import { firstDisruption } from '../cluster/first-disruption.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { resultOf } from '../values.ts';
import type { Anomaly } from '../verdict.ts';

/** One possible order may be refused by chance, because transactions keep its keys in use. */
const TOLERATED_REFUSALS = 1;

/**
 * Finds a system that refuses every `split` { at } and `merge` { at }, even before the first fault. If all of them failed,
 * the tablets never changed. Then a tablet began at a key all the time or never, so that either the merges or the splits
 * at this key were possible. O(orders).
 */
export function findRefusedResharding(history: History): readonly Anomaly[] {
  const orders = history.of('split', 'merge');
  if (orders.some(({ outcome }) => outcome !== 'fail')) return [];
  const firstFault = firstDisruption(history);
  const calm = orders.filter((order) => typeof keyOf(order) === 'string' && resultOf(order).index < firstFault);
  const pairs = [...groupBy(calm, keyOf).values()].flatMap((atKey) => {
    const merges = atKey.filter(({ invoke }) => invoke.f === 'merge');
    const splits = atKey.filter(({ invoke }) => invoke.f === 'split').slice(0, merges.length);
    return splits.map((split, nth) => [split, merges[nth]!] as const);
  });
  if (pairs.length <= TOLERATED_REFUSALS) return [];
  const [split, merge] = pairs[0]!;
  return [
    {
      kind: 'refused-resharding',
      message: `Every split and merge was refused, although at least ${pairs.length} were possible before any fault, such as ${describeInvocation(split)} or else ${describeInvocation(merge)}.`,
      operations: indicesOf(...pairs.slice(0, TOLERATED_REFUSALS + 1).flat()),
    },
  ];
}

function keyOf({ invoke }: Invocation): unknown {
  const { at }: { at?: unknown } = invoke.value ?? {};
  return at;
}
