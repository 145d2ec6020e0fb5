import type { Findings } from '../findings.ts';
import { buildGraph, EdgeList, findComponents } from '../graph/graph.ts';
import { identityOf } from '../../history/canonical.ts';
import type { VersionEdge } from './assumptions.ts';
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
import { citedIndex, type DataReason, type ExplainDependency, introduce, nameOf, show, showKey } from './describe.ts';
import { laterWrite, READ, type Transactions, WRITE, WriteIndex } from './transactions.ts';
import { HistoryError } from '../../history/history-error.ts';

/** The write that each read of a register history saw. It is unambiguous because values are unique for each key. */
export interface RegisterReads {
  /** For each read a write, INITIAL, or UNUSABLE (after an own write, or an impossible value). */
  readonly readsFrom: Int32Array;
  readonly present: Uint8Array;
}

/**
 * Matches reads with writes, and checks each read against its own transaction and the outcome of the write. Reports
 * thin-air, aborted, intermediate and future reads, internal contradictions and lost updates. The initial value is
 * null.
 *
 * @throws HistoryError if a value is written twice to one key
 */
export function matchRegisterReads(transactions: Transactions, findings: Findings): RegisterReads {
  const { opKind, opKey, opValue, opTransaction, outcome } = transactions;
  const writes = indexWrites(transactions);
  const readsFrom = new Int32Array(opKind.length).fill(UNUSABLE);
  const present = Uint8Array.from(outcome, (fate) => (fate === 'ok' ? 1 : 0));
  for (let op = 0; op < opKind.length; op++) {
    if (opKind[op] !== READ) continue;
    const write = writes.find(opKey[op]!, opValue[op]);
    const isExternal = checkInternal(transactions, op, findings);
    if (opValue[op] === null) readsFrom[op] = isExternal ? INITIAL : UNUSABLE;
    else if (write === -1) reportThinAir(transactions, op, findings);
    else {
      const writer = opTransaction[write]!;
      if (outcome[writer] === 'info') present[writer] = 1;
      // Reads after an own write are checked, too, because an impossible value is a separate anomaly.
      const isPossible = (writer === opTransaction[op] && write < op) || checkWriter(transactions, op, write, findings);
      if (isExternal && isPossible) readsFrom[op] = write;
    }
  }
  checkLostUpdates(transactions, findings);
  return { readsFrom, present };
}

function indexWrites(transactions: Transactions): WriteIndex {
  const { opKind, opKey, opValue, opTransaction, invokedAt } = transactions;
  const writes = new WriteIndex(transactions);
  for (let op = 0; op < opKind.length; op++) {
    if (opKind[op] !== WRITE) continue;
    const key = opKey[op]!;
    const place = { operation: invokedAt[opTransaction[op]!]!, field: 'value' };
    if (opValue[op] === null)
      throw new HistoryError(`null is written to ${showKey(transactions, key)}; null is the initial value`, place);
    const before = writes.add(op);
    if (before === -1) continue;
    const first = invokedAt[opTransaction[before]!]!;
    const problem = `${show(opValue[op])} is written to ${showKey(transactions, key)} twice (before by operation ${first}); values `;
    throw new HistoryError(
      `${problem}must be unique per key for reads to tell the writes apart; the workload key-value does without`,
      {
        operation: invokedAt[opTransaction[op]!]!,
        field: 'value',
      },
    );
  }
  return writes;
}

/** Compares a read with the transaction's previous operation on the key. Returns whether no own write precedes it. */
function checkInternal(transactions: Transactions, read: number, findings: Findings): boolean {
  const { opStart, opKind, opKey, opValue, opTransaction } = transactions;
  const t = opTransaction[read]!;
  let last = -1;
  let isExternal = true;
  for (let op = read - 1; op >= opStart[t]!; op--) {
    if (opKey[op] !== opKey[read]) continue;
    if (last === -1) last = op;
    if (opKind[op] === WRITE) isExternal = false;
  }
  if (last === -1 || identityOf(opValue[last]) === identityOf(opValue[read])) return isExternal;
  findings.add('internal', () => ({
    message:
      `${introduce(transactions, t)} contradicts itself on ${showKey(transactions, opKey[read]!)}: it ` +
      `${opKind[last] === READ ? 'read' : 'wrote'} ${show(opValue[last])} and then read ${show(opValue[read])}`,
    operations: [citedIndex(transactions, t)],
  }));
  return isExternal;
}

/** Whether a read saw the last write of a transaction that can have taken effect. Reports an anomaly otherwise. */
function checkWriter(transactions: Transactions, read: number, write: number, findings: Findings): boolean {
  const { opKey, opValue, opTransaction, outcome } = transactions;
  const t = opTransaction[read]!;
  const writer = opTransaction[write]!;
  const what = (): string =>
    `${introduce(transactions, t)} read ${showKey(transactions, opKey[read]!)} as ${show(opValue[read])}`;
  if (writer === t) {
    findings.add('future-read', () => ({
      message: `${what()} before the transaction itself wrote that`,
      operations: [citedIndex(transactions, t)],
    }));
    return false;
  }
  const operations = (): number[] => [citedIndex(transactions, t), citedIndex(transactions, writer)];
  if (outcome[writer] === 'fail') {
    findings.add('G1a', () => ({
      message: `${what()}, which ${introduce(transactions, writer)} wrote`,
      operations: operations(),
    }));
    return false;
  }
  const later = laterWrite(transactions, write);
  if (later !== -1)
    findings.add('G1b', () => ({
      message: `${what()}, in the middle of ${introduce(transactions, writer)}, which went on to write ${show(opValue[later])}`,
      operations: operations(),
    }));
  return true;
}

function reportThinAir(transactions: Transactions, read: number, findings: Findings): void {
  const { opKey, opValue, opTransaction } = transactions;
  const t = opTransaction[read]!;
  findings.add('thin-air', () => ({
    message:
      `${introduce(transactions, t)} read ${showKey(transactions, opKey[read]!)} as ${show(opValue[read])}, which no transaction ` +
      `ever wrote to it`,
    operations: [citedIndex(transactions, t)],
  }));
}

/** Finds pairs of transactions that read the same version of a key before writing it. */
function checkLostUpdates(transactions: Transactions, findings: Findings): void {
  const { opStart, opKind, opKey, opValue, opTransaction, keys } = transactions;
  const updaters: Map<unknown, number>[] = keys.map(() => new Map());
  for (let op = 0; op < opKind.length; op++) {
    if (opKind[op] !== WRITE) continue;
    const t = opTransaction[op]!;
    let first = opStart[t]!;
    while (opKey[first] !== opKey[op]) first++;
    if (opKind[first] === WRITE || transactions.outcome[t] !== 'ok') continue;
    const key = opKey[op]!;
    const version = identityOf(opValue[first]);
    const other = updaters[key]!.get(version);
    updaters[key]!.set(version, t);
    if (other === undefined || other === t) continue;
    findings.add('lost-update', () => ({
      message:
        `${introduce(transactions, other)} and ${introduce(transactions, t)} both read ${showKey(transactions, key)} as ` +
        `${show(opValue[first])} and both wrote it: one of them did not see the other's write`,
      operations: [citedIndex(transactions, other), citedIndex(transactions, t)],
    }));
  }
}

interface RegisterDependencies {
  readonly dependencies: Dependencies;
  readonly versionReaders: VersionReaders;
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
): RegisterDependencies {
  const { opKind, opKey, opTransaction, keys } = transactions;
  const { readsFrom, present } = reads;
  const edges = new EdgeList(opKind.length * 2 + transactions.count * 3);
  const versionReaders = new VersionReaders(transactions, readsFrom);
  let nodeCount = transactions.count;
  for (let op = 0; op < opKind.length; op++) {
    const t = opTransaction[op]!;
    if (opKind[op] === READ && readsFrom[op]! >= 0) edges.add(opTransaction[readsFrom[op]!]!, t, WR);
    if (opKind[op] !== WRITE || present[t] === 0) continue;
    const readers = versionReaders.of(op);
    const overwriters = readers.filter((reader) => writesKey(transactions, reader, opKey[op]!));
    if (overwriters.length > 0) nodeCount = addFan(readers, overwriters, edges, nodeCount);
  }
  const writers = writersByKey(transactions, present);
  for (let key = 0; key < keys.length; key++) {
    const readers = versionReaders.ofInitial(key);
    if (readers.length > 0) nodeCount = addFan(readers, writers[key]!, edges, nodeCount);
  }
  addAssumed(transactions, assumed, versionReaders, edges, findings);
  return { dependencies: { transactions, present, readsFrom, edges, nodeCount }, versionReaders };
}

function writesKey({ opStart, opKind, opKey }: Transactions, t: number, key: number): boolean {
  for (let op = opStart[t]!; op < opStart[t + 1]!; op++) if (opKind[op] === WRITE && opKey[op] === key) return true;
  return false;
}

/** Converts assumed version orders into dependencies, except for keys whose orders contradict each other. */
function addAssumed(
  transactions: Transactions,
  assumed: readonly VersionEdge[],
  versionReaders: VersionReaders,
  edges: EdgeList,
  findings: Findings,
): void {
  const byKey = new Map<number, VersionEdge[]>();
  for (const edge of assumed) {
    const known = byKey.get(edge.key);
    if (known === undefined) byKey.set(edge.key, [edge]);
    else known.push(edge);
  }
  for (const [key, versions] of byKey) {
    if (reportCyclicVersions(transactions, key, versions, findings)) continue;
    for (const { before, after } of versions) {
      const [writer, next] = [before, after].map((write) =>
        write === INITIAL ? INITIAL : transactions.opTransaction[write]!,
      );
      if (next === INITIAL || writer === next) continue;
      if (writer !== INITIAL) edges.add(writer!, next!, WW);
      const readers = before === INITIAL ? versionReaders.ofInitial(key) : versionReaders.of(before);
      for (const reader of readers) edges.add(reader, next!, RW);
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
  const valueOf = (write: number): string =>
    write === INITIAL ? 'the initial null' : show(transactions.opValue[write]);
  const sources = [...new Set(inCycle.map(({ source }) => source))];
  const writers = [...new Set(inCycle.flatMap(({ before, after }) => [before, after]))].filter(
    (write) => write !== INITIAL,
  );
  findings.add('cyclic-versions', () => ({
    message:
      `the versions of ${showKey(transactions, key)} have no order under the assumptions (${sources.join(', ')}): ` +
      inCycle
        .map(({ before, after, source }) => `${valueOf(before)} is before ${valueOf(after)} by ${source}`)
        .join(', ') +
      `; written by ${writers.map((write) => introduce(transactions, transactions.opTransaction[write]!)).join(', ')}`,
    operations: [...new Set(writers.map((write) => citedIndex(transactions, transactions.opTransaction[write]!)))],
  }));
  return true;
}

/** Explains edges of a register history by values. */
export function explainRegisterDependency(dependencies: Dependencies): ExplainDependency {
  const { transactions } = dependencies;
  return (from, to, label, onKey) => {
    const pairs = registerPairs(dependencies, from, to, label).filter(({ key }) => onKey === -1 || key === onKey);
    const best = pairs.find(({ certain }) => certain) ?? pairs[0];
    if (best === undefined)
      throw new Error(`nothing is behind the edge from ${nameOf(transactions, from)} to ${nameOf(transactions, to)}`);
    if (label === WR) return explainRead(transactions, from, to, best.first);
    if (label === RW) return explainOverwrite(dependencies, from, to, best);
    return explainWrites(transactions, from, to, best);
  };
}

interface RegisterPair {
  readonly key: number;
  readonly first: number;
  readonly second: number;
  /**
   * Whether the data alone proves the edge: the first read the initial value, or the second read the same version
   * before it wrote.
   */
  readonly certain: boolean;
}

function registerPairs(
  { transactions, readsFrom }: Dependencies,
  from: number,
  to: number,
  label: number,
): RegisterPair[] {
  const { opStart, opKind, opKey, opTransaction } = transactions;
  const readBy = (t: number, version: number): boolean => {
    for (let op = opStart[t]!; op < opStart[t + 1]!; op++)
      if (opKind[op] === READ && readsFrom[op] === version) return true;
    return false;
  };
  const pairs: RegisterPair[] = [];
  for (let first = opStart[from]!; first < opStart[from + 1]!; first++) {
    for (let second = opStart[to]!; second < opStart[to + 1]!; second++) {
      const key = opKey[first]!;
      if (key !== opKey[second]) continue;
      const [firstReads, secondReads] = [opKind[first] === READ, opKind[second] === READ];
      const seen = readsFrom[first]!;
      if (label === WR && !firstReads && secondReads && readsFrom[second] === first)
        pairs.push({ key, first, second, certain: true });
      else if (label === RW && firstReads && !secondReads && seen >= INITIAL) {
        if (seen === INITIAL || opTransaction[seen] !== to)
          pairs.push({ key, first, second, certain: seen === INITIAL || readBy(to, seen) });
      } else if (label !== RW && label !== WR && !firstReads && !secondReads)
        pairs.push({ key, first, second, certain: true });
    }
  }
  return pairs;
}

function explainRead(transactions: Transactions, from: number, to: number, write: number): DataReason {
  const key = transactions.opKey[write]!;
  const value = transactions.opValue[write];
  const writer = nameOf(transactions, from);
  const source = value === null ? `after ${writer} deleted it` : `which ${writer} wrote`;
  const because = `${nameOf(transactions, to)} read ${showKey(transactions, key)} as ${show(value)}, ${source}`;
  return { key, value, nextValue: value, because };
}

function explainOverwrite(
  { transactions, readsFrom }: Dependencies,
  from: number,
  to: number,
  { first: read, second: write }: RegisterPair,
): DataReason {
  const seen = readsFrom[read]!;
  const key = transactions.opKey[read]!;
  const value = transactions.opValue[read];
  const nextValue = transactions.opValue[write];
  const writer =
    seen === INITIAL ? 'the initial value' : `of ${nameOf(transactions, transactions.opTransaction[seen]!)}`;
  const because =
    `${nameOf(transactions, from)} read ${showKey(transactions, key)} as ${show(value)}, ${writer}, and ${nameOf(transactions, to)} ` +
    `${nextValue === null ? 'deleted it' : `wrote ${show(nextValue)}`} after that`;
  return { key, value, nextValue, because };
}

function explainWrites(
  transactions: Transactions,
  from: number,
  to: number,
  { first, second }: RegisterPair,
): DataReason {
  const key = transactions.opKey[first]!;
  const value = transactions.opValue[first];
  const nextValue = transactions.opValue[second];
  const because =
    `${nameOf(transactions, from)} wrote ${show(value)} and ${nameOf(transactions, to)} ${show(nextValue)} to ` +
    `${showKey(transactions, key)}, in this order`;
  return { key, value, nextValue, because };
}
