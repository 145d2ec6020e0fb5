import { sameValue } from '../../history/canonical.ts';
import { isPair } from '../../history/text/values.ts';
import { type Integer, isInteger } from '../core/operations/integer.ts';
import type { Shape, Signatures } from '../core/operations/signatures.ts';
import type { FastChecker } from './fast/fast-checker.ts';

/** A client operation as a spec sees it. */
export interface Call {
  /** The operation's name: `read`, `write`, `enqueue` … */
  readonly f: string;
  /** The value of the invocation. */
  readonly argument: unknown;
  /** The value of the `ok` completion; `undefined` while the outcome is unknown. */
  readonly result: unknown;
  /** Whether it completed with `ok`. If not, it may or may not have taken effect, and its result is unknown. */
  readonly known: boolean;
}

/**
 * A sequential specification: what one copy of the object would do, one call at a time. (Porcupine calls this a model.)
 * States consist of primitives, arrays, plain objects, `Map`, `Set` and `Date`, and their order counts if `step`
 * can see it. `step` never changes a state or a call in place. A check throws an error for a spec that breaks these rules.
 *
 * Only `name`, `operations`, `initial` and `step` are needed. Most other fields are hints: they state properties of `step`
 * that make the check faster or its counterexamples smaller. A false hint costs time, but cannot change the verdict,
 * unless the check has the option `trustHints`.
 */
export interface Spec<State = unknown> extends Signatures {
  readonly name: string;
  /** Every operation (`f`) that the object supports. */
  readonly operations: readonly string[];
  /** The state before the first call. */
  readonly initial: State;
  /**
   * Returns the possible states after `call`, usually just one. Return `[]` if the call's result is impossible in
   * `state`, or several states if the object has a choice (such as which item to take from a bag).
   */
  step(state: State, call: Call): readonly State[];
  /**
   * Returns the value to compare states by. Define it if states contain class instances, or to sort entries whose order
   * `step` ignores, which can make the search much faster.
   */
  key?(state: State): unknown;
  /** A call with its result, as a noun phrase for messages. Default: the recorded values, as in `read → 3`. */
  describeCall?(call: Call): string;
  /** A state, as a noun phrase for messages. Default: its value. */
  describeState?(state: State): string;

  /** Whether the calling process is the default argument, as for the owner of a lock. */
  readonly byProcess?: boolean;
  /**
   * Operations that repeat another one until it finds nothing, as `drain` repeats `dequeue`. Their result is a list.
   */
  readonly repeating?: Readonly<Record<string, string>>;
  /** The initial states that a user may choose instead of `initial`. Default: any value. */
  readonly initialStates?: InitialStates<State>;
  /** Named conditions on the state that a failed call's error can imply. */
  readonly conditions?: Readonly<Record<string, RejectionCondition<State>>>;
  /** The errors to check by default, each mapped to a condition name. */
  readonly rejections?: Readonly<Record<string, string>>;

  /** Operations that never change the state: `read`. */
  readonly readOnly?: readonly string[];
  /**
   * Whether this call left the state unchanged although its operation isn't `readOnly`: a `dequeue` from an empty
   * queue.
   */
  changesNothing?(call: Call): boolean;
  /** Operations that are always possible and lead to the same state from every state: `write`. */
  readonly overwriting?: readonly string[];
  /**
   * Returns the resulting state of a conditional update that always leads to the same state when it succeeds: `new` for
   * `cas [old, new]`. Returns `undefined` for other calls.
   */
  stateAfter?(call: Call): State | undefined;
  /** For states that only grow, as a log does. */
  readonly monotone?: Monotone<State>;
  /**
   * The parts of the state that a call reads or writes, such as the keys of a store. The call neither depends on other
   * parts nor changes them. Calls that are not connected through common parts are checked as separate objects.
   */
  footprint?(call: Call): readonly unknown[];
  /** Integers in the state, by name, such as its `size`. A result that is out of their bounds needs no search. */
  readonly quantities?: Readonly<Record<string, Quantity<State>>>;
  /** Polynomial checker that decides this spec where its preconditions hold. */
  readonly fast?: FastChecker;
  /**
   * Verifies an order from `fast` in place of `step`, for states that are too large to copy at each call. The returned
   * function applies one call after another to a mutable state, and returns whether the call was possible.
   */
  readonly replay?: (order: Iterable<Call>) => (call: Call) => boolean;

  /** Operations whose removal never makes a legal sequence illegal. Always true of `readOnly` operations. */
  readonly omittable?: readonly string[];
  /**
   * The minimum number of completed calls on an object for this call to be able to cause a violation. For example, an
   * `acquire` needs 2, and a `write` (always legal, with no result) needs `Infinity`. If no call could cause a
   * violation, the verdict is vacuous. Default: 1.
   */
  minCallsToFail?(call: Call): number;
  /** How to remove a value, with all calls that involve it, from a history. */
  readonly values?: SeparateValues;
  /**
   * Like `values`, for specs that can separate the values only by looking at the calls of a history; `undefined` if
   * they can't.
   */
  valuesIn?(calls: readonly Call[], initial: State): SeparateValues | undefined;
}

/** A reason for which an object rejects a call. */
export interface RejectionCondition<State = unknown> {
  /** Description for messages: `the key did not exist`. */
  readonly meaning: string;
  /** Whether a call can be rejected for this reason, as a conditional write can. Default: any call can. */
  appliesTo?(f: string, argument: unknown): boolean;
  /** Whether a call of `f` with this argument may be rejected in `state`. `initial` is the state before the first call. */
  holds(state: State, argument: unknown, initial: State, f: string): boolean;
}

/**
 * The conditions that a key does not exist, and that it does.
 *
 * @param hasDefault whether a custom initial state may be the default value that the store returns for a missing key
 */
export function existence<State>(
  isEmpty: (state: State) => boolean,
  hasDefault = false,
): Record<'absent' | 'present', RejectionCondition<State>> {
  return {
    absent: {
      meaning: 'the key did not exist',
      holds: (state, _, initial) => isEmpty(state) || (hasDefault && sameValue(state, initial)),
    },
    present: { meaning: 'the key existed', holds: (state) => !isEmpty(state) },
  };
}

/** The states that an object may start in. */
export interface InitialStates<State = unknown> {
  /** Description for messages: `a list of items`. */
  readonly expected: string;
  /** Converts a value from the user to a state; `undefined` if it is not valid. */
  from(given: unknown): State | undefined;
  /** The words with which an explanation introduces the initial state. Default: `initially`. */
  readonly when?: string;
}

/** An integer that each state has, and that calls change by known amounts: a size, a sum or a version. */
export interface Quantity<State = unknown> {
  /** Its value in a state. */
  of(state: State): Integer;
  /**
   * How much an update adds to it if it takes effect: an amount, or the least and the most. `[0, Infinity]` says only
   * that it never falls.
   */
  change(call: Call): Integer | readonly [least: Integer, most: Integer];
  /** Its value just after a completed call, if the result shows it. Anything but an integer means that it doesn't. */
  shown(call: Call): unknown;
}

/**
 * Describes states that only grow, such as logs. A read shows everything appended so far, which lets the search discard
 * most earlier states: a log that reads as `[1, 2]` can never have been `[2]`. Every update must be legal in every
 * state.
 */
export interface Monotone<State = unknown> {
  /** Whether updates may lead from `state` to one in which `read` is possible. Updates that reset the state don't count. */
  leadsTo(state: State, read: Call): boolean;
  /**
   * Whether `update` could make `read` legal regardless of the previous state, as a `put` that replaces the whole text
   * can. These updates must be listed in `overwriting`.
   */
  resets(update: Call, read: Call): boolean;
}

/**
 * Describes values that are independent of each other, such as a queue's items. Removing one value from a legal
 * sequence, by applying `without` to every call, must leave the sequence legal.
 */
export interface SeparateValues {
  /** The values that a call involves. */
  of(call: Call): readonly unknown[];
  /** The call without one of its values; `undefined` if the whole call must be removed. */
  without(call: Call, value: unknown): Call | undefined;
  /** Whether a value can be removed from any state, not only from the initial one. */
  readonly fromAnyState: boolean;
  /** The values that the initial state contains, which can't be removed. Default: none. */
  initialValues?(initial: unknown): readonly unknown[];
}

/** A pair: a list with exactly two elements. */
export function asPair(expected: string): Shape {
  return { expected, fits: isPair };
}

/** Any value except `null`. */
export function something(expected: string): Shape {
  return { expected, fits: (value) => value !== null };
}

/** An exact number: an integer of any size, or a fraction. */
export const exactNumber: Shape = {
  expected: 'an exact number',
  fits: (value) => isInteger(value) || (Number.isFinite(value) && !Number.isInteger(value)),
};

/** A fencing token: a positive integer. */
export const token: Shape = {
  expected: 'a token (a positive integer)',
  fits: (value) => isInteger(value) && value > 0,
};

/** An initial state given as a list. */
export function listAtFirst(expected: string): InitialStates<readonly unknown[]> {
  return {
    expected,
    from: (given) => (Array.isArray(given) ? (given as readonly unknown[]) : undefined),
  };
}

/**
 * Builds a `Spec.minCallsToFail` in which the listed operations can never be wrong, and any other call can be wrong on
 * its own.
 */
export function exceptFor(...operations: readonly string[]): (call: Call) => number {
  return ({ f }) => (operations.includes(f) ? Infinity : 1);
}

/** `Spec.minCallsToFail` for specs in which these operations can be wrong only if there is another call. */
export function needsSecondCall(...operations: readonly string[]): (call: Call) => number {
  return ({ f }) => (operations.includes(f) ? 2 : 1);
}
