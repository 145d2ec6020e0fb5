// Infers the dependencies of a list-append history, as Elle does (Kingsbury and Alvaro, VLDB 2020). Elements are unique
// and lists only grow, so the longest read of a key shows the order of its appends, and every other read must be a
// prefix of it.
//
//   T1: append(x, 1)
//   T2: append(x, 2)
//   T3: read(x) = [1]
//   T4: read(x) = [1 2]
//   T5: append(x, 3)
//
// T4's read gives T1 -ww-> T2. Each read follows the append of its last element: T1 -wr-> T3, and T2 -wr-> T4. It also
// precedes the next append, which it missed: T3 -rw-> T2. Nobody read 3, so T5 follows the longest list: T2 -ww-> T5,
// and T4 -rw-> T5.

import { HistoryError, show } from '../../history/history-error.ts';
import { addFan, type Dependencies, INITIAL, RW, UNUSABLE, WR, WR_BENEATH, WW } from './dependencies.ts';
import { Edges } from './edges.ts';
import type { ReadLists } from './read-lists.ts';
import { type Transactions, WriteIndex } from './transactions.ts';

/** Position of an append that the longest read does not contain. */
const UNREAD = -1;

/**
 * The version order that list reads reveal: version i + 1 of a key is the result of appending the i-th element of its
 * longest read.
 */
export class ListVersions {
  /** The places in the longest lists whose element occurred earlier in the same list. */
  readonly duplicates: { readonly key: number; readonly position: number }[] = [];
  /** The total length of the longest lists. */
  readonly size: number;
  readonly #appends: WriteIndex;
  readonly #longestRead: Int32Array;
  /** The appends of the longest lists' elements, key after key, and where each key starts. */
  readonly #chain: Int32Array;
  readonly #chainStart: Int32Array;
  readonly #position: Int32Array;

  /** @throws HistoryError if an element was appended twice to a key, which makes reads ambiguous */
  constructor(transactions: Transactions) {
    const { keys, lists, opCount } = transactions;
    this.#appends = new WriteIndex(transactions);
    this.#longestRead = new Int32Array(keys.length).fill(-1);
    this.#indexOperations(transactions);
    this.#chainStart = new Int32Array(keys.length + 1);
    let size = 0;
    this.#longestRead.forEach(
      (read, key) => (this.#chainStart[key + 1] = size += read === -1 ? 0 : lists.lengthOf(read)),
    );
    this.size = size;
    this.#chain = new Int32Array(size).fill(-1);
    this.#position = new Int32Array(opCount).fill(UNREAD);
    for (let key = 0; key < keys.length; key++) this.#placeAppends(lists, key);
  }

  /**
   * The micro-operation that read the longest list of a key (the last to complete, if there are several); -1 if nothing
   * was read.
   */
  longestRead(key: number): number {
    return this.#longestRead[key]!;
  }

  /** The length of a key's longest list. */
  lengthOf(key: number): number {
    return this.slotOf(key + 1, 0) - this.slotOf(key, 0);
  }

  /** Numbers the elements of all the longest lists, from 0 to `size - 1`. */
  slotOf(key: number, position: number): number {
    return this.#chainStart[key]! + position;
  }

  /** The append of the element at a position of a key's longest list, or -1 if there is none. */
  appendAt(key: number, position: number): number {
    return this.#chain[this.slotOf(key, position)]!;
  }

  /** The append of an element to a key, or -1. */
  appendOf(key: number, element: unknown): number {
    return this.#appends.find(key, element);
  }

  /** An append's first position in the longest list, or UNREAD. */
  positionOf(append: number): number {
    return this.#position[append]!;
  }

  isUnread(append: number): boolean {
    return this.positionOf(append) === UNREAD;
  }

  /** Indexes the appends, and finds the longest reads. */
  #indexOperations(transactions: Transactions): void {
    const { lists } = transactions;
    const completionOf = (op: number): number => transactions.completedAt(transactions.transactionOf(op));
    for (let op = 0; op < transactions.opCount; op++) {
      if (transactions.isWrite(op)) {
        const before = this.#appends.add(op);
        if (before !== -1) throw appendedTwice(transactions, before, op);
        continue;
      }
      const key = transactions.keyOf(op);
      const longest = this.longestRead(key);
      if (longest !== -1) {
        if (lists.lengthOf(op) < lists.lengthOf(longest)) continue;
        if (lists.lengthOf(op) === lists.lengthOf(longest) && completionOf(op) < completionOf(longest)) continue;
      }
      this.#longestRead[key] = op;
    }
  }

  #placeAppends(lists: ReadLists, key: number): void {
    const read = this.longestRead(key);
    for (let position = 0, length = this.lengthOf(key); position < length; position++) {
      const append = this.appendOf(key, lists.elementAt(read, position));
      if (append === -1) continue;
      if (this.isUnread(append)) {
        this.#position[append] = position;
        this.#chain[this.slotOf(key, position)] = append;
      } else this.duplicates.push({ key, position });
    }
  }
}

function appendedTwice(transactions: Transactions, first: number, second: number): HistoryError {
  const invocationOf = (op: number): number => transactions.invokedAt(transactions.transactionOf(op));
  const key = transactions.keys[transactions.keyOf(second)];
  return new HistoryError(
    `${show(transactions.valueOf(second))} is appended to key ${show(key)} twice (first by operation ${invocationOf(first)}); elements must be unique per key`,
    { operation: invocationOf(second), field: 'value' },
  );
}

/** Marks a read that is a prefix of the longest list. */
export const IN_ORDER = 1;
/** Marks a read that contradicts the longest list. It still saw the append of its last element. */
export const DISORDERED = 2;
/** Marks a read that is a prefix of the longest list, and follows an append of its own transaction to the key. */
export const AFTER_OWN_APPEND = 3;

/** The reads that are valid evidence of the version order. */
export interface UsableReads {
  /** IN_ORDER, DISORDERED or AFTER_OWN_APPEND; 0 for all other micro-operations. */
  readonly marks: Uint8Array;
  readonly present: Uint8Array;
}

/**
 * Dependencies of a list-append history (Adya's thesis, section 3.1; Elle, VLDB 2020, section 5): ww between writers of
 * consecutive elements, wr from the writer of a read's last element (apart from the reader's own) to the reader, rw from the reader to the writer of
 * the next element. Appends that the longest read does not contain follow it, in an unknown order; `unread` lists their
 * writers, for each key with several.
 */
export function listDependencies(
  transactions: Transactions,
  versions: ListVersions,
  usable: UsableReads,
): { dependencies: Dependencies; unread: number[][] } {
  const { opCount, keys, lists } = transactions;
  const { marks, present } = usable;
  const edges = new Edges(opCount * 2);
  const readsFrom = new Int32Array(opCount).fill(UNUSABLE);
  const tookEffect = (append: number): boolean => append !== -1 && present[transactions.transactionOf(append)] === 1;
  const neighbours = presentNeighbours(versions, keys.length, tookEffect);
  const previousAppend = (append: number): number =>
    neighbours.atOrBefore(transactions.keyOf(append), versions.positionOf(append) - 1);
  const tails: Tail[] = [];
  for (let op = 0; op < opCount; op++) {
    const key = transactions.keyOf(op);
    const transaction = transactions.transactionOf(op);
    if (transactions.isWrite(op)) {
      if (versions.isUnread(op) && present[transaction] === 1)
        (tails[key] ??= { writers: [], readers: [] }).writers.push(transaction);
      continue;
    }
    if (marks[op] === 0) continue;
    if (marks[op] === DISORDERED) {
      const last = versions.appendOf(key, lists.lastElementOf(op));
      if (!tookEffect(last)) continue;
      readsFrom[op] = last;
      edges.add(transactions.transactionOf(last), transaction, WR);
      continue;
    }
    const seen = Math.min(lists.lengthOf(op), versions.lengthOf(key));
    const last = neighbours.atOrBefore(key, seen - 1);
    let source = last;
    while (source !== INITIAL && transactions.transactionOf(source) === transaction) source = previousAppend(source);
    readsFrom[op] = source;
    const endsInOwn = source !== last && marks[op] === AFTER_OWN_APPEND;
    if (source !== INITIAL) edges.add(transactions.transactionOf(source), transaction, endsInOwn ? WR_BENEATH : WR);
    // No rw edge is needed if the list ends with the reader's own append. The next writer already gets a ww edge from
    // the reader, which is stronger.
    if (endsInOwn) continue;
    const next = neighbours.atOrAfter(key, seen);
    if (next !== -1) edges.add(transaction, transactions.transactionOf(next), RW);
    else (tails[key] ??= { writers: [], readers: [] }).readers.push(transaction);
  }
  for (let key = 0; key < keys.length; key++) {
    let before = -1;
    for (let position = 0, length = versions.lengthOf(key); position < length; position++) {
      const append = versions.appendAt(key, position);
      if (!tookEffect(append)) continue;
      const writer = transactions.transactionOf(append);
      if (before !== -1 && before !== writer) edges.add(before, writer, WW);
      before = writer;
    }
    for (const writer of tails[key]?.writers ?? []) if (before !== -1) edges.add(before, writer, WW);
  }
  let nodeCount = transactions.count;
  const unread: number[][] = [];
  tails.forEach((tail) => {
    const writers = [...new Set(tail.writers)];
    if (writers.length > 0) nodeCount = addFan([...new Set(tail.readers)], writers, edges, nodeCount);
    if (writers.length > 1) unread.push(writers);
  });
  return { dependencies: { transactions, present, readsFrom, previousAppend, edges, nodeCount }, unread };
}

/** For one key, the transactions that read the whole list, and those whose appends nobody read. */
interface Tail {
  readonly readers: number[];
  readonly writers: number[];
}

interface Neighbours {
  /** The append of the nearest element at or before an index, or INITIAL. */
  atOrBefore(key: number, index: number): number;
  /** The append of the nearest element at or after an index, or -1. */
  atOrAfter(key: number, index: number): number;
}

/** Skips elements that were never appended, or were appended by failed transactions. */
function presentNeighbours(
  versions: ListVersions,
  keyCount: number,
  tookEffect: (append: number) => boolean,
): Neighbours {
  const before = new Int32Array(versions.size);
  const after = new Int32Array(versions.size);
  for (let key = 0; key < keyCount; key++) {
    const length = versions.lengthOf(key);
    for (let index = 0, last = -1; index < length; index++) {
      const append = versions.appendAt(key, index);
      before[versions.slotOf(key, index)] = last = tookEffect(append) ? append : last;
    }
    for (let index = length - 1, last = -1; index >= 0; index--) {
      const append = versions.appendAt(key, index);
      after[versions.slotOf(key, index)] = last = tookEffect(append) ? append : last;
    }
  }
  return {
    atOrBefore: (key, index) => (index < 0 ? -1 : before[versions.slotOf(key, index)]!),
    atOrAfter: (key, index) => (index >= versions.lengthOf(key) ? -1 : after[versions.slotOf(key, index)]!),
  };
}
