// Validates operation arguments and results. If a check can't use a value, we reject it or add a note, and never ignore
// it silently.
import { sameValue } from '../../../history/canonical.ts';
import { HistoryError, show } from '../../../history/history-error.ts';
import { isPair } from '../../../history/text/values.ts';

/**
 * The valid arguments and results of a spec's or workload's operations. Any other value makes the history invalid, with
 * one exception: if an operation also has well-formed results, a malformed result is reported as a violation.
 */
export interface Signatures {
  /** By the name of the operation (`f`). */
  readonly shapes?: Readonly<Record<string, CallShape>>;
  /** Operations that take no argument, such as `read`. */
  readonly takesNothing?: readonly string[];
  /** Operations that return no result, such as `write`. */
  readonly returnsNothing?: readonly string[];
}

/** The values that an operation accepts. */
export interface CallShape {
  /** The shape of the invocation's value. */
  readonly argument?: Shape;
  /** The shape of the `ok` completion's value. */
  readonly result?: Shape;
  /** Checks that a result echoes the right part of its argument. Both already match their shapes. */
  repeats?(argument: unknown, result: unknown): boolean;
}

/** A check of a value, and its description. */
export interface Shape {
  /** Description for messages: `a pair [old, new]`. */
  readonly expected: string;
  fits(value: unknown): boolean;
  /** The required fields that a value does not have. */
  missing?(value: unknown): readonly string[];
  /** Set if the result is a list. `null` then means an empty list, which is how Go and Clojure write it. */
  readonly isList?: boolean;
}

/** A list of any length. */
export function listOf(expected: string): Shape {
  return { expected, fits: (value) => value === null || Array.isArray(value), isList: true };
}

/**
 * A part of a result that comes from the store, as opposed to keys and steps that the client echoes from its request.
 */
export interface ResultPart {
  /** The name of the operation or step. */
  readonly kind: string;
  readonly value: unknown;
  readonly shape: Shape;
  /** Set if the operation changes nothing, not even a consumer's position. */
  readonly isRead?: boolean;
}

/**
 * Returns the call's result for validation. Returns nothing if the argument is invalid, or if the result may just mean
 * "absent" (null from a read) or "refused" (false from a write).
 */
export function resultParts(
  signatures: Signatures & { readonly readOnly?: readonly string[] },
  f: string,
  argument: unknown,
  value: unknown,
): readonly ResultPart[] {
  const shape = signatures.shapes?.[f]?.result;
  const isRead = signatures.readOnly?.includes(f) ?? f === 'read';
  if (shape === undefined || value === (isRead ? null : false)) return [];
  return findInvalidValue(signatures, f, argument, value)?.part === 'argument'
    ? []
    : [{ kind: f, value, shape, isRead }];
}

/** A value that an operation does not accept. */
export interface InvalidValue {
  readonly part: 'argument' | 'result';
  readonly problem: string;
}

/** @param result undefined if the outcome is unknown */
export function findInvalidValue(
  { shapes, takesNothing, returnsNothing }: Signatures,
  f: string,
  argument: unknown,
  result: unknown,
): InvalidValue | undefined {
  const shape = shapes?.[f];
  if (shape?.argument?.fits(argument) === false) {
    const missing = shape.argument.missing?.(argument) ?? [];
    const lack = missing.length === 0 ? '' : `it has no ${missing.map(show).join(' and no ')}; `;
    return invalid('argument', argument, `${lack}${f} takes ${shape.argument.expected}`);
  }
  // Allow an argument that equals the result. Knossos records operations that way, as do files without invocations.
  if (
    !isEmpty(argument) &&
    takesNothing?.includes(f) === true &&
    (returnsNothing?.includes(f) === true || !sameValue(argument, result))
  )
    return invalid('argument', argument, `${f} takes no argument; ${adviceOnKey(argument)}`);
  if (result === undefined) return undefined;
  if (shape?.result?.fits(result) === false) return invalid('result', result, `${f} returns ${shape.result.expected}`);
  if (result === false && argument !== false && returnsNothing?.includes(f) === true)
    return invalid('result', result, `ok means that the ${f} took effect. If it was refused, record it as fail`);
  if (shape?.repeats?.(argument, result) === false)
    return invalid(
      'result',
      result,
      `it does not match the argument ${show(argument)}${shape.result ? `; ${f} returns ${shape.result.expected}` : ''}`,
    );
  return undefined;
}

function adviceOnKey(argument: unknown): string {
  if (isPair(argument) && isEmpty(argument[1])) return 'if values are [key, value], use --independent (`independent`)';
  return typeof argument === 'string'
    ? 'record null, and put the object\'s name in the "key" field'
    : 'record null if it does not affect the result';
}

function invalid(part: InvalidValue['part'], value: unknown, reason: string): InvalidValue {
  return { part, problem: `invalid value ${show(value)}: ${reason}` };
}

/** Whether a value carries no information. Go records unused fields as zero values, and Jepsen as tuples of nulls. */
export function isEmpty(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.values(value).every((item) => item === null);
  return value === null || value === undefined || value === 0 || value === '' || value === false;
}

/** Whether an operation that returns nothing was recorded with a result other than `null` or its argument. */
export function hasUncheckedResult(
  { returnsNothing }: Signatures,
  f: string,
  argument: unknown,
  result: unknown,
): boolean {
  if (result === undefined || result === null || result === argument) return false;
  return returnsNothing?.includes(f) === true && !sameValue(argument, result);
}

/** The caveat to add to a verdict when {@link hasUncheckedResult} is true. */
export function describeUncheckedResult(f: string): string {
  return `every result of ${f} is an acknowledgement, whatever its value`;
}

/** The error for an operation without a `key` in a history whose other operations have one. */
export function missingKey(operation: number): HistoryError {
  return new HistoryError('is missing, although other operations have a key. Set a key on every operation or on none', {
    operation,
    field: 'key',
  });
}

/** Returns a function that takes the key of each invocation, and throws {@link missingKey} if only some have one. */
export function requireUniformKeys(): (key: unknown, operation: number) => void {
  let unkeyed: number | undefined;
  let hasKeys = false;
  return (key, operation) => {
    if (key === undefined) unkeyed ??= operation;
    else hasKeys = true;
    if (hasKeys && unkeyed !== undefined) throw missingKey(unkeyed);
  };
}
