import { NEVER } from '../call-table.ts';
import type { MemoizedModel } from './memoized-model.ts';

/** A configuration to start from. */
export interface Root {
  readonly state: number;
  /** Pending rows that have already taken effect. */
  readonly done: readonly number[];
}

/**
 * The input of a search. The question is whether the calls have an order that the model allows, with each call taking
 * effect between its invocation and its return.
 */
export interface Problem {
  readonly model: MemoizedModel;
  readonly roots: readonly Root[];
  /** Each row's call class in the model. Rows are sorted by invocation. */
  readonly classes: Int32Array;
  readonly call: Int32Array;
  /** NEVER for a crashed call: it takes effect at any time after `call`, or never. */
  readonly ret: Int32Array;
  /** Rows that may be skipped: they take effect before they return, or never. */
  readonly skippable?: Uint8Array;
  /** Default: none, so that the search is exact. */
  readonly limit?: Limit;
}

/**
 * Limits how many configurations may differ only in the crashed calls that they have spent (that is, linearized).
 * Without a limit, that number can grow exponentially. The two kinds correspond to the relaxed and restricted decision
 * diagrams of Bergman, Cire, van Hoeve and Hooker, "Discrete optimization with decision diagrams" (2016).
 */
export type Limit =
  /** Beyond `width`, merges two configurations, keeping only calls spent in both. Only `violation` is conclusive. */
  | { readonly kind: 'relaxed'; readonly width: number }
  /**
   * Beyond `width`, drops the configuration that has spent the most. Only `linearizable` is conclusive. The search must
   * be depth first, and each unit of spent weight lowers a configuration's priority by `penalty` returns.
   */
  | { readonly kind: 'restricted'; readonly width: number; readonly penalty: number };

/**
 * The rows that are pending at each return, sorted by their own returns. The list for return `r` is
 * `rows.subarray(starts[r], starts[r + 1])`.
 */
export interface PendingLists {
  readonly starts: Int32Array;
  readonly rows: Int32Array;
}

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
 */
export interface ReturnOrder {
  /** Rows in the order of their returns. */
  readonly returns: Int32Array;
  /** Each row's slot, or -1 for a crashed call. */
  readonly slots: Int32Array;
  /** For each row, the number of returns that precede its invocation. */
  readonly enters: Int32Array;
  /** The number of 32-bit words that hold a bit for each slot. */
  readonly words: number;
  readonly pendingReads: PendingLists;
  readonly pendingUpdates: PendingLists;
  /** The read-only rows that were invoked between return `r - 1` and return `r`. */
  readonly newReads: PendingLists;
  readonly crashedClasses: readonly CrashedClass[];
  readonly bytes: number;
}

/** Lays out the calls of a problem. Crashed read-only calls are excluded: nothing depends on them. */
export function timelineOf(problem: Problem): ReturnOrder {
  const { classes, call, ret, model } = problem;
  const count = classes.length;
  const returns = rowsByReturn(ret);
  const ranks = new Int32Array(count).fill(-1);
  returns.forEach((row, rank) => (ranks[row] = rank));
  const slots = new Int32Array(count).fill(-1);
  const enters = new Int32Array(count);
  const free: number[] = [];
  let width = 0;
  const reads = new PendingListBuilder(returns.length, ranks);
  const updates = new PendingListBuilder(returns.length, ranks);
  const newReads = new PendingListBuilder(returns.length, ranks);
  const open = new Map<number, number[]>();
  let row = 0;
  for (let rank = 0; rank < returns.length; rank++) {
    const returning = returns[rank]!;
    for (; row < count && call[row]! < ret[returning]!; row++) {
      enters[row] = rank;
      const isRead = model.readOnly[classes[row]!]!;
      if (ret[row] === NEVER) {
        if (!isRead) pushTo(open, classes[row]!, row);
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
    (model.readOnly[classes[returning]!] ? reads : updates).removeFirst();
    free.push(slots[returning]!);
  }
  const lists = { pendingReads: reads.finish(), pendingUpdates: updates.finish(), newReads: newReads.finish() };
  const arrays = Object.values(lists).flatMap(({ starts, rows }) => [starts, rows]);
  return {
    returns,
    slots,
    enters,
    words: Math.max(1, Math.ceil(width / 32)),
    ...lists,
    bytes: [returns, slots, enters, ...arrays].reduce((sum, { byteLength }) => sum + byteLength, 0),
    crashedClasses: [...open].map(([klass, rows]) => ({ klass, rows })),
  };
}

function rowsByReturn(ret: Int32Array): Int32Array {
  const rows: number[] = [];
  for (let row = 0; row < ret.length; row++) if (ret[row] !== NEVER) rows.push(row);
  return Int32Array.from(rows).sort((a, b) => ret[a]! - ret[b]!);
}

function pushTo(lists: Map<number, number[]>, key: number, item: number): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

/** Builds `PendingLists`: keeps the rows that are pending in the order of their returns, and copies them at each return. */
class PendingListBuilder {
  readonly #ranks: Int32Array;
  readonly #starts: Int32Array;
  #rows = new Int32Array(16);
  #length = 0;
  #returns = 0;
  readonly #now: number[] = [];

  constructor(returns: number, ranks: Int32Array) {
    this.#starts = new Int32Array(returns + 1);
    this.#ranks = ranks;
  }

  add(row: number): void {
    const ranks = this.#ranks;
    let at = this.#now.length;
    this.#now.push(row);
    for (; at > 0 && ranks[this.#now[at - 1]!]! > ranks[row]!; at--) this.#now[at] = this.#now[at - 1]!;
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
    return { starts: this.#starts, rows: this.#rows };
  }
}
