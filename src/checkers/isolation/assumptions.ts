import { identityOf } from '../../history/canonical.ts';
import { UNUSABLE } from './dependencies.ts';
import { citedIndex } from './describe.ts';
import { IsolationError } from './level.ts';
import type { RegisterReads, VersionEdge } from './register-versions.ts';
import { READ, type Transactions, WRITE } from './transactions.ts';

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
export type Assumption =
  | 'initial-state'
  | 'writes-follow-reads'
  | 'sequential-keys'
  | 'linearizable-keys'
  | { readonly versions: ReadonlyMap<unknown, readonly unknown[]> }
  | { readonly transactionOrder: ReadonlyMap<number, number> };

export function nameAssumption(assumption: Assumption): string {
  if (typeof assumption === 'string') return assumption;
  return 'versions' in assumption ? 'given versions' : 'given transaction order';
}

/** The versions of a key that a transaction read or wrote, in program order, without consecutive repetitions. */
interface Touch {
  readonly transaction: number;
  readonly key: number;
  readonly versions: readonly number[];
}

/** The versions that a transaction read or wrote, by key. Skips reads of impossible values. */
function touchesOf(transactions: Transactions, readsFrom: Int32Array, t: number): Touch[] {
  const { opStart, opKind, opKey } = transactions;
  const touches = new Map<number, number[]>();
  for (let op = opStart[t]!; op < opStart[t + 1]!; op++) {
    const version = opKind[op] === WRITE ? op : readsFrom[op]!;
    if (version === UNUSABLE) continue;
    const versions = touches.get(opKey[op]!);
    if (versions === undefined) touches.set(opKey[op]!, [version]);
    else if (versions.at(-1) !== version) versions.push(version);
  }
  return [...touches].map(([key, versions]) => ({ transaction: t, key, versions }));
}

/** The version orders that follow from the assumptions. Several assumptions may yield the same edge. */
export function assumedVersions(
  transactions: Transactions,
  reads: RegisterReads,
  assumptions: readonly Assumption[],
): VersionEdge[] {
  return assumptions.flatMap((assumption) => {
    const edges = edgesOf(transactions, reads, assumption);
    return edges.map(([key, before, after]) => ({ key, before, after, source: nameAssumption(assumption) }));
  });
}

type Edge = readonly [key: number, before: number, after: number];

function edgesOf(transactions: Transactions, reads: RegisterReads, assumption: Assumption): Edge[] {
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
  const { opKind, opKey, opStart, opTransaction } = transactions;
  const edges: Edge[] = [];
  for (let op = 0; op < opKind.length; op++) {
    const t = opTransaction[op]!;
    if (opKind[op] !== WRITE || present[t] === 0) continue;
    for (let read = op - 1; read >= opStart[t]!; read--) {
      if (opKey[read] !== opKey[op]) continue;
      if (opKind[read] === READ && readsFrom[read]! >= -1) edges.push([opKey[op]!, readsFrom[read]!, op]);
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
      const session = `${transactions.process[t]} ${touch.key}`;
      edges.push(...within(touch));
      const before = last.get(session);
      const [first] = touch.versions;
      if (before !== undefined && before !== first) edges.push([touch.key, before, first!]);
      last.set(session, touch.versions.at(-1)!);
    }
  }
  return edges;
}

/** The order of the versions that one transaction read and wrote. */
function within({ key, versions }: Touch): Edge[] {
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

function precedences({ invokedAt, completedAt, outcome }: Transactions, touches: readonly Touch[]): Edge[] {
  const endOf = ({ transaction }: Touch): number =>
    outcome[transaction] === 'ok' ? completedAt[transaction]! : Infinity;
  const edges: Edge[] = [];
  // Transactions that could still be the immediate predecessor of a later transaction.
  let recent: Touch[] = [];
  for (const touch of touches) {
    const invoked = invokedAt[touch.transaction]!;
    const over = recent.filter((other) => endOf(other) < invoked);
    const newest = over.reduce((latest, other) => Math.max(latest, invokedAt[other.transaction]!), -Infinity);
    const direct = over.filter((other) => endOf(other) >= newest);
    edges.push(...within(touch));
    const first = touch.versions[0]!;
    for (const { versions } of direct) if (versions.at(-1) !== first) edges.push([touch.key, versions.at(-1)!, first]);
    recent = [...recent.filter((other) => endOf(other) >= invoked || direct.includes(other)), touch];
  }
  return edges;
}

function followVersions(
  { keys, opKind, opKey, opValue }: Transactions,
  versions: ReadonlyMap<unknown, readonly unknown[]>,
): Edge[] {
  const numbers = new Map(keys.map((key, number) => [identityOf(key), number]));
  const writes: Map<unknown, number>[] = keys.map(() => new Map());
  for (let op = 0; op < opKind.length; op++)
    if (opKind[op] === WRITE) writes[opKey[op]!]!.set(identityOf(opValue[op]), op);
  return [...versions].flatMap(([name, values]) => {
    const key = numbers.get(identityOf(name));
    if (key === undefined) return [];
    const order = values.map((value) => writes[key]!.get(identityOf(value))).filter((write) => write !== undefined);
    return order.slice(1).map((write, i): Edge => [key, order[i]!, write]);
  });
}

function followTransactions(
  transactions: Transactions,
  { present }: RegisterReads,
  order: ReadonlyMap<number, number>,
): Edge[] {
  const { opKind, opKey, opTransaction, keys } = transactions;
  const placed: { write: number; at: number }[][] = keys.map(() => []);
  for (let write = 0; write < opKind.length; write++) {
    const t = opTransaction[write]!;
    if (opKind[write] !== WRITE || present[t] === 0) continue;
    const at = order.get(citedIndex(transactions, t));
    if (at !== undefined) placed[opKey[write]!]!.push({ write, at });
  }
  return placed.flatMap((writes, key) => {
    writes.sort((a, b) => a.at - b.at || a.write - b.write);
    return writes.slice(1).map(({ write }, i): Edge => [key, writes[i]!.write, write]);
  });
}
