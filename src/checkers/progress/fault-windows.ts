import { declarationsIn, type OperationClass } from '../../history/declarations.ts';
import { errorName } from '../../history/error-names.ts';
import { faultEventOf, type FaultInterval, pairFaults } from '../../history/fault-intervals.ts';
import { isMarker, readFaultNames } from '../../history/fault-names.ts';
import type { LoggedAttempt, OutcomeLog } from '../../history/outcome-log.ts';
import { is, type Schema } from '../../support/options.ts';

/** Selects which operations count as progress, and which failures count as valid answers. */
export interface ProgressOptions {
  /** Names of the operations to consider. Default: all that are not declared `local`. */
  readonly fs?: readonly string[];
  /** Errors with which a healthy system rejects a request, such as `insufficient funds`. They count as recovery. */
  readonly expectedErrors?: readonly string[];
  /** Operation declarations, for histories that don't include any. Their `rejections` count as expected errors. */
  readonly operations?: Readonly<Record<string, Pick<OperationClass, 'access' | 'rejections'>>>;
}

export const PROGRESS_OPTIONS: Schema<ProgressOptions> = {
  fs: is.strings,
  expectedErrors: is.strings,
  operations: is.recordOf(is.object),
};

/** The operations that were invoked in some consecutive phases (see `LoggedAttempt`). */
export interface FaultWindow {
  readonly attempts: readonly LoggedAttempt[];
  /**
   * The window's last phase. An operation that completes after this phase does not count as a success in the window.
   */
  readonly last: number;
  readonly fromNanos: number;
  readonly toNanos: number;
}

/** A fault with the operations during and after it. */
export interface FaultWindows {
  readonly fault: FaultInterval;
  readonly during: FaultWindow;
  /**
   * The window from the fault's end to the next nemesis action. Undefined if the fault never ends, or ends while
   * another fault is active.
   */
  readonly after: FaultWindow | undefined;
}

/** The operations of a history, arranged by its faults. */
export interface Windows {
  readonly attempts: readonly LoggedAttempt[];
  readonly faults: readonly FaultWindows[];
  /** Names of nemesis entries whose effect is unknown. */
  readonly unrecognized: readonly string[];
  /** Whether an operation succeeded, or failed with an expected error. */
  readonly isAnswered: (attempt: LoggedAttempt) => boolean;
  /** Whether an operation declares rejections, meaning that it can fail even in a healthy system. */
  readonly hasRejections: (f: string) => boolean;
}

/** Arranges the operations of a history by its faults. */
export function windowsOf(log: OutcomeLog, options: ProgressOptions): Windows {
  const { entries, endNanos } = log;
  const declared = new Map(Object.entries({ ...options.operations, ...(log.first && declarationsIn(log.first)) }));
  const attempts = log
    .attempts()
    .filter(({ f }) => options.fs?.includes(f) !== false && declared.get(f)?.access !== 'local');
  const byPhase = Map.groupBy(attempts, ({ from }) => from);
  /** The window between two entries, by their positions. */
  const between = (first: number, last: number, fromNanos: number): FaultWindow => ({
    attempts: Array.from({ length: Math.max(0, last - first) }, (_, i) => byPhase.get(first + 1 + i) ?? []).flat(),
    last,
    fromNanos,
    toNanos: entries[last]?.time ?? endNanos,
  });

  const positions = new Map(entries.map((entry, position) => [entry, position]));
  const spans = pairFaults(entries, endNanos).map((fault) => ({
    fault,
    start: positions.get(fault.start)!,
    stop: fault.stop === undefined ? entries.length : positions.get(fault.stop)!,
  }));
  const known = readFaultNames(entries.map(({ f }) => f));
  const isUnknown = entries.map((entry) => !known.has(entry.f) && !isMarker(entry.f) && !faultEventOf(entry));
  const starts = new Set(spans.map(({ start }) => start));

  const faults = spans.map(({ fault, start, stop }): FaultWindows => {
    // Jepsen writes an entry before and after it acts. Only the second one shows that the action is complete.
    const completed = (position: number): number =>
      fault.id === undefined && entries[position + 1]?.f === entries[position]!.f ? position + 1 : position;
    const during = between(completed(start), stop, entries[completed(start)]!.time);
    const isQuiet = fault.stop !== undefined && !spans.some((other) => other.start < stop && other.stop > stop);
    if (!isQuiet) return { fault, during, after: undefined };
    let next = stop + 1;
    while (next < entries.length && !starts.has(next) && !isUnknown[next]) next++;
    return { fault, during, after: between(stop, next, entries[completed(stop)]!.time) };
  });

  const expected = new Set(options.expectedErrors?.map(errorName));
  return {
    attempts,
    faults,
    unrecognized: [...new Set(entries.filter((_, position) => isUnknown[position]).map(({ f }) => f))],
    hasRejections: (f) => (declared.get(f)?.rejections?.length ?? 0) > 0,
    isAnswered: ({ f, outcome, errors }) =>
      outcome === 'ok' ||
      errors.some((name) => expected.has(name) || declared.get(f)?.rejections?.map(errorName).includes(name) === true),
  };
}

/** The attempts by operation, sorted by name. */
export function byOperation(
  attempts: readonly LoggedAttempt[],
): readonly (readonly [f: string, readonly LoggedAttempt[]])[] {
  return [...Map.groupBy(attempts, ({ f }) => f)].sort(([a], [b]) => (a < b ? -1 : 1));
}

/** The time of the first answer in a window; undefined if there is none. */
export function firstAnswerNanos({ attempts, last }: FaultWindow, { isAnswered }: Windows): number | undefined {
  const first = attempts.reduce(
    (min, attempt) => (attempt.to <= last && isAnswered(attempt) ? Math.min(min, attempt.toNanos) : min),
    Infinity,
  );
  return first === Infinity ? undefined : first;
}

/**
 * Maps each operation that was invoked during a fault to that fault's last phase. If several faults were active, the
 * latest-ending fault counts.
 */
export function underFaults({ faults }: Windows): ReadonlyMap<LoggedAttempt, number> {
  const lasts = new Map<LoggedAttempt, number>();
  for (const { during } of faults)
    for (const attempt of during.attempts) lasts.set(attempt, Math.max(lasts.get(attempt) ?? 0, during.last));
  return lasts;
}
