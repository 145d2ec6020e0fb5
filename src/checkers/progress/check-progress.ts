import { HistoryError } from '../../history/history-error.ts';
import { type Attempt, OutcomeLog } from '../../history/outcome-log.ts';
import { words } from '../../text/plain-text.ts';
import { cite, type Sentence, sentence } from '../../text/sentence.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import {
  byOperation,
  type FaultWindows,
  firstAnswerNanos,
  type ProgressOptions,
  underFaults,
  type Window,
  type Windows,
  windowsOf,
} from './fault-windows.ts';
import { countOutcomes, type OutcomeCounts } from './measure-progress.ts';
import { describeFailures } from './progress-text.ts';
import { NANOS_PER_MICRO } from '../../units.ts';

/** How much must succeed. Each scope includes the earlier ones. */
export const SUCCESS_SCOPES = ['overall', 'under-faults', 'each-fault'] as const;

/** Operations that also fail in a healthy system, so that a `fail` is no evidence that this kind has not recovered. */
const CONDITIONAL: readonly string[] = ['cas', 'put-if-version', 'acquire', 'dequeue'];

/** A guarantee that can also be checked on a history that was not kept in memory. */
export interface ProgressGuarantee extends Guarantee {
  readonly checkLog: (log: OutcomeLog) => Verdict;
}

/** Options of {@link operationsSucceed}. */
export interface SuccessOptions extends ProgressOptions {
  /**
   * `overall` (default): each kind of operation succeeds at least once, as in Jepsen's `stats`. `under-faults`: also at
   * least once under a fault. `each-fault`: also, some operation succeeds under each fault.
   */
  readonly scope?: (typeof SUCCESS_SCOPES)[number];
}

/** The guarantee `operations-succeed`, for any history. */
export function operationsSucceed(options: SuccessOptions = {}): ProgressGuarantee {
  const checkLog = (log: OutcomeLog): Verdict => checkSuccess(windowsOf(log, options), options);
  return {
    name: 'operations-succeed',
    promise: `Each kind of operation succeeds at least once${(options.scope ?? 'overall') === 'overall' ? '' : ', also under faults'}.`,
    evidence: 'black-box',
    anomalies: {
      'never-succeeded': 'No operation of some kind succeeded.',
      'never-succeeded-under-faults': 'No operation of some kind succeeded while a fault was active.',
      'no-progress': 'No operation succeeded during a fault.',
    },
    check: (history) => checkLog(history.view(OutcomeLog.of)),
    checkLog,
  };
}

function checkSuccess(windows: Windows, { scope = 'overall' }: SuccessOptions): Verdict {
  const lasts = underFaults(windows);
  const anomalies: Anomaly[] = [];
  const untested: string[] = [];
  const report = (kind: string, text: Sentence, attempts: readonly Attempt[], counts: OutcomeCounts): void => {
    const first = attempts.reduce((a, b) => (b.index < a.index ? b : a));
    anomalies.push({ kind, ...sentence`${text} (${describeFailures(counts)}); the first was ${citeAttempt(first)}` });
  };
  const kinds = byOperation(windows.attempts);
  for (const [f, attempts] of kinds) {
    const total = countOutcomes(attempts, () => Infinity);
    const faulted = attempts.filter((attempt) => lasts.has(attempt));
    const counts = countOutcomes(faulted, (attempt) => lasts.get(attempt)!);
    if (total.ok === 0) report('never-succeeded', sentence`no ${f} succeeded`, attempts, total);
    else if (scope === 'overall' || counts.ok > 0) continue;
    else if (faulted.length === 0) untested.push(f);
    else report('never-succeeded-under-faults', sentence`no ${f} succeeded under a fault`, faulted, counts);
  }
  for (const { fault, during } of scope === 'each-fault' ? windows.faults : []) {
    const counts = countOutcomes(during.attempts, () => during.last);
    if (counts.invoked > 0 && counts.ok === 0)
      report('no-progress', sentence`no operation succeeded under ${citeFault(fault)}`, during.attempts, counts);
  }
  const exercised = {
    operations: countOutcomes(windows.attempts, () => Infinity).invoked,
    kinds: kinds.length,
    ...(scope !== 'overall' && { faults: windows.faults.length }),
  };
  if (kinds.length === 0) return verdictOf([], exercised, 'the history has no client operations');
  if (untested.length === kinds.length)
    return verdictOf(anomalies, exercised, whyNoFault(windows) ?? 'no operation was invoked under a fault');
  const verdict = verdictOf(anomalies, exercised);
  // Final reads, for example, run only after the last fault.
  const warnings = untested.map((f) => sentence`no ${f} was invoked under a fault`);
  return warnings.length === 0 ? verdict : { ...verdict, warnings };
}

/** Options of {@link timelyRecovery}. */
export interface RecoveryOptions extends ProgressOptions {
  /** The time from the end of a fault within which each kind of operation must succeed again, in microseconds. */
  readonly maxRecoveryMicros: number;
}

/**
 * The guarantee `timely-recovery`, for any history with times. A recovery is late only if clients were still failing or
 * waiting after the deadline, before the nemesis acted again. Its check throws a HistoryError for a history without times.
 */
export function timelyRecovery(options: RecoveryOptions): ProgressGuarantee {
  const { maxRecoveryMicros } = options;
  const checkLog = (log: OutcomeLog): Verdict => {
    if (!log.hasTimes && log.entries.length > 0)
      throw new HistoryError('the history has no times, so a recovery time cannot be checked');
    return checkRecovery(windowsOf(log, options), maxRecoveryMicros);
  };
  return {
    name: 'timely-recovery',
    promise: 'After each fault, every kind of operation succeeds again within the recovery time.',
    evidence: 'black-box',
    parameters: { maxRecoveryMicros },
    anomalies: {
      'slow-recovery': 'Operations succeeded again after a fault, but later than the recovery time allows.',
      'not-recovered': 'Operations did not succeed again after a fault had ended and the recovery time had passed.',
    },
    check: (history) => checkLog(history.view(OutcomeLog.of)),
    checkLog,
  };
}

function checkRecovery(windows: Windows, maxMicros: number): Verdict {
  const anomalies: Anomaly[] = [];
  const warnings: Sentence[] = [];
  let recoveries = 0;
  // One entry may end several faults.
  for (const { fault, after } of new Map(windows.faults.map((one) => [one.fault.stop, one])).values()) {
    if (after === undefined) continue;
    const find = (f: string, attempts: readonly Attempt[]): readonly Anomaly[] =>
      lateRecovery(f, fault, { ...after, attempts }, windows, maxMicros);
    const isEvidence = (attempt: Attempt): boolean =>
      attempt.outcome !== 'fail' || !CONDITIONAL.includes(attempt.f) || windows.isAnswered(attempt);
    const ofAll = find('operation', after.attempts);
    const late =
      ofAll.length > 0 ? ofAll : byOperation(after.attempts.filter(isEvidence)).flatMap(([f, some]) => find(f, some));
    anomalies.push(...late);
    if (late.length > 0) continue;
    const first = firstAnswerNanos(after, windows) ?? Infinity;
    if (first - after.fromNanos <= maxMicros * NANOS_PER_MICRO) recoveries++;
    else
      warnings.push(
        sentence`the recovery from ${citeFault(fault)} is undecided: clients were not trying at the deadline, or the next fault or the end of the history came first`,
      );
  }
  const exercised = { faults: windows.faults.length, timelyRecoveries: recoveries };
  if (recoveries === 0 && anomalies.length === 0)
    return verdictOf(
      [],
      exercised,
      whyNoFault(windows) ??
        'no fault was followed by a period without faults in which clients showed whether the system recovered in time',
    );
  const verdict = verdictOf(anomalies, exercised);
  return warnings.length === 0 ? verdict : { ...verdict, warnings };
}

/** The anomaly, if some attempt proves that the operations of a window did not recover in time. */
function lateRecovery(
  f: string,
  fault: FaultWindows['fault'],
  window: Window,
  windows: Windows,
  maxMicros: number,
): readonly Anomaly[] {
  const { attempts, fromNanos } = window;
  const recovered = firstAnswerNanos(window, windows);
  const until = recovered ?? window.toNanos;
  const deadline = fromNanos + maxMicros * NANOS_PER_MICRO;
  // If all clients were idle when the window began, the time limit counts from the first request.
  const firstNanos = attempts.reduce((min, attempt) => Math.min(min, attempt.fromNanos), Infinity);
  const waitedUntil = deadline + Math.max(0, firstNanos - fromNanos);
  const witness = attempts.find(
    (attempt) =>
      (!windows.isAnswered(attempt) && attempt.toNanos > deadline && attempt.toNanos <= until) ||
      (waitedUntil < until && attempt.fromNanos <= waitedUntil && attempt.toNanos > waitedUntil),
  );
  if (witness === undefined || until <= deadline) return [];
  const elapsed = cite.duration(Math.round((until - fromNanos) / NANOS_PER_MICRO));
  const proof = sentence`${citeAttempt(witness)} was unsuccessful or pending after the limit of ${cite.duration(maxMicros)}`;
  return [
    recovered === undefined
      ? {
          kind: 'not-recovered',
          ...sentence`no ${f} succeeded in the ${elapsed} after ${citeFault(fault)} ended; ${proof}`,
        }
      : {
          kind: 'slow-recovery',
          ...sentence`the first ${f} succeeded ${elapsed} after ${citeFault(fault)} ended; ${proof}`,
        },
  ];
}

function whyNoFault({ faults, unrecognized }: Windows): string | undefined {
  if (faults.length > 0) return undefined;
  return unrecognized.length === 0
    ? 'the history records no fault'
    : `the history records no known fault; rename ${unrecognized.join(', ')} to start-KIND or stop-KIND with --rename`;
}

function citeAttempt(attempt: Attempt): Sentence {
  return cite.operation(attempt, attempt.f);
}

function citeFault({ number, kind }: FaultWindows['fault']): Sentence {
  return kind === 'fault' ? sentence`fault ${number}` : sentence`fault ${number} (${words(kind)})`;
}
