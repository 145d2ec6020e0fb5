import { type CallTable, NEVER, NONE, pointInGap, pointOf, PointOrder, type ValueNumbers } from '../call-table.ts';
import { assignOpenTakes, barriersOf, itemIntervals, lastBarrierBefore } from './collection-items.ts';
import type { FastOutcome } from './fast-checker.ts';

/**
 * Checks a bag's linearizability in O(n log n), provided that no item is added twice. Each item must be added before it
 * is taken, and a take that found nothing must overlap an instant at which the bag could have been empty.
 */
export function checkBag(calls: CallTable, values: ValueNumbers): FastOutcome {
  const collected = itemIntervals(calls, values);
  if ('kind' in collected) return collected;
  const items = assignOpenTakes(collected, calls);
  const barriers = barriersOf(items, calls);
  if ('kind' in barriers) return barriers;
  const order = new PointOrder(2 * items.count + items.empties.length);
  items.empties.forEach((row, i) => order.place(row, pointInGap(barriers.gaps[i]!)));
  for (let item = 0; item < items.count; item++) {
    const isTaken = items.takeRows[item] !== NONE && items.takeCalls[item] !== NEVER;
    const end = isTaken ? Math.max(items.insertCalls[item]!, items.takeCalls[item]!) : NEVER;
    // Adds the item as late as possible: after the last instant at which the bag was empty.
    const barrier = lastBarrierBefore(barriers.sorted, end);
    const added = Math.max(pointOf(items.insertCalls[item]!), barrier < 0 ? 0 : pointInGap(barrier));
    order.place(items.insertRows[item]!, added);
    if (isTaken) order.place(items.takeRows[item]!, pointOf(end));
  }
  return { kind: 'linearizable', order: order.finish() };
}
