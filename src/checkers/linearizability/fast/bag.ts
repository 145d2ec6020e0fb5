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
 * Here the bag holds `a` during the whole take that found nothing, which is a violation. Had that take overlapped
 * either of the other calls, it could have gone before the add or after the take of `a`.
 *
 * Nothing else can be wrong, because a bag returns its items in any order. At an instant at which no item is certainly
 * present, each item can be already taken or not yet added, whatever the other items do. The method is our own.
 */
export function checkBag(calls: CallTable, values: ValueNumbers): FastOutcome {
  const collected = itemIntervals(calls, values);
  if ('kind' in collected) return collected;
  const items = collected.withOpenTakesAssigned();
  const barriers = barriersOf(items, calls);
  if ('kind' in barriers) return barriers;
  // Each take that found nothing takes effect at its barrier: the first gap between two events of the history, from its
  // invocation on, in which no item is certainly present. A point is an instant, either at an event or in a gap.
  const order = new PointOrder(2 * items.count + items.empties.length);
  for (const { row, gap } of barriers.takes) order.place(row, pointInGap(gap));
  for (let item = 0; item < items.count; item++) {
    const taken = items.earliestTakeOf(item);
    // The item must not be in the bag at a barrier. So it is added at its invocation or right after the last barrier
    // before its take, whichever is later. No barrier lies where it is certainly present, so the add is still pending.
    order.place(items.insertRowOf(item), Math.max(pointOf(items.insertStartOf(item)), barriers.lastPointBefore(taken)));
    if (items.isTaken(item)) order.place(items.takeRowOf(item), pointOf(taken));
  }
  return { kind: 'linearizable', order: order.finish() };
}
