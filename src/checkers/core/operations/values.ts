import type { Invocation } from '../../../history/history.ts';
import { HistoryError, show } from '../../../history/history-error.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { isFields, isPair } from '../../../history/text/values.ts';

/** One operation of a transaction or a snapshot: `["r" | "w" | "append", key, value]`. */
export type Micro = readonly [f: string, key: unknown, value: unknown];

/** The type of a field: a name, or a type guard. */
type FieldType = keyof NamedTypes | ((value: unknown) => boolean);

interface NamedTypes {
  string: string;
  number: number;
  boolean: boolean;
  array: readonly unknown[];
  unknown: unknown;
}

/** The object that a shape describes. */
export type Shaped<Shape> = {
  readonly [Name in keyof Shape]: Shape[Name] extends keyof NamedTypes
    ? NamedTypes[Shape[Name]]
    : Shape[Name] extends (value: unknown) => value is infer Type
      ? Type
      : never;
};

/** The completion, which carries the result; the invocation if there is no completion. */
export function resultOf({ invoke, completion }: Invocation): Operation {
  return completion ?? invoke;
}

/** @throws HistoryError if the value is not a pair `[key, value]` */
export function pairOf(operation: Operation): readonly [key: unknown, value: unknown] {
  const { value } = operation;
  if (!isPair(value)) throw invalidValue(operation, 'a pair [key, value]');
  return value;
}

/** @throws HistoryError if the value is not a pair of a key and a list of siblings */
export function siblingsOf(operation: Operation): readonly [key: unknown, siblings: readonly unknown[]] {
  const [key, siblings] = pairOf(operation);
  if (!Array.isArray(siblings)) throw invalidValue(operation, 'a pair [key, [sibling, …]]');
  return [key, siblings];
}

/** @throws HistoryError if the value is not a list of micro-operations */
export function microsOf(operation: Operation): readonly Micro[] {
  const { value } = operation;
  const isMicro = (step: unknown): boolean => Array.isArray(step) && step.length === 3 && typeof step[0] === 'string';
  if (!Array.isArray(value) || !value.every(isMicro)) throw invalidValue(operation, 'steps [["r", key, value], …]');
  return value as Micro[];
}

/** @throws HistoryError if the value is not an object */
export function fieldsOf(operation: Operation, shape: string): Readonly<Record<string, unknown>> {
  const { value } = operation;
  if (!isFields(value)) throw invalidValue(operation, shape);
  return value;
}

/** The error for a problem with the value of an operation. */
export function valueError({ index }: Operation, problem: string): HistoryError {
  return new HistoryError(problem, { operation: index, field: 'value' });
}

/** The error for an operation whose value does not have the expected shape. */
export function invalidValue(operation: Operation, shape: string): HistoryError {
  return valueError(operation, `invalid value ${show(operation.value)} for "${operation.f}"; expected ${shape}`);
}

/**
 * The list that an operation returned. `null` is an empty list, since Go and Clojure write one that way.
 *
 * @throws HistoryError for any other value
 */
export function returnedList(operation: Operation): readonly unknown[] {
  const list: unknown = operation.value ?? [];
  if (!Array.isArray(list)) throw invalidValue(operation, 'a list');
  return list;
}

/** Converts a number to a string, or a numeric string to a number. Returns undefined for any other value. */
export function withOtherType(value: unknown): unknown {
  if (typeof value === 'number' || typeof value === 'bigint') return String(value);
  return typeof value === 'string' && String(Number(value)) === value ? Number(value) : undefined;
}

/**
 * The value of an operation as an object with typed fields: `readFields(operation, { key: 'string', amount: 'number' })`.
 *
 * @throws HistoryError that names the first field with another type
 */
export function readFields<const Shape extends Readonly<Record<string, FieldType>>>(
  operation: Operation,
  shape: Shape,
): Shaped<Shape> {
  const { value, f } = operation;
  if (hasShape(value, shape)) return value;
  const [name, type] =
    (isFields(value) && Object.entries(shape).find(([key, one]) => !isOfType(value[key], one))) || [];
  const problem =
    name === undefined
      ? `expected { ${Object.keys(shape).join(', ')} }`
      : `field "${name}" ${typeof type === 'string' ? `must be of type ${type}` : 'is missing or malformed'}`;
  throw valueError(operation, `invalid value ${show(value)} for "${f}": ${problem}`);
}

/** A type guard for an array of values of one type, or of objects of one shape. */
export function arrayOf<const Name extends keyof NamedTypes>(
  item: Name,
): (value: unknown) => value is readonly NamedTypes[Name][];
export function arrayOf<const Shape extends Readonly<Record<string, FieldType>>>(
  item: Shape,
): (value: unknown) => value is readonly Shaped<Shape>[];
export function arrayOf(item: keyof NamedTypes | Readonly<Record<string, FieldType>>): (value: unknown) => boolean {
  return (value) =>
    Array.isArray(value) &&
    value.every((one) => (typeof item === 'string' ? isOfType(one, item) : hasShape(one, item)));
}

/** A type guard for one of the given values. */
export function oneOf<const Value>(...values: readonly Value[]): (value: unknown) => value is Value {
  return (value): value is Value => values.includes(value as Value);
}

function hasShape<Shape extends Readonly<Record<string, FieldType>>>(
  value: unknown,
  shape: Shape,
): value is Shaped<Shape> {
  if (!isFields(value)) return false;
  for (const name in shape) if (!isOfType(value[name], shape[name]!)) return false;
  return true;
}

function isOfType(value: unknown, type: FieldType): boolean {
  if (typeof type === 'function') return type(value);
  return type === 'array' ? Array.isArray(value) : type === 'unknown' || typeof value === type;
}
