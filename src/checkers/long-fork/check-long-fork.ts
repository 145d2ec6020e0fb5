import { assume } from '../../history/assumption.ts';
import { identityOf } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { type Sentence, sentence } from '../../history/text/sentence.ts';
import { withAssumptions } from '../core/assumptions.ts';
import { Findings } from '../core/findings.ts';
import type { Verdict } from '../core/verdict.ts';
import { citedIndex, describeWrite, introduce } from '../isolation/describe.ts';
import { parseWorkloadLevel, workloadVerdict, type WorkloadLevels } from '../isolation/level.ts';
import { describeAborted, describeThinAir } from '../isolation/read-anomalies.ts';
import { readTransactions } from '../isolation/read-transactions.ts';
import type { Transactions } from '../isolation/transactions.ts';

const LEVELS: WorkloadLevels = { workload: 'long-fork', forbiddenBy: ['prefix', 'repeatable-read'] };

/** An acknowledged read-only transaction on several keys, with the keys whose write it saw. */
interface GroupRead {
  readonly transaction: number;
  readonly seen: ReadonlySet<number>;
}

/**
 * Checks for long forks (Sovran et al., Walter, SOSP 2011; Jepsen's workload of the same name): two reads of the same
 * keys, each of which saw a write that the other missed. No order of the two writes explains both. Each key is written
 * once, by its own transaction; each read covers all keys of a group. Without a long fork, the sets of writes seen by a
 * group's reads form a chain, so it is enough to sort the reads by the size of that set and to compare neighbours: O(n
 * log n).
 *
 * @param level must forbid long forks
 * @throws HistoryError if a key is written twice
 */
export function checkLongFork(history: History, level = 'strict-serializable'): Verdict {
  const requested = parseWorkloadLevel(LEVELS, level);
  const transactions = readTransactions(history, 'rw-register');
  const writes = indexWrites(transactions);
  const findings = new Findings();
  const groups = groupReads(transactions, writes, findings);
  const keyCounts = [...groups].map(([name, reads]) => ({ reads, keys: name.split(' ').length }));
  const mixed = keyCounts.map(
    ({ reads, keys }) => reads.filter(({ seen }) => seen.size > 0 && seen.size < keys).length,
  );
  const exercised = {
    writes: writes.filter((write) => write !== -1).length,
    groups: groups.size,
    groupReads: keyCounts.reduce((sum, { reads }) => sum + reads.length, 0),
    partialReads: mixed.reduce((sum, count) => sum + count, 0),
  };
  for (const { reads } of keyCounts) compareReads(transactions, writes, reads, findings);
  const anomalies = findings.all();
  if (anomalies.length === 0 && mixed.every((count) => count < 2)) {
    const reason =
      'no two reads of one group of keys saw some of its writes and missed others, so a fork could not be observed';
    return { verdict: 'vacuous', exercised, reason };
  }
  const refuted = findings.has('long-fork') ? LEVELS.forbiddenBy : (['read-committed'] as const);
  return withAssumptions(
    workloadVerdict(requested, refuted, anomalies, exercised),
    transactions.assumed.map(assume.implied),
  );
}

/** The only write of each key, or -1. */
function indexWrites(transactions: Transactions): readonly number[] {
  const { keys } = transactions;
  const writes: number[] = keys.map(() => -1);
  for (let op = 0; op < transactions.opCount; op++) {
    if (transactions.isRead(op)) continue;
    const key = transactions.keyOf(op);
    if (writes[key] !== -1) {
      const operation = transactions.invokedAt(transactions.transactionOf(op));
      throw new HistoryError(`key ${show(keys[key])} is written twice; a long-fork workload writes each key once`, {
        operation,
        field: 'value',
      });
    }
    writes[key] = op;
  }
  return writes;
}

/** Groups reads by their set of keys. Values that no write explains are reported and excluded. */
function groupReads(
  transactions: Transactions,
  writes: readonly number[],
  findings: Findings,
): ReadonlyMap<string, readonly GroupRead[]> {
  const groups = new Map<string, GroupRead[]>();
  for (let t = 0; t < transactions.count; t++) {
    if (transactions.outcomeOf(t) !== 'ok') continue;
    const keys = new Set<number>();
    const seen = new Set<number>();
    for (let op = transactions.firstOp(t); op < transactions.endOp(t); op++) {
      keys.add(transactions.keyOf(op));
      if (
        transactions.isRead(op) &&
        transactions.valueOf(op) !== null &&
        isExplained(transactions, writes, op, findings)
      )
        seen.add(transactions.keyOf(op));
    }
    if (keys.size < 2 || !transactions.isReadOnly(t)) continue;
    const name = [...keys].sort((a, b) => a - b).join(' ');
    groups.getOrInsertComputed(name, () => []).push({ transaction: t, seen });
  }
  return groups;
}

function isExplained(transactions: Transactions, writes: readonly number[], read: number, findings: Findings): boolean {
  const value = transactions.valueOf(read);
  const write = writes[transactions.keyOf(read)]!;
  const isWritten = write !== -1 && identityOf(transactions.valueOf(write)) === identityOf(value);
  if (isWritten && transactions.outcomeOfOp(write) !== 'fail') return true;
  if (isWritten) findings.add('aborted-read', () => describeAborted(transactions, read, write));
  else findings.add('thin-air', () => describeThinAir(transactions, read, value));
  return false;
}

function compareReads(
  transactions: Transactions,
  writes: readonly number[],
  reads: readonly GroupRead[],
  findings: Findings,
): void {
  const sorted = reads.toSorted((a, b) => a.seen.size - b.seen.size || a.transaction - b.transaction);
  for (let i = 1; i < sorted.length; i++) {
    const less = sorted[i - 1]!;
    const more = sorted[i]!;
    const missed = [...less.seen].find((key) => !more.seen.has(key));
    if (missed === undefined) continue;
    const extra = [...more.seen].find((key) => !less.seen.has(key))!;
    findings.add('long-fork', () =>
      describeFork(transactions, writes, [less.transaction, missed], [more.transaction, extra]),
    );
  }
}

type Sight = readonly [reader: number, key: number];

function describeFork(
  transactions: Transactions,
  writes: readonly number[],
  [first, a]: Sight,
  [second, b]: Sight,
): Sentence {
  const saw = (reader: number, seen: number, missed: number): Sentence =>
    sentence`${introduce(transactions, reader)} saw ${describeWrite(transactions, writes[seen]!)} but not ${describeWrite(transactions, writes[missed]!)}`;
  const writers = [a, b].map((key) => transactions.transactionOf(writes[key]!));
  return {
    ...sentence`${saw(first, a, b)}, while ${saw(second, b, a)}: no order of the two writes explains both reads`,
    operations: [...writers, first, second].map((t) => citedIndex(transactions, t)),
  };
}
