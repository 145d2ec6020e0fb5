// Per-key linearizability. Linearizability is local (Herlihy and Wing, TOPLAS 1990), so each key is cut out as a
// history of its own, and checked for strict serializability.
//
// That is slow for a list-append history with many keys, so a shortcut of our own comes first. The version order of a
// key suggests one order of its transactions. If that order respects real time, the key needs no further check:
//
//                                    version   turn                    rank = 3 × version + turn
//   T1: append(x, 1)                    0      2 (only appends)          2
//   T2: read(x) = [1], append(x, 2)     1      1 (reads and appends)     4
//   T3: read(x) = [1]                   1      0 (only reads)            3
//   T4: read(x) = [1 2]                 2      0                         6
//
// The version is the length of the list that the transaction found. The order is T1, T3, T2, T4. If T2 completed before
// T3 began, the shortcut fails, and the full check of x reports T3's stale read.

import { ByKey } from './access-list.ts';
import type { Dependencies } from './dependencies.ts';
import {
  collectAnomalies,
  type IsolationAnalysis,
  type LevelBudget,
  type LevelDecision,
  LevelPlacement,
  withinSteps,
} from './level-placement.ts';
import type { ListVersions } from './list-versions.ts';
import type { Transactions } from './transactions.ts';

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
  for (let key = 0; key < transactions.keys.length; key++) {
    if (settled?.[key] === 1) continue;
    if (budget.steps.stepsLeft <= 0) return { verdict: 'unknown' };
    const ofKey = transactions.restrictedTo(key, byKey.valuesOf(key));
    budget.steps.stepsLeft -= STEPS_PER_KEY + STEPS_PER_OPERATION * ofKey.opCount;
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

/** The micro-operations of each key, in invocation order. */
export function groupByKey(transactions: Transactions): ByKey {
  const byKey = new ByKey(transactions, transactions.opCount, transactions.keys.length);
  for (let op = 0; op < transactions.opCount; op++) byKey.add(transactions.keyOf(op), op);
  return byKey;
}

/**
 * Finds keys of a list-append history that are linearizable without a search: their transactions, sorted by version and
 * then by invocation, respect real time. Other keys may be linearizable, too. The history must have no findings.
 */
export function plainKeys(dependencies: Dependencies, versions: ListVersions, byKey: ByKey): Uint8Array {
  const { transactions } = dependencies;
  const plain = new Uint8Array(transactions.keys.length);
  const places = new Float64Array(transactions.opCount);
  for (let key = 0; key < plain.length; key++) {
    const placed = placeAll(dependencies, versions, key, byKey.valuesOf(key), places);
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
  key: number,
  ops: Int32Array,
  places: Float64Array,
): number {
  const { count, lists } = transactions;
  const unread = versions.lengthOf(key);
  let placed = 0;
  for (let i = 0; i < ops.length;) {
    const transaction = transactions.transactionOf(ops[i]!);
    // The version that the transaction read, and the one that it first appended to.
    let seen = -1;
    let first = -1;
    let writes = 0;
    for (; i < ops.length; i++) {
      const op = ops[i]!;
      if (transactions.transactionOf(op) !== transaction) break;
      if (transactions.isRead(op)) {
        // Skip reads that follow the transaction's own append. Earlier checks ensure that they end with that append.
        if (writes > 0) continue;
        const length = lists.lengthOf(op);
        if (seen !== -1 && seen !== length) return -1;
        seen = length;
      } else {
        const at = versions.isUnread(op) ? unread : versions.positionOf(op);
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
    const rank = 3 * Math.max(first, seen) + turn;
    places[placed++] = rank * count + transaction;
  }
  return placed;
}

/** Whether the order in `places` respects real time. */
function isInTime(transactions: Transactions, places: Float64Array): boolean {
  let latest = -1;
  for (const place of places) {
    const t = place % transactions.count;
    if (transactions.outcomeOf(t) === 'ok' && transactions.completedAt(t) < latest) return false;
    latest = Math.max(latest, transactions.invokedAt(t));
  }
  return true;
}
