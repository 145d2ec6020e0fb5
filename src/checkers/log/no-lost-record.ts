import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readCore } from '../cluster/core.ts';
import { readFinalPolls } from './final-polls.ts';
import { readPartitions, readPolledInDoubt } from './log-history.ts';
import type { ReportedOffset } from './partition-history.ts';
import { Retention } from './retention.ts';
import { endOf, readReportedLogs } from './reported-logs.ts';

export const NO_LOST_RECORD: Guarantee = {
  name: 'no-lost-record',
  promise: 'Consumers can read every acknowledged record until retention removes it.',
  anomalies: {
    'lost-write': 'A write was acknowledged, and in the end it was missing.',
    unseen: 'An acknowledged record was still not found by readers who read to the end of its partition.',
    'removed-early': 'A server deleted records that its retention rules still had to keep.',
  },
  check: checkNoLostRecord,
};

const KINDS = ['lost-write', 'unseen', 'removed-early'] as const;

/**
 * Checks that every acknowledged record is polled. A record that nobody polled is lost if a later one was polled
 * (Jepsen: lost-write). A record after all polled ones is unseen, which is an anomaly if the partition was read to the
 * end after the recovery. Records that retention may have removed, by the servers' own reports, are exempt, but records
 * that were to be retained must exist (removed-early). O(records).
 */
export function checkNoLostRecord(history: History): Verdict {
  const findings = new Findings();
  const finalReads = readFinalPolls(history);
  const retention = Retention.of(history);
  const polledInDoubt = history.view(readPolledInDoubt);
  let acknowledged = 0;
  let judged = 0;
  let removed = 0;
  let missing = 0;
  for (const [name, { records, furthest }] of history.view(readPartitions)) {
    const floor = retention.floorOf(name);
    const readAt = finalReads.get(name) ?? -1;
    for (const { value, sends, firstPoll } of records)
      for (const sent of sends) {
        const { offset, operation } = sent;
        if (operation.outcome !== 'ok' || offset === undefined) continue;
        acknowledged++;
        if (offset < floor && firstPoll === undefined) {
          removed++;
          continue;
        }
        const isBehind = furthest !== undefined && offset <= furthest.offset;
        const wasReadToEnd = readAt > (operation.completion?.index ?? Infinity);
        if (isBehind || wasReadToEnd) judged++;
        if (firstPoll !== undefined || (!wasReadToEnd && polledInDoubt.has(sent))) continue;
        if (isBehind || wasReadToEnd) missing++;
        const record = { partition: name, offset, value, operation };
        if (isBehind) findings.add('lost-write', () => describeLost(record, furthest));
        else if (wasReadToEnd) findings.add('unseen', () => describeUnseen(record));
      }
  }
  findRemovedEarly(history, retention, findings);
  const exercised = { acknowledged, judged, missing, removed, finalReads: finalReads.size };
  return verdictOf(
    KINDS.flatMap((kind) => findings.of(kind)),
    exercised,
    judged === 0 ? 'no acknowledged record was before one that somebody polled' : undefined,
  );
}

/**
 * Reports logs that end before the records that retention had to keep. Checked only if all servers healed and report
 * their logs.
 */
function findRemovedEarly(history: History, { statements }: Retention, findings: Findings): void {
  if (statements.length === 0 || readCore(history) !== undefined) return;
  const logs = readReportedLogs(history);
  for (const { server, index, partition, start, retained } of statements) {
    const stated = logs.get(partition);
    if (stated === undefined) continue;
    const end = Math.max(...stated.map(endOf));
    if (end >= start + retained) continue;
    findings.add('removed-early', () => ({
      message: `${server} removed all before offset ${start} of ${partition} (observation ${index}) and would keep ${retained} committed records, but at the end no server’s log of it goes beyond offset ${end}.`,
      operations: [index],
    }));
  }
}

/** An acknowledged record. */
interface Acknowledged {
  readonly partition: string;
  readonly offset: number;
  readonly value: unknown;
  readonly operation: Invocation;
}

function describeLost(
  { partition, value, offset, operation }: Acknowledged,
  behind: ReportedOffset,
): { readonly message: string; readonly operations: readonly number[] } {
  const reached = behind.offset === offset ? 'something else there' : `what is behind it, at offset ${behind.offset}`;
  return {
    message: `${describeInvocation(operation)} was acknowledged with ${showValue(value)} at offset ${offset} of ${partition}, but no poll ever returned it, though ${describeInvocation(behind.operation)} returned ${reached}.`,
    operations: indicesOf(operation, behind.operation),
  };
}

function describeUnseen({ partition, value, offset, operation }: Acknowledged): {
  readonly message: string;
  readonly operations: readonly number[];
} {
  return {
    message: `${describeInvocation(operation)} was acknowledged with ${showValue(value)} at offset ${offset} of ${partition}, but even the last readings of the whole partition don't show it.`,
    operations: indicesOf(operation),
  };
}
