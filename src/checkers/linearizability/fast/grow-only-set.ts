import { identityOf } from '../../../history/canonical.ts';
import { firstAtLeast } from '../../../support/binary-search.ts';
import { type CallTable, NEVER, NONE, pointOf, PointOrder, type ValueNumbers } from '../call-table.ts';
import { sortedRows } from '../sorted-rows.ts';
import { type FastOutcome, type FastViolation, inapplicable, violation } from './fast-checker.ts';

/** Positions in the set's `operations`. */
const ADD = 0;
const FULL_READ = 3;

/** A read of the whole set; `items` are positions in the list of all items. */
interface FullRead {
  readonly row: number;
  readonly items: Int32Array;
}

/** An item that was added, possibly several times. */
interface Item {
  /** The item's value id. */
  readonly id: number;
  /** The rows that added the item, in invocation order. The first one is treated as the actual insertion. */
  readonly adds: [number, ...number[]];
  /**
   * The time from which the item is certainly present: the earliest return of an `add` of it, or of a read that
   * contains it.
   */
  certain: number;
  /** The latest invocation time of any read that contains the item, or NONE. */
  lastRead: number;
  /** The row of the smallest read that contains the item. NONE if no read contains it. */
  firstRead: number;
}

/**
 * Decides a set that is read as a whole and never loses items, in time linear in the sizes of the reads. A single read
 * is wrong if it lacks an item that was certainly present, or contains one that had not been added yet. Reads without
 * such errors can only be ordered by size, each with all items of the previous one. The additional items were added in
 * between:
 *
 *     add 1, add 2 | read [1, 2] | add 3 | read [1, 2, 3] | additions that no read contains
 *
 * Reads of [1] and of [2] would fit no such order, however they overlap. The check of a single read resembles Jepsen's
 * `set-full`; the ordering by size is our own.
 */
export function checkGrowOnlySet(calls: CallTable, values: ValueNumbers): FastOutcome {
  const { length } = calls;
  const items: Item[] = [];
  const places = new Map<unknown, number>();
  for (let row = 0; row < length; row++) {
    if (calls.operationOf(row) === FULL_READ) continue;
    if (calls.operationOf(row) !== ADD) return inapplicable('all items are read at once, and some may be removed');
    if (calls.hasReturned(row) && typeof values.valueOf(calls.resultOf(row)) === 'boolean')
      return inapplicable('all items are read at once, and additions report whether they changed the set');
    const identity = identityOf(values.valueOf(calls.argumentOf(row)));
    const place = places.get(identity) ?? items.length;
    places.set(identity, place);
    if (items[place] !== undefined) items[place].adds.push(row);
    else items[place] = { id: calls.argumentOf(row), adds: [row], certain: NEVER, lastRead: NONE, firstRead: NONE };
    items[place].certain = Math.min(items[place].certain, calls.endOf(row));
  }
  const reads: FullRead[] = [];
  for (const row of sortedRows(calls.ret)) {
    if (calls.operationOf(row) !== FULL_READ || !calls.hasReturned(row)) continue;
    const found = values.valueOf(calls.resultOf(row)) as readonly unknown[];
    const seen = Int32Array.from(found, (item) => places.get(identityOf(item)) ?? NONE);
    const stranger = seen.indexOf(NONE);
    if (stranger >= 0) return violation('thin-air-read', [values.idOf(found[stranger])], [row]);
    reads.push({ row, items: seen });
    for (const place of seen) {
      const item = items[place]!;
      item.certain = Math.min(item.certain, calls.endOf(row));
      item.lastRead = Math.max(item.lastRead, calls.startOf(row));
    }
  }
  return findWrongRead(calls, items, reads) ?? orderBySize(calls, items, reads);
}

/** Finds the first read that is wrong on its own, plus all reads that are wrong in the same way. */
function findWrongRead(calls: CallTable, items: readonly Item[], reads: readonly FullRead[]): FastOutcome | undefined {
  const sorted = new Int32Array(items.map(({ certain }) => certain)).sort();
  /** For each item, the most recently scanned read that contains it. */
  const seenBy = new Int32Array(items.length).fill(NONE);
  let first: FastViolation | undefined;
  const rows: number[] = [];
  for (const read of reads) {
    const found = violationOf(read);
    if (found === undefined || (first !== undefined && found.anomaly !== first.anomaly)) continue;
    first ??= found;
    rows.push(read.row);
  }
  return first && { ...first, alike: { ...first.alike, rows } };

  function violationOf({ row, items: found }: FullRead): FastViolation | undefined {
    let old = 0;
    for (const place of found) {
      const { id, adds, certain } = items[place]!;
      if (seenBy[place] === row) return violation('duplicate', [id], [row]);
      seenBy[place] = row;
      if (calls.precedes(row, adds[0])) return violation('future-read', [id], [row]);
      if (certain < calls.startOf(row)) old++;
    }
    return old === firstAtLeast(sorted, 0, sorted.length, calls.startOf(row)) ? undefined : missing(row);
  }

  /**
   * Reports a read that lacks an item. The read is merely stale if a later read contains the item. Otherwise the item
   * is lost.
   */
  function missing(row: number): FastViolation {
    const absent = items.filter(({ certain }, place) => certain < calls.startOf(row) && seenBy[place] !== row);
    const first = absent.reduce((a, b) => (b.certain < a.certain ? b : a));
    const proof = reads.find((other) => calls.endOf(other.row) === first.certain);
    const kind = first.lastRead > calls.startOf(row) ? 'stale-read' : 'lost-item';
    const values = absent.map(({ id }) => id);
    return violation(kind, [first.id], proof === undefined ? [row] : [proof.row, row], { rows: [], values });
  }
}

/**
 * The linearization with reads ordered by size, or the violation that prevents it. Assumes that no read is wrong by
 * itself.
 */
function orderBySize(calls: CallTable, items: readonly Item[], reads: readonly FullRead[]): FastOutcome {
  const bySize = reads.toSorted((a, b) => a.items.length - b.items.length);
  const order = new PointOrder(calls.length);
  let seen = 0;
  /** The latest invocation time in the order so far, and the last item inserted. */
  let time = 0;
  let latest: Item | undefined;
  const itemsOf = (read: FullRead): Item[] => Array.from(read.items, (place) => items[place]!);
  let previous: FullRead | undefined;
  for (const read of bySize) {
    const added = itemsOf(read).filter((item) => item.firstRead === NONE);
    if (previous !== undefined && seen + added.length > read.items.length) return incomparable(previous, read);
    previous = read;
    seen += added.length;
    for (const item of added) item.firstRead = read.row;
    const conflict = put(added);
    if (conflict !== undefined) return conflict;
    time = Math.max(time, calls.startOf(read.row));
    order.place(read.row, pointOf(time));
  }
  const unseen = items.filter((item) => item.firstRead === NONE && item.certain !== NEVER);
  return put(unseen) ?? { kind: 'linearizable', order: order.finish() };

  /** Inserts items, in any order. */
  function put(added: readonly Item[]): FastOutcome | undefined {
    const from = time;
    const before = latest;
    for (const item of added) {
      const { id, adds, certain } = item;
      // `item` was present before the item `before` was added, yet some read contains `before` without `item`.
      if (before !== undefined && certain < from) return violation('lost-item', [before.id, id], [before.firstRead]);
      const [first, ...others] = adds;
      const point = Math.max(from, calls.startOf(first));
      order.place(first, pointOf(point));
      for (const other of others)
        if (calls.hasReturned(other)) order.place(other, pointOf(Math.max(point, calls.startOf(other))));
      if (point <= time) continue;
      time = point;
      latest = item;
    }
    return undefined;
  }

  /** Two reads, each of which lacks an item that the other contains. */
  function incomparable(one: FullRead, other: FullRead): FastOutcome {
    const firstOnlyIn = (read: FullRead, rival: FullRead): number => {
      const shared = new Set(itemsOf(rival));
      return itemsOf(read).find((item) => !shared.has(item))!.id;
    };
    return violation('incompatible-order', [firstOnlyIn(one, other), firstOnlyIn(other, one)], [one.row, other.row]);
  }
}
