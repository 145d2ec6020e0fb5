import { type CallTable, NEVER, NONE, sortedRows, type ValueNumbers } from '../call-table.ts';
import { partitionPoint } from '../../../support/binary-search.ts';

/** Decides in polynomial time whether the calls on one object are linearizable, if its preconditions hold. */
export type FastChecker = (calls: CallTable, values: ValueNumbers, initial: unknown) => FastOutcome;

/** A polynomial checker's verdict. Row numbers refer to its `CallTable`. */
export type FastOutcome = FastLinearizable | FastViolation | Inapplicable;

interface FastLinearizable {
  readonly kind: 'linearizable';
  /** A linearization, without calls that never took effect. */
  readonly order: ArrayLike<number>;
}

/**
 * A violation, with the values and reads that prove it. The calls remain non-linearizable if all other values and
 * read-only calls are removed.
 *
 * The exception is a string that was appended twice. The removed reads may be needed to tell the two appends apart, so
 * the remaining calls may be linearizable.
 */
export interface FastViolation {
  readonly kind: 'violation';
  readonly anomaly: string;
  /** Numbers of the values that the proof needs. */
  readonly values: readonly number[];
  /** Read-only rows that the proof needs. */
  readonly reads: readonly number[];
  /** Other occurrences of the same anomaly, for messages. */
  readonly alike?: Alike;
}

/** All occurrences of an anomaly. */
interface Alike {
  /** Rows of all calls with this anomaly, in the order of their returns. */
  readonly rows: readonly number[];
  /** The ids of all wrong values in the first occurrence, such as the items missing from a read. */
  readonly values?: readonly number[];
}

/** A precondition does not hold, so the calls must be searched. */
interface Inapplicable {
  readonly kind: 'inapplicable';
  /** The unmet precondition, as a clause: `value 3 is written twice`. */
  readonly reason: string;
}

export function violation(
  anomaly: string,
  values: readonly number[],
  reads: readonly number[],
  alike?: Alike,
): FastViolation {
  return { kind: 'violation', anomaly, values: [...new Set(values)], reads, ...(alike && { alike }) };
}

export function inapplicable(reason: string): FastOutcome {
  return { kind: 'inapplicable', reason };
}

/** Wraps a collection checker so that it applies only if the collection starts empty. */
export function fromEmpty(check: FastChecker): FastChecker {
  return (calls, values, initial) =>
    (initial as readonly unknown[]).length > 0
      ? inapplicable('the collection is not initially empty')
      : check(calls, values, initial);
}

/**
 * Blocks of calls that stay together in every linearization, such as a write and the reads of its value. `first[b]` is the
 * earliest return in block `b`, `last[b]` its latest invocation; times start at 0.
 */
interface Blocks {
  readonly count: number;
  readonly first: Int32Array;
  readonly last: Int32Array;
}

/** Blocks in an order that respects real time, or two that contradict each other. */
type BlockOrder = { readonly order: Int32Array } | { readonly conflict: readonly [number, number] };

/**
 * Orders blocks by real time, or finds two blocks that must each precede the other. Block A must precede B if and only
 * if `first[A] < last[B]`. This generalises the zones of Gibbons and Korach, "Testing shared memories" (1997).
 *
 * Checking pairs is enough. If the shortest cycle had three or more blocks, no block in it would precede the block two
 * steps ahead. `first` would then have to change in the same direction all the way around the cycle, which is
 * impossible.
 */
export function orderBlocks(blocks: Blocks): BlockOrder {
  const { count, first, last } = blocks;
  const forward = forwardByFirst(blocks);
  for (let i = 1; i < forward.length; i++)
    if (first[forward[i]!]! < last[forward[i - 1]!]!) return { conflict: [forward[i - 1]!, forward[i]!] };
  // Give each block a sort time. A block whose last invocation falls in a forward zone goes right after that zone,
  // unless the zone contains the whole block, which is a conflict.
  const times = new Int32Array(count);
  for (let block = 0; block < count; block++) {
    if (first[block]! < last[block]!) {
      times[block] = first[block]!;
      continue;
    }
    times[block] = last[block]!;
    const zone = lastBefore(forward, first, last[block]!);
    if (zone < 0 || last[zone]! <= last[block]!) continue;
    if (first[block]! < last[zone]!) return { conflict: [zone, block] };
    times[block] = last[zone]!;
  }
  return { order: sortedRows(times) };
}

/**
 * Returns the forward zones, sorted by `first`. A forward zone is a block with `first < last`, so it occupies the whole
 * interval between those times.
 */
function forwardByFirst({ count, first, last }: Blocks): Int32Array {
  const forward = numbersWhere(count, (block) => first[block]! < last[block]!);
  return sortedRows(forward.map((block) => first[block]!)).map((position) => forward[position]!);
}

/**
 * Returns the integers below `count` that pass a test. The typed-array methods `from` and `filter` would use several
 * times as much memory.
 */
function numbersWhere(count: number, passes: (number: number) => boolean): Int32Array {
  const numbers = new Int32Array(count);
  let length = 0;
  for (let number = 0; number < count; number++) if (passes(number)) numbers[length++] = number;
  return numbers.subarray(0, length);
}

function lastBefore(sorted: Int32Array, keys: Int32Array, time: number): number {
  const next = partitionPoint(0, sorted.length, (index) => keys[sorted[index]!]! < time);
  return next === 0 ? -1 : sorted[next - 1]!;
}

/** Builds blocks call by call. A block is a chain of groups, each of which entirely precedes the next. */
export class ChainBuilder {
  readonly #first: Int32Array;
  readonly #last: Int32Array;
  /** For each chain, the row that returned first and the row that was invoked last. */
  readonly firstRows: Int32Array;
  readonly lastRows: Int32Array;
  #chain = NONE;
  #groupLast = 0;
  #groupLastRow = NONE;
  #earlierLast = 0;
  #earlierLastRow = NONE;

  constructor(capacity: number) {
    this.#first = new Int32Array(capacity).fill(NEVER);
    this.#last = new Int32Array(capacity);
    this.firstRows = new Int32Array(capacity).fill(NONE);
    this.lastRows = new Int32Array(capacity).fill(NONE);
  }

  /** Starts the next chain, and returns its number. */
  begin(): number {
    this.#groupLast = 0;
    this.#groupLastRow = NONE;
    this.#earlierLast = 0;
    this.#earlierLastRow = NONE;
    return ++this.#chain;
  }

  /** Starts the chain with the initial value, which precedes every call. */
  addInitial(): undefined {
    this.#first[this.#chain] = 0;
  }

  /** Adds a call to the current group. If a call of an earlier group was invoked after this one returned, returns that pair. */
  add(row: number, call: number, ret: number): readonly [number, number] | undefined {
    // Shifts all times by one to make room for the initial value.
    const start = call + 1;
    const end = ret === NEVER ? NEVER : ret + 1;
    const chain = this.#chain;
    if (end < this.#first[chain]!) {
      this.#first[chain] = end;
      this.firstRows[chain] = row;
    }
    if (start > this.#last[chain]!) {
      this.#last[chain] = start;
      this.lastRows[chain] = row;
    }
    if (start > this.#groupLast) {
      this.#groupLast = start;
      this.#groupLastRow = row;
    }
    return end < this.#earlierLast ? [this.#earlierLastRow, row] : undefined;
  }

  endGroup(): void {
    if (this.#groupLast <= this.#earlierLast) return;
    this.#earlierLast = this.#groupLast;
    this.#earlierLastRow = this.#groupLastRow;
  }

  finish(): Blocks {
    const count = this.#chain + 1;
    return { count, first: this.#first.subarray(0, count), last: this.#last.subarray(0, count) };
  }
}

/** A register's calls by value. Values are numbered from 0, which is the initial one. */
interface Written {
  /** For each row, the value that the call wrote or read, or NONE. */
  readonly value: Int32Array;
  /** For each value, the row that wrote it, or NONE. */
  readonly writer: Int32Array;
  /** For each row, whether it only read. */
  readonly isRead: (row: number) => boolean;
}

export interface ReplacedReads {
  /** All stale reads, in the order of their returns. */
  readonly rows: readonly number[];
  /** The value that had definitely replaced the first stale read's result. */
  readonly newer: number;
  /** Reads of the old or the newer value that are needed to prove the replacement, when the writes alone do not. */
  readonly proof: readonly number[];
}

/**
 * Finds reads that returned a value which had certainly been replaced before they began, in O(n log n). A value is
 * confirmed once its write or a read of it returns. Value A has certainly been replaced when a value B is confirmed
 * whose write began after A was confirmed. This finds most stale reads, but misses those that involve overlapping
 * writes.
 */
export function findReplacedReads(calls: CallTable, { value, writer, isRead }: Written): ReplacedReads | undefined {
  const { call, ret, length } = calls;
  // For each value, the first return that proves its presence. The initial value precedes all others.
  const shown = new Int32Array(writer.length).fill(NEVER);
  const shownBy = new Int32Array(writer.length).fill(NONE);
  shown[0] = -1;
  for (let row = 0; row < length; row++) {
    const number = value[row]!;
    if (number === NONE || ret[row]! >= shown[number]!) continue;
    shown[number] = ret[row]!;
    shownBy[number] = row;
  }
  const written = numbersWhere(writer.length, (number) => writer[number] !== NONE && shown[number] !== NEVER);
  const invoked = written.map((number) => call[writer[number]!]!);
  const order = sortedRows(invoked);
  // `next[i]` is the value that was observed earliest among `order[i]` and all later writes.
  const next = new Int32Array(order.length);
  for (let place = order.length - 1; place >= 0; place--) {
    const number = written[order[place]!]!;
    const later = next[place + 1];
    next[place] = later === undefined || shown[number]! < shown[later]! ? number : later;
  }
  const replacementOf = (number: number): number | undefined => next[firstAfter(shown[number]!)];
  const stale = (row: number): boolean => {
    if (!isRead(row) || ret[row] === NEVER) return false;
    const newer = replacementOf(value[row]!);
    return newer !== undefined && shown[newer]! < call[row]!;
  };
  const rows = [...numbersWhere(length, stale)].sort((a, b) => ret[a]! - ret[b]!);
  const [first] = rows;
  if (first === undefined) return undefined;
  const newer = replacementOf(value[first]!)!;
  const proof = [shownBy[value[first]!]!, shownBy[newer]!].filter((row) => row !== NONE && isRead(row));
  return { rows, newer, proof };

  /** Position of the first write that was invoked after a time. */
  function firstAfter(time: number): number {
    return partitionPoint(0, order.length, (index) => invoked[order[index]!]! < time);
  }
}
