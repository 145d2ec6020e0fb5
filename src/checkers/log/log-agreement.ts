import { recordText } from '../../text/log-sentence.ts';
import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { Findings } from '../findings.ts';
import { sameValue } from '../../history/canonical.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { endOf, readReportedLogs, type ReportedLog } from './reported-logs.ts';

export const LOG_AGREEMENT: Guarantee = {
  name: 'log-agreement',
  promise: 'All replicas of a partition have the same committed record at the same offset.',
  anomalies: {
    'diverged-logs': 'Two copies of a log hold different records at the same place, and both take theirs for final.',
  },
  check: checkLogAgreement,
};

/**
 * Checks that replicas hold the same committed records at the same offsets, as servers report in `replica-log`. Each
 * log is compared with the longest one of its partition. O(records).
 */
export function checkLogAgreement(history: History): Verdict {
  const findings = new Findings();
  let compared = 0;
  for (const [partition, logs] of readReportedLogs(history)) {
    const longest = logs.reduce((best, log) => (endOf(log) > endOf(best) ? log : best));
    for (const log of logs) {
      if (log === longest) continue;
      const from = Math.max(log.start, longest.start);
      compared += Math.max(0, endOf(log) - from);
      const offset = firstDifference(log, longest, from);
      if (offset === undefined) continue;
      findings.add('diverged-logs', () => ({
        message: `at offset ${offset} of ${partition}, below both high watermarks, ${log.server} holds ${recordText(recordAt(log, offset))} and ${longest.server} ${recordText(recordAt(longest, offset))}.`,
        operations: [log.index, longest.index],
      }));
    }
  }
  if (compared === 0)
    return { verdict: 'vacuous', exercised: { compared }, reason: 'no two servers stated records of a partition' };
  return verdictOf(findings.of('diverged-logs'), { compared });
}

function firstDifference(log: ReportedLog, longest: ReportedLog, from: number): number | undefined {
  for (let offset = from; offset < endOf(log); offset++)
    if (!sameValue(recordAt(log, offset), recordAt(longest, offset))) return offset;
  return undefined;
}

function recordAt({ start, records }: ReportedLog, offset: number): unknown {
  return records[offset - start];
}
