import { HistoryError, show } from '../../../history/history-error.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { isFields } from '../../../history/text/values.ts';

/** The type of a field: a name, or a type guard. */
export type FieldType = keyof NamedTypes | ((value: unknown) => boolean);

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

/**
 * The value of an operation as an object with typed fields: `readFields(operation, { key: 'string', amount: 'number' })`.
 *
 * @throws HistoryError that names the first field with another type
 */
export function readFields<const Shape extends Readonly<Record<string, FieldType>>>(
  operation: Operation,
  shape: Shape,
): Shaped<Shape> {
  const { value, f, index } = operation;
  if (hasShape(value, shape)) return value;
  const [name, type] =
    (isFields(value) && Object.entries(shape).find(([key, one]) => !isOfType(value[key], one))) || [];
  const problem =
    name === undefined
      ? `expected { ${Object.keys(shape).join(', ')} }`
      : `field "${name}" ${typeof type === 'string' ? `must be of type ${type}` : 'is missing or malformed'}`;
  throw new HistoryError(`invalid value ${show(value)} for "${f}": ${problem}`, { operation: index, field: 'value' });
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
