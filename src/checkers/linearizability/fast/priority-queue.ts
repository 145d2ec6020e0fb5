import { firstAtLeast } from '../../../support/binary-search.ts';
import { compareIntegers, type Integer } from '../../core/operations/integer.ts';
import { type CallTable, NEVER, pointInGap, pointOf, PointOrder, type ValueNumbers } from '../call-table.ts';
import { BitTree } from './bit-tree.ts';
import { coverOf, type EmptyTake, type ItemIntervals, itemIntervals } from './collection-items.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';
import { checkWithOpenTakes } from './open-takes.ts';

/**
 * Decides a priority queue in O(n log n), provided that no item is inserted twice. An item must be taken at an instant
 * at which no higher-priority item was certainly present. Proof by induction over priorities, highest first: at such an
 * instant all higher-priority items can be absent, so it splits their calls into two independent halves, and inserting
 * another item disturbs neither.
 *
 *     client 0   |─ insert 1 ─|                          |─ delete-min 1 ─|
 *     client 1     |─ insert 2 ─|   |─ delete-min 2 ─|
 *
 * Item 1 has the higher priority, and is present during the whole call that took 2, which is a violation. Had the two
 * takes overlapped, 2 would be taken in the first gap after the take of 1 began. The method is our own.
 */
export function checkPriorityQueue(calls: CallTable, values: ValueNumbers): FastOutcome {
  const items = itemIntervals(calls, values);
  if ('kind' in items) return items;
  const rankOf = (item: number): number => Number(priorityOf(values.valueOf(items.valueIdOf(item))));
  const blocking = { rankOf, boundOf: rankOf };
  return checkWithOpenTakes('delete-min', calls, items, blocking, (taken) => checkItems(calls, values, taken));
}

function checkItems(calls: CallTable, values: ValueNumbers, items: ItemIntervals): FastOutcome {
  const entries = Array.from({ length: items.count }, (_, item): Entry => {
    return { item, priority: priorityOf(values.valueOf(items.valueIdOf(item))), takenIn: NEVER };
  });
  if (entries.some(({ priority }) => Number.isNaN(priority))) return inapplicable('an item has no priority');
  const levels = levelsOf(entries);
  const gaps = new UncoveredGaps(items);
  const valuesOf = (some: readonly number[]): number[] => some.map((item) => items.valueIdOf(item));
  for (const level of levels) {
    for (const entry of level) {
      const { item } = entry;
      if (!items.isTaken(item)) continue;
      entry.takenIn = gaps.firstFrom(items.earliestTakeOf(item));
      // A take of unknown outcome need never happen.
      if (entry.takenIn < items.takeEndOf(item) || items.takeEndOf(item) === NEVER) continue;
      const cover = coverOf(items, items.earliestTakeOf(item), items.takeEndOf(item), (other) => gaps.isMarked(other));
      return violation('out-of-order', valuesOf([item, ...cover]), []);
    }
    for (const { item } of level) gaps.cover(item);
  }
  const empties = items.empties.map((row): EmptyTake => ({ row, gap: gaps.firstFrom(calls.startOf(row)) }));
  const wrong = empties.find(({ row, gap }) => gap >= calls.endOf(row));
  if (wrong === undefined) return { kind: 'linearizable', order: orderOf(items, levels, empties) };
  const cover = coverOf(items, calls.startOf(wrong.row), calls.endOf(wrong.row), () => true);
  return violation('empty-read', valuesOf(cover), [wrong.row]);
}

/** An item, and the gap in which it is taken; NEVER if it stays in the queue. */
interface Entry {
  readonly item: number;
  readonly priority: Integer;
  takenIn: number;
}

/** Items of equal priority. */
type Level = readonly Entry[];

/** Groups the items by priority, highest first. */
function levelsOf(entries: readonly Entry[]): readonly Level[] {
  const levels: Entry[][] = [];
  for (const entry of entries.toSorted((a, b) => compareIntegers(a.priority, b.priority))) {
    const last = levels.at(-1);
    if (last?.[0]?.priority === entry.priority) last.push(entry);
    else levels.push([entry]);
  }
  return levels;
}

/**
 * Builds the linearization. Each item is inserted only after the last earlier take that would have been impossible with
 * the item in the queue.
 */
function orderOf(items: ItemIntervals, levels: readonly Level[], empties: readonly EmptyTake[]): Int32Array {
  const order = new PointOrder(2 * items.count + empties.length);
  const taken = levels.flat().filter(({ takenIn }) => takenIn !== NEVER);
  for (const { item, takenIn } of taken) order.place(items.takeRowOf(item), pointInGap(takenIn));
  for (const { row, gap } of empties) order.place(row, pointInGap(gap));
  const gaps = new Int32Array([...taken.map(({ takenIn }) => takenIn), ...empties.map(({ gap }) => gap)]).sort();
  const placeOf = (gap: number): number => firstAtLeast(gaps, 0, gaps.length, gap);
  // The places in `gaps` of the takes that found nothing, or an item of lower priority than the current level's.
  const barriers = new BitTree(gaps.length + 1);
  for (const { gap } of empties) barriers.add(placeOf(gap));
  for (const level of levels.toReversed()) {
    for (const { item, takenIn } of level.toReversed()) {
      const barrier = gaps[barriers.previous(placeOf(takenIn) - 1)];
      const point = Math.max(pointOf(items.insertStartOf(item)), barrier === undefined ? 0 : pointInGap(barrier));
      order.place(items.insertRowOf(item), point);
    }
    for (const { takenIn } of level) if (takenIn !== NEVER) barriers.add(placeOf(takenIn));
  }
  return order.finish();
}

/**
 * Tracks the gaps between events in which no marked item is certainly in the queue. The endpoints of the items'
 * presence intervals split time into cells, and a union-find structure skips over covered cells.
 */
class UncoveredGaps {
  readonly #items: ItemIntervals;
  readonly #isMarked: Uint8Array;
  /** The sorted interval endpoints. Cell `c` starts at `#ends[c - 1]`, and cell 0 at the start of the history. */
  readonly #ends: Int32Array;
  /** Union-find links. An uncovered cell points to itself, and a covered cell points to a later cell. */
  readonly #next: Int32Array;

  constructor(items: ItemIntervals) {
    this.#items = items;
    this.#isMarked = new Uint8Array(items.count);
    const ends = new Int32Array(2 * items.count);
    for (let item = 0; item < items.count; item++) {
      ends[2 * item] = items.insertEndOf(item);
      ends[2 * item + 1] = items.takeStartOf(item);
    }
    this.#ends = ends.sort();
    this.#next = Int32Array.from({ length: ends.length + 2 }, (_, cell) => cell);
  }

  /** Marks the presence of an item. */
  cover(item: number): void {
    this.#isMarked[item] = 1;
    const start = this.#items.insertEndOf(item);
    const end = this.#items.takeStartOf(item);
    if (start >= end) return;
    const last = this.#cellOf(end - 1);
    for (let cell = this.#free(this.#cellOf(start)); cell <= last; cell = this.#free(cell)) this.#next[cell] = cell + 1;
  }

  isMarked(item: number): boolean {
    return this.#isMarked[item] === 1;
  }

  /** The first gap from `gap` on that no marked item covers. */
  firstFrom(gap: number): number {
    const cell = this.#cellOf(gap);
    const free = this.#free(cell);
    return free === cell ? gap : this.#ends[free - 1]!;
  }

  /** Number of ends at or before a gap. */
  #cellOf(gap: number): number {
    return firstAtLeast(this.#ends, 0, this.#ends.length, gap + 1);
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
