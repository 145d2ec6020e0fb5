// A failed call has no effect, but its error may be an observation: "key does not exist" is a read of an absent key.
import { sameValue } from '../../history/canonical.ts';
import type { Columns } from '../../history/columns.ts';
import { errorName } from '../../history/error-names.ts';
import { OK } from '../../history/operation.ts';
import { UnknownNameError } from '../../unknown-name-error.ts';
import type { Rejections } from './certificate.ts';
import { inapplicable } from './fast/fast-checker.ts';
import type { Call, Spec } from './spec.ts';

/** Selects the errors that are checked as observations. */
export interface RejectionOptions {
  /**
   * For errors of `fail` completions, the name of the spec's condition that must have held at some instant of the call:
   * `{ 'not found': 'absent' }`. Adds to the spec's own; `false` checks none.
   */
  readonly rejections?: Readonly<Record<string, string>> | false;
  /** Adds the errors of Maelstrom's `lin-kv`: `key-does-not-exist` (20) and `precondition-failed` (22). */
  readonly maelstromErrors?: boolean;
}

const MAELSTROM_ABSENT = { 'key-does-not-exist': 'absent', 20: 'absent' };
const MAELSTROM_MISMATCH = { 'precondition-failed': 'mismatch', 22: 'mismatch' };

const PREFIX = 'rejected ';

/**
 * The conditions by error that the options select.
 *
 * @throws UnknownNameError for a condition that the spec does not have
 */
export function rejectionsOf(spec: Spec, initial: unknown, options: RejectionOptions): Rejections {
  if (options.rejections === false) return { conditions: {}, initial };
  // A store that reads an absent key as 0 need not accept a cas from 0 on it.
  const mismatch = sameValue(initial, spec.initial) ? MAELSTROM_MISMATCH : {};
  const maelstrom = options.maelstromErrors === true ? { ...MAELSTROM_ABSENT, ...mismatch } : {};
  const conditions: Rejections['conditions'] = { ...spec.rejections, ...maelstrom, ...options.rejections };
  const known = Object.keys(spec.conditions ?? {});
  const unknown = Object.values(conditions).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new UnknownNameError(`${spec.name} condition`, unknown, known);
  return { conditions, initial };
}

/**
 * Extends a spec by a read-only operation `rejected F` for each operation `F`. Its result is the error, and it is possible
 * in the states that meet the error's condition. Values are no longer separate: a rejection may depend on any other value.
 */
export function withRejectedCalls(spec: Spec, { conditions, initial }: Rejections): Spec {
  const { values: _values, valuesIn: _valuesIn, footprint: _footprint, monotone, fast, ...rest } = spec;
  const rejected = spec.operations.map(rejectedName);
  const isRejected = ({ f }: Call): boolean => rejected.includes(f);
  return {
    ...rest,
    ...(spec.key && { key: (state) => spec.key!(state) }),
    operations: [...spec.operations, ...rejected],
    readOnly: [...(spec.readOnly ?? []), ...rejected],
    step(state, call) {
      if (!isRejected(call)) return spec.step(state, call);
      const condition = spec.conditions![conditions[String(call.result)]!]!;
      return condition.holds(state, call.argument, initial) ? [state] : [];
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

/** The name of the operation of {@link withRejectedCalls} that is the rejection of `f`. */
export function rejectedName(f: string): string {
  return PREFIX + f;
}

/** Returns a function that finds the checked error of a failed call among the names of its error (see `errorNames`). */
export function rejectionFinder(
  spec: Spec,
  { conditions }: Rejections,
): (f: string, argument: unknown, names: readonly string[]) => string | undefined {
  const byName = new Map(Object.keys(conditions).map((error) => [errorName(error), error]));
  return (f, argument, names) => {
    const error = names.map((name) => byName.get(name)).find((one) => one !== undefined);
    if (error === undefined) return undefined;
    const { operations = spec.operations } = spec.conditions![conditions[error]!]!;
    // A store may reject a malformed request with any error.
    const isValid = spec.shapes?.[f]?.argument?.fits(argument) !== false;
    return operations.includes(f) && isValid ? error : undefined;
  };
}

/** The name under which a client called an operation of {@link withRejectedCalls}. */
export function invokedName(f: string): string {
  return f.startsWith(PREFIX) ? f.slice(PREFIX.length) : f;
}

/** A history in which rejected calls are successful calls of {@link withRejectedCalls}. */
export interface ObservedRejections {
  readonly columns: Columns;
  /** The operations to check, if they were restricted. */
  readonly only: readonly string[] | undefined;
  /** The number of rejected calls, and their errors. */
  readonly count: number;
  readonly errors: readonly string[];
}

/**
 * Converts the failed calls whose error has a condition that applies to their operation. Calls of unknown outcome are
 * never converted, whatever their error.
 */
export function observeRejections(
  columns: Columns,
  spec: Spec,
  rejections: Rejections,
  only: readonly string[] | undefined,
): ObservedRejections {
  const findRejection = rejectionFinder(spec, rejections);
  const found: (readonly [completion: number, error: string])[] = [];
  for (const [completion, names] of Object.keys(rejections.conditions).length === 0 ? [] : columns.errors) {
    const invocation = columns.pair[completion]!;
    const f = columns.fNames[columns.f[invocation]!]!;
    const error = findRejection(f, columns.values[columns.value[invocation]!], names);
    if (error !== undefined && only?.includes(f) !== false) found.push([completion, error]);
  }
  if (found.length === 0) return { columns, only, count: 0, errors: [] };

  const errors = [...new Set(found.map(([, error]) => error))];
  const values = [...columns.values];
  const ids = new Map(
    errors.map((error) => [error, values.includes(error) ? values.indexOf(error) : values.push(error) - 1]),
  );
  const [type, f, value] = [columns.type.slice(), Int32Array.from(columns.f), columns.value.slice()];
  for (const [completion, error] of found) {
    const invocation = columns.pair[completion]!;
    type[completion] = OK;
    f[completion] = f[invocation] = columns.fNames.length + columns.f[invocation]!;
    value[completion] = ids.get(error)!;
  }
  const withRejected = (names: readonly string[]): string[] => [...names, ...names.map(rejectedName)];
  return {
    columns: { ...columns, type, f, value, values, fNames: withRejected(columns.fNames) },
    only: only && withRejected(only),
    count: found.length,
    errors,
  };
}

/** Describes the condition of an error: `ErrNoKey means that the key did not exist`. */
export function describeRejection(spec: Spec, { conditions }: Rejections, error: string): string {
  return `the error ${error} means that ${spec.conditions![conditions[error]!]!.meaning}`;
}
