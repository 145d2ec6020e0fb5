import { ValueTable } from '../../history/canonical.ts';
import { powerOfTwoFrom } from '../core/capacity.ts';
import { finishHash, mixHash } from './search/tables.ts';
import { sortedRows } from './sorted-rows.ts';

/** `CallTable.ret` of a call that never returned: later than every event. */
export const NEVER = 0x7fff_ffff;

/** `CallTable.result` of a call whose outcome is unknown. */
export const UNKNOWN = -1;

/**
 * The calls on one object as parallel arrays, in the order of their invocations. Failed calls are excluded: they never
 * took effect. Times are positions in the history's columns, so no two events share one.
 *
 * A call is identified by its row. The arrays are public because a custom spec's `fast` checker may read them.
 */
export class CallTable {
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

  constructor({ f, argument, result, call, ret }: Pick<CallTable, 'f' | 'argument' | 'result' | 'call' | 'ret'>) {
    this.length = f.length;
    this.f = f;
    this.argument = argument;
    this.result = result;
    this.call = call;
    this.ret = ret;
  }

  operationOf(row: number): number {
    return this.f[row]!;
  }

  argumentOf(row: number): number {
    return this.argument[row]!;
  }

  resultOf(row: number): number {
    return this.result[row]!;
  }

  startOf(row: number): number {
    return this.call[row]!;
  }

  endOf(row: number): number {
    return this.ret[row]!;
  }

  hasReturned(row: number): boolean {
    return this.ret[row] !== NEVER;
  }

  /** Real-time order: whether `earlier` returned before `later` was invoked. */
  precedes(earlier: number, later: number): boolean {
    return this.endOf(earlier) < this.startOf(later);
  }

  /** Returns a view of the rows from `start` (inclusive) to `end` (exclusive), without copying them. */
  slice(start: number, end: number): CallTable {
    return new CallTable({
      f: this.f.subarray(start, end),
      argument: this.argument.subarray(start, end),
      result: this.result.subarray(start, end),
      call: this.call.subarray(start, end),
      ret: this.ret.subarray(start, end),
    });
  }

  /** Returns a copy of some rows. */
  pick(rows: Int32Array): CallTable {
    return new CallTable({
      f: Uint8Array.from(rows, (row) => this.operationOf(row)),
      argument: rows.map((row) => this.argumentOf(row)),
      result: rows.map((row) => this.resultOf(row)),
      call: rows.map((row) => this.startOf(row)),
      ret: rows.map((row) => this.endOf(row)),
    });
  }
}

/**
 * Builds a linearization from the instant at which each call takes effect. An instant is twice the position of an event, plus one
 * for the gap after it.
 */
export class PointOrder {
  readonly #rows: Int32Array;
  readonly #points: Int32Array;
  /** The number of calls placed. */
  #count = 0;

  constructor(capacity: number) {
    this.#rows = new Int32Array(capacity);
    this.#points = new Int32Array(capacity);
  }

  /** Calls at the same instant keep the order in which they were placed. */
  place(row: number, point: number): void {
    this.#rows[this.#count] = row;
    this.#points[this.#count++] = point;
  }

  finish(): Int32Array {
    return sortedRows(this.#points.subarray(0, this.#count)).map((place) => this.#rows[place]!);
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
  let next = 0;
  for (const returning of sortedRows(calls.ret)) {
    for (; next < calls.length && calls.startOf(next) <= calls.endOf(returning); next++) {
      const found = onCall(next);
      if (found !== undefined) return found;
    }
    const found = calls.hasReturned(returning) ? onReturn(returning) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Finds the first pair of rows `[a, b]` that breaks real-time order: `a` comes first in `sequence`, but `b` returned
 * before `a` was invoked. Returns undefined if the sequence respects real time.
 */
export function contradictionIn(calls: CallTable, sequence: Iterable<number>): readonly [number, number] | undefined {
  let latest = NONE;
  for (const row of sequence) {
    if (latest !== NONE && calls.precedes(row, latest)) return [latest, row];
    if (latest === NONE || calls.startOf(row) > calls.startOf(latest)) latest = row;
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
