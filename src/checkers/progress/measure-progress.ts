import type { History } from '../../history/history.ts';
import { type LoggedAttempt, OutcomeLog } from '../../history/outcome-log.ts';
import {
  byOperation,
  type FaultWindow,
  type FaultWindows,
  firstAnswerNanos,
  type ProgressOptions,
  underFaults,
  type Windows,
  windowsOf,
} from './fault-windows.ts';

/** Numbers of operations by outcome. An operation without a completion is an `info`. */
export interface OutcomeCounts {
  readonly invoked: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** Operations that were invoked during a fault but succeeded only after it ended. They are not counted in `ok`. */
  readonly late: number;
}

/** The outcomes of one kind of operation. */
export interface OperationProgress {
  readonly f: string;
  readonly total: OutcomeCounts;
  readonly underFaults: OutcomeCounts;
}

/** The operations between the end of a fault and the next action of the nemesis. */
export interface Recovery {
  readonly invoked: number;
  /** Whether any operation succeeded, or failed with an expected error. */
  readonly isRecovered: boolean;
  /** The time from the fault's end to the first answer. Undefined if there was none, or the history has no times. */
  readonly nanos?: number;
}

/** The operations during and after one fault. */
export interface FaultProgress {
  /** One-based, in order of start time. */
  readonly number: number;
  readonly kind: string;
  /**
   * The indices of the entries that start and stop the fault. `stop` is omitted if the fault lasts until the end of the
   * history.
   */
  readonly start: number;
  readonly stop?: number;
  /** When the fault started and ended. Omitted if the history has no times. */
  readonly fromNanos?: number;
  readonly toNanos?: number;
  readonly during: OutcomeCounts;
  /** How the system recovered. Omitted if the fault never ends, or ends while another fault is active. */
  readonly recovery?: Recovery & { readonly byOperation: readonly (Recovery & { readonly f: string })[] };
}

/** Which operations succeeded, and how the system recovered from each fault. */
export interface Progress {
  readonly operations: readonly OperationProgress[];
  readonly faults: readonly FaultProgress[];
  /** Names of nemesis entries that are neither the start nor the end of a known kind of fault. */
  readonly unrecognized: readonly string[];
}

/**
 * Measures the progress of any history, like Jepsen's `stats` checker, but also for each fault. It needs no
 * declarations and no topology.
 */
export function measureProgress(history: History, options: ProgressOptions = {}): Progress {
  return progressOf(history.view(OutcomeLog.of), options);
}

/** {@link measureProgress} for a history that was not kept in memory. */
export function progressOf(log: OutcomeLog, options: ProgressOptions): Progress {
  const windows = windowsOf(log, options);
  const lasts = underFaults(windows);
  return {
    operations: byOperation(windows.attempts).map(([f, attempts]) => ({
      f,
      total: countOutcomes(attempts, () => Infinity),
      underFaults: countOutcomes(
        attempts.filter((attempt) => lasts.has(attempt)),
        (attempt) => lasts.get(attempt)!,
      ),
    })),
    faults: windows.faults.map((fault) => faultProgress(fault, windows, log.hasTimes)),
    unrecognized: windows.unrecognized,
  };
}

/** @param lastOf the last phase in which an operation counts as `ok` */
export function countOutcomes(
  attempts: readonly LoggedAttempt[],
  lastOf: (attempt: LoggedAttempt) => number,
): OutcomeCounts {
  const counts = { invoked: 0, ok: 0, fail: 0, info: 0, late: 0 };
  for (const attempt of attempts) {
    counts.invoked += attempt.count;
    counts[attempt.outcome === 'ok' && attempt.to > lastOf(attempt) ? 'late' : attempt.outcome] += attempt.count;
  }
  return counts;
}

function faultProgress({ fault, during, after }: FaultWindows, windows: Windows, hasTimes: boolean): FaultProgress {
  const recoveryIn = (window: FaultWindow): Recovery => {
    const first = firstAnswerNanos(window, windows);
    return {
      invoked: window.attempts.reduce((sum, { count }) => sum + count, 0),
      isRecovered: first !== undefined,
      ...(hasTimes && first !== undefined && { nanos: Math.max(0, first - window.fromNanos) }),
    };
  };
  return {
    number: fault.number,
    kind: fault.kind,
    start: fault.start.index,
    ...(fault.stop && { stop: fault.stop.index }),
    ...(hasTimes && { fromNanos: fault.fromNanos, toNanos: fault.toNanos }),
    during: countOutcomes(during.attempts, () => during.last),
    ...(after && {
      recovery: {
        ...recoveryIn(after),
        byOperation: byOperation(after.attempts).map(([f, attempts]) => ({ f, ...recoveryIn({ ...after, attempts }) })),
      },
    }),
  };
}
