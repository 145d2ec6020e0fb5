import { partitionPoint } from '../../../support/binary-search.ts';
import { compareIntegers, type Integer } from '../../core/operations/integer.ts';
import {
  type CallTable,
  NEVER,
  NONE,
  pointInGap,
  pointOf,
  PointOrder,
  sortedRows,
  type ValueNumbers,
} from '../call-table.ts';
import { BitTree } from './bit-tree.ts';
import { coverOf, itemIntervals, type ItemIntervals } from './collection-items.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';

/**
 * Decides a priority queue in O(n log n), provided that no item is inserted twice. An item must be taken at an instant
 * at which no higher-priority item was certainly present. Proof by induction over priorities, highest first: at such an
 * instant all higher-priority items can be absent, so it splits their calls into two independent halves, and inserting
 * another item disturbs neither.
 */
export function checkPriorityQueue(calls: CallTable, values: ValueNumbers): FastOutcome {
  const items = itemIntervals(calls, values);
  if ('kind' in items) return items;
  if (items.openTakes.length > 0 && items.takeRows.includes(NONE))
    return inapplicable('a delete-min of unknown outcome may have taken some of the remaining items');
  const given = Array.from(items.values, (value) => priorityOf(values.valueOf(value)));
  if (given.some((priority) => Number.isNaN(priority))) return inapplicable('an item has no priority');
  const best = Int32Array.from(given, (_, item) => item).sort((a, b) => compareIntegers(given[a]!, given[b]!));
  // Only the order of priorities matters, so they are replaced by ranks.
  const priorities = new Int32Array(items.count);
  for (let i = 1; i < items.count; i++)
    priorities[best[i]!] = priorities[best[i - 1]!]! + (given[best[i]!] === given[best[i - 1]!] ? 0 : 1);
  const gaps = new UncoveredGaps(items);
  const taken = new Int32Array(items.count).fill(NEVER);
  for (let start = 0, end = 0; start < items.count; start = end) {
    for (; end < items.count && priorities[best[end]!] === priorities[best[start]!]; end++) {
      const item = best[end]!;
      if (items.takeRows[item] === NONE) continue;
      const from = Math.max(items.insertCalls[item]!, items.takeCalls[item]!);
      taken[item] = gaps.firstFrom(from);
      if (taken[item] < items.takeReturns[item]!) continue;
      const isBetter = (other: number): boolean => priorities[other]! < priorities[item]!;
      const cover = coverOf(items, from, items.takeReturns[item]!, isBetter);
      return violation(
        'out-of-order',
        [item, ...cover].map((other) => items.values[other]!),
        [],
      );
    }
    for (let i = start; i < end; i++) gaps.cover(best[i]!);
  }
  const empty = new Int32Array(items.empties.length);
  for (const [i, row] of items.empties.entries()) {
    empty[i] = gaps.firstFrom(calls.call[row]!);
    if (empty[i] < calls.ret[row]!) continue;
    const cover = coverOf(items, calls.call[row]!, calls.ret[row]!, () => true);
    return violation(
      'empty-read',
      cover.map((item) => items.values[item]!),
      [row],
    );
  }
  return { kind: 'linearizable', order: orderOf(items, priorities, best, taken, empty) };
}

/**
 * Builds the linearization. Each item is inserted only after the last earlier take that would have been impossible with
 * the item in the queue.
 */
function orderOf(
  items: ItemIntervals,
  priorities: Int32Array,
  best: Int32Array,
  taken: Int32Array,
  empty: Int32Array,
): Int32Array {
  const order = new PointOrder(2 * items.count + items.empties.length);
  for (const item of best) if (taken[item] !== NEVER) order.place(items.takeRows[item]!, pointInGap(taken[item]!));
  items.empties.forEach((row, i) => order.place(row, pointInGap(empty[i]!)));
  const instants = Int32Array.from([...taken, ...empty]);
  const sorted = sortedRows(instants);
  const places = new Int32Array(instants.length);
  sorted.forEach((instant, place) => (places[instant] = place));
  const barriers = new BitTree(instants.length + 1);
  for (let i = 0; i < empty.length; i++) barriers.add(places[items.count + i]!);
  for (let start = items.count, end = items.count; end > 0; end = start) {
    const priority = priorities[best[end - 1]!]!;
    for (start = end; start > 0 && priorities[best[start - 1]!] === priority; start--) {
      const item = best[start - 1]!;
      const barrier = lastBefore(barriers, instants, sorted, places[item]!);
      const point = Math.max(pointOf(items.insertCalls[item]!), barrier < 0 ? 0 : pointInGap(barrier));
      order.place(items.insertRows[item]!, point);
    }
    for (let i = start; i < end; i++) if (taken[best[i]!] !== NEVER) barriers.add(places[best[i]!]!);
  }
  return order.finish();
}

/** The last barrier strictly before the instant at a place; -1 when there is none. */
function lastBefore(barriers: BitTree, instants: Int32Array, sorted: Int32Array, place: number): number {
  const limit = instants[sorted[place]!]!;
  let at = barriers.previous(place);
  while (at >= 0 && instants[sorted[at]!] === limit) at = barriers.previous(at - 1);
  return at < 0 ? -1 : instants[sorted[at]!]!;
}

/**
 * Tracks the gaps between events in which no marked item is certainly in the queue. The endpoints of the items'
 * presence intervals split time into cells, and a union-find structure skips over covered cells.
 */
class UncoveredGaps {
  readonly #items: ItemIntervals;
  /** The sorted interval endpoints. Cell `c` starts at `#ends[c - 1]`, and cell 0 at the start of the history. */
  readonly #ends: Int32Array;
  /** Union-find links. An uncovered cell points to itself, and a covered cell points to a later cell. */
  readonly #next: Int32Array;

  constructor(items: ItemIntervals) {
    this.#items = items;
    const ends = Int32Array.from([...items.insertReturns, ...items.takeCalls]);
    this.#ends = sortedRows(ends).map((end) => ends[end]!);
    this.#next = Int32Array.from({ length: ends.length + 2 }, (_, cell) => cell);
  }

  /** Marks the presence of an item. */
  cover(item: number): void {
    const start = this.#items.insertReturns[item]!;
    const end = this.#items.takeCalls[item]!;
    if (start >= end) return;
    const last = this.#cellOf(end - 1);
    for (let cell = this.#free(this.#cellOf(start)); cell <= last; cell = this.#free(cell)) this.#next[cell] = cell + 1;
  }

  /** The first gap from `gap` on that no marked item covers. */
  firstFrom(gap: number): number {
    const cell = this.#cellOf(gap);
    const free = this.#free(cell);
    return free === cell ? gap : this.#ends[free - 1]!;
  }

  /** Number of ends at or before a gap. */
  #cellOf(gap: number): number {
    return partitionPoint(0, this.#ends.length, (index) => this.#ends[index]! <= gap);
  }

  #free(cell: number): number {
    const next = this.#next;
    let root = cell;
    while (next[root] !== root) root = next[root]!;
    for (let at = cell; at !== root;) {
      const following = next[at]!;
      next[at] = root;
      at = following;
    }
    return root;
  }
}

/** A priority queue item's priority. */
export function priorityOf(item: unknown): Integer {
  const priority: unknown = Array.isArray(item) ? item[0] : item;
  return typeof priority === 'bigint' ? priority : Number(priority);
}
