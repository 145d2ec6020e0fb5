import { rowsSortedBy, rowsWhere } from '../sorted-rows.ts';
import type { Problem } from './problem.ts';

/** Identical crashed calls. They are interchangeable, so it only matters how many of them took effect. */
export interface CrashedClass {
  readonly klass: number;
  /** In the order of their invocations. */
  readonly rows: readonly number[];
}

/**
 * The calls of a problem by their returns. A configuration needs a bit only for the calls that are pending at a return, so each
 * call gets a slot that is free again once it has returned. The sets of linearized calls stay as small as the concurrency:
 *
 *     client 0   |──── a ────|   |── c ──|
 *     client 1       |──── b ────────|
 *     return                 0       1   2
 *     slot       a: 0, b: 1, c: 0
 *
 * The number of a return in this order is its rank.
 */
export class ReturnOrder {
  /** Rows in the order of their returns. */
  readonly returns: Int32Array;
  /** The number of 32-bit words that hold a bit for each slot. */
  readonly words: number;
  readonly pendingReads: PendingLists;
  readonly pendingUpdates: PendingLists;
  /** The read-only rows that were invoked between return `r - 1` and return `r`. */
  readonly newReads: PendingLists;
  readonly crashedClasses: readonly CrashedClass[];
  readonly bytes: number;
  readonly #slots: Int32Array;
  readonly #enters: Int32Array;

  /** Lays out the calls of a problem. Crashed read-only calls are excluded: nothing depends on them. */
  constructor(problem: Problem) {
    const completed = rowsWhere(problem.length, (row) => !problem.isCrashed(row));
    const returns = (this.returns = rowsSortedBy(completed, (row) => problem.endOf(row)));
    const slots = (this.#slots = new Int32Array(problem.length).fill(-1));
    const enters = (this.#enters = new Int32Array(problem.length));
    const free: number[] = [];
    let width = 0;
    const reads = new PendingListBuilder(returns.length, problem);
    const updates = new PendingListBuilder(returns.length, problem);
    const newReads = new PendingListBuilder(returns.length, problem);
    const open = new Map<number, number[]>();
    let row = 0;
    for (let rank = 0; rank < returns.length; rank++) {
      const returning = this.returningAt(rank);
      for (; row < problem.length && problem.startOf(row) < problem.endOf(returning); row++) {
        enters[row] = rank;
        const isRead = problem.isRead(row);
        if (problem.isCrashed(row)) {
          if (!isRead) pushTo(open, problem.classOf(row), row);
          continue;
        }
        slots[row] = free.pop() ?? width++;
        if (isRead) newReads.add(row);
        (isRead ? reads : updates).add(row);
      }
      reads.snapshot();
      updates.snapshot();
      newReads.snapshot();
      newReads.clear();
      (problem.isRead(returning) ? reads : updates).removeFirst();
      free.push(this.slotOf(returning));
    }
    this.words = Math.max(1, Math.ceil(width / 32));
    this.pendingReads = reads.finish();
    this.pendingUpdates = updates.finish();
    this.newReads = newReads.finish();
    this.crashedClasses = [...open].map(([klass, rows]) => ({ klass, rows }));
    const listBytes = this.pendingReads.bytes + this.pendingUpdates.bytes + this.newReads.bytes;
    this.bytes = returns.byteLength + slots.byteLength + enters.byteLength + listBytes;
  }

  /** The row whose return has a rank. */
  returningAt(rank: number): number {
    return this.returns[rank]!;
  }

  /** A row's slot, or -1 for a crashed call. */
  slotOf(row: number): number {
    return this.#slots[row]!;
  }

  /** The number of returns that precede a row's invocation. */
  returnsBefore(row: number): number {
    return this.#enters[row]!;
  }

  /** The number of calls that are pending at a return, without the crashed ones. */
  countPendingAt(rank: number): number {
    return this.pendingReads.lengthAt(rank) + this.pendingUpdates.lengthAt(rank);
  }
}

/**
 * The rows that are pending at each return, sorted by their own returns. The lists lie one after another in one array,
 * so that a search can call `rowAt` from `startIndex(rank)` to before `endIndex(rank)` without allocating.
 */
export class PendingLists {
  readonly #starts: Int32Array;
  readonly #rows: Int32Array;

  constructor(starts: Int32Array, rows: Int32Array) {
    this.#starts = starts;
    this.#rows = rows;
  }

  get bytes(): number {
    return this.#starts.byteLength + this.#rows.byteLength;
  }

  startIndex(rank: number): number {
    return this.#starts[rank]!;
  }

  endIndex(rank: number): number {
    return this.#starts[rank + 1]!;
  }

  lengthAt(rank: number): number {
    return this.endIndex(rank) - this.startIndex(rank);
  }

  rowAt(index: number): number {
    return this.#rows[index]!;
  }

  listAt(rank: number): Int32Array {
    return this.#rows.subarray(this.startIndex(rank), this.endIndex(rank));
  }
}

function pushTo(lists: Map<number, number[]>, key: number, item: number): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

/** Builds `PendingLists`: keeps the rows that are pending in the order of their returns, and copies them at each return. */
class PendingListBuilder {
  readonly #problem: Problem;
  readonly #starts: Int32Array;
  #rows = new Int32Array(16);
  #length = 0;
  #returns = 0;
  readonly #now: number[] = [];

  constructor(returns: number, problem: Problem) {
    this.#starts = new Int32Array(returns + 1);
    this.#problem = problem;
  }

  add(row: number): void {
    const end = this.#problem.endOf(row);
    let at = this.#now.length;
    this.#now.push(row);
    for (; at > 0 && this.#problem.endOf(this.#now[at - 1]!) > end; at--) this.#now[at] = this.#now[at - 1]!;
    this.#now[at] = row;
  }

  removeFirst(): void {
    this.#now.shift();
  }

  clear(): void {
    this.#now.length = 0;
  }

  snapshot(): void {
    if (this.#length + this.#now.length > this.#rows.length) {
      const rows = new Int32Array(Math.max(this.#rows.length * 2, this.#length + this.#now.length));
      rows.set(this.#rows);
      this.#rows = rows;
    }
    for (const row of this.#now) this.#rows[this.#length++] = row;
    this.#starts[++this.#returns] = this.#length;
  }

  finish(): PendingLists {
    return new PendingLists(this.#starts, this.#rows);
  }
}
