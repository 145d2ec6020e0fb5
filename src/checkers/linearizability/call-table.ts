import { ValueTable } from '../../history/canonical.ts';
import { powerOfTwoFrom } from '../core/capacity.ts';
import { finishHash, mixHash } from './search/tables.ts';

/** `CallTable.ret` of a call that never returned: later than every event. */
export const NEVER = 0x7fff_ffff;

/** `CallTable.result` of a call whose outcome is unknown. */
export const UNKNOWN = -1;

/**
 * The calls on one object as parallel arrays, in the order of their invocations. Failed calls are excluded: they never
 * took effect. Times are positions in the history's columns, so no two events share one.
 */
export interface CallTable {
  readonly length: number;
  /** Index in the spec's `operations`. */
  readonly f: Uint8Array;
  /** The id of each invocation's value (see `ValueNumbers`). */
  readonly argument: Int32Array;
  /** The id of each `ok` completion's value, or UNKNOWN. */
  readonly result: Int32Array;
  /** Position of the invocation. */
  readonly call: Int32Array;
  /** Position of the `ok` completion, or NEVER. */
  readonly ret: Int32Array;
}

/** Returns a view of the rows from `start` (inclusive) to `end` (exclusive), without copying them. */
export function sliceCalls(calls: CallTable, start: number, end: number): CallTable {
  return {
    length: end - start,
    f: calls.f.subarray(start, end),
    argument: calls.argument.subarray(start, end),
    result: calls.result.subarray(start, end),
    call: calls.call.subarray(start, end),
    ret: calls.ret.subarray(start, end),
  };
}

const RADIX_BITS = 11;
const RADIX = 1 << RADIX_BITS;
const FEW = 1 << 10;
const INDEX_SPAN = 2 ** 21;

/** The indices of `keys` in ascending order of the keys, which must not be negative. Stable. */
export function sortedRows(keys: Int32Array): Int32Array {
  return keys.length < FEW ? sortByComparing(keys) : sortByDigits(keys);
}

function sortByComparing(keys: Int32Array): Int32Array {
  const pairs = new Float64Array(keys.length);
  for (let i = 0; i < keys.length; i++) pairs[i] = keys[i]! * INDEX_SPAN + i;
  pairs.sort();
  const rows = new Int32Array(keys.length);
  for (let i = 0; i < keys.length; i++) rows[i] = pairs[i]! % INDEX_SPAN;
  return rows;
}

function sortByDigits(keys: Int32Array): Int32Array {
  let rows = new Int32Array(keys.length);
  let other = new Int32Array(keys.length);
  let highest = 0;
  for (let i = 0; i < keys.length; i++) {
    rows[i] = i;
    if (keys[i]! > highest) highest = keys[i]!;
  }
  for (let shift = 0; shift < 31 && highest >>> shift > 0; shift += RADIX_BITS) {
    const starts = new Int32Array(RADIX + 1);
    for (let i = 0; i < keys.length; i++) starts[((keys[i]! >>> shift) & (RADIX - 1)) + 1]!++;
    for (let digit = 0; digit < RADIX; digit++) starts[digit + 1]! += starts[digit]!;
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      other[starts[(keys[row]! >>> shift) & (RADIX - 1)]!++] = row;
    }
    [rows, other] = [other, rows];
  }
  return rows;
}

/**
 * Builds a linearization from the instant at which each call takes effect. An instant is twice the position of an event, plus one
 * for the gap after it.
 */
export class PointOrder {
  readonly #rows: Int32Array;
  readonly #points: Int32Array;
  /** The number of calls placed. */
  count = 0;

  constructor(capacity: number) {
    this.#rows = new Int32Array(capacity);
    this.#points = new Int32Array(capacity);
  }

  /** Calls at the same instant keep the order in which they were placed. */
  place(row: number, point: number): void {
    this.#rows[this.count] = row;
    this.#points[this.count++] = point;
  }

  /** Adds every call placed so far to `other`. */
  copyTo(other: PointOrder): void {
    for (let i = 0; i < this.count; i++) other.place(this.#rows[i]!, this.#points[i]!);
  }

  finish(): Int32Array {
    return sortedRows(this.#points.subarray(0, this.count)).map((place) => this.#rows[place]!);
  }
}

/** The instant of an event. */
export function pointOf(position: number): number {
  return 2 * position;
}

/** The instant between the event at position `gap` and the next event. */
export function pointInGap(gap: number): number {
  return 2 * gap + 1;
}

/**
 * Visits invocations and returns in time order. Stops at the first callback result that is not undefined, and returns
 * it.
 */
export function sweepEvents<Found>(
  calls: CallTable,
  onCall: (row: number) => Found | undefined,
  onReturn: (row: number) => Found | undefined,
): Found | undefined {
  const { call, ret, length } = calls;
  const byReturn = sortedRows(ret);
  let returned = 0;
  for (let row = 0; row <= length; row++) {
    const until = row < length ? call[row]! : NEVER;
    for (; returned < length && ret[byReturn[returned]!]! < until; returned++) {
      const found = onReturn(byReturn[returned]!);
      if (found !== undefined) return found;
    }
    if (row === length) return undefined;
    const found = onCall(row);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Finds the first pair of rows `[a, b]` that breaks real-time order: `a` comes first in `sequence`, but `b` returned
 * before `a` was invoked. Returns undefined if the sequence respects real time.
 */
export function contradictionIn(calls: CallTable, sequence: ArrayLike<number>): readonly [number, number] | undefined {
  let latest = NONE;
  for (let i = 0; i < sequence.length; i++) {
    const row = sequence[i]!;
    if (latest !== NONE && calls.ret[row]! < calls.call[latest]!) return [latest, row];
    if (latest === NONE || calls.call[row]! > calls.call[latest]!) latest = row;
  }
  return undefined;
}

/** Sentinel for a missing value id, row or other index. */
export const NONE = -1;

const MAX_SCANS = 16;

/**
 * Assigns a numeric id to each distinct value in a history, including the values inside pairs, such as the arguments of
 * a `cas`.
 */
export class ValueNumbers {
  readonly values: readonly unknown[];
  /** Scalar values whose number is known. */
  readonly #scanned = new Map<unknown, number>();
  #table: ValueTable | undefined;
  readonly #first: number[] = [];
  readonly #second: number[] = [];

  /** @param values distinct values, each numbered by its position, as `Columns.values` */
  constructor(values: readonly unknown[]) {
    this.values = values;
  }

  get count(): number {
    return this.#table?.values.length ?? this.values.length;
  }

  valueOf(id: number): unknown {
    return this.#table === undefined ? this.values[id] : this.#table.values[id];
  }

  /** Returns a value's id, assigning a new id if the value is not in the history. */
  idOf(value: unknown): number {
    if (this.#table === undefined) {
      // Use a linear scan for the first few lookups. Building the lookup table is expensive, and often only the initial
      // value is looked up.
      const isScalar = typeof value !== 'object' || value === null;
      const found = isScalar ? this.#scanned.get(value) : undefined;
      if (found !== undefined) return found;
      const known = isScalar && this.#scanned.size < MAX_SCANS ? this.values.indexOf(value) : NONE;
      if (known !== NONE) {
        this.#scanned.set(value, known);
        return known;
      }
      this.#table = tableOf(this.values);
    }
    return this.#table.idOf(value);
  }

  /** The id of the pair's first value, or NONE if `id` is not a pair. */
  firstOf(id: number): number {
    this.#split(id);
    return this.#first[id]!;
  }

  /** The id of the pair's second value, or NONE if `id` is not a pair. */
  secondOf(id: number): number {
    this.#split(id);
    return this.#second[id]!;
  }

  #split(id: number): void {
    if (this.#first[id] !== undefined) return;
    const value = this.valueOf(id);
    const pair: readonly unknown[] | undefined = Array.isArray(value) && value.length === 2 ? value : undefined;
    this.#first[id] = pair === undefined ? NONE : this.idOf(pair[0]);
    this.#second[id] = pair === undefined ? NONE : this.idOf(pair[1]);
  }
}

function tableOf(values: readonly unknown[]): ValueTable {
  const table = new ValueTable();
  values.forEach((value, id) => {
    if (table.idOf(value) !== id) throw new Error(`value ${id} in the columns duplicates an earlier one`);
  });
  return table;
}

const EMPTY = -1;

/** Use a plain array if the integer range is at most this many times the expected count. */
const MAX_OTHERS = 4;

/**
 * Maps the global ids that one part of a history uses to consecutive local ids from 0, so that arrays indexed by id
 * stay small.
 */
export class LocalNumbers {
  count = 0;
  /** Local ids, indexed directly by global id. Used instead of the hash table when the global ids are dense enough. */
  #all: Int32Array | undefined;
  readonly #keys: Int32Array;
  readonly #numbers: Int32Array;
  readonly #globals: Int32Array;

  /**
   * @param capacity maximum number of distinct integers
   * @param bound approximate maximum of the integers; larger ones are possible
   */
  constructor(capacity: number, bound: number) {
    const isDense = bound <= MAX_OTHERS * capacity;
    const size = isDense ? 0 : powerOfTwoFrom(capacity * 2 + 2);
    this.#all = isDense ? new Int32Array(bound + 1).fill(EMPTY) : undefined;
    this.#keys = new Int32Array(size).fill(EMPTY);
    this.#numbers = new Int32Array(size);
    this.#globals = new Int32Array(capacity);
  }

  /** Returns the local id for a non-negative global id, assigning one if needed. */
  of(global: number): number {
    if (this.#all !== undefined) return this.#ofAll(this.#all, global);
    const limit = this.#keys.length - 1;
    let slot = finishHash(mixHash(0, global)) & limit;
    while (this.#keys[slot] !== global) {
      if (this.#keys[slot] === EMPTY) {
        this.#keys[slot] = global;
        this.#globals[this.count] = global;
        return (this.#numbers[slot] = this.count++);
      }
      slot = (slot + 1) & limit;
    }
    return this.#numbers[slot]!;
  }

  globalOf(local: number): number {
    return this.#globals[local]!;
  }

  #ofAll(all: Int32Array, global: number): number {
    if (global >= all.length) {
      this.#all = new Int32Array(global * 2).fill(EMPTY);
      this.#all.set(all);
      return this.#ofAll(this.#all, global);
    }
    const known = all[global]!;
    if (known !== EMPTY) return known;
    this.#globals[this.count] = global;
    return (all[global] = this.count++);
  }
}
