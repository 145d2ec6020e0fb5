// A failed call has no effect, but its error may be an observation: "key does not exist" is a read of an absent key.
import type { Columns } from '../../history/columns.ts';
import { errorName } from '../../history/error-names.ts';
import { OK } from '../../history/operation.ts';
import { clipped } from '../../history/text/plain-text.ts';
import { type Sentence, sentence } from '../../history/text/sentence.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import type { Rejections } from './certificate.ts';
import { counterpartOf, fIdAt, fNameAt, recordedValueAt } from './events.ts';
import { inapplicable } from './fast/fast-checker.ts';
import type { Call, RejectionCondition, Spec } from './spec.ts';
import { isDefaultInitial } from './states.ts';

/** Selects the errors that are checked as observations. */
export interface RejectionOptions {
  /**
   * Maps errors of `fail` completions to the spec condition that must have held at some point during the call, as in `{
   * 'not found': 'absent' }`. Extends the spec's own rejections. Pass `false` to check no errors.
   */
  readonly rejections?: Readonly<Record<string, string>> | false;
  /** Adds the errors of Maelstrom's `lin-kv`: `key-does-not-exist` (20) and `precondition-failed` (22). */
  readonly maelstromErrors?: boolean;
}

const MAELSTROM_ABSENT = { 'key-does-not-exist': 'absent', 20: 'absent' };
const MAELSTROM_MISMATCH = { 'precondition-failed': 'absent-or-mismatch', 22: 'absent-or-mismatch' };

const PREFIX = 'rejected ';

/**
 * Maps each error selected by the options to its condition.
 *
 * @throws UnknownNameError for a condition that the spec does not have
 */
export function rejectionsOf(spec: Spec, initial: unknown, options: RejectionOptions): Rejections {
  if (options.rejections === false) return { conditions: {}, initial };
  // With a custom initial value such as 0, a store may read an absent key as 0 but still reject a `cas` from 0. So
  // `precondition-failed` is only checked with the default initial value.
  const mismatch = isDefaultInitial(spec, initial) ? MAELSTROM_MISMATCH : {};
  const maelstrom = options.maelstromErrors === true ? { ...MAELSTROM_ABSENT, ...mismatch } : {};
  const conditions: Rejections['conditions'] = { ...spec.rejections, ...maelstrom, ...options.rejections };
  const known = Object.keys(spec.conditions ?? {});
  const unknown = Object.values(conditions).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new UnknownNameError(`${spec.name} condition`, unknown, known);
  return { conditions, initial };
}

/**
 * Adds a read-only operation `rejected F` to a spec for each operation `F`. The new operation returns an error, and is
 * possible in any state that meets the error's condition. The extended spec has no `SeparateValues`, because a
 * rejection may depend on any value.
 */
export function withRejectedCalls(spec: Spec, { conditions, initial }: Rejections): Spec {
  const { values: _values, valuesIn: _valuesIn, footprint: _footprint, quantities: _, monotone, fast, ...rest } = spec;
  const rejected = spec.operations.map(rejectedName);
  const isRejected = ({ f }: Call): boolean => rejected.includes(f);
  return {
    ...rest,
    ...(spec.key && { key: (state) => spec.key!(state) }),
    operations: [...spec.operations, ...rejected],
    readOnly: [...(spec.readOnly ?? []), ...rejected],
    step(state, call) {
      if (!isRejected(call)) return spec.step(state, call);
      const condition = conditionOf(spec, conditions, String(call.result));
      return condition.holds(state, call.argument, initial, invokedName(call.f)) ? [state] : [];
    },
    fast: (calls, ...others) =>
      fast === undefined || calls.f.some((f) => f >= spec.operations.length)
        ? inapplicable('rejections are checked')
        : fast(calls, ...others),
    ...(monotone && {
      monotone: {
        leadsTo: (state, read) => isRejected(read) || monotone.leadsTo(state, read),
        resets: (update, read) => !isRejected(read) && monotone.resets(update, read),
      },
    }),
  };
}

/** The condition of one of the errors in `conditions`. `rejectionsOf` has checked that the spec defines it. */
function conditionOf(spec: Spec, conditions: Rejections['conditions'], error: string): RejectionCondition {
  return spec.conditions![conditions[error]!]!;
}

/** The operation name that {@link withRejectedCalls} uses for a rejected `f`. */
export function rejectedName(f: string): string {
  return PREFIX + f;
}

/**
 * Returns a function that matches a failed call's error labels (see `errorLabels`) against the configured rejections.
 */
export function rejectionFinder(
  spec: Spec,
  { conditions }: Rejections,
): (f: string, argument: unknown, labels: readonly string[]) => string | undefined {
  const byName = new Map(Object.keys(conditions).map((error) => [errorName(error), error]));
  return (f, argument, labels) => {
    const error = labels.map((label) => byName.get(errorName(label))).find((one) => one !== undefined);
    if (error === undefined) return undefined;
    const condition = conditionOf(spec, conditions, error);
    // A store may reject a malformed request with any error.
    const isValid = spec.shapes?.[f]?.argument?.fits(argument) !== false;
    return spec.operations.includes(f) && isValid && condition.appliesTo?.(f, argument) !== false ? error : undefined;
  };
}

/** Maps an operation name from {@link withRejectedCalls} back to the name that the client used. */
export function invokedName(f: string): string {
  return f.startsWith(PREFIX) ? f.slice(PREFIX.length) : f;
}

/**
 * A history whose rejected calls have been rewritten as successful `rejected F` calls (see {@link withRejectedCalls}).
 */
export interface ObservedRejections {
  readonly columns: Columns;
  /** The operations to check, if they were restricted. */
  readonly only: readonly string[] | undefined;
  /** The number of rejected calls, and their errors. */
  readonly count: number;
  readonly errors: readonly string[];
  /** Some labels of the errors that were not converted. */
  readonly otherErrors: readonly string[];
}

/**
 * Rewrites a failed call as a successful `rejected F` call if its error has a condition that applies to the operation.
 * Calls with an unknown outcome are never rewritten, whatever their error.
 */
export function observeRejections(
  columns: Columns,
  spec: Spec,
  rejections: Rejections,
  only: readonly string[] | undefined,
): ObservedRejections {
  const findRejection = rejectionFinder(spec, rejections);
  const found: (readonly [completion: number, error: string])[] = [];
  const others = new Set<string>();
  for (const [completion, labels] of Object.keys(rejections.conditions).length === 0 ? [] : columns.errors) {
    const invocation = counterpartOf(columns, completion);
    const f = fNameAt(columns, invocation);
    const error = findRejection(f, recordedValueAt(columns, invocation), labels);
    if (error !== undefined && only?.includes(f) !== false) found.push([completion, error]);
    else noteOtherError(others, f, labels);
  }
  if (found.length === 0) return { columns, only, count: 0, errors: [], otherErrors: [...others] };

  const errors = [...new Set(found.map(([, error]) => error))];
  const values = [...columns.values];
  const ids = new Map(
    errors.map((error) => [error, values.includes(error) ? values.indexOf(error) : values.push(error) - 1]),
  );
  const type = columns.type.slice();
  const f = Int32Array.from(columns.f);
  const value = columns.value.slice();
  for (const [completion, error] of found) {
    const invocation = counterpartOf(columns, completion);
    type[completion] = OK;
    f[completion] = f[invocation] = columns.fNames.length + fIdAt(columns, invocation);
    value[completion] = ids.get(error)!;
  }
  const withRejected = (names: readonly string[]): string[] => [...names, ...names.map(rejectedName)];
  return {
    columns: { ...columns, type, f, value, values, fNames: withRejected(columns.fNames) },
    only: only && withRejected(only),
    count: found.length,
    errors,
    otherErrors: [...others],
  };
}

const MAX_OTHER_ERRORS = 10;
const MAX_LABEL_LENGTH = 60;

/** Adds an error that no condition applies to, so that a user whose `rejections` match nothing can see why. */
export function noteOtherError(others: Set<string>, f: string, labels: readonly string[]): void {
  if (others.size >= MAX_OTHER_ERRORS) return;
  // Hide any label that contains another label, since it would only repeat information.
  const shown = labels.filter((label) => !labels.some((other) => other !== label && label.includes(other)));
  const names = [...new Set(shown)].map((label) => JSON.stringify(clipped(label, MAX_LABEL_LENGTH)));
  others.add(`${f} failed with ${names.join(' / ') || 'an error that has no code, status, name or message'}`);
}

/** Warns about errors that are listed in `rejections` but never occurred. */
export function warnOfUnmatched(
  { rejections }: RejectionOptions,
  rejected: readonly string[],
  otherErrors: readonly string[],
): { readonly warnings?: readonly Sentence[] } {
  const others = otherErrors.slice(0, MAX_OTHER_ERRORS).join('; ');
  const rest = others === '' ? '' : `. Errors that were not checked: ${others}`;
  const warnings = Object.keys(rejections || {})
    .filter((error) => !rejected.includes(error))
    .map(
      (error) => sentence`the error ${error} was not checked: no applicable operation failed with that error${rest}`,
    );
  return warnings.length === 0 ? {} : { warnings };
}

/** Describes the condition of an error: `ErrNoKey means that the key did not exist`. */
export function describeRejection(spec: Spec, { conditions }: Rejections, error: string): string {
  return `the error ${error} means that ${conditionOf(spec, conditions, error).meaning}`;
}
