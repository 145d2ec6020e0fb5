import { firstAtLeast } from '../../../support/binary-search.ts';
import { powerOfTwoFrom } from '../../core/capacity.ts';
import { type CallTable, NEVER, pointInGap, pointOf, PointOrder, type ValueNumbers } from '../call-table.ts';
import { sortedRows } from '../sorted-rows.ts';
import { BitTree } from './bit-tree.ts';
import { type Barriers, barriersOf, type ItemIntervals, itemIntervals } from './collection-items.ts';
import { type FastOutcome, violation } from './fast-checker.ts';
import { checkWithOpenTakes } from './open-takes.ts';

const POP = 0;
const EMPTY = 1;
const PUSH = 2;

/**
 * Checks the linearizability of a stack in O(n log n), provided that no item is pushed twice. The instants at which the
 * stack may be empty split the history into independent parts. Each part must have a bottom item that is pushed first
 * and popped last. That item is removed ("peeled"), and the rest is checked in the same way (Lee and Mathur, "Efficient
 * decrease-and-conquer linearizability monitoring", 2025).
 *
 *     client 0   |───── push a ─────|   |─ pop a ─|
 *     client 1      |─ push b ─|                      |─ pop b ─|
 *
 * Item `b` can be pushed first and popped last, so it is peeled, and then `a`. Had `push b` begun after `push a`
 * returned, neither item could be at the bottom: `a` would be pushed first, but `b` popped last.
 */
export function checkStack(calls: CallTable, values: ValueNumbers): FastOutcome {
  const items = itemIntervals(calls, values);
  if ('kind' in items) return items;
  // An item is above those whose push had returned when its own began.
  const blocking = {
    rankOf: (item: number) => -items.insertStartOf(item),
    boundOf: (item: number) => -items.insertEndOf(item),
  };
  return checkWithOpenTakes('pop', calls, items, blocking, (taken) => checkItems(calls, taken));
}

function checkItems(calls: CallTable, items: ItemIntervals): FastOutcome {
  const barriers = barriersOf(items, calls);
  if ('kind' in barriers) return barriers;
  const peeler = new StackPeeler(items);
  const stuck = peeler.peel();
  if (stuck.length > 0)
    return violation(
      'out-of-order',
      stuck.map((item) => items.valueIdOf(item)),
      [],
    );
  return { kind: 'linearizable', order: orderOf(items, calls, peeler, barriers) };
}

/**
 * Builds the linearization from the peeling order. Within a part, an item that was peeled earlier is pushed earlier and
 * popped later.
 */
function orderOf(items: ItemIntervals, calls: CallTable, peeler: StackPeeler, barriers: Barriers): Int32Array {
  const rows: number[] = [];
  const borders: number[] = [];
  const points: number[] = [];
  const add = (row: number, border: number, kind: number, point: number): void => {
    rows.push(row);
    borders.push(3 * border + kind);
    points.push(point);
  };
  for (const item of peeler.peeled)
    add(items.insertRowOf(item), peeler.partStartOf(item), PUSH, pointOf(items.insertStartOf(item)));
  for (const { row, gap } of barriers.takes) add(row, peeler.borderOf(gap), EMPTY, pointInGap(gap));
  for (const item of peeler.peeled.toReversed()) {
    if (items.isTaken(item)) add(items.takeRowOf(item), peeler.partEndOf(item), POP, pointOf(items.takeStartOf(item)));
  }
  const order = new PointOrder(calls.length);
  let latest = 0;
  for (const place of sortedRows(Int32Array.from(borders))) {
    latest = Math.max(latest, points[place]!);
    order.place(rows[place]!, latest);
  }
  for (const item of peeler.passing) {
    const point = pointOf(items.earliestTakeOf(item));
    order.place(items.insertRowOf(item), point);
    order.place(items.takeRowOf(item), point);
  }
  return order.finish();
}

const FITS_LEFT = 1;
const FITS_RIGHT = 2;
const FITS = 3;

/**
 * Peels items off a stack's history, outermost first:
 *
 *     |─ push a ─|                                 |─ pop a ─|     a is the outermost item
 *                   |─ push b ─|  |─ pop b ─|
 *
 * An item is the outermost of its part if its push was invoked before any push of the part returned, and its pop returned after
 * every pop of the part was invoked. Time is divided at the ends of the items' presence: border `b` lies before end `b`. A part
 * lies between two borders that no item's presence crosses.
 */
class StackPeeler {
  /** Items in the order in which they were peeled. */
  readonly peeled: number[] = [];
  /** Items that can be pushed and popped at one instant, so they constrain nothing. */
  readonly passing: number[] = [];
  /** For each item, the borders of the part that it was peeled from. */
  readonly #partStarts: Int32Array;
  readonly #partEnds: Int32Array;
  /** Items that are present for some time. */
  readonly #present: number[] = [];
  /** The time and the item of each presence-interval endpoint, in time order. */
  readonly #times: Int32Array;
  readonly #items: Int32Array;
  /** For each item, the indices of the two endpoints of its presence interval. */
  readonly #firstEndpoints: Int32Array;
  readonly #lastEndpoints: Int32Array;
  /**
   * Flags for each item: FITS_LEFT if it can be pushed first in its part, and FITS_RIGHT if it can be popped last.
   * Parts only shrink, so a flag never has to be cleared.
   */
  readonly #fits: Uint8Array;
  readonly #ready: number[] = [];
  readonly #coverage: CoverageTree;
  readonly #pushes: MinimumTree;
  readonly #pops: MinimumTree;
  readonly #borders: BitTree;
  readonly #ends: BitTree;

  constructor(items: ItemIntervals) {
    const { count } = items;
    for (let item = 0; item < count; item++)
      (items.insertEndOf(item) < items.takeStartOf(item) ? this.#present : this.passing).push(item);
    const present = this.#present;
    const times = Int32Array.from([
      ...present.map((item) => items.insertEndOf(item)),
      ...present.map((item) => items.takeStartOf(item)),
    ]);
    const byTime = sortedRows(times);
    const ends = times.length;
    this.#partStarts = new Int32Array(count);
    this.#partEnds = new Int32Array(count);
    this.#times = byTime.map((end) => times[end]!);
    this.#items = byTime.map((end) => present[end % present.length]!);
    this.#firstEndpoints = new Int32Array(count);
    this.#lastEndpoints = new Int32Array(count);
    this.#fits = new Uint8Array(count);
    this.#borders = new BitTree(ends + 1);
    this.#ends = new BitTree(ends + 1);
    const pushes = new Int32Array(ends).fill(NEVER);
    const pops = new Int32Array(ends).fill(NEVER);
    const counts = new Int32Array(ends);
    this.#borders.add(0);
    for (let end = 0, covering = 0; end < ends; end++) {
      const item = this.#itemAt(end);
      const isStart = this.#timeAt(end) === items.insertEndOf(item);
      covering += isStart ? 1 : -1;
      counts[end] = covering === 0 ? NEVER >>> 1 : covering;
      if (covering === 0) this.#borders.add(end + 1);
      this.#ends.add(end);
      (isStart ? this.#firstEndpoints : this.#lastEndpoints)[item] = end;
      if (isStart) pushes[end] = items.insertStartOf(item);
      else pops[end] = -items.takeEndOf(item);
    }
    this.#coverage = new CoverageTree(counts);
    this.#pushes = new MinimumTree(pushes);
    this.#pops = new MinimumTree(pops);
  }

  /** Peels as many items as possible. If a part has no outermost item, returns that part's items. */
  peel(): readonly number[] {
    this.#fit(0, this.#times.length);
    for (let item = this.#ready.pop(); item !== undefined; item = this.#ready.pop()) this.#peelItem(item);
    const stuck = this.#present.find((item) => this.#fits[item] !== FITS);
    if (stuck === undefined) return [];
    const start = this.#borders.previous(this.#startOf(stuck));
    const end = this.#borders.next(this.#endOf(stuck) + 1);
    return this.#present.filter(
      (item) => this.#fits[item] !== FITS && this.#startOf(item) >= start && this.#endOf(item) < end,
    );
  }

  /** The border that lies in a gap between events. */
  borderOf(gap: number): number {
    return firstAtLeast(this.#times, 0, this.#times.length, gap + 1);
  }

  partStartOf(item: number): number {
    return this.#partStarts[item]!;
  }

  partEndOf(item: number): number {
    return this.#partEnds[item]!;
  }

  #startOf(item: number): number {
    return this.#firstEndpoints[item]!;
  }

  #endOf(item: number): number {
    return this.#lastEndpoints[item]!;
  }

  #timeAt(endpoint: number): number {
    return this.#times[endpoint]!;
  }

  #itemAt(endpoint: number): number {
    return this.#items[endpoint]!;
  }

  #peelItem(item: number): void {
    const start = this.#startOf(item);
    const end = this.#endOf(item);
    const partStart = this.#borders.previous(start);
    const partEnd = this.#borders.next(end + 1);
    this.#partStarts[item] = partStart;
    this.#partEnds[item] = partEnd;
    this.peeled.push(item);
    this.#ends.remove(start);
    this.#ends.remove(end);
    this.#coverage.uncover(start, end, (cell) => this.#borders.add(cell + 1));
    this.#fit(partStart, partEnd);
  }

  /** Updates the `#fits` flags for the items of every part between the borders `from` and `to`. */
  #fit(from: number, to: number): void {
    for (let start = from, end = from; start < to; start = end) {
      end = this.#borders.next(start + 1);
      const first = this.#ends.next(start);
      if (first < 0 || first >= end) continue;
      const last = this.#ends.previous(end - 1);
      const firstReturn = this.#timeAt(first);
      const lastCall = this.#timeAt(last);
      this.#mark(this.#pushes, start, end, firstReturn, FITS_LEFT);
      this.#mark(this.#pops, start, end, -lastCall, FITS_RIGHT);
    }
  }

  #mark(tree: MinimumTree, start: number, end: number, limit: number, side: number): void {
    for (let at = tree.takeAtMost(start, end, limit); at >= 0; at = tree.takeAtMost(start, end, limit)) {
      const item = this.#itemAt(at);
      this.#fits[item]! |= side;
      if (this.#fits[item] === FITS) this.#ready.push(item);
    }
  }
}

/** A segment tree that finds the smallest key of a range. */
export class MinimumTree {
  readonly #size: number;
  /** By node: the position of the smallest key below it. */
  readonly #smallest: Int32Array;
  readonly #keys: Int32Array;

  /** @param keys by position; NEVER stands for none */
  constructor(keys: Int32Array) {
    this.#keys = keys.slice();
    this.#size = Math.max(1, keys.length);
    this.#smallest = new Int32Array(2 * this.#size);
    for (let position = 0; position < keys.length; position++) this.#smallest[this.#size + position] = position;
    for (let node = this.#size - 1; node > 0; node--) this.#update(node);
  }

  /**
   * Removes the smallest key in the range [`from`, `to`) and returns its position. Returns -1 instead if no key in the
   * range is at most `limit`.
   */
  takeAtMost(from: number, to: number, limit: number): number {
    let best = -1;
    const consider = (node: number): void => {
      const position = this.#smallestBelow(node);
      if (best < 0 || this.#keyAt(position) < this.#keyAt(best)) best = position;
    };
    let low = from + this.#size;
    let high = to + this.#size;
    for (; low < high; low >>>= 1, high >>>= 1) {
      if ((low & 1) === 1) consider(low++);
      if ((high & 1) === 1) consider(--high);
    }
    if (best < 0 || this.#keyAt(best) > limit) return -1;
    this.#keys[best] = NEVER;
    for (let node = (best + this.#size) >>> 1; node > 0; node >>>= 1) this.#update(node);
    return best;
  }

  #smallestBelow(node: number): number {
    return this.#smallest[node]!;
  }

  #keyAt(position: number): number {
    return this.#keys[position]!;
  }

  #update(node: number): void {
    const left = this.#smallestBelow(2 * node);
    const right = this.#smallestBelow(2 * node + 1);
    this.#smallest[node] = this.#keyAt(left) <= this.#keyAt(right) ? left : right;
  }
}

/** A segment tree that counts the intervals over each cell, and reports each cell once when it becomes free. */
export class CoverageTree {
  readonly #size: number;
  /** For each node, the smallest count in its subtree, not including its ancestors' `#added` values. */
  readonly #min: Int32Array;
  readonly #added: Int32Array;

  constructor(counts: Int32Array) {
    this.#size = powerOfTwoFrom(counts.length);
    this.#min = new Int32Array(2 * this.#size).fill(NEVER >>> 1);
    this.#added = new Int32Array(2 * this.#size);
    this.#min.set(counts, this.#size);
    for (let node = this.#size - 1; node > 0; node--) this.#update(node);
  }

  /**
   * Removes an interval that covers the cells [`from`, `to`), and calls `onFree` for each cell that is no longer
   * covered.
   */
  uncover(from: number, to: number, onFree: (cell: number) => void): void {
    this.#lower(1, 0, this.#size, from, to);
    this.#report(1, 0, this.#size, 0, onFree);
  }

  // Decrements the counts in [`from`, `to`). Recursion is safe here, since the depth is logarithmic in the number of
  // cells.
  #lower(node: number, low: number, high: number, from: number, to: number): void {
    if (to <= low || high <= from) return;
    if (from <= low && high <= to) {
      this.#min[node]!--;
      this.#added[node]!--;
      return;
    }
    const middle = (low + high) >>> 1;
    this.#lower(2 * node, low, middle, from, to);
    this.#lower(2 * node + 1, middle, high, from, to);
    this.#update(node);
  }

  #report(node: number, low: number, high: number, added: number, onFree: (cell: number) => void): void {
    if (this.#minBelow(node) + added > 0) return;
    if (node >= this.#size) {
      this.#min[node] = NEVER >>> 1;
      return onFree(low);
    }
    const middle = (low + high) >>> 1;
    const below = added + this.#addedAt(node);
    this.#report(2 * node, low, middle, below, onFree);
    this.#report(2 * node + 1, middle, high, below, onFree);
    this.#update(node);
  }

  #addedAt(node: number): number {
    return this.#added[node]!;
  }

  #minBelow(node: number): number {
    return this.#min[node]!;
  }

  #update(node: number): void {
    this.#min[node] = Math.min(this.#minBelow(2 * node), this.#minBelow(2 * node + 1)) + this.#addedAt(node);
  }
}
