// The dependency graph of a history (Adya, 1999). An edge from A to B says that A must precede B: B overwrote a version
// that A wrote (ww), B read a version that A wrote (wr), or B overwrote a version that A read (rw, an anti-dependency).
// Some levels also respect the order of each client's transactions, or real time.
//
// If every transaction of one group precedes every transaction of another, the edges pass through a helper node, which
// keeps the graph linear in size. Here, T1 and T2 both complete before T3 and T4 begin:
//
//   T1 ──┐            ┌──▶ T3
//        ├──▶ helper ─┤
//   T2 ──┘            └──▶ T4

import type { EdgeList } from '../core/graph/graph.ts';
import type { Edges } from './edges.ts';
import type { Transactions } from './transactions.ts';

/** Dependency types between transactions. They are bits, so that masks can select them. */
export const WW = 1;
export const WR = 2;
export const RW = 4;
export const PROCESS = 8;
export const REALTIME = 16;
/**
 * The label of an edge out of a helper node that represents many anti-dependencies on one key. It continues the RW edge
 * into that node.
 */
export const FAN = 32;
/**
 * A wr edge to a reader that then appended to the same list. There is always a parallel ww edge, so it adds no cycles.
 * Only prefix consistency needs it, because that level treats wr and ww edges differently.
 */
export const WR_BENEATH = 128;

/**
 * Special values of `readsFrom`: the read returned the initial state, or can't be used (an impossible value, or the
 * transaction's own write to a register). Writes are numbered from 0, and comparisons rely on the order
 * UNUSABLE < INITIAL < 0: a read is usable if its entry is at least INITIAL.
 */
export const INITIAL = -1;
export const UNUSABLE = -2;

/**
 * The dependency graph of transactions, from reads and writes alone. Nodes below `transactions.count` are transactions,
 * the others are helper nodes.
 */
export interface Dependencies {
  readonly transactions: Transactions;
  /** 1 for transactions that took effect: acknowledged, or of unknown outcome with a write that was read. */
  readonly present: Uint8Array;
  /**
   * For each read, the write (a micro-operation) that it saw, or INITIAL, or UNUSABLE. For a list, this is the last
   * append before the reader's own.
   */
  readonly readsFrom: Int32Array;
  /** For lists, the append that precedes another in the version order, or INITIAL. A read shows all of these. */
  readonly previousAppend?: (append: number) => number;
  readonly edges: Edges;
  readonly nodeCount: number;
}

/** Adds edges from every transaction to the next one of its process. An unknown outcome ends the session. */
export function addSessionEdges({ transactions, present }: Dependencies, edges: EdgeList): void {
  const last = new Map<number, number>();
  for (let t = 0; t < transactions.count; t++) {
    if (present[t] === 0) continue;
    const process = transactions.processOf(t);
    const before = last.get(process);
    if (before !== undefined && transactions.outcomeOf(before) === 'ok') edges.add(before, t, PROCESS);
    last.set(process, t);
  }
}

/**
 * Adds edges from every completion to all later invocations, through a chain of helper nodes: one for each run of
 * completions without an invocation in between. This needs at most three edges for each transaction instead of
 * quadratically many.
 *
 * @param firstNode number of the first helper node
 * @returns the number of nodes, including helper nodes
 */
export function addRealtimeEdges(dependencies: Dependencies, edges: EdgeList, firstNode: number): number {
  const { transactions, present } = dependencies;
  const completed = inCompletionOrder(dependencies);
  let nodes = firstNode;
  let closed = -1;
  let open = -1;
  let next = 0;
  for (let t = 0; t < transactions.count; t++) {
    if (present[t] === 0) continue;
    for (; next < completed.length; next++) {
      const earlier = completed[next]!;
      if (transactions.completedAt(earlier) >= transactions.invokedAt(t)) break;
      if (open === -1) {
        open = nodes++;
        if (closed !== -1) edges.add(closed, open, REALTIME);
      }
      edges.add(earlier, open, REALTIME);
    }
    if (open !== -1) closed = open;
    open = -1;
    if (closed !== -1) edges.add(closed, t, REALTIME);
  }
  return nodes;
}

/**
 * Acknowledged transactions in the order of their completions. Uses an array over the history (counting sort), or a
 * comparison sort if they are few compared with its length.
 */
export function inCompletionOrder({ transactions, present }: Dependencies): Int32Array {
  const { historyLength, count } = transactions;
  let completed = 0;
  for (let t = 0; t < count; t++) if (present[t] !== 0 && transactions.outcomeOf(t) === 'ok') completed++;
  const isSparse = completed < historyLength >> 4;
  const at = new Int32Array(isSparse ? count : historyLength).fill(-1);
  for (let t = 0; t < count; t++)
    if (present[t] !== 0 && transactions.outcomeOf(t) === 'ok') at[isSparse ? t : transactions.completedAt(t)] = t;
  const order = compact(at, completed);
  return isSparse ? order.sort((a, b) => transactions.completedAt(a) - transactions.completedAt(b)) : order;
}

/** The entries other than -1, in order; there are at most `count`. */
export function compact(entries: Int32Array, count: number): Int32Array {
  const kept = new Int32Array(count);
  let size = 0;
  for (let i = 0; i < entries.length; i++) if (entries[i] !== -1) kept[size++] = entries[i]!;
  return kept.subarray(0, size);
}

/** Up to this number of pairs, edges are added directly. */
const DIRECT_PAIRS = 64;

/**
 * Adds anti-dependencies from every reader to every writer except itself. Large groups use helper nodes, which keep the
 * number of edges linear in readers + writers: one node, or, if several readers write, two chains for the prefixes and the
 * suffixes of the writers.
 *
 * @returns the number of nodes, including helper nodes
 */
export function addFan(
  readers: readonly number[],
  writers: readonly number[],
  edges: EdgeList,
  firstNode: number,
): number {
  if (readers.length * writers.length <= DIRECT_PAIRS) {
    for (const reader of readers) for (const writer of writers) edges.add(reader, writer, RW);
    return firstNode;
  }
  const writing = new Set(writers);
  const updaters = readers.filter((reader) => writing.has(reader));
  if (updaters.length <= 1) {
    for (const reader of readers) if (reader !== updaters[0]) edges.add(reader, firstNode, RW);
    for (const writer of writers) edges.add(firstNode, writer, FAN);
    for (const updater of updaters) for (const writer of writers) edges.add(updater, writer, RW);
    return firstNode + 1;
  }
  const count = writers.length;
  const prefix = firstNode;
  const suffix = firstNode + count;
  const rank = new Map<number, number>();
  writers.forEach((writer, i) => {
    rank.set(writer, i);
    edges.add(prefix + i, writer, FAN);
    edges.add(suffix + i, writer, FAN);
    if (i > 0) edges.add(prefix + i, prefix + i - 1, FAN);
    if (i + 1 < count) edges.add(suffix + i, suffix + i + 1, FAN);
  });
  for (const reader of readers) {
    const own = rank.get(reader);
    if (own === undefined) edges.add(reader, suffix, RW);
    if (own !== undefined && own > 0) edges.add(reader, prefix + own - 1, RW);
    if (own !== undefined && own + 1 < count) edges.add(reader, suffix + own + 1, RW);
  }
  return firstNode + 2 * count;
}

/**
 * The transactions that read each version, without repetitions. Stored as linked lists of reads, by the write that they
 * saw.
 */
export class VersionReaders {
  readonly #transactions: Transactions;
  /** The last read of each write, and for each read the previous one; -1 ends a list. */
  readonly #last: Int32Array;
  readonly #previous: Int32Array;
  readonly #lastOfInitial: Int32Array;

  constructor(transactions: Transactions, readsFrom: Int32Array) {
    const { opCount, keys } = transactions;
    this.#transactions = transactions;
    this.#last = new Int32Array(opCount).fill(-1);
    this.#previous = new Int32Array(opCount).fill(-1);
    this.#lastOfInitial = new Int32Array(keys.length).fill(-1);
    for (let op = 0; op < opCount; op++) {
      const write = readsFrom[op]!;
      if (transactions.isWrite(op) || write < INITIAL) continue;
      const chains = write === INITIAL ? this.#lastOfInitial : this.#last;
      const at = write === INITIAL ? transactions.keyOf(op) : write;
      this.#previous[op] = chains[at]!;
      chains[at] = op;
    }
  }

  of(write: number): number[] {
    return this.#collect(this.#last[write]!);
  }

  ofInitial(key: number): number[] {
    return this.#collect(this.#lastOfInitial[key]!);
  }

  #collect(read: number): number[] {
    const readers: number[] = [];
    for (let op = read; op !== -1; op = this.#previous[op]!) {
      const reader = this.#transactions.transactionOf(op);
      // Reads of one transaction are adjacent in the list.
      if (readers.at(-1) !== reader) readers.push(reader);
    }
    return readers;
  }
}

/** For each key, the transactions that took effect and wrote it, each once, in the order of their invocations. */
export function writersByKey(transactions: Transactions, present: Uint8Array): number[][] {
  const writers: number[][] = transactions.keys.map(() => []);
  for (let op = 0; op < transactions.opCount; op++) {
    const t = transactions.transactionOf(op);
    const ofKey = writers[transactions.keyOf(op)]!;
    if (transactions.isWrite(op) && present[t] === 1 && ofKey.at(-1) !== t) ofKey.push(t);
  }
  return writers;
}
