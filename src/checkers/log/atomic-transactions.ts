import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import { identityOf } from '../../history/canonical.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readFinalPolls } from './final-polls.ts';
import { type LogOperation, readLogOperations, readPartitions } from './log-history.ts';
import type { ReportedOffset } from './partition-history.ts';
import { Retention } from './retention.ts';
import type { SentStep } from './steps.ts';

export const ATOMIC_TRANSACTIONS: Guarantee = {
  name: 'atomic-transactions',
  promise: 'Consumers see either all records of a transaction or none, and none before it commits.',
  anomalies: {
    'torn-transaction': 'Of the records of one transaction readers saw some and never the others.',
    'precommitted-read': 'A transaction read a record that it had sent itself and not committed yet.',
  },
  check: checkAtomicTransactions,
};

/**
 * Checks that transactions are atomic. If one record of a transaction was polled, no other may be missing from
 * partitions that were read to the end after the recovery (torn-transaction), unless retention may have removed it. No
 * transaction polls its own records (Jepsen: precommitted-read). O(records).
 */
export function checkAtomicTransactions(history: History): Verdict {
  const findings = new Findings();
  const partitions = history.view(readPartitions);
  const firstPollOf = ({ partition, value }: SentStep): ReportedOffset | undefined =>
    partitions.get(partition)?.recordOf(value)?.firstPoll;
  const finalPolls = readFinalPolls(history);
  const retention = Retention.of(history);
  const isMissing = ({ completion }: Invocation, step: SentStep): boolean => {
    const wasRead = (finalPolls.get(step.partition) ?? -1) > (completion?.index ?? Infinity);
    // A record without a known offset must be present only if nothing was removed.
    return wasRead && firstPollOf(step) === undefined && (step.offset ?? 0) >= retention.floorOf(step.partition);
  };
  let transactions = 0;
  let ofSeveral = 0;
  for (const entry of history.view(readLogOperations)) {
    const { operation, sends } = entry;
    const { f } = operation.invoke;
    if ((f !== 'txn' && f !== 'process') || sends.length === 0 || operation.outcome === 'fail') continue;
    transactions++;
    if (sends.length > 1) ofSeveral++;
    const missing = sends.find((step) => isMissing(operation, step));
    if (missing !== undefined) findTorn(entry, missing, firstPollOf, findings);
    findPrecommitted(entry, findings);
  }
  const exercised = { transactions, ofSeveral };
  return verdictOf(
    [...findings.of('torn-transaction'), ...findings.of('precommitted-read')],
    exercised,
    ofSeveral === 0 ? 'no transaction sent several records' : undefined,
  );
}

function findTorn(
  { operation, sends }: LogOperation,
  missing: SentStep,
  firstPollOf: (step: SentStep) => ReportedOffset | undefined,
  findings: Findings,
): void {
  const seen = sends.find((step) => firstPollOf(step) !== undefined);
  const poll = seen === undefined ? undefined : firstPollOf(seen);
  if (seen === undefined || poll === undefined) return;
  findings.add('torn-transaction', () => ({
    message: `of ${describeInvocation(operation)} readers saw ${showValue(seen.value)} in ${seen.partition}, but nobody saw ${showValue(missing.value)} in ${missing.partition}.`,
    operations: indicesOf(operation, poll.operation),
  }));
}

function findPrecommitted({ operation, sends, polls }: LogOperation, findings: Findings): void {
  const own = new Set(sends.map(({ partition, value }) => nameOf(partition, value)));
  for (const { partition, records } of polls) {
    const early = records.find(([, value]) => own.has(nameOf(partition, value)));
    if (early === undefined) continue;
    findings.add('precommitted-read', () => ({
      message: `${describeInvocation(operation)} polled ${showValue(early[1])} in ${partition}, which it sent itself and had not committed yet.`,
      operations: indicesOf(operation),
    }));
    return;
  }
}

function nameOf(partition: string, value: unknown): string {
  return JSON.stringify([partition, identityOf(value)]);
}
