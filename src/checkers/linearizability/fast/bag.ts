import { type CallTable, pointInGap, pointOf, PointOrder, type ValueNumbers } from '../call-table.ts';
import { barriersOf, itemIntervals } from './collection-items.ts';
import type { FastOutcome } from './fast-checker.ts';

/**
 * Checks a bag's linearizability in O(n log n), provided that no item is added twice. Each item must be added before it
 * is taken, and a take that found nothing must overlap an instant at which the bag could have been empty.
 *
 *     client 0   |─ add a ─|                     |─ take a ─|
 *     client 1                 |─ take null ─|
 *
 * Here the bag holds a during the whole take that found nothing, which is a violation. Had that take overlapped either
 * of the other calls, it could have gone before the add or after the take of a. The method is our own.
 */
export function checkBag(calls: CallTable, values: ValueNumbers): FastOutcome {
  const collected = itemIntervals(calls, values);
  if ('kind' in collected) return collected;
  const items = collected.withOpenTakesAssigned();
  const barriers = barriersOf(items, calls);
  if ('kind' in barriers) return barriers;
  const order = new PointOrder(2 * items.count + items.empties.length);
  for (const { row, gap } of barriers.takes) order.place(row, pointInGap(gap));
  for (let item = 0; item < items.count; item++) {
    const taken = items.earliestTakeOf(item);
    // Adds the item as late as possible: after the last instant at which the bag was empty.
    order.place(items.insertRowOf(item), Math.max(pointOf(items.insertStartOf(item)), barriers.lastPointBefore(taken)));
    if (items.isTaken(item)) order.place(items.takeRowOf(item), pointOf(taken));
  }
  return { kind: 'linearizable', order: order.finish() };
}
