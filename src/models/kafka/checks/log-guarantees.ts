import {
  type Anomaly,
  cite,
  finalInvocations,
  Findings,
  type Guarantee,
  type History,
  type LogDialect,
  logGuarantees,
  plannedSetting,
  readCore,
  sentence,
  stepsOf,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { endOf, floorOf, readLogStarts, readReportedLogs } from './reported-logs.ts';

export const DIALECT: LogDialect = {
  names: { send: 'send', poll: 'poll', txn: 'txn', assign: 'assign' },
  transactions: ['process'],
  aborted: ['abort'],
  batchedSends: true,
  generationOf: ({ completion }) => completion?.['generation'],
  floorOf,
};

/** The guarantees of Jepsen's Kafka workload. They exempt removed records, so `no-lost-record` also checks retention. */
export const LOG_GUARANTEES: readonly Guarantee[] = logGuarantees(DIALECT).map((guarantee) =>
  guarantee.name === 'no-lost-record' ? withRetention(guarantee) : guarantee,
);

function withRetention(guarantee: Guarantee): Guarantee {
  return {
    ...guarantee,
    anomalies: { ...guarantee.anomalies, 'removed-early': 'A server deleted records that it had to retain.' },
    check(history) {
      const verdict = guarantee.check(history);
      const early = findRemovedEarly(history);
      if (early.length === 0) return verdict;
      return verdictOf([...(verdict.verdict === 'violated' ? verdict.anomalies : []), ...early], verdict.exercised);
    },
  };
}

/**
 * Finds servers whose retention removed too many records. Runs only if all servers recovered and reported their logs.
 */
function findRemovedEarly(history: History): readonly Anomaly[] {
  const starts = history.view(readLogStarts);
  if (starts.length === 0 || readCore(history) !== undefined) return [];
  const logs = history.view(readReportedLogs);
  const findings = new Findings();
  const retained = plannedSetting(history, 'retainedRecords', Infinity);
  // The final sends happen after the servers report their logs, so count them towards each log's length.
  const finalSends = finalInvocations(history, 'send').flatMap((send) => stepsOf(send).sends);
  for (const { report, partition, start } of starts) {
    const laterEnds = finalSends.filter((send) => send.partition === partition).map(({ offset = -1 }) => offset + 1);
    const end = Math.max(...laterEnds, ...(logs.get(partition)?.map(endOf) ?? [Infinity]));
    if (end >= start + retained) continue;
    findings.add('removed-early', () => {
      const limit = retained === Infinity ? sentence`all records` : cite.count(retained, 'committed record');
      return sentence`${cite.node(report.process)} removed the records before offset ${start} of ${cite.key(partition)}${cite.entries(report)} and had to retain ${limit}, but the longest final log ends at offset ${end}.`;
    });
  }
  return findings.all();
}
