import { identityOf } from '../../history/canonical.ts';
import type { Outcome } from '../../history/history.ts';
import { doubled } from '../../history/value-column.ts';
import { powerOfTwoFrom } from '../core/capacity.ts';

export type TransactionKind = 'list-append' | 'rw-register' | 'key-value';

export const READ = 0;
export const WRITE = 1;

/**
 * The transactions of a history in columns. Transactions are numbered in the order of their invocations,
 * micro-operations across all transactions; those of transaction t are `opStart[t] .. opStart[t + 1] - 1`. Reads of
 * transactions that are not ok are omitted, because their results are unknown.
 */
export interface Transactions {
  readonly workload: TransactionKind;
  /** Number of operations in the history. */
  readonly historyLength: number;
  /** See `History.hasRealTime`. */
  readonly hasRealTime: boolean;
  readonly count: number;
  readonly outcome: readonly Outcome[];
  readonly process: Int32Array;
  /** Positions in the history; -1 if there is no completion. */
  readonly invokedAt: Int32Array;
  readonly completedAt: Int32Array;
  /** Indices of invocation and completion, and their times in nanoseconds. */
  readonly invokeIndex: Float64Array;
  readonly completeIndex: Float64Array;
  readonly invokeTime: Float64Array;
  readonly completeTime: Float64Array;
  readonly opStart: Int32Array;
  readonly opKind: Uint8Array;
  readonly opKey: Int32Array;
  /**
   * The written element or value, or the value that a register read returned; null if there is none. Results of list
   * reads are in `lists`.
   */
  readonly opValue: readonly unknown[];
  readonly lists: ReadLists;
  readonly opTransaction: Int32Array;
  readonly keys: readonly unknown[];
  /** The value of each register before its first write. */
  readonly initial: readonly unknown[];
  /** The assumptions about operations that are not transactions, and about results that are not checked. */
  readonly assumed: readonly string[];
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
export function laterWrite({ opStart, opKind, opKey, opTransaction }: Transactions, write: number): number {
  const end = opStart[opTransaction[write]! + 1]!;
  for (let op = write + 1; op < end; op++) if (opKind[op] === WRITE && opKey[op] === opKey[write]) return op;
  return -1;
}

/** `laterWrite` for all micro-operations, in linear time even if a transaction loads the whole database. */
export function laterWrites({ opKind, opKey, opTransaction, keys }: Transactions): Int32Array {
  const later = new Int32Array(opKind.length);
  const nextWrite = new Int32Array(keys.length).fill(-1);
  for (let op = opKind.length - 1; op >= 0; op--) {
    const next = nextWrite[opKey[op]!]!;
    later[op] = next !== -1 && opTransaction[next] === opTransaction[op] ? next : -1;
    if (opKind[op] === WRITE) nextWrite[opKey[op]!] = op;
  }
  return later;
}

/** The last write of a transaction to a key, which must exist. */
export function lastWriteOf({ opStart, opKind, opKey }: Transactions, transaction: number, key: number): number {
  let op = opStart[transaction + 1]! - 1;
  while (opKind[op] !== WRITE || opKey[op] !== key) op--;
  return op;
}

/**
 * The lists that reads returned, concatenated into one column. Millions of lists as objects would burden the garbage
 * collector. Equal elements have equal codes.
 */
interface ReadLists {
  /** A non-negative 31-bit integer is its own code. The element with code `-1 - i` is `others[i]`. */
  readonly codes: Int32Array;
  readonly others: readonly unknown[];
  /** Start and length of each micro-operation's list; 0 for those that did not read a list. */
  readonly start: Int32Array;
  readonly length: Int32Array;
}

const MAX_CODE = 0x7fffffff;

/** Appends lists to the column. */
export class ReadListsBuilder {
  codes: Int32Array = new Int32Array(256);
  size = 0;
  readonly others: unknown[] = [];
  readonly #codeOf = new Map<unknown, number>();

  push(list: readonly unknown[]): void {
    while (this.size + list.length > this.codes.length) this.codes = doubled(this.codes);
    for (let i = 0; i < list.length; i++) this.codes[this.size + i] = this.#code(list[i]);
    this.size += list.length;
  }

  #code(element: unknown): number {
    if (typeof element === 'number' && Number.isInteger(element) && element >= 0 && element <= MAX_CODE) return element;
    const identity = identityOf(element);
    let code = this.#codeOf.get(identity);
    if (code === undefined) {
      code = -1 - this.others.length;
      this.others.push(element);
      this.#codeOf.set(identity, code);
    }
    return code;
  }
}

/** The element with the given code. */
export function elementOf({ others }: ReadLists, code: number): unknown {
  return code >= 0 ? code : others[-1 - code];
}

/** The list that a micro-operation read, as values. Allocates; meant for messages. */
export function listReadBy({ lists }: { readonly lists: ReadLists }, read: number): readonly unknown[] {
  const start = lists.start[read]!;
  return Array.from(lists.codes.subarray(start, start + lists.length[read]!), (code) => elementOf(lists, code));
}

/** The last element of a read's list, which must not be empty. */
export function lastElement(lists: ReadLists, read: number): unknown {
  return elementOf(lists, lists.codes[lists.start[read]! + lists.length[read]! - 1]!);
}

/** Whether a read returned an element. */
export function shows(lists: ReadLists, read: number, element: unknown): boolean {
  const identity = identityOf(element);
  const start = lists.start[read]!;
  for (let i = start; i < start + lists.length[read]!; i++)
    if (identityOf(elementOf(lists, lists.codes[i]!)) === identity) return true;
  return false;
}

/** Whether the list of `short` is a prefix of the list of `long`, which must be at least as long. */
export function isPrefix({ codes, start, length }: ReadLists, short: number, long: number): boolean {
  const offset = start[long]! - start[short]!;
  for (let i = start[short]! + length[short]! - 1; i >= start[short]!; i--)
    if (codes[i] !== codes[i + offset]) return false;
  return true;
}

/** The first position at which the lists of two reads differ, or at which the shorter one ends. */
export function firstDifference({ lists: { codes, start, length } }: Transactions, a: number, b: number): number {
  let i = 0;
  while (i < length[a]! && i < length[b]! && codes[start[a]! + i] === codes[start[b]! + i]) i++;
  return i;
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
    const { opKind, opKey, keys } = transactions;
    const start = new Int32Array(keys.length + 1);
    for (let op = 0; op < opKind.length; op++) if (opKind[op] === WRITE) start[opKey[op]! + 1]!++;
    for (let key = 0; key < keys.length; key++) start[key + 1] = start[key]! + powerOfTwoFrom(2 * start[key + 1]! + 1);
    this.#start = start;
    this.#table = new Int32Array(start[keys.length]!);
  }

  /**
   * Adds a write unless the value is known.
   *
   * @returns the earlier write of the value, or -1
   */
  add(write: number): number {
    const key = this.#transactions.opKey[write]!;
    const value = this.#transactions.opValue[write];
    if (!Number.isInteger(value)) return this.#addOther(key, value, write);
    const slot = this.#slotOf(key, value as number);
    if (this.#table[slot] !== 0) return this.#table[slot]! - 1;
    this.#table[slot] = write + 1;
    return -1;
  }

  /** @returns the write of a value, or -1 */
  find(key: number, value: unknown): number {
    if (Number.isInteger(value)) return this.#table[this.#slotOf(key, value as number)]! - 1;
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
    const { opValue } = this.#transactions;
    const table = this.#table;
    const start = this.#start[key]!;
    const mask = this.#start[key + 1]! - start - 1;
    const mixed = Math.imul(value, 0x85ebca6b);
    let slot = (mixed ^ (mixed >>> 15)) & mask;
    for (; table[start + slot] !== 0; slot = (slot + 1) & mask) if (opValue[table[start + slot]! - 1] === value) break;
    return start + slot;
  }
}
