// Groups calls by item, for the checkers of queues, stacks and bags. If items are unique, each has one insertion and at
// most one take, and is certainly present between the two:
//
//     client 0   |─ insert a ─|                     |─ take a ─|
//                             └───── present ───────┘
//     client 1            |────── take null ──────────────|
//
// A take that found nothing needs an instant at which no item is certainly present. We call the first such instant
// its barrier, because no item can be in the collection across it. Here it is right after the take's own invocation.
import { canonicalText } from '../../../history/canonical.ts';
import { firstAtLeast, partitionPoint } from '../../../support/binary-search.ts';
import { type CallTable, LocalNumbers, NEVER, NONE, pointInGap, type ValueNumbers } from '../call-table.ts';
import { sortedRows } from '../sorted-rows.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';

/** Index of the insertion in `operations` of the collection specs; the other operation is the take. */
const INSERT = 0;

/**
 * A collection's calls, grouped by item. Each item is inserted once and taken at most once. Times are history
 * positions, and a missing event has the time NEVER and the row NONE. An item is omitted if its insertion has an
 * unknown outcome and nobody took it.
 */
export class ItemIntervals {
  readonly count: number;
  /** Takes that found the collection empty. */
  readonly empties: readonly number[];
  /** Takes of unknown outcome, which may have taken any item. */
  readonly openTakes: readonly number[];
  readonly #calls: CallTable;
  readonly #insertRows: Int32Array;
  readonly #takeRows: Int32Array;

  constructor(
    calls: CallTable,
    insertRows: Int32Array,
    takeRows: Int32Array,
    { empties, openTakes }: Pick<ItemIntervals, 'empties' | 'openTakes'>,
  ) {
    this.count = insertRows.length;
    this.empties = empties;
    this.openTakes = openTakes;
    this.#calls = calls;
    this.#insertRows = insertRows;
    this.#takeRows = takeRows;
  }

  /** Whether a take of unknown outcome may have removed an item that no other call took. */
  get mayLackTakes(): boolean {
    return this.openTakes.length > 0 && this.#takeRows.includes(NONE);
  }

  valueIdOf(item: number): number {
    return this.#calls.argumentOf(this.insertRowOf(item));
  }

  insertRowOf(item: number): number {
    return this.#insertRows[item]!;
  }

  takeRowOf(item: number): number {
    return this.#takeRows[item]!;
  }

  isTaken(item: number): boolean {
    return this.takeRowOf(item) !== NONE;
  }

  insertStartOf(item: number): number {
    return this.#calls.startOf(this.insertRowOf(item));
  }

  insertEndOf(item: number): number {
    return this.#calls.endOf(this.insertRowOf(item));
  }

  takeStartOf(item: number): number {
    return this.isTaken(item) ? this.#calls.startOf(this.takeRowOf(item)) : NEVER;
  }

  takeEndOf(item: number): number {
    return this.isTaken(item) ? this.#calls.endOf(this.takeRowOf(item)) : NEVER;
  }

  /** The earliest time at which an item can be taken: once both of its calls have been invoked. */
  earliestTakeOf(item: number): number {
    return Math.max(this.insertStartOf(item), this.takeStartOf(item));
  }

  /** All items, sorted by one of their times. */
  sortedBy(timeOf: (item: number) => number): Int32Array {
    const times = new Int32Array(this.count);
    for (let item = 0; item < this.count; item++) times[item] = timeOf(item);
    return sortedRows(times);
  }

  /**
   * Matches items that nobody is known to have taken with takes whose outcome is unknown. The earliest take gets the item
   * whose insertion returned first. This matching is the most permissive, so no other needs to be tried.
   */
  withOpenTakesAssigned(): ItemIntervals {
    if (this.openTakes.length === 0) return this;
    return this.withTakes(
      this.sortedBy((one) => this.insertEndOf(one)),
      this.openTakes,
    );
  }

  /** Gives the takes in `rows` to those of `items` that have none, in order. */
  withTakes(items: Iterable<number>, rows: readonly number[]): ItemIntervals {
    const takeRows = this.#takeRows.slice();
    let next = 0;
    for (const item of items) {
      if (this.isTaken(item)) continue;
      const row = rows[next++];
      if (row === undefined) break;
      takeRows[item] = row;
    }
    return new ItemIntervals(this.#calls, this.#insertRows, takeRows, this);
  }
}

/**
 * Groups the calls by item. Returns an outcome instead if one item's calls already prove a violation or rule out the
 * fast check.
 */
export function itemIntervals(calls: CallTable, values: ValueNumbers): ItemIntervals | FastOutcome {
  const { length } = calls;
  const nothing = values.idOf(null);
  const numbers = new LocalNumbers(length, values.count);
  const inserted = new Int32Array(length).fill(NONE);
  const taken = new Int32Array(length).fill(NONE);
  const empties: number[] = [];
  const openTakes: number[] = [];
  let twice = NONE;
  for (let row = 0; row < length; row++) {
    if (calls.operationOf(row) === INSERT) {
      const item = numbers.of(calls.argumentOf(row));
      if (inserted[item] !== NONE) return repeated(values, calls.argumentOf(row));
      inserted[item] = row;
    } else if (!calls.hasReturned(row)) openTakes.push(row);
    else if (calls.resultOf(row) === nothing) empties.push(row);
    else {
      const item = numbers.of(calls.resultOf(row));
      if (taken[item] !== NONE) twice = calls.resultOf(row);
      taken[item] = row;
    }
  }
  if (twice !== NONE) return violation('duplicate', [twice], []);
  let count = 0;
  for (let item = 0; item < numbers.count; item++) {
    const insert = inserted[item]!;
    const take = taken[item]!;
    if (insert === NONE) return violation('thin-air', [numbers.globalOf(item)], []);
    if (take === NONE && !calls.hasReturned(insert)) continue;
    if (take !== NONE && calls.precedes(take, insert)) return violation('future-read', [numbers.globalOf(item)], []);
    // Close the holes that omitted items leave.
    inserted[count] = insert;
    taken[count++] = take;
  }
  return new ItemIntervals(calls, inserted.subarray(0, count), taken.subarray(0, count), { empties, openTakes });
}

function repeated(values: ValueNumbers, id: number): FastOutcome {
  return inapplicable(`item ${canonicalText(values.valueOf(id))} is inserted twice`);
}

/**
 * The times at which a collection is certainly not empty, as disjoint intervals in order: an item is certainly there from the
 * return of its insertion to the invocation of its take.
 *
 * Gap `g` is the time between the events at positions `g` and `g + 1`; an interval has the gaps from `start` to before `end`.
 */
type Presence = readonly { readonly start: number; readonly end: number }[];

function presenceOf(items: ItemIntervals): Presence {
  const intervals: { readonly start: number; end: number }[] = [];
  for (const item of items.sortedBy((one) => items.insertEndOf(one))) {
    const start = items.insertEndOf(item);
    const end = items.takeStartOf(item);
    if (start >= end) continue;
    const last = intervals.at(-1);
    if (last !== undefined && start <= last.end) last.end = Math.max(last.end, end);
    else intervals.push({ start, end });
  }
  return intervals;
}

/** The first gap from `gap` on that no interval covers; NEVER when there is none. */
function firstFreeGap(presence: Presence, gap: number): number {
  const latest = presence[partitionPoint(0, presence.length, (index) => presence[index]!.start <= gap) - 1];
  return latest !== undefined && latest.end > gap ? latest.end : gap;
}

/**
 * Finds a few items that together keep the collection non-empty during [`from`, `to`), by greedily picking the item
 * that stays longest. The caller must ensure that a cover exists.
 */
export function coverOf(
  items: ItemIntervals,
  from: number,
  to: number,
  isCandidate: (item: number) => boolean,
): readonly number[] {
  const cover: number[] = [];
  for (let gap = from; gap < to;) {
    let best = -1;
    for (let item = 0; item < items.count; item++)
      if (items.insertEndOf(item) <= gap && items.takeStartOf(item) > gap && isCandidate(item))
        if (best < 0 || items.takeStartOf(item) > items.takeStartOf(best)) best = item;
    if (best < 0) return cover;
    cover.push(best);
    gap = items.takeStartOf(best);
    if (gap === NEVER) break;
  }
  return cover;
}

/** A take that found nothing, and the gap in which it takes effect. */
export interface EmptyTake {
  readonly row: number;
  readonly gap: number;
}

/** Instants at which a collection may be empty, as gaps between events. */
export class Barriers {
  /** In the order of their invocations, which is also the order of their gaps. */
  readonly takes: readonly EmptyTake[];
  readonly #gaps: Int32Array;

  constructor(takes: readonly EmptyTake[]) {
    this.takes = takes;
    this.#gaps = new Int32Array(takes.map(({ gap }) => gap));
  }

  /** The instant of the last barrier before `position`, or 0 if there is none. */
  lastPointBefore(position: number): number {
    const gap = this.#gaps[firstAtLeast(this.#gaps, 0, this.#gaps.length, position) - 1];
    return gap === undefined ? 0 : pointInGap(gap);
  }
}

/** For each take that found nothing, finds the first gap in which no item is certainly present. */
export function barriersOf(items: ItemIntervals, calls: CallTable): Barriers | FastOutcome {
  const presence = presenceOf(items);
  const takes: EmptyTake[] = [];
  for (const row of items.empties) {
    const gap = firstFreeGap(presence, calls.startOf(row));
    if (gap >= calls.endOf(row)) {
      const cover = coverOf(items, calls.startOf(row), calls.endOf(row), () => true);
      return violation('empty-read', [...cover.map((item) => items.valueIdOf(item)), ...untakenValues(items)], [row]);
    }
    takes.push({ row, gap });
  }
  return new Barriers(takes);
}

/** The items that a take with an unknown outcome may have removed, if there was one. */
export function untakenValues(items: ItemIntervals): readonly number[] {
  if (items.openTakes.length === 0) return [];
  const values: number[] = [];
  for (let item = 0; item < items.count; item++)
    if (items.takeEndOf(item) === NEVER) values.push(items.valueIdOf(item));
  return values;
}
