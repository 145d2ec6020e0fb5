import { identityOf } from '../../history/canonical.ts';
import type { Outcome } from '../../history/history.ts';
import { powerOfTwoFrom } from '../core/capacity.ts';
import type { ReadLists } from './read-lists.ts';

export type TransactionKind = 'list-append' | 'rw-register' | 'key-value';

export const READ = 0;
export const WRITE = 1;

/** When an entry of the history was recorded: its index, and its time in nanoseconds. */
export interface Moment {
  readonly index: number;
  readonly time: number;
}

/** The contents of `Transactions`, whose methods say what each column means. */
export interface TransactionColumns extends Pick<
  Transactions,
  | 'workload'
  | 'historyLength'
  | 'hasRealTime'
  | 'lists'
  | 'keys'
  | 'initial'
  | 'assumed'
  | 'finalInvocations'
  | 'whyUntested'
> {
  readonly outcome: readonly Outcome[];
  readonly process: Int32Array;
  readonly invokedAt: Int32Array;
  readonly completedAt: Int32Array;
  readonly invokeIndex: Float64Array;
  readonly completeIndex: Float64Array;
  readonly invokeTime: Float64Array;
  readonly completeTime: Float64Array;
  readonly opStart: Int32Array;
  readonly opKind: Uint8Array;
  readonly opKey: Int32Array;
  readonly opValue: readonly unknown[];
  readonly opTransaction: Int32Array;
}

/**
 * The transactions of a history in columns. Transactions are numbered in the order of their invocations,
 * micro-operations across all transactions; those of transaction t are `firstOp(t) .. endOp(t) - 1`. Reads of
 * transactions that are not ok are omitted, because their results are unknown.
 */
export class Transactions {
  readonly workload: TransactionKind;
  /** Number of operations in the history. */
  readonly historyLength: number;
  /** See `History.hasRealTime`. */
  readonly hasRealTime: boolean;
  readonly count: number;
  readonly opCount: number;
  readonly lists: ReadLists;
  readonly keys: readonly unknown[];
  /** The value of each register before its first write. */
  readonly initial: readonly unknown[];
  /** The assumptions about operations that are not transactions, and about results that are not checked. */
  readonly assumed: readonly string[];
  /** The positions at which the transactions that are marked `final?` were invoked. */
  readonly finalInvocations: ReadonlySet<number>;
  /** Set if some kind of operation only ever failed. */
  readonly whyUntested: string | undefined;
  readonly #columns: TransactionColumns;
  /** The columns that inner loops read have their own fields, which saves a load on each read. */
  readonly #outcome: readonly Outcome[];
  readonly #invokedAt: Int32Array;
  readonly #completedAt: Int32Array;
  readonly #opStart: Int32Array;
  readonly #opKind: Uint8Array;
  readonly #opKey: Int32Array;
  readonly #opValue: readonly unknown[];
  readonly #opTransaction: Int32Array;

  constructor(columns: TransactionColumns) {
    this.workload = columns.workload;
    this.historyLength = columns.historyLength;
    this.hasRealTime = columns.hasRealTime;
    this.count = columns.outcome.length;
    this.opCount = columns.opKind.length;
    this.lists = columns.lists;
    this.keys = columns.keys;
    this.initial = columns.initial;
    this.assumed = columns.assumed;
    this.finalInvocations = columns.finalInvocations;
    this.whyUntested = columns.whyUntested;
    this.#columns = columns;
    this.#outcome = columns.outcome;
    this.#invokedAt = columns.invokedAt;
    this.#completedAt = columns.completedAt;
    this.#opStart = columns.opStart;
    this.#opKind = columns.opKind;
    this.#opKey = columns.opKey;
    this.#opValue = columns.opValue;
    this.#opTransaction = columns.opTransaction;
  }

  outcomeOf(t: number): Outcome {
    return this.#outcome[t]!;
  }

  processOf(t: number): number {
    return this.#columns.process[t]!;
  }

  /** The position of the invocation in the history. */
  invokedAt(t: number): number {
    return this.#invokedAt[t]!;
  }

  /** The position of the completion in the history; -1 if there is none. */
  completedAt(t: number): number {
    return this.#completedAt[t]!;
  }

  invocationOf(t: number): Moment {
    return { index: this.#columns.invokeIndex[t]!, time: this.#columns.invokeTime[t]! };
  }

  completionOf(t: number): Moment {
    return { index: this.#columns.completeIndex[t]!, time: this.#columns.completeTime[t]! };
  }

  firstOp(t: number): number {
    return this.#opStart[t]!;
  }

  endOp(t: number): number {
    return this.firstOp(t + 1);
  }

  isReadOnly(t: number): boolean {
    for (let op = this.firstOp(t); op < this.endOp(t); op++) if (this.isWrite(op)) return false;
    return true;
  }

  transactionOf(op: number): number {
    return this.#opTransaction[op]!;
  }

  /** The outcome of the transaction that a micro-operation belongs to. */
  outcomeOfOp(op: number): Outcome {
    return this.outcomeOf(this.transactionOf(op));
  }

  isRead(op: number): boolean {
    return this.#opKind[op] === READ;
  }

  isWrite(op: number): boolean {
    return this.#opKind[op] === WRITE;
  }

  /** The number of a micro-operation's key, which indexes `keys` and `initial`. */
  keyOf(op: number): number {
    return this.#opKey[op]!;
  }

  /**
   * The written element or value, or the value that a register read returned; null if there is none. Results of list
   * reads are in `lists`.
   */
  valueOf(op: number): unknown {
    return this.#opValue[op];
  }

  /** The first micro-operation that passes a test, or -1. */
  findOp(test: (op: number) => boolean): number {
    for (let op = 0; op < this.opCount; op++) if (test(op)) return op;
    return -1;
  }

  withAssumed(assumed: readonly string[]): Transactions {
    return new Transactions({ ...this.#columns, assumed });
  }

  /** The transactions that accessed a key, with only their micro-operations on that key, which are `ops`. */
  restrictedTo(key: number, ops: Int32Array): Transactions {
    const all = this.#columns;
    const members: number[] = [];
    const opStart: number[] = [];
    const opTransaction = ops.map((op, i) => {
      const t = this.transactionOf(op);
      if (members.at(-1) !== t) {
        members.push(t);
        opStart.push(i);
      }
      return members.length - 1;
    });
    opStart.push(ops.length);
    const pick = (column: Int32Array): Int32Array => Int32Array.from(members, (t) => column[t]!);
    const pickFloats = (column: Float64Array): Float64Array => Float64Array.from(members, (t) => column[t]!);
    return new Transactions({
      ...all,
      outcome: members.map((t) => this.outcomeOf(t)),
      process: pick(all.process),
      invokedAt: pick(all.invokedAt),
      completedAt: pick(all.completedAt),
      invokeIndex: pickFloats(all.invokeIndex),
      completeIndex: pickFloats(all.completeIndex),
      invokeTime: pickFloats(all.invokeTime),
      completeTime: pickFloats(all.completeTime),
      opStart: Int32Array.from(opStart),
      opKind: Uint8Array.from(ops, (op) => (this.isRead(op) ? READ : WRITE)),
      opKey: new Int32Array(ops.length),
      opValue: Array.from(ops, (op) => this.valueOf(op)),
      lists: this.lists.restrictedTo(ops),
      opTransaction,
      keys: [this.keys[key]],
      initial: [this.initial[key]],
    });
  }
}

export function membersOf(
  { count }: Pick<Transactions, 'count'>,
  isMember: (transaction: number) => boolean,
): Int32Array {
  const members = new Int32Array(count);
  let size = 0;
  for (let t = 0; t < count; t++) if (isMember(t)) members[size++] = t;
  return members.subarray(0, size);
}

/** The next write of the same transaction to the same key, or -1. */
export function laterWrite(transactions: Transactions, write: number): number {
  const key = transactions.keyOf(write);
  const end = transactions.endOp(transactions.transactionOf(write));
  for (let op = write + 1; op < end; op++) if (transactions.isWrite(op) && transactions.keyOf(op) === key) return op;
  return -1;
}

/** `laterWrite` for all micro-operations, in linear time even if a transaction loads the whole database. */
export function laterWrites(transactions: Transactions): Int32Array {
  const later = new Int32Array(transactions.opCount);
  const nextWrite = new Int32Array(transactions.keys.length).fill(-1);
  for (let op = transactions.opCount - 1; op >= 0; op--) {
    const key = transactions.keyOf(op);
    const next = nextWrite[key]!;
    later[op] = next !== -1 && transactions.transactionOf(next) === transactions.transactionOf(op) ? next : -1;
    if (transactions.isWrite(op)) nextWrite[key] = op;
  }
  return later;
}

/** The last write of a transaction to a key, which must exist. */
export function lastWriteOf(transactions: Transactions, transaction: number, key: number): number {
  let op = transactions.endOp(transaction) - 1;
  while (transactions.isRead(op) || transactions.keyOf(op) !== key) op--;
  return op;
}

/**
 * An index from a key and value to the write that produced it. Integer values, the common case, go in an
 * open-addressing hash table with one partition per key. Only a few keys are active at a time, so their partitions stay
 * in the CPU cache. Other values go in one Map per key.
 */
export class WriteIndex {
  readonly #transactions: Transactions;
  /**
   * Each key's partition runs from `#start[key]` to `#start[key + 1]`, and its size is a power of two. A slot holds the
   * write's number plus 1, or 0 if it is free.
   */
  readonly #table: Int32Array;
  readonly #start: Int32Array;
  readonly #others = new Map<number, Map<unknown, number>>();

  constructor(transactions: Transactions) {
    this.#transactions = transactions;
    const writeCounts = new Int32Array(transactions.keys.length);
    for (let op = 0; op < transactions.opCount; op++)
      if (transactions.isWrite(op)) writeCounts[transactions.keyOf(op)]!++;
    this.#start = new Int32Array(writeCounts.length + 1);
    let size = 0;
    writeCounts.forEach((count, key) => (this.#start[key + 1] = size += powerOfTwoFrom(2 * count + 1)));
    this.#table = new Int32Array(size);
  }

  /**
   * Adds a write unless the value is known.
   *
   * @returns the earlier write of the value, or -1
   */
  add(write: number): number {
    const key = this.#transactions.keyOf(write);
    const value = this.#transactions.valueOf(write);
    if (!Number.isInteger(value)) return this.#addOther(key, value, write);
    const slot = this.#slotOf(key, value as number);
    const before = this.#writeIn(slot);
    if (before === -1) this.#table[slot] = write + 1;
    return before;
  }

  /** @returns the write of a value, or -1 */
  find(key: number, value: unknown): number {
    if (Number.isInteger(value)) return this.#writeIn(this.#slotOf(key, value as number));
    return this.#others.get(key)?.get(identityOf(value)) ?? -1;
  }

  #addOther(key: number, value: unknown, write: number): number {
    let ofKey = this.#others.get(key);
    if (ofKey === undefined) this.#others.set(key, (ofKey = new Map()));
    const before = ofKey.get(identityOf(value));
    if (before === undefined) ofKey.set(identityOf(value), write);
    return before ?? -1;
  }

  /** Returns the slot that holds this key and value, or the free slot where they should go. */
  #slotOf(key: number, value: number): number {
    const start = this.#start[key]!;
    const mask = this.#start[key + 1]! - start - 1;
    const mixed = Math.imul(value, 0x85ebca6b);
    for (let slot = (mixed ^ (mixed >>> 15)) & mask; ; slot = (slot + 1) & mask) {
      const write = this.#writeIn(start + slot);
      if (write === -1 || this.#transactions.valueOf(write) === value) return start + slot;
    }
  }

  /** The write in a slot, or -1 if the slot is free. */
  #writeIn(slot: number): number {
    return this.#table[slot]! - 1;
  }
}
