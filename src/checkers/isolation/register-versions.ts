// Infers the dependencies of a register history, as Elle does (Kingsbury and Alvaro, VLDB 2020). Values are unique, so
// a read identifies the write that it saw. Unlike a list, it doesn't show which writes came before that one.
//
//   T1: write(x, 1)
//   T2: read(x) = 1, write(x, 2)
//   T3: read(x) = 1
//   T4: read(x) = null
//   T5: write(x, 3)
//
// The values give T1 -wr-> T2 and T1 -wr-> T3. T2 overwrote the version that T3 read: T3 -rw-> T2. T4 read the initial
// state, so it has an rw edge to each of the three writers. Nothing shows whether T5 wrote before or after the other
// two. That is left to the assumptions, or to the search.

import { identityOf, sameValue } from '../../history/canonical.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import type { Findings } from '../core/findings.ts';
import { buildGraph, EdgeList, findComponents } from '../core/graph/graph.ts';
import {
  addFan,
  type Dependencies,
  INITIAL,
  RW,
  UNUSABLE,
  VersionReaders,
  WR,
  writersByKey,
  WW,
} from './dependencies.ts';
import { citeKey, describeStep, describeWrite, ownerOf, stepValueOf } from './describe.ts';
import { Edges } from './edges.ts';
import type { ExplainDependency } from './links.ts';
import {
  describeAborted,
  describeFuture,
  describeIntermediate,
  describeInternal,
  describeLostUpdate,
  describeThinAir,
} from './read-anomalies.ts';
import { laterWrites, type Transactions, WriteIndex } from './transactions.ts';

/** States that one version of a key precedes another. A version is identified by its write's number, or INITIAL. */
export interface VersionEdge {
  readonly key: number;
  readonly before: number;
  readonly after: number;
  readonly source: string;
}

/** The write that each read of a register history saw. It is unambiguous because values are unique for each key. */
export interface RegisterReads {
  /** For each read a write, INITIAL, or UNUSABLE (the transaction's own write, or an impossible value). */
  readonly readsFrom: Int32Array;
  /** 1 for transactions that took effect: acknowledged, or of unknown outcome with a write that was read. */
  readonly present: Uint8Array;
}

/**
 * Matches reads with writes, and checks each read against its own transaction and the outcome of the write. Reports
 * thin-air, aborted, intermediate and future reads, internal contradictions and lost updates.
 *
 * @throws HistoryError if a value is written twice to one key, or is its initial value
 */
export function matchRegisterReads(transactions: Transactions, findings: Findings): RegisterReads {
  const readsFrom = findWrites(transactions, indexWrites(transactions));
  const present = new Uint8Array(transactions.count).map((_, t) => (transactions.outcomeOf(t) === 'ok' ? 1 : 0));
  const later = laterWrites(transactions);
  const lastOnKey = new Int32Array(transactions.keys.length).fill(-1);
  const updates: number[] = [];
  for (let op = 0; op < transactions.opCount; op++) {
    const key = transactions.keyOf(op);
    const last = lastOnKey[key]!;
    lastOnKey[key] = op;
    if (transactions.isWrite(op)) continue;
    const reader = transactions.transactionOf(op);
    const write = readsFrom[op]!;
    readsFrom[op] = UNUSABLE;
    if (last !== -1 && transactions.transactionOf(last) === reader) checkInternal(transactions, last, op, findings);
    else if (later[op] !== -1 && transactions.outcomeOf(reader) === 'ok') updates.push(op);
    if (write === -1 && sameValue(transactions.valueOf(op), transactions.initial[key])) readsFrom[op] = INITIAL;
    else if (write === -1) findings.add('thin-air', () => describeThinAir(transactions, op, transactions.valueOf(op)));
    else {
      const writer = transactions.transactionOf(write);
      if (transactions.outcomeOf(writer) === 'info') present[writer] = 1;
      const isOwn = writer === reader && write < op;
      if (!isOwn && checkWriter(transactions, op, write, later[write]!, findings)) readsFrom[op] = write;
    }
  }
  checkLostUpdates(transactions, updates, findings);
  return { readsFrom, present };
}

/**
 * Maps each read to the write of its value, or -1. Doing the lookups in their own tight loop lets the CPU overlap the
 * cache misses.
 */
function findWrites(transactions: Transactions, writes: WriteIndex): Int32Array {
  const found = new Int32Array(transactions.opCount).fill(UNUSABLE);
  for (let op = 0; op < transactions.opCount; op++)
    if (transactions.isRead(op)) found[op] = writes.find(transactions.keyOf(op), transactions.valueOf(op));
  return found;
}

function indexWrites(transactions: Transactions): WriteIndex {
  const { opCount, keys, initial } = transactions;
  const invocationOf = (op: number): number => transactions.invokedAt(transactions.transactionOf(op));
  const writes = new WriteIndex(transactions);
  for (let op = 0; op < opCount; op++) {
    if (transactions.isRead(op)) continue;
    const key = transactions.keyOf(op);
    const value = transactions.valueOf(op);
    const before = writes.add(op);
    if (before === -1 && (initial[key] === null || !sameValue(value, initial[key]))) continue;
    const repetition =
      before === -1 ? ', which starts with that value' : ` twice (first by operation ${invocationOf(before)})`;
    throw new HistoryError(
      `${show(value)} is written to key ${show(keys[key])}${repetition}; values must be unique per key, except in the key-value workload`,
      { operation: invocationOf(op), field: 'value' },
    );
  }
  return writes;
}

/** Compares a read with the transaction's previous operation on the key. */
function checkInternal(transactions: Transactions, last: number, read: number, findings: Findings): void {
  if (identityOf(transactions.valueOf(last)) === identityOf(transactions.valueOf(read))) return;
  findings.add('internal', () => describeInternal(transactions, [last], read));
}

/**
 * Reports a future, aborted (G1a) or intermediate (G1b) read. Returns whether the read depends on the write, which an
 * intermediate read still does.
 * @param later the writer's later write to the key, or -1
 */
function checkWriter(
  transactions: Transactions,
  read: number,
  write: number,
  later: number,
  findings: Findings,
): boolean {
  const writer = transactions.transactionOf(write);
  if (writer === transactions.transactionOf(read)) {
    findings.add('future-read', () => describeFuture(transactions, read, write));
    return false;
  }
  if (transactions.outcomeOf(writer) === 'fail') {
    findings.add('G1a', () => describeAborted(transactions, read, write));
    return false;
  }
  if (later !== -1) findings.add('G1b', () => describeIntermediate(transactions, read, write, later));
  return true;
}

/**
 * Finds pairs of transactions that read the same version of a key and then both wrote that key.
 * @param updates reads by committed transactions that are the first access to a key and are followed by a write to it
 */
function checkLostUpdates(transactions: Transactions, updates: readonly number[], findings: Findings): void {
  const updaters = new Map<number, Map<unknown, number>>();
  for (const read of updates) {
    const key = transactions.keyOf(read);
    let ofKey = updaters.get(key);
    if (ofKey === undefined) updaters.set(key, (ofKey = new Map()));
    const version = identityOf(transactions.valueOf(read));
    const other = ofKey.get(version);
    ofKey.set(version, transactions.transactionOf(read));
    if (other !== undefined) findings.add('lost-update', () => describeLostUpdate(transactions, other, read));
  }
}

/**
 * The certain dependencies of a register history: wr from unique values; rw from readers of the initial state to all
 * writers; rw from readers of a version to other readers that then overwrote it; ww and rw from assumed version orders.
 */
export function registerDependencies(
  transactions: Transactions,
  reads: RegisterReads,
  assumed: readonly VersionEdge[],
  findings: Findings,
): Dependencies {
  const { readsFrom, present } = reads;
  const edges = new Edges(transactions.opCount * 2 + transactions.count * 3);
  const versionReaders = new VersionReaders(transactions, readsFrom);
  let nodeCount = transactions.count;
  const overwriters = overwritersByVersion(transactions, readsFrom);
  for (let op = 0; op < transactions.opCount; op++) {
    const seen = readsFrom[op]!;
    const t = transactions.transactionOf(op);
    if (transactions.isRead(op) && seen >= 0) edges.add(transactions.transactionOf(seen), t, WR);
    const next = transactions.isWrite(op) && present[t] === 1 ? overwriters.get(op) : undefined;
    if (next !== undefined) nodeCount = addFan(versionReaders.of(op), next.reverse(), edges, nodeCount);
  }
  writersByKey(transactions, present).forEach((writers, key) => {
    const readers = versionReaders.ofInitial(key);
    if (readers.length > 0) nodeCount = addFan(readers, writers, edges, nodeCount);
  });
  addAssumed(transactions, assumed, versionReaders, edges, findings);
  return { transactions, present, readsFrom, edges, nodeCount };
}

/** For each write, the transactions that read it and also write its key. */
function overwritersByVersion(transactions: Transactions, readsFrom: Int32Array): Map<number, number[]> {
  const overwriters = new Map<number, number[]>();
  const lastWriter = new Int32Array(transactions.keys.length).fill(-1);
  for (let t = 0; t < transactions.count; t++) {
    const first = transactions.firstOp(t);
    const end = transactions.endOp(t);
    for (let op = first; op < end; op++) if (transactions.isWrite(op)) lastWriter[transactions.keyOf(op)] = t;
    for (let op = first; op < end; op++) {
      const seen = readsFrom[op]!;
      if (transactions.isWrite(op) || seen < 0 || lastWriter[transactions.keyOf(op)] !== t) continue;
      const known = overwriters.get(seen);
      if (known === undefined) overwriters.set(seen, [t]);
      else if (known.at(-1) !== t) known.push(t);
    }
  }
  return overwriters;
}

/** Converts assumed version orders into dependencies, except for keys whose orders contradict each other. */
function addAssumed(
  transactions: Transactions,
  assumed: readonly VersionEdge[],
  versionReaders: VersionReaders,
  edges: EdgeList,
  findings: Findings,
): void {
  for (const [key, versions] of Map.groupBy(assumed, (edge) => edge.key)) {
    if (reportCyclicVersions(transactions, key, versions, findings)) continue;
    for (const { before, after } of versions) {
      if (after === INITIAL) continue;
      const writer = before === INITIAL ? INITIAL : transactions.transactionOf(before);
      const next = transactions.transactionOf(after);
      if (writer === next) continue;
      if (writer !== INITIAL) edges.add(writer, next, WW);
      const readers = before === INITIAL ? versionReaders.ofInitial(key) : versionReaders.of(before);
      for (const reader of readers) edges.add(reader, next, RW);
    }
  }
}

function reportCyclicVersions(
  transactions: Transactions,
  key: number,
  versions: readonly VersionEdge[],
  findings: Findings,
): boolean {
  const number = new Map<number, number>([[INITIAL, 0]]);
  const numberOf = (write: number): number => {
    if (!number.has(write)) number.set(write, number.size);
    return number.get(write)!;
  };
  const graph = new EdgeList(versions.length * 2);
  for (const { before, after } of versions) {
    graph.add(numberOf(before), numberOf(after), WW);
    if (before !== INITIAL) graph.add(0, numberOf(before), WW);
    if (after !== INITIAL) graph.add(0, numberOf(after), WW);
  }
  const { of, cyclicCount } = findComponents(buildGraph(number.size, graph));
  if (cyclicCount === 0) return false;
  const inCycle = versions.filter(({ before, after }) => of[numberOf(before)] === of[numberOf(after)]);
  const version = (write: number): Sentence =>
    write === INITIAL
      ? sentence`the initial value`
      : sentence`${cite.literal(transactions.valueOf(write))} from ${ownerOf(transactions, write)}`;
  const orders = inCycle.map(
    ({ before, after, source }) => sentence`${version(before)} precedes ${version(after)} by ${source}`,
  );
  findings.add(
    'cyclic-versions',
    () =>
      sentence`the assumptions allow no order of the versions of ${citeKey(transactions, key)}: ${cite.list(orders)}`,
  );
  return true;
}

/** Explains edges of a register history by values. */
export function explainRegisterDependency(dependencies: Dependencies): ExplainDependency {
  const { transactions } = dependencies;
  return (from, to, label, onKey) => {
    const pairs = registerPairs(dependencies, from, to, label).filter(({ key }) => onKey === -1 || key === onKey);
    const best = pairs.find(({ certain }) => certain) ?? pairs[0];
    if (best === undefined) throw new Error(`no micro-operations support the edge from transaction ${from} to ${to}`);
    const { first, second } = best;
    const step = (op: number): Sentence => sentence`${ownerOf(transactions, op)} ${describeStep(transactions, op)}`;
    if (label === WR) {
      const isLiteral =
        (stepValueOf(transactions, first) ?? null) !== null && stepValueOf(transactions, second) !== undefined;
      const because = isLiteral
        ? sentence`${step(second)}, which ${ownerOf(transactions, first)} wrote`
        : sentence`${step(second)} after ${describeWrite(transactions, first)}`;
      return { first, second, because };
    }
    if (label === WW)
      return {
        first,
        second,
        because: sentence`the assumptions put ${describeWrite(transactions, first)} before ${describeWrite(transactions, second)}`,
      };
    const source = dependencies.readsFrom[first]!;
    const origin = source === INITIAL ? sentence`its initial state` : sentence`from ${ownerOf(transactions, source)}`;
    return {
      first,
      second,
      because: sentence`${step(first)} (${origin}) and missed ${describeWrite(transactions, second)}`,
    };
  };
}

interface RegisterPair {
  readonly key: number;
  readonly first: number;
  readonly second: number;
  /**
   * Whether the values alone prove the edge. For an rw edge, the reader must have seen either the initial value, or the
   * same version that the writer read before writing.
   */
  readonly certain: boolean;
}

function registerPairs(
  { transactions, readsFrom }: Dependencies,
  from: number,
  to: number,
  label: number,
): RegisterPair[] {
  const readBy = (t: number, version: number): boolean => {
    for (let op = transactions.firstOp(t); op < transactions.endOp(t); op++)
      if (transactions.isRead(op) && readsFrom[op] === version) return true;
    return false;
  };
  const pairs: RegisterPair[] = [];
  for (let first = transactions.firstOp(from); first < transactions.endOp(from); first++) {
    for (let second = transactions.firstOp(to); second < transactions.endOp(to); second++) {
      const key = transactions.keyOf(first);
      if (key !== transactions.keyOf(second)) continue;
      const firstReads = transactions.isRead(first);
      const secondReads = transactions.isRead(second);
      const seen = readsFrom[first]!;
      if (label === WR && !firstReads && secondReads && readsFrom[second] === first)
        pairs.push({ key, first, second, certain: true });
      else if (label === RW && firstReads && !secondReads && seen >= INITIAL) {
        if (seen === INITIAL || transactions.transactionOf(seen) !== to)
          pairs.push({ key, first, second, certain: seen === INITIAL || readBy(to, seen) });
      } else if (label !== RW && label !== WR && !firstReads && !secondReads)
        pairs.push({ key, first, second, certain: true });
    }
  }
  return pairs;
}
