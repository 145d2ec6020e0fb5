import { HistoryError } from '../../history/history-error.ts';
import { type LoggedAttempt, OutcomeLog } from '../../history/outcome-log.ts';
import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import { checkOptions, is } from '../../support/options.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';
import { type Anomaly, type Verdict, verdictOf } from '../core/verdict.ts';
import { citeAttempt, citeFault, type ProgressGuarantee, whyNoFault } from '../progress/check-progress.ts';
import {
  byOperation,
  type FaultWindow,
  type FaultWindows,
  firstAnswerNanos,
  PROGRESS_OPTIONS,
  type ProgressOptions,
  type Windows,
  windowsOf,
} from '../progress/fault-windows.ts';

/** Options of {@link timelyRecovery}. */
export interface RecoveryOptions extends ProgressOptions {
  /** How soon after a fault ends each kind of operation must succeed again, in microseconds. */
  readonly maxRecoveryMicros: number;
}

/** A period in which requests got no answer. */
interface Outage {
  /** The first unanswered request of the outage. */
  readonly first: LoggedAttempt;
  /** A request that failed or was still waiting after the limit. */
  readonly witness: LoggedAttempt;
  /** From the first request to the last moment at which a request is known to have been unanswered. */
  readonly nanos: number;
}

/**
 * The `timely-recovery` guarantee. Recovery is late only if clients were still failing or waiting after the deadline
 * and before the next nemesis action. Recovery must also last: until that action, no operation kind, node or client may
 * go unanswered for longer than the same limit. `check` throws a HistoryError if the history has no times.
 *
 * @example
 * ```ts
 * import { assertHolds, readHistory, timelyRecovery } from 'capcheck';
 *
 * assertHolds(timelyRecovery({ maxRecoveryMicros: 5_000_000 }).check(await readHistory('history.jsonl')));
 * ```
 */
export function timelyRecovery(options: RecoveryOptions): ProgressGuarantee {
  checkOptions('timelyRecovery()', options, { ...PROGRESS_OPTIONS, maxRecoveryMicros: is.required(is.nonNegative) });
  const { maxRecoveryMicros } = options;
  const checkLog = (log: OutcomeLog): Verdict => {
    if (!log.hasTimes && log.entries.length > 0)
      throw new HistoryError('the history has no times, so a recovery time cannot be checked');
    return checkRecovery(windowsOf(log, options), maxRecoveryMicros);
  };
  return {
    name: 'timely-recovery',
    promise: 'After each fault, every kind of operation succeeds again within the recovery time, and keeps succeeding.',
    evidence: 'black-box',
    mentions: options.fs ?? [],
    parameters: { maxRecoveryMicros },
    anomalies: {
      'slow-recovery': 'Operations succeeded again after a fault, but later than the recovery time allows.',
      'not-recovered': 'Operations did not succeed again after a fault had ended and the recovery time had passed.',
      outage: 'After a fault had ended, requests went without an answer for longer than the recovery time.',
    },
    check: (history) => checkLog(OutcomeLog.of(history, maxRecoveryMicros * NANOS_PER_MICRO)),
    checkLog,
  };
}

const EXPECTED_ERROR_HINT =
  "if a healthy system also returns these errors, add them to the operation's `rejections`, or pass --expected-error";

function checkRecovery(windows: Windows, maxMicros: number): Verdict {
  const anomalies: Anomaly[] = [];
  const doubts: Anomaly[] = [];
  const warnings: Sentence[] = [];
  let recoveries = 0;
  // Faults that end with the same entry share one recovery, which is checked once.
  for (const { fault, after } of new Map(windows.faults.map((one) => [one.fault.stop, one])).values()) {
    if (after === undefined) continue;
    const { proven, doubtful } = findLateness(fault, after, windows, maxMicros);
    anomalies.push(...proven);
    doubts.push(...doubtful);
    if (proven.length + doubtful.length > 0) continue;
    const first = firstAnswerNanos(after, windows) ?? Infinity;
    if (first - after.fromNanos <= maxMicros * NANOS_PER_MICRO) recoveries++;
    else
      warnings.push(
        sentence`the recovery from ${citeFault(fault)} is undecided: clients were not sending requests at the deadline, or the next fault or the end of the history came first`,
      );
  }
  const exercised = { faults: windows.faults.length, timelyRecoveries: recoveries };
  if (anomalies.length === 0 && doubts[0] !== undefined) {
    const reason = `${doubts[0].message}. However, a fail without an error may be a valid response. Record the error, or declare \`rejections\` for the operation`;
    return { verdict: 'unknown', exercised, reason };
  }
  if (recoveries === 0 && anomalies.length === 0)
    return verdictOf(
      [],
      exercised,
      whyNoFault(windows) ??
        'no fault was followed by a fault-free period with enough requests to check the recovery time',
    );
  const verdict = { ...verdictOf(anomalies, exercised), ...(warnings.length > 0 && { warnings }) };
  const cited = new Set(anomalies.flatMap(({ operations }) => operations));
  const citesError = windows.attempts.some(({ index, errors }) => errors.length > 0 && cited.has(index));
  return verdict.verdict === 'violated' && citesError ? { ...verdict, hints: [EXPECTED_ERROR_HINT] } : verdict;
}

/**
 * Finds the recovery anomalies after one fault. If other operations are succeeding, a `fail` without an error does not
 * prove an outage, since an unmet precondition is recorded the same way. Anomalies that rely on those failures are
 * returned as `doubtful`.
 */
function findLateness(
  fault: FaultWindows['fault'],
  after: FaultWindow,
  windows: Windows,
  maxMicros: number,
): { readonly proven: readonly Anomaly[]; readonly doubtful: readonly Anomaly[] } {
  const reportOutage = (
    what: Sentence,
    attempts: readonly LoggedAttempt[],
    isEverything = false,
  ): readonly Anomaly[] => {
    const outage = findOutage({ ...after, attempts }, windows, maxMicros * NANOS_PER_MICRO, isEverything);
    if (outage === undefined) return [];
    const { first, witness, nanos } = outage;
    const length = cite.duration(Math.round(nanos / NANOS_PER_MICRO));
    const text = sentence`no ${what} succeeded for ${length} from ${cite.time(first.fromNanos)}, although ${citeFault(fault)} had ended; ${citeWitness(witness, maxMicros)}`;
    return [{ kind: 'outage', ...text }];
  };
  const checkKind = (f: string, attempts: readonly LoggedAttempt[], isEverything = false): readonly Anomaly[] => {
    const late = reportLateRecovery(f, fault, { ...after, attempts }, windows, maxMicros);
    return late.length > 0 ? late : reportOutage(sentence`${f}`, attempts, isEverything);
  };
  const checkParts = (attempts: readonly LoggedAttempt[]): readonly Anomaly[] => {
    const late = byOperation(attempts).flatMap(([f, some]) => checkKind(f, some));
    if (late.length > 0) return late;
    return [...Map.groupBy(attempts, ({ node, client }) => node ?? client).values()].flatMap((some) => {
      const { node, process } = some[0]!;
      return reportOutage(
        node === undefined ? sentence`operation by ${cite.client(process)}` : sentence`operation on ${cite.node(node)}`,
        some,
      );
    });
  };
  const overall = checkKind('operation', after.attempts, true);
  if (overall.length > 0) return { proven: overall, doubtful: [] };
  const isExplained = ({ outcome, errors }: LoggedAttempt): boolean => outcome !== 'fail' || errors.length > 0;
  const proven = checkParts(after.attempts.filter(isExplained));
  if (proven.length > 0) return { proven, doubtful: [] };
  return {
    proven,
    doubtful: checkParts(after.attempts.filter((one) => isExplained(one) || !windows.hasRejections(one.f))),
  };
}

/** The anomaly, if some attempt proves that the operations of a window did not recover in time. */
function reportLateRecovery(
  f: string,
  fault: FaultWindows['fault'],
  window: FaultWindow,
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
  const ended = sentence`after ${citeFault(fault)} ended; ${citeWitness(witness, maxMicros)}`;
  if (recovered === undefined)
    return [{ kind: 'not-recovered', ...sentence`no ${f} succeeded in the ${elapsed} ${ended}` }];
  return [{ kind: 'slow-recovery', ...sentence`the first ${f} succeeded ${elapsed} ${ended}` }];
}

function citeWitness(witness: LoggedAttempt, maxMicros: number): Sentence {
  return sentence`${citeAttempt(witness)} was unsuccessful or pending after the limit of ${cite.duration(maxMicros)}`;
}

/**
 * The first period in a window during which requests went unanswered for longer than the limit.
 *
 * @param isEverything whether the window covers all clients' requests. In a subset, one lost or slow request is not an
 *   outage, since the system answered other requests in the meantime.
 */
function findOutage(
  { attempts, toNanos }: FaultWindow,
  { isAnswered }: Windows,
  maxNanos: number,
  isEverything: boolean,
): Outage | undefined {
  const answers = attempts.filter((attempt) => isAnswered(attempt) && attempt.toNanos < toNanos);
  answers.sort((a, b) => a.toNanos - b.toNanos);
  const requests = attempts.filter((attempt) => isEverything || !isAnswered(attempt));
  requests.sort((a, b) => a.fromNanos - b.fromNanos);
  let answeredUntil = -Infinity;
  let next = 0;
  for (const answer of [...answers, undefined]) {
    const until = answer?.toNanos ?? toNanos;
    const unanswered: LoggedAttempt[] = [];
    for (; next < requests.length && requests[next]!.fromNanos < until; next++)
      if (requests[next]!.fromNanos >= answeredUntil) unanswered.push(requests[next]!);
    answeredUntil = Math.max(answeredUntil, answer?.lastNanos ?? toNanos);
    const [first] = unanswered;
    if (first === undefined || (unanswered.length === 1 && !isEverything)) continue;
    const deadline = first.fromNanos + maxNanos;
    const endOf = (attempt: LoggedAttempt): number => Math.min(attempt.toNanos, until);
    // Ignore requests that began after the deadline and were answered. They don't show that the system was down at the
    // deadline.
    const late = unanswered.filter((one) => endOf(one) > deadline && (!isAnswered(one) || one.fromNanos <= deadline));
    const end = late.reduce((max, attempt) => Math.max(max, endOf(attempt)), deadline);
    if (late[0] !== undefined) return { first, witness: late[0], nanos: end - first.fromNanos };
  }
  return undefined;
}
