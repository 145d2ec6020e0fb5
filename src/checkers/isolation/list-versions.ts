import { HistoryError, show } from '../../history/history-error.ts';
import { EdgeList } from '../core/graph/graph.ts';
import { addFan, type Dependencies, INITIAL, RW, UNUSABLE, WR, WR_BENEATH, WW } from './dependencies.ts';
import { elementOf, lastElement, type Transactions, WRITE, WriteIndex } from './transactions.ts';

/** Position of an append that the longest read does not contain. */
export const UNREAD = -1;

/**
 * The version order that list reads reveal: version i + 1 of a key is the result of appending the i-th element of its
 * longest read.
 */
export interface ListVersions {
  /**
   * For each key, the micro-operation that read the longest list (the last to complete, if there are several); -1 if
   * nothing was read.
   */
  readonly longestRead: Int32Array;
  /** `chain[chainStart[key] + i]` is the append of the i-th element, or -1 if there is none. */
  readonly chainStart: Int32Array;
  readonly chain: Int32Array;
  /** For each append, its first position in the longest list, or UNREAD. */
  readonly position: Int32Array;
  /** Finds the append of a value to a key. */
  readonly appends: WriteIndex;
  /** Positions in `chain` whose element occurred earlier in the same list. */
  readonly duplicates: readonly number[];
}

/** The length of a key's longest list. */
export function longestLength({ chainStart }: ListVersions, key: number): number {
  return chainStart[key + 1]! - chainStart[key]!;
}

/** @throws HistoryError if an element was appended twice to a key, which makes reads ambiguous */
export function orderListVersions(transactions: Transactions): ListVersions {
  const { opKind, opKey, opTransaction, completedAt, keys, lists } = transactions;
  const { length } = lists;
  const completesLater = (a: number, b: number): boolean =>
    completedAt[opTransaction[a]!]! >= completedAt[opTransaction[b]!]!;
  const appends = new WriteIndex(transactions);
  const longestRead = new Int32Array(keys.length).fill(-1);
  for (let op = 0; op < opKind.length; op++) {
    if (opKind[op] === WRITE) {
      const before = appends.add(op);
      if (before !== -1) throw appendedTwice(transactions, before, op);
      continue;
    }
    const longest = longestRead[opKey[op]!]!;
    if (longest !== -1) {
      if (length[op]! < length[longest]!) continue;
      if (length[op] === length[longest] && !completesLater(op, longest)) continue;
    }
    longestRead[opKey[op]!] = op;
  }
  return { longestRead, appends, ...placeAppends(transactions, longestRead, appends) };
}

function placeAppends(
  { opKind, lists }: Transactions,
  longestRead: Int32Array,
  appends: WriteIndex,
): Pick<ListVersions, 'chainStart' | 'chain' | 'position' | 'duplicates'> {
  const { codes, start, length } = lists;
  const keyCount = longestRead.length;
  const chainStart = new Int32Array(keyCount + 1);
  for (let key = 0; key < keyCount; key++)
    chainStart[key + 1] = chainStart[key]! + (longestRead[key] === -1 ? 0 : length[longestRead[key]!]!);
  const chain = new Int32Array(chainStart[keyCount]!);
  const position = new Int32Array(opKind.length).fill(UNREAD);
  const duplicates: number[] = [];
  for (let key = 0; key < keyCount; key++) {
    const first = chainStart[key]!;
    for (let at = first; at < chainStart[key + 1]!; at++) {
      const code = codes[start[longestRead[key]!]! + at - first]!;
      const append = appends.find(key, elementOf(lists, code));
      chain[at] = append;
      if (append === -1) continue;
      if (position[append] === UNREAD) position[append] = at - first;
      else {
        duplicates.push(at);
        chain[at] = -1;
      }
    }
  }
  return { chainStart, chain, position, duplicates };
}

function appendedTwice(transactions: Transactions, first: number, second: number): HistoryError {
  const { opKey, opValue, opTransaction, invokedAt } = transactions;
  const [a, b] = [first, second].map((op) => invokedAt[opTransaction[op]!]!);
  return new HistoryError(
    `${show(opValue[second])} is appended to key ${show(transactions.keys[opKey[second]!])} twice (first by operation ${a}); elements must be unique per key`,
    { operation: b!, field: 'value' },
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
  const { opKind, opKey, opTransaction, keys, lists } = transactions;
  const { chain, chainStart, position } = versions;
  const { marks, present } = usable;
  const edges = new EdgeList(opKind.length * 2);
  const readsFrom = new Int32Array(opKind.length).fill(UNUSABLE);
  const neighbours = presentNeighbours(versions, transactions, present);
  const previousAppend = (append: number): number => neighbours.atOrBefore(opKey[append]!, position[append]! - 1);
  const tails: Tail[] = [];
  for (let op = 0; op < opKind.length; op++) {
    const key = opKey[op]!;
    const transaction = opTransaction[op]!;
    if (opKind[op] === WRITE) {
      if (position[op] === UNREAD && present[transaction] === 1)
        (tails[key] ??= { writers: [], readers: [] }).writers.push(transaction);
      continue;
    }
    if (marks[op] === 0) continue;
    if (marks[op] === DISORDERED) {
      const last = versions.appends.find(key, lastElement(lists, op));
      if (last === -1 || present[opTransaction[last]!] === 0) continue;
      readsFrom[op] = last;
      edges.add(opTransaction[last]!, transaction, WR);
      continue;
    }
    const seen = Math.min(lists.length[op]!, longestLength(versions, key));
    const last = neighbours.atOrBefore(key, seen - 1);
    let source = last;
    while (source !== INITIAL && opTransaction[source] === transaction) source = previousAppend(source);
    readsFrom[op] = source;
    const endsInOwn = source !== last && marks[op] === AFTER_OWN_APPEND;
    if (source !== INITIAL) edges.add(opTransaction[source]!, transaction, endsInOwn ? WR_BENEATH : WR);
    // No rw edge is needed if the list ends with the reader's own append. The next writer already gets a ww edge from
    // the reader, which is stronger.
    if (endsInOwn) continue;
    const next = neighbours.atOrAfter(key, seen);
    if (next !== -1) edges.add(transaction, opTransaction[next]!, RW);
    else (tails[key] ??= { writers: [], readers: [] }).readers.push(transaction);
  }
  for (let key = 0; key < keys.length; key++) {
    let before = -1;
    for (let at = chainStart[key]!; at < chainStart[key + 1]!; at++) {
      const append = chain[at]!;
      if (append === -1 || present[opTransaction[append]!] === 0) continue;
      const writer = opTransaction[append]!;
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
  { chain, chainStart }: ListVersions,
  { opTransaction }: Transactions,
  present: Uint8Array,
): Neighbours {
  const before = new Int32Array(chain.length);
  const after = new Int32Array(chain.length);
  for (let key = 0; key + 1 < chainStart.length; key++) {
    const start = chainStart[key]!;
    const end = chainStart[key + 1]!;
    for (let at = start, last = -1; at < end; at++) {
      const append = chain[at]!;
      before[at] = last = append !== -1 && present[opTransaction[append]!] === 1 ? append : last;
    }
    for (let at = end - 1, last = -1; at >= start; at--) {
      const append = chain[at]!;
      after[at] = last = append !== -1 && present[opTransaction[append]!] === 1 ? append : last;
    }
  }
  return {
    atOrBefore: (key, index) => (index < 0 ? -1 : before[chainStart[key]! + index]!),
    atOrAfter: (key, index) =>
      chainStart[key]! + index >= chainStart[key + 1]! ? -1 : after[chainStart[key]! + index]!,
  };
}
