// Turns assumptions about a store into orders between the versions of a register. The first four assumptions are those
// of Elle's register checker. For example, one client runs these transactions in turn:
//
//   T1: write(x, 1)
//   T2: write(x, 2)
//   T3: read(x) = 1
//
// The values alone allow the serial order T2, T1, T3. Under `sequential-keys`, the versions that a client touches never
// go backwards. So 1 precedes 2 because of T1 and T2, and 2 precedes 1 because of T2 and T3, which is reported as
// `cyclic-versions`. Orders without such a cycle become ww and rw edges.

import { identityOf } from '../../history/canonical.ts';
import { UNUSABLE } from './dependencies.ts';
import { citedIndex } from './describe.ts';
import { IsolationError } from './level.ts';
import type { RegisterReads, VersionEdge } from './register-versions.ts';
import type { Transactions } from './transactions.ts';

/**
 * A source for the version order of registers, beyond what the data proves. Each is a property of the store that the
 * history can't confirm: if it does not hold, the verdict may be wrong. A verdict names the assumptions that it used.
 *
 * - `initial-state`: every key starts as null and never returns to null. Always assumed for registers.
 * - `writes-follow-reads`: if a transaction reads a key and then writes it, its version follows the one that it read.
 * - `sequential-keys`: each key by itself is sequentially consistent: the versions that a client sees never go
 *   backwards.
 * - `linearizable-keys`: each key by itself is linearizable: in real time, versions never go backwards for any client.
 * - `versions`: the versions of each key, oldest first, as the store reports them.
 * - `transactionOrder`: the order of transactions as the store reports it, from the index of a completion to a rank.
 */
export type VersionAssumption =
  | 'initial-state'
  | 'writes-follow-reads'
  | 'sequential-keys'
  | 'linearizable-keys'
  | { readonly versions: ReadonlyMap<unknown, readonly unknown[]> }
  | { readonly transactionOrder: ReadonlyMap<number, number> };

export function nameAssumption(assumption: VersionAssumption): string {
  if (typeof assumption === 'string') return assumption;
  return 'versions' in assumption ? 'given versions' : 'given transaction order';
}

/** The versions of a key that a transaction read or wrote, in program order, without consecutive repetitions. */
interface Touch {
  readonly transaction: number;
  readonly key: number;
  readonly versions: number[];
  readonly first: number;
  last: number;
}

/** The versions that a transaction read or wrote, by key. Skips reads of impossible values. */
function touchesOf(transactions: Transactions, readsFrom: Int32Array, t: number): Touch[] {
  const touches = new Map<number, Touch>();
  for (let op = transactions.firstOp(t); op < transactions.endOp(t); op++) {
    const version = transactions.isWrite(op) ? op : readsFrom[op]!;
    if (version === UNUSABLE) continue;
    const key = transactions.keyOf(op);
    const touch = touches.get(key);
    if (touch === undefined)
      touches.set(key, { transaction: t, key, versions: [version], first: version, last: version });
    else if (touch.last !== version) {
      touch.versions.push(version);
      touch.last = version;
    }
  }
  return [...touches.values()];
}

/** The version orders that follow from the assumptions. Several assumptions may yield the same edge. */
export function assumedVersions(
  transactions: Transactions,
  reads: RegisterReads,
  assumptions: readonly VersionAssumption[],
): VersionEdge[] {
  return assumptions.flatMap((assumption) => {
    const edges = edgesOf(transactions, reads, assumption);
    return edges.map(([key, before, after]) => ({ key, before, after, source: nameAssumption(assumption) }));
  });
}

type Edge = readonly [key: number, before: number, after: number];

function edgesOf(transactions: Transactions, reads: RegisterReads, assumption: VersionAssumption): Edge[] {
  // `registerDependencies` always adds the `initial-state` edges, so there is nothing to add here.
  if (assumption === 'initial-state') return [];
  if (assumption === 'writes-follow-reads') return followReads(transactions, reads);
  if (assumption === 'sequential-keys') return followSessions(transactions, reads);
  if (assumption === 'linearizable-keys') return followTime(transactions, reads);
  if (typeof assumption === 'object' && 'versions' in assumption)
    return followVersions(transactions, assumption.versions);
  if (typeof assumption === 'object') return followTransactions(transactions, reads, assumption.transactionOrder);
  throw new IsolationError(`unknown assumption "${String(assumption)}"`);
}

function followReads(transactions: Transactions, { readsFrom, present }: RegisterReads): Edge[] {
  const edges: Edge[] = [];
  for (let op = 0; op < transactions.opCount; op++) {
    const t = transactions.transactionOf(op);
    if (transactions.isRead(op) || present[t] === 0) continue;
    const key = transactions.keyOf(op);
    for (let read = op - 1; read >= transactions.firstOp(t); read--) {
      if (transactions.keyOf(read) !== key) continue;
      const seen = readsFrom[read]!;
      if (transactions.isRead(read) && seen !== UNUSABLE) edges.push([key, seen, op]);
      break;
    }
  }
  return edges;
}

function followSessions(transactions: Transactions, { readsFrom, present }: RegisterReads): Edge[] {
  const last = new Map<string, number>();
  const edges: Edge[] = [];
  for (let t = 0; t < transactions.count; t++) {
    if (present[t] === 0) continue;
    for (const touch of touchesOf(transactions, readsFrom, t)) {
      const session = `${transactions.processOf(t)} ${touch.key}`;
      edges.push(...inSequence(touch.key, touch.versions));
      const before = last.get(session);
      if (before !== undefined && before !== touch.first) edges.push([touch.key, before, touch.first]);
      last.set(session, touch.last);
    }
  }
  return edges;
}

/** The edges from each version of a key to the next. */
function inSequence(key: number, versions: readonly number[]): Edge[] {
  return versions.slice(1).map((version, i): Edge => [key, versions[i]!, version]);
}

/** For each key, orders transactions by real time, omitting edges that follow by transitivity. */
function followTime(transactions: Transactions, { readsFrom, present }: RegisterReads): Edge[] {
  const byKey: Touch[][] = transactions.keys.map(() => []);
  for (let t = 0; t < transactions.count; t++) {
    if (present[t] === 0) continue;
    for (const touch of touchesOf(transactions, readsFrom, t)) byKey[touch.key]!.push(touch);
  }
  return byKey.flatMap((touches) => precedences(transactions, touches));
}

function precedences(transactions: Transactions, touches: readonly Touch[]): Edge[] {
  const endOf = ({ transaction }: Touch): number =>
    transactions.outcomeOf(transaction) === 'ok' ? transactions.completedAt(transaction) : Infinity;
  const edges: Edge[] = [];
  // Transactions that could still be the immediate predecessor of a later transaction.
  let recent: Touch[] = [];
  for (const touch of touches) {
    const invoked = transactions.invokedAt(touch.transaction);
    const over = recent.filter((other) => endOf(other) < invoked);
    const newest = over.reduce(
      (latest, other) => Math.max(latest, transactions.invokedAt(other.transaction)),
      -Infinity,
    );
    const direct = over.filter((other) => endOf(other) >= newest);
    edges.push(...inSequence(touch.key, touch.versions));
    for (const { last } of direct) if (last !== touch.first) edges.push([touch.key, last, touch.first]);
    recent = [...recent.filter((other) => endOf(other) >= invoked || direct.includes(other)), touch];
  }
  return edges;
}

function followVersions(transactions: Transactions, versions: ReadonlyMap<unknown, readonly unknown[]>): Edge[] {
  const numbers = new Map(transactions.keys.map((key, number) => [identityOf(key), number]));
  const writes: Map<unknown, number>[] = transactions.keys.map(() => new Map());
  for (let op = 0; op < transactions.opCount; op++)
    if (transactions.isWrite(op)) writes[transactions.keyOf(op)]!.set(identityOf(transactions.valueOf(op)), op);
  return [...versions].flatMap(([name, values]) => {
    const key = numbers.get(identityOf(name));
    if (key === undefined) return [];
    const order = values.map((value) => writes[key]!.get(identityOf(value))).filter((write) => write !== undefined);
    return inSequence(key, order);
  });
}

function followTransactions(
  transactions: Transactions,
  { present }: RegisterReads,
  order: ReadonlyMap<number, number>,
): Edge[] {
  const placed: { write: number; at: number }[][] = transactions.keys.map(() => []);
  for (let write = 0; write < transactions.opCount; write++) {
    const t = transactions.transactionOf(write);
    if (transactions.isRead(write) || present[t] === 0) continue;
    const at = order.get(citedIndex(transactions, t));
    if (at !== undefined) placed[transactions.keyOf(write)]!.push({ write, at });
  }
  return placed.flatMap((writes, key) => {
    const versions = writes.sort((a, b) => a.at - b.at || a.write - b.write).map(({ write }) => write);
    return inSequence(key, versions);
  });
}
