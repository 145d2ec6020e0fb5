import type { Invocation } from '../../history/history.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { withAssumptions } from '../core/assumptions.ts';
import { finalPhaseStart } from '../core/cluster/phases.ts';
import { Findings } from '../core/findings.ts';
import { unreadWrites } from '../core/operations/final-reads.ts';
import type { Verdict } from '../core/verdict.ts';
import type { Log, LogGuarantee } from './log.ts';
import type { ReportedOffset } from './partition-history.ts';
import { partitionsOf, seeksToBeginning } from './steps.ts';

export const NO_LOST_RECORD: LogGuarantee = {
  name: 'no-lost-record',
  property: { name: 'exactly-once', of: 'records' },
  promise: 'Consumers can read every acknowledged record until retention removes it.',
  anomalies: {
    'lost-write': 'An acknowledged record was never polled, although consumers read past its offset.',
    unseen: 'An acknowledged record was missing when consumers read its partition to the end.',
  },
  mayBeLate: ['unseen'],
  usesRetention: true,
  check: checkNoLostRecord,
};

/**
 * Looks for acknowledged records that nobody polled. O(records).
 *
 * A missing record is a `lost-write` if a later record was polled. A record beyond the last polled offset is `unseen`
 * if its partition was read in the final phase or by a poll marked `final?`.
 *
 * Without a final read, lost and delayed records look the same, since an empty poll proves nothing. The verdict is then
 * `unknown` if consumers tried to reread the partition at the end. Otherwise the records are unconfirmed.
 */
function checkNoLostRecord(log: Log): Verdict {
  const findings = new Findings();
  const exercised = { acknowledged: 0, checked: 0, missing: 0, removed: 0, neverPolled: 0 };
  const tails = new Set<string>();
  for (const [name, { records, furthest }] of log.partitions) {
    const floor = log.floorOf(name);
    for (const record of records)
      for (const { offset, operation } of record.sends) {
        if (operation.outcome !== 'ok') continue;
        exercised.acknowledged++;
        const wasRead = log.wasReadAfter(name, operation);
        const passed = furthest !== undefined && furthest.offset >= (offset ?? Infinity) ? furthest : undefined;
        if (record.firstPoll !== undefined) exercised.checked++;
        else if ((offset ?? 0) < floor) exercised.removed++;
        else if (!wasRead && log.polledInDoubt.has(record)) continue;
        else if (passed === undefined && !wasRead) {
          exercised.neverPolled++;
          tails.add(name);
        } else {
          exercised.checked++;
          exercised.missing++;
          findings.add(passed ? 'lost-write' : 'unseen', () =>
            describeMissing(operation, name, record.value, offset, passed),
          );
        }
      }
  }
  const whyVacuous = exercised.checked === 0 ? 'consumers did not reach any acknowledged record' : undefined;
  const verdict = findings.verdict(exercised, whyVacuous);
  if (verdict.verdict === 'violated' || tails.size === 0) return verdict;
  const tail = `${countOf(exercised.neverPolled, 'acknowledged record')} that no consumer ever polled`;
  const isAllowed = log.dialect.allowUnreadWrites === true;
  if (!isAllowed && finalPhaseStart(log.history) === undefined && triedFinalPolls(log, tails)) {
    const reason = `the final polls ended before they reached ${tail} (Jepsen: unseen). Poll for longer to tell lost records from delayed ones`;
    return { verdict: 'unknown', exercised, reason };
  }
  const what = `no consumer ever polled ${countOf(exercised.neverPolled, 'acknowledged record')}`;
  return withAssumptions(verdict, [
    unreadWrites(what, 'End the test with polls that are marked `final?`', log.dialect),
  ]);
}

/** Whether, after the last send began, a consumer went to the beginning of one of the partitions and then polled. */
function triedFinalPolls({ history, operations }: Log, partitions: ReadonlySet<string>): boolean {
  const lastSend = operations.findLast(({ sends }) => sends.length > 0)?.operation.invoke.index ?? -1;
  const lastPolls = new Map(history.of('poll').map(({ invoke }) => [invoke.process, invoke.index]));
  return history
    .of('assign')
    .some(
      (assign) =>
        assign.outcome === 'ok' &&
        seeksToBeginning(assign) &&
        assign.invoke.index > lastSend &&
        assign.invoke.index < (lastPolls.get(assign.invoke.process) ?? -1) &&
        partitionsOf(assign).some((partition) => partitions.has(partition)),
    );
}

function describeMissing(
  send: Invocation,
  partition: string,
  value: unknown,
  offset: number | undefined,
  passed: ReportedOffset | undefined,
): Sentence {
  const place = offset === undefined ? sentence`to` : sentence`at offset ${offset} of`;
  const missing = sentence`${send} wrote ${cite.value(value)} ${place} ${cite.key(partition)} and was acknowledged, but no poll returned that record`;
  if (passed === undefined) return sentence`${missing}, not even the final polls of the partition.`;
  return passed.offset === offset
    ? sentence`${missing}, and ${passed.operation} returned a different one at that offset.`
    : sentence`${missing}, although ${passed.operation} reached offset ${passed.offset}.`;
}
