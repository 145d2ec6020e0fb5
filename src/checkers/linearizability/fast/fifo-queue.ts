import { type CallTable, NONE, pointInGap, pointOf, PointOrder, type ValueNumbers } from '../call-table.ts';
import { rowsSortedBy } from '../sorted-rows.ts';
import { barriersOf, type ItemIntervals, itemIntervals, untakenValues } from './collection-items.ts';
import { type FastOutcome, violation } from './fast-checker.ts';

/**
 * Decides a FIFO queue in O(n log n) when no item is enqueued twice. Four things can be wrong (Henzinger, Sezgin and
 * Vafeiadis, "Aspect-oriented linearizability proofs", 2013): an item dequeued before it was enqueued, an item dequeued
 * twice, two items out of order, and a dequeue that found nothing although some item was always present.
 *
 *     client 0   |─ enqueue a ─|                   |─ dequeue b ─|
 *     client 1                    |─ enqueue b ─|                     |─ dequeue a ─|
 *
 * Here `b` overtook `a`: it was certainly enqueued later, and certainly dequeued earlier. If the enqueues or the
 * dequeues overlapped, there would be a linearization. Most of this file builds it, once none of the four has been
 * found.
 */
export function checkFifoQueue(calls: CallTable, values: ValueNumbers): FastOutcome {
  const collected = itemIntervals(calls, values);
  if ('kind' in collected) return collected;
  const items = collected.withOpenTakesAssigned();
  const overtaking = findOvertaking(items);
  if (overtaking !== undefined) return overtaking;
  const barriers = barriersOf(items, calls);
  if ('kind' in barriers) return barriers;
  // The instants at which the queue was empty split time into segments. Each item goes in the segment that contains the
  // later of its enqueue and dequeue invocations. A segment is identified by the instant at which it starts.
  const segments = new Int32Array(items.count);
  for (let item = 0; item < items.count; item++) segments[item] = barriers.lastPointBefore(items.earliestTakeOf(item));
  const segmentOf = (item: number): number => segments[item]!;
  const order = new PointOrder(calls.length);
  // Place the empty dequeues first, so that they precede any item that is enqueued at the same instant.
  for (const { row, gap } of barriers.takes) order.place(row, pointInGap(gap));
  let inserted = 0;
  let taken = 0;
  for (const item of itemOrder(items, segmentOf)) {
    inserted = Math.max(inserted, segmentOf(item), pointOf(items.insertStartOf(item)));
    order.place(items.insertRowOf(item), inserted);
    if (!items.isTaken(item)) continue;
    taken = Math.max(taken, inserted, pointOf(items.takeStartOf(item)));
    order.place(items.takeRowOf(item), taken);
  }
  return { kind: 'linearizable', order: order.finish() };
}

/** Finds an item that overtook another one: enqueued after it, and dequeued before it. */
function findOvertaking(items: ItemIntervals): FastOutcome | undefined {
  const enqueued = new ItemCursor(items.sortedBy((item) => items.insertEndOf(item)));
  // Of the items that were certainly enqueued before the current one, the one whose dequeue began last.
  let slowest = NONE;
  for (const item of items.sortedBy((one) => items.insertStartOf(one))) {
    while (enqueued.hasMore && items.insertEndOf(enqueued.current) < items.insertStartOf(item)) {
      const earlier = enqueued.take();
      if (slowest === NONE || items.takeStartOf(earlier) > items.takeStartOf(slowest)) slowest = earlier;
    }
    if (slowest !== NONE && items.takeStartOf(slowest) > items.takeEndOf(item))
      return violation('out-of-order', [items.valueIdOf(slowest), items.valueIdOf(item), ...untakenValues(items)], []);
  }
  return undefined;
}

/**
 * Orders the items of each segment so that A precedes B whenever A's enqueue completed before B's began, and likewise
 * for their dequeues. It repeatedly picks an item that no remaining item must precede, which always succeeds if no item
 * overtook another.
 */
function itemOrder(items: ItemIntervals, segmentOf: (item: number) => number): Int32Array {
  const { count } = items;
  const bySegment = (timeOf: (item: number) => number): ItemCursor =>
    new ItemCursor(rowsSortedBy(items.sortedBy(timeOf), segmentOf));
  // An item must have been enqueued by the time either its enqueue or its dequeue returned.
  const enqueuedBy = (item: number): number => Math.min(items.insertEndOf(item), items.takeEndOf(item));
  const insertStarts = bySegment((item) => items.insertStartOf(item));
  const insertEnds = bySegment(enqueuedBy);
  const takeStarts = bySegment((item) => items.takeStartOf(item));
  const takeEnds = bySegment((item) => items.takeEndOf(item));
  const isEnqueuedAfter = (item: number, other: number): boolean =>
    segmentOf(item) > segmentOf(other) || items.insertStartOf(item) > enqueuedBy(other);
  const isDequeuedAfter = (item: number, other: number): boolean =>
    segmentOf(item) > segmentOf(other) || items.takeStartOf(item) > items.takeEndOf(other);

  // An item is ready once it has been released twice: no remaining item precedes its enqueue, and none its dequeue.
  const isReleased = new Uint8Array(count);
  const ready: number[] = [];
  const release = (item: number): void => {
    if (isReleased[item] === 1) ready.push(item);
    isReleased[item] = 1;
  };
  const isDone = new Uint8Array(count);
  const order = new Int32Array(count);
  for (let done = 0; done < count; done++) {
    while (isDone[insertEnds.current] === 1) insertEnds.take();
    while (isDone[takeEnds.current] === 1) takeEnds.take();
    while (insertStarts.hasMore && !isEnqueuedAfter(insertStarts.current, insertEnds.current))
      release(insertStarts.take());
    while (takeStarts.hasMore && !isDequeuedAfter(takeStarts.current, takeEnds.current)) {
      // An item that stays in the queue goes after all items that leave it.
      if (!items.isTaken(takeStarts.current) && done < takeStarts.position) break;
      release(takeStarts.take());
    }
    const item = ready.pop();
    if (item === undefined) throw new Error('the queue has no overtaking, but its items cannot be ordered');
    isDone[item] = 1;
    order[done] = item;
  }
  return order;
}

/** Walks through a sorted list of items. */
class ItemCursor {
  position = 0;
  readonly #items: Int32Array;

  constructor(items: Int32Array) {
    this.#items = items;
  }

  get hasMore(): boolean {
    return this.position < this.#items.length;
  }

  get current(): number {
    return this.#items[this.position]!;
  }

  /** Returns the current item, and moves on to the next. */
  take(): number {
    const item = this.current;
    this.position++;
    return item;
  }
}
