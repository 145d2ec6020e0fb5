import type { Dependencies } from './dependencies.ts';
import {
  collectAnomalies,
  type IsolationAnalysis,
  type LevelBudget,
  type LevelDecision,
  LevelPlacement,
  withinSteps,
} from './level-placement.ts';
import { type ListVersions, longestLength, UNREAD } from './list-versions.ts';
import { type ByKey, sortByKey } from './sort-by-key.ts';
import { READ, type Transactions } from './transactions.ts';

/** Cost of analysing a key as a separate history, apart from searches. */
const STEPS_PER_KEY = 3_000;
const STEPS_PER_OPERATION = 40;

/**
 * Decides per-key linearizability: the operations on each key by itself must be strictly serializable. All operations
 * of a transaction on a key count as one atomic step.
 *
 * @param settled 1 for keys that are known to be linearizable
 */
export function decidePerKey(
  transactions: Transactions,
  byKey: ByKey,
  settled: Uint8Array | undefined,
  budget: LevelBudget,
  analyse: (ofKey: Transactions) => IsolationAnalysis,
): LevelDecision {
  let verdict: 'holds' | 'unknown' = 'holds';
  for (const ofKey of splitByKey(transactions, byKey, settled)) {
    if (budget.steps.stepsLeft <= 0) return { verdict: 'unknown' };
    budget.steps.stepsLeft -= STEPS_PER_KEY + STEPS_PER_OPERATION * ofKey.opKind.length;
    const analysis = analyse(ofKey);
    const placement = new LevelPlacement(analysis);
    const decision = placement.decide('strict-serializable', budget);
    if (decision === 'violated')
      return {
        verdict: 'violated',
        explain: (_, limits) => {
          withinSteps(limits, limits.steps.stepsLeft / 2, ({ steps }) => analysis.searchCycles(steps));
          return collectAnomalies(placement, 'strict-serializable', limits);
        },
      };
    if (decision === 'unknown') verdict = 'unknown';
  }
  return { verdict };
}

/** For each key, the transactions that accessed it, restricted to that key. */
function* splitByKey(
  transactions: Transactions,
  { start, values: ops }: ByKey,
  settled: Uint8Array | undefined,
): Generator<Transactions> {
  for (let key = 0; key < transactions.keys.length; key++)
    if (settled?.[key] !== 1) yield ofKey(transactions, key, ops.subarray(start[key], start[key + 1]));
}

function ofKey(all: Transactions, key: number, ops: Int32Array): Transactions {
  const members: number[] = [];
  const opStart: number[] = [];
  const opTransaction = new Int32Array(ops.length);
  ops.forEach((op, i) => {
    const t = all.opTransaction[op]!;
    if (members.at(-1) !== t) {
      members.push(t);
      opStart.push(i);
    }
    opTransaction[i] = members.length - 1;
  });
  opStart.push(ops.length);
  const pick = (column: Int32Array): Int32Array => Int32Array.from(members, (t) => column[t]!);
  const pickFloats = (column: Float64Array): Float64Array => Float64Array.from(members, (t) => column[t]!);
  return {
    workload: all.workload,
    assumed: all.assumed,
    historyLength: all.historyLength,
    hasRealTime: all.hasRealTime,
    count: members.length,
    outcome: members.map((t) => all.outcome[t]!),
    process: pick(all.process),
    invokedAt: pick(all.invokedAt),
    completedAt: pick(all.completedAt),
    invokeIndex: pickFloats(all.invokeIndex),
    completeIndex: pickFloats(all.completeIndex),
    invokeTime: pickFloats(all.invokeTime),
    completeTime: pickFloats(all.completeTime),
    opStart: Int32Array.from(opStart),
    opKind: Uint8Array.from(ops, (op) => all.opKind[op]!),
    opKey: new Int32Array(ops.length),
    opValue: Array.from(ops, (op) => all.opValue[op]),
    lists: {
      ...all.lists,
      start: Int32Array.from(ops, (op) => all.lists.start[op]!),
      length: Int32Array.from(ops, (op) => all.lists.length[op]!),
    },
    opTransaction,
    keys: [all.keys[key]],
    initial: [all.initial[key]],
  };
}

/** The micro-operations of each key, in invocation order. */
export function groupByKey({ count, opStart, opKey, keys }: Transactions): ByKey {
  const order = new Int32Array(count).map((_, t) => t);
  return sortByKey(order, opStart, opKey, keys.length, (_, op) => op);
}

/**
 * Finds keys of a list-append history that are linearizable without a search: their transactions, sorted by version and
 * then by invocation, respect real time. Other keys may be linearizable, too. The history must have no findings.
 */
export function plainKeys(
  dependencies: Dependencies,
  versions: ListVersions,
  { start, values: ops }: ByKey,
): Uint8Array {
  const { transactions } = dependencies;
  const plain = new Uint8Array(transactions.keys.length);
  const places = new Float64Array(ops.length);
  for (let key = 0; key < plain.length; key++) {
    const placed = placeAll(dependencies, versions, ops, start[key]!, start[key + 1]!, places);
    if (placed !== -1 && isInTime(transactions, places.subarray(0, placed).sort())) plain[key] = 1;
  }
  return plain;
}

/**
 * Computes a sort key (`rank * count + transaction`) for each transaction on a key, and stores it in `places`. A writer
 * ranks just after the version that it appends to, and a reader just after the writer of the version that it read.
 *
 * @returns the number of transactions stored, or -1 if some transaction's rank is ambiguous
 */
function placeAll(
  { transactions, present }: Dependencies,
  versions: ListVersions,
  ops: Int32Array,
  start: number,
  end: number,
  places: Float64Array,
): number {
  const { opTransaction, opKind, opKey, count, lists } = transactions;
  const { position } = versions;
  let placed = 0;
  for (let i = start; i < end;) {
    const transaction = opTransaction[ops[i]!]!;
    const unread = longestLength(versions, opKey[ops[i]!]!);
    let seen = -1;
    let first = -1;
    let writes = 0;
    for (; i < end && opTransaction[ops[i]!] === transaction; i++) {
      const op = ops[i]!;
      if (opKind[op] === READ) {
        // Skip reads that follow the transaction's own append. Earlier checks ensure that they end with that append.
        if (writes > 0) continue;
        const length = lists.length[op]!;
        if (seen !== -1 && seen !== length) return -1;
        seen = length;
      } else {
        const at = position[op] === UNREAD ? unread : position[op]!;
        if (first === -1) first = at;
        else if (at !== first + writes && first !== unread) return -1;
        writes++;
      }
    }
    if (present[transaction] === 0 || (first === -1 && seen === -1)) continue;
    if (seen !== -1 && first !== -1 && seen !== first) return -1;
    // Within one version, readers come first, then transactions that read and append, then those that only append.
    // Appends that nobody read may share a rank.
    const turn = first === -1 ? 0 : seen === -1 ? 2 : 1;
    places[placed++] = (3 * Math.max(first, seen) + turn) * count + transaction;
  }
  return placed;
}

/** Whether the order in `places` respects real time. */
function isInTime({ invokedAt, completedAt, outcome, count }: Transactions, places: Float64Array): boolean {
  let latest = -1;
  for (const place of places) {
    const transaction = place % count;
    if (outcome[transaction] === 'ok' && completedAt[transaction]! < latest) return false;
    if (invokedAt[transaction]! > latest) latest = invokedAt[transaction]!;
  }
  return true;
}
