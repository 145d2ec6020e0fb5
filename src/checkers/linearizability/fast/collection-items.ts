import { canonicalText } from '../../../history/canonical.ts';
import { type CallTable, LocalNumbers, NEVER, NONE, sortedRows, type ValueNumbers } from '../call-table.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';
import { partitionPoint } from '../../../support/binary-search.ts';

/** Index of the insertion in `operations` of the collection specs; the other operation is the take. */
const INSERT = 0;

/**
 * A collection's calls, grouped by item. Each item is inserted once and taken at most once. Times are history
 * positions, and a missing event has the time NEVER and the row NONE. An item is omitted if its insertion has an
 * unknown outcome and nobody took it.
 */
export interface ItemIntervals {
  readonly count: number;
  /** Each item's value id. */
  readonly values: Int32Array;
  readonly insertRows: Int32Array;
  readonly takeRows: Int32Array;
  /** Invocation and return of the insertion. */
  readonly insertCalls: Int32Array;
  readonly insertReturns: Int32Array;
  /** Invocation and return of the call that took the item. */
  readonly takeCalls: Int32Array;
  readonly takeReturns: Int32Array;
  /** Takes that found the collection empty. */
  readonly empties: readonly number[];
  /** Takes of unknown outcome, which may have taken any item. */
  readonly openTakes: readonly number[];
}

/**
 * Groups the calls by item. Returns an outcome instead if one item's calls already prove a violation or rule out the
 * fast check.
 */
export function itemIntervals(calls: CallTable, values: ValueNumbers): ItemIntervals | FastOutcome {
  const { f, argument, result, call, ret, length } = calls;
  const nothing = values.idOf(null);
  const numbers = new LocalNumbers(length, values.count);
  const inserted = new Int32Array(length).fill(NONE);
  const taken = new Int32Array(length).fill(NONE);
  const empties: number[] = [];
  const openTakes: number[] = [];
  let twice = NONE;
  for (let row = 0; row < length; row++) {
    if (f[row] === INSERT) {
      const item = numbers.of(argument[row]!);
      if (inserted[item] !== NONE) return repeated(values, argument[row]!);
      inserted[item] = row;
    } else if (ret[row] === NEVER) openTakes.push(row);
    else if (result[row] === nothing) empties.push(row);
    else {
      const item = numbers.of(result[row]!);
      if (taken[item] !== NONE) twice = result[row]!;
      taken[item] = row;
    }
  }
  if (twice !== NONE) return violation('duplicate', [twice], []);
  const items: number[] = [];
  for (let item = 0; item < numbers.count; item++) {
    const insert = inserted[item]!;
    const take = taken[item]!;
    if (insert === NONE) return violation('thin-air', [numbers.globalOf(item)], []);
    if (take === NONE && ret[insert] === NEVER) continue;
    if (take !== NONE && ret[take]! < call[insert]!) return violation('future-read', [numbers.globalOf(item)], []);
    items.push(item);
  }
  const timesOf = (rows: Int32Array, times: Int32Array): Int32Array =>
    Int32Array.from(items, (item) => (rows[item] === NONE ? NEVER : times[rows[item]!]!));
  return {
    count: items.length,
    values: Int32Array.from(items, (item) => numbers.globalOf(item)),
    insertRows: Int32Array.from(items, (item) => inserted[item]!),
    takeRows: Int32Array.from(items, (item) => taken[item]!),
    insertCalls: timesOf(inserted, call),
    insertReturns: timesOf(inserted, ret),
    takeCalls: timesOf(taken, call),
    takeReturns: timesOf(taken, ret),
    empties,
    openTakes,
  };
}

function repeated(values: ValueNumbers, id: number): FastOutcome {
  return inapplicable(`item ${canonicalText(values.valueOf(id))} is inserted twice`);
}

/**
 * The times at which a collection is certainly not empty, as disjoint intervals in order: an item is certainly there from the
 * return of its insertion to the invocation of its take.
 *
 *     |─ insert a ─|              |─ take a ─|
 *                  └── present ───┘
 *
 * Gap `g` is the time between the events at positions `g` and `g + 1`; an interval has the gaps from `starts` to before `ends`.
 */
interface Presence {
  readonly starts: Int32Array;
  readonly ends: Int32Array;
  readonly count: number;
}

function presenceOf({ count, insertReturns, takeCalls }: ItemIntervals): Presence {
  const starts = new Int32Array(count);
  const ends = new Int32Array(count);
  let intervals = 0;
  for (const item of sortedRows(insertReturns)) {
    const start = insertReturns[item]!;
    const end = takeCalls[item]!;
    if (start >= end) continue;
    if (intervals > 0 && start <= ends[intervals - 1]!) {
      if (end > ends[intervals - 1]!) ends[intervals - 1] = end;
    } else {
      starts[intervals] = start;
      ends[intervals++] = end;
    }
  }
  return { starts, ends, count: intervals };
}

/** The first gap from `gap` on that no interval covers; NEVER when there is none. */
function firstFreeGap({ starts, ends, count }: Presence, gap: number): number {
  const next = partitionPoint(0, count, (index) => starts[index]! <= gap);
  return next > 0 && ends[next - 1]! > gap ? ends[next - 1]! : gap;
}

/**
 * Finds a few items that together keep the collection non-empty during [`from`, `to`), by greedily picking the item
 * that stays longest. The caller must ensure that a cover exists.
 */
export function coverOf(
  { count, insertReturns, takeCalls }: ItemIntervals,
  from: number,
  to: number,
  isCandidate: (item: number) => boolean,
): readonly number[] {
  const cover: number[] = [];
  for (let gap = from; gap < to;) {
    let best = -1;
    for (let item = 0; item < count; item++)
      if (insertReturns[item]! <= gap && takeCalls[item]! > gap && isCandidate(item))
        if (best < 0 || takeCalls[item]! > takeCalls[best]!) best = item;
    if (best < 0) return cover;
    cover.push(best);
    gap = takeCalls[best]!;
    if (gap === NEVER) break;
  }
  return cover;
}

/** Instants at which a collection may be empty, as gaps between events. */
interface Barriers {
  /** For each take that found nothing, in the order of `empties`. */
  readonly gaps: Int32Array;
  readonly sorted: Int32Array;
}

/** For each take that found nothing, finds the first gap in which no item is certainly present. */
export function barriersOf(items: ItemIntervals, calls: CallTable): Barriers | FastOutcome {
  const presence = presenceOf(items);
  const gaps = new Int32Array(items.empties.length);
  for (let i = 0; i < gaps.length; i++) {
    const row = items.empties[i]!;
    gaps[i] = firstFreeGap(presence, calls.call[row]!);
    if (gaps[i]! >= calls.ret[row]!) {
      const cover = coverOf(items, calls.call[row]!, calls.ret[row]!, () => true);
      return violation('empty-read', [...cover.map((item) => items.values[item]!), ...untakenValues(items)], [row]);
    }
  }
  return { gaps, sorted: gaps.slice().sort() };
}

/** The items that a take with an unknown outcome may have removed, if there was one. */
export function untakenValues(items: ItemIntervals): readonly number[] {
  if (items.openTakes.length === 0) return [];
  const values: number[] = [];
  for (let item = 0; item < items.count; item++)
    if (items.takeReturns[item] === NEVER) values.push(items.values[item]!);
  return values;
}

/** The last of the sorted gaps before `position`, or -1. */
export function lastBarrierBefore(sorted: Int32Array, position: number): number {
  const before = barriersBefore(sorted, position);
  return before === 0 ? -1 : sorted[before - 1]!;
}

/** Number of sorted gaps before `position`. */
export function barriersBefore(sorted: Int32Array, position: number): number {
  return partitionPoint(0, sorted.length, (index) => sorted[index]! < position);
}

/**
 * Matches items that nobody is known to have taken with takes whose outcome is unknown. The earliest take gets the item
 * whose insertion returned first. This matching is the most permissive, so no other needs to be tried.
 */
export function assignOpenTakes(items: ItemIntervals, calls: CallTable): ItemIntervals {
  if (items.openTakes.length === 0) return items;
  const takeRows = items.takeRows.slice();
  const takeCalls = items.takeCalls.slice();
  let next = 0;
  for (const item of sortedRows(items.insertReturns)) {
    if (takeRows[item] !== NONE) continue;
    const row = items.openTakes[next++];
    if (row === undefined) break;
    takeRows[item] = row;
    takeCalls[item] = calls.call[row]!;
  }
  return { ...items, takeRows, takeCalls };
}
