import { identityOf } from '../../history/canonical.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { doubled } from '../../history/value-column.ts';
import { initialValueOf, type InitialValues } from '../core/operations/initial-values.ts';
import { compareIntegers } from '../core/operations/integer.ts';
import type { Exercised } from '../core/verdict.ts';
import type { TimestampLevel } from './level.ts';
import { type StoreTimestamp, TimestampScale } from './timestamp.ts';
import {
  isSame,
  isStrongRead,
  type KeyAccess,
  keyAccessesOf,
  missingTimestamp,
  sameElements,
  type TimestampField,
  timestampFieldOf,
} from './timestamped.ts';

const READ_WRITE = 0;
const STRONG_READ = 1;
const STALE_READ = 2;

/** Acknowledged operations with a timestamp, as columns in the order of their completions. */
export interface TimestampedColumns {
  readonly count: number;
  readonly historyLength: number;
  /** READ_WRITE, STRONG_READ or STALE_READ. */
  readonly kind: Uint8Array;
  /** The timestamps, or their ranks if some exceed 2^53. */
  readonly timestamp: Float64Array;
  /** Positions in the history. */
  readonly invokedAt: Int32Array;
  readonly completedAt: Int32Array;
  readonly accesses: readonly (readonly KeyAccess[])[];
  /** Key numbers of the accesses of operation n are at `keyStart[n] .. keyStart[n + 1] - 1` of `keyNumber`. */
  readonly keyStart: Int32Array;
  readonly keyNumber: Int32Array;
  /** The initial value of each key, by its number. */
  readonly initial: readonly unknown[];
  readonly exercised: Exercised;
}

/** An invocation without completion so far. */
interface Open {
  readonly invoke: Operation;
  readonly position: number;
}

/**
 * Collects operations with timestamps into columns. It holds an operation only until its completion. Operations must be
 * pushed in history order, with alternating invocations and completions per client (see `pairOperations`). It selects
 * the same operations as `readTimestamped`.
 */
export class TimestampedBuilder {
  readonly #level: TimestampLevel;
  readonly #open = new Map<number, Open>();
  readonly #keys: KeyNumbers;
  readonly #scale = new TimestampScale();
  readonly #timestamps: StoreTimestamp[] = [];
  /** The field in which the operations of each name report a timestamp. */
  readonly #fields = new Map<string, TimestampField>();
  /** The first acknowledged operation of each name that has no timestamp, and its position. */
  readonly #untimed = new Map<string, readonly [Operation, number]>();
  readonly #accesses: (readonly KeyAccess[])[] = [];
  readonly #counts: [commits: number, strong: number, stale: number] = [0, 0, 0];
  #unknownOutcomes = 0;
  #reads = 0;
  #position = 0;
  #count = 0;
  #kind = new Uint8Array(1024);
  #invokedAt = new Int32Array(1024);
  #completedAt = new Int32Array(1024);
  #keyStart = new Int32Array(1024);

  constructor(level: TimestampLevel, initial?: InitialValues) {
    this.#level = level;
    this.#keys = new KeyNumbers(initial);
  }

  /** @throws HistoryError if a timestamp is invalid or missing */
  push(operation: Operation): void {
    const { process, type } = operation;
    const position = this.#position++;
    if (typeof process !== 'number') return;
    if (type === 'invoke') {
      this.#open.set(process, { invoke: operation, position });
      return;
    }
    const open = this.#open.get(process);
    if (open === undefined) return;
    this.#open.delete(process);
    if (type === 'ok') this.#acknowledge(open, operation, position);
    else this.#note(open.invoke, type === 'info');
  }

  /**
   * Returns the columns. Operations without completion have an unknown outcome. The builder must not be used
   * afterwards.
   *
   * @throws HistoryError if an acknowledged operation has no timestamp, although others of its name have one
   */
  finish(): TimestampedColumns {
    for (const [f, [completion, position]] of this.#untimed) {
      const field = this.#fields.get(f);
      if (field !== undefined) throw missingTimestamp(completion, field, position);
    }
    for (const { invoke } of this.#open.values()) this.#note(invoke, true);
    const count = this.#count;
    const [commits, strongReads, staleReads] = this.#counts;
    const readOnly = this.#level.isStrong === undefined ? { snapshots: strongReads } : { strongReads, staleReads };
    const unknownOutcomes = this.#unknownOutcomes;
    const reads = this.#reads;
    const keys = this.#keys.initial.length;
    return {
      count,
      historyLength: this.#position,
      kind: this.#kind.subarray(0, count),
      timestamp: toColumn(this.#timestamps),
      invokedAt: this.#invokedAt.subarray(0, count),
      completedAt: this.#completedAt.subarray(0, count),
      accesses: this.#accesses,
      keyStart: this.#keyStart.subarray(0, count + 1),
      keyNumber: this.#keys.numbers,
      initial: this.#keys.initial,
      exercised: { commits, ...readOnly, unknownOutcomes, reads, keys },
    };
  }

  /** Counts an operation that has no timestamp. */
  #note({ f, value }: Operation, isUnknown: boolean): void {
    if (isUnknown) this.#unknownOutcomes++;
    this.#keys.note(keyAccessesOf(f, value));
  }

  #acknowledge({ invoke, position: invokedAt }: Open, completion: Operation, position: number): void {
    const accesses = keyAccessesOf(completion.f, completion.value);
    const field = timestampFieldOf(completion, accesses, position, this.#level);
    if (field === undefined) {
      if (!this.#untimed.has(completion.f)) this.#untimed.set(completion.f, [completion, position]);
      return;
    }
    this.#fields.set(completion.f, field);
    this.#timestamps.push(this.#scale.convert(completion[field], { operation: position, field }));
    const isCommit = field === 'commitTimestamp';
    const n = this.#count++;
    if (this.#count === this.#kind.length) this.#grow();
    const kind = isCommit ? READ_WRITE : isStrongRead(invoke, completion, this.#level) ? STRONG_READ : STALE_READ;
    this.#counts[kind]++;
    this.#kind[n] = kind;
    this.#invokedAt[n] = invokedAt;
    this.#completedAt[n] = position;
    for (let i = 0; i < accesses.length; i++) if (accesses[i]![0] === 'r') this.#reads++;
    this.#keys.append(accesses);
    this.#accesses.push(accesses);
    this.#keyStart[this.#count] = this.#keys.size;
  }

  #grow(): void {
    this.#kind = doubled(this.#kind);
    this.#invokedAt = doubled(this.#invokedAt);
    this.#completedAt = doubled(this.#completedAt);
    this.#keyStart = doubled(this.#keyStart);
  }
}

function toColumn(timestamps: readonly StoreTimestamp[]): Float64Array {
  if (timestamps.every((timestamp) => typeof timestamp === 'number')) return new Float64Array(timestamps);
  const ranks = new Float64Array(timestamps.length);
  const order = timestamps.map((_, n) => n).sort((a, b) => compareIntegers(timestamps[a]!, timestamps[b]!));
  let rank = 0;
  let previous: StoreTimestamp | undefined;
  for (const n of order) {
    if (timestamps[n] !== previous) rank++;
    previous = timestamps[n];
    ranks[n] = rank;
  }
  return ranks;
}

/**
 * A fast check for the common case: every read sees exactly the acknowledged commits up to its timestamp, and
 * timestamps respect real time. A false result is inconclusive, since reads may have seen writes with unknown outcomes.
 * Takes one sort and two passes over typed arrays.
 */
export function isPlainlyConsistent(columns: TimestampedColumns): boolean {
  const newestSeen = new Float64Array(columns.count).fill(-Infinity);
  const keys = new PlainKeys(columns.initial);
  for (const n of inTimestampOrder(columns)) if (!applyOperation(columns, n, keys, newestSeen)) return false;
  return followsRealtime(columns, newestSeen);
}

/** Order by timestamp. At equal timestamps, commits precede the snapshots that include them. */
function inTimestampOrder({ count, kind, timestamp }: TimestampedColumns): Int32Array {
  const first = new Int32Array(count);
  let size = 0;
  for (let n = 0; n < count; n++) if (kind[n] === READ_WRITE) first[size++] = n;
  for (let n = 0; n < count; n++) if (kind[n] !== READ_WRITE) first[size++] = n;
  return radixOrder(timestamp, first);
}

/** The versions of each key after the commits so far. */
class PlainKeys {
  readonly versions: unknown[][];
  /** Whether the last write of each key was an append. */
  readonly isList: boolean[];
  /** Timestamps of the last commit that wrote each key and of the last one that read it. */
  readonly writtenAt: Float64Array;
  readonly readAt: Float64Array;

  constructor(initial: readonly unknown[]) {
    const count = initial.length;
    this.versions = initial.map((value) => (value === null ? [] : [value]));
    this.isList = initial.map(() => false);
    this.writtenAt = new Float64Array(count).fill(-Infinity);
    this.readAt = new Float64Array(count).fill(-Infinity);
  }
}

/**
 * Processes the next operation in timestamp order. Returns false if a read does not see exactly the versions of its
 * key, including the operation's own earlier writes.
 */
function applyOperation(columns: TimestampedColumns, n: number, keys: PlainKeys, newestSeen: Float64Array): boolean {
  const { kind, timestamp, accesses, keyStart, keyNumber } = columns;
  const content = accesses[n]!;
  const isCommit = kind[n] === READ_WRITE;
  if (isCommit && sharesTimestamp(columns, n, keys)) return false;
  for (let i = 0; i < content.length; i++) {
    const key = keyNumber[keyStart[n]! + i]!;
    const [f, , value] = content[i]!;
    if (f === 'r') {
      if (!sees(value, keys.versions[key]!, keys.isList[key]!)) return false;
      if (keys.writtenAt[key]! > newestSeen[n]!) newestSeen[n] = keys.writtenAt[key]!;
      if (isCommit) keys.readAt[key] = timestamp[n]!;
      continue;
    }
    keys.versions[key]!.push(value);
    keys.isList[key] = f === 'append';
    keys.writtenAt[key] = timestamp[n]!;
  }
  return true;
}

/** Whether an earlier commit with the same timestamp conflicts with this one on some key (one of the two writes it). */
function sharesTimestamp(
  { timestamp, accesses, keyStart, keyNumber }: TimestampedColumns,
  n: number,
  { writtenAt, readAt }: PlainKeys,
): boolean {
  const content = accesses[n]!;
  for (let i = 0; i < content.length; i++) {
    const key = keyNumber[keyStart[n]! + i]!;
    if (writtenAt[key] === timestamp[n] || (readAt[key] === timestamp[n] && content[i]![0] !== 'r')) return true;
  }
  return false;
}

/** Whether a value matches the versions: a list contains all of them, a register the last one. */
function sees(value: unknown, versions: readonly unknown[], isList: boolean): boolean {
  if (versions.length === 0) return (value ?? null) === null || (Array.isArray(value) && value.length === 0);
  if (!isList) return isSame(value ?? null, versions[versions.length - 1]);
  return Array.isArray(value) && sameElements(value, versions);
}

/**
 * Whether each operation's timestamp is later than every commit that was already visible when the operation began. See
 * `checkFloor`.
 */
function followsRealtime(columns: TimestampedColumns, newestSeen: Float64Array): boolean {
  const { count, historyLength, kind, timestamp, invokedAt, completedAt } = columns;
  const invokedHere = new Int32Array(historyLength).fill(-1);
  const completedHere = new Int32Array(historyLength).fill(-1);
  for (let n = 0; n < count; n++) {
    invokedHere[invokedAt[n]!] = n;
    completedHere[completedAt[n]!] = n;
  }
  let floor = -Infinity;
  for (let position = 0; position < historyLength; position++) {
    const invoked = invokedHere[position]!;
    if (invoked !== -1 && kind[invoked] !== STALE_READ && floor >= timestamp[invoked]!) {
      if (kind[invoked] === READ_WRITE || floor > timestamp[invoked]!) return false;
    }
    const completed = completedHere[position]!;
    if (completed === -1) continue;
    const brought = kind[completed] === READ_WRITE ? timestamp[completed]! : newestSeen[completed]!;
    if (brought > floor) floor = brought;
  }
  return true;
}

/** Numbers keys, and stores the key numbers of appended accesses. */
class KeyNumbers {
  numbers: Int32Array = new Int32Array(4096);
  size = 0;
  /** The initial value of each key, by its number. */
  readonly initial: unknown[] = [];
  readonly #initialValues: InitialValues | undefined;
  readonly #numberOf = new Map<unknown, number>();

  constructor(initialValues: InitialValues | undefined) {
    this.#initialValues = initialValues;
  }

  note(accesses: readonly KeyAccess[]): void {
    for (let i = 0; i < accesses.length; i++) this.#number(accesses[i]![1]);
  }

  append(accesses: readonly KeyAccess[]): void {
    while (this.size + accesses.length > this.numbers.length) this.numbers = doubled(this.numbers);
    for (let i = 0; i < accesses.length; i++) this.numbers[this.size++] = this.#number(accesses[i]![1]);
  }

  #number(key: unknown): number {
    const identity = identityOf(key);
    const known = this.#numberOf.get(identity);
    if (known !== undefined) return known;
    this.#numberOf.set(identity, this.initial.length);
    return this.initial.push(initialValueOf(this.#initialValues, key)) - 1;
  }
}

const BUCKETS = 2 ** 11;

/**
 * Sorts the indices of safe integers in ascending order; equal ones keep the order of `first`. Radix sort, least
 * significant digit first, O(n) for each 11 bits of the range.
 */
function radixOrder(integers: Float64Array, first: Int32Array): Int32Array {
  let low = Infinity;
  let high = -Infinity;
  for (let i = 0; i < integers.length; i++) {
    if (integers[i]! < low) low = integers[i]!;
    if (integers[i]! > high) high = integers[i]!;
  }
  let from = first.slice();
  let to = new Int32Array(first.length);
  for (let unit = 1; unit <= high - low; unit *= BUCKETS) {
    const start = new Int32Array(BUCKETS + 1);
    for (let i = 0; i < from.length; i++) start[digitOf(integers[from[i]!]! - low, unit) + 1]!++;
    for (let digit = 0; digit < BUCKETS; digit++) start[digit + 1]! += start[digit]!;
    for (let i = 0; i < from.length; i++) to[start[digitOf(integers[from[i]!]! - low, unit)]!++] = from[i]!;
    [from, to] = [to, from];
  }
  return from;
}

/** Avoids the remainder operator on doubles, which is slow. */
function digitOf(offset: number, unit: number): number {
  const shifted = Math.floor(offset / unit);
  return shifted - Math.floor(shifted / BUCKETS) * BUCKETS;
}
