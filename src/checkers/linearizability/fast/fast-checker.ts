import type { CallTable, ValueNumbers } from '../call-table.ts';

/** Decides in polynomial time whether the calls on one object are linearizable, if its preconditions hold. */
export type FastChecker = (
  calls: CallTable,
  values: ValueNumbers,
  initial: unknown,
  budget?: FastBudget,
) => FastOutcome;

/** For a checker that is only usually polynomial. It subtracts the steps that it takes. */
export interface FastBudget {
  stepsLeft: number;
  readonly bytes: number;
}

/** A polynomial checker's verdict. Row numbers refer to its `CallTable`. */
export type FastOutcome = FastLinearizable | FastViolation | Inapplicable;

interface FastLinearizable {
  readonly kind: 'linearizable';
  /** A linearization, without calls that never took effect. */
  readonly order: ArrayLike<number>;
}

/**
 * A violation, with the values and reads that prove it. The calls remain non-linearizable if all other values and
 * read-only calls are removed.
 *
 * The exception is a string that was appended twice. The removed reads may be needed to tell the two appends apart, so
 * the remaining calls may be linearizable.
 */
export interface FastViolation {
  readonly kind: 'violation';
  readonly anomaly: string;
  /** Numbers of the values that the proof needs. */
  readonly values: readonly number[];
  /** Read-only rows that the proof needs. */
  readonly reads: readonly number[];
  /** Other occurrences of the same anomaly, for messages. */
  readonly alike?: Alike;
}

/** All occurrences of an anomaly. */
interface Alike {
  /** Rows of all calls with this anomaly, in the order of their returns. */
  readonly rows: readonly number[];
  /** The ids of all wrong values in the first occurrence, such as the items missing from a read. */
  readonly values?: readonly number[];
}

/** A precondition does not hold, so the calls must be searched. */
interface Inapplicable {
  readonly kind: 'inapplicable';
  /** The unmet precondition, as a clause: `value 3 is written twice`. */
  readonly reason: string;
}

export function violation(
  anomaly: string,
  values: readonly number[],
  reads: readonly number[],
  alike?: Alike,
): FastViolation {
  return { kind: 'violation', anomaly, values: [...new Set(values)], reads, ...(alike && { alike }) };
}

export function inapplicable(reason: string): FastOutcome {
  return { kind: 'inapplicable', reason };
}

/** Wraps a collection checker so that it applies only if the collection starts empty. */
export function fromEmpty(check: FastChecker): FastChecker {
  return (calls, values, initial, budget) =>
    (initial as readonly unknown[]).length > 0
      ? inapplicable('the collection is not initially empty')
      : check(calls, values, initial, budget);
}
