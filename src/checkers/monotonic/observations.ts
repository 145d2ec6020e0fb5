import { isPlainObject } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { invalidValue, resultOf } from '../core/operations/values.ts';

/** A value that a successful operation returned. */
export interface Observation {
  readonly call: Invocation;
  /** Undefined unless the result is a map from keys to values. */
  readonly key: string | undefined;
  readonly value: unknown;
  /** Whether the operation produced the value, so that no earlier operation can have seen it. */
  readonly isNew: boolean;
}

/** The values in a result, by their keys. A decimal such as EDN's `1.5M` becomes its text. */
export function valuesIn(result: unknown): ReadonlyMap<string | undefined, unknown> {
  const plain = (value: unknown): unknown => (isPlainObject(value) ? (value['#decimal'] ?? value) : value);
  const entries = isPlainObject(plain(result)) ? Object.entries(result!) : [[undefined, result] as const];
  return new Map(entries.map(([key, value]) => [key, plain(value)]));
}

/**
 * Returns one observation per call and key. A read observes the keys in its argument, or all keys by default. If one of
 * those keys is missing from the result, its value is null.
 */
export function observationsOf(calls: readonly Invocation[]): readonly Observation[] {
  const results = calls.map((call) => valuesIn(resultOf(call).value));
  const allKeys = new Set(results.flatMap((values) => [...values.keys()].filter((key) => key !== undefined)));
  return calls.flatMap((call, i) => {
    const { f, value: argument } = call.invoke;
    const values = results[i]!;
    const isNew = f !== 'read';
    const isSingleValue = (values.get(undefined) ?? null) !== null;
    const covered = isNew || isSingleValue ? [] : isPlainObject(argument) ? Object.keys(argument) : allKeys;
    return [...new Set([...values.keys(), ...covered])].map((key) => ({
      call,
      key,
      value: values.get(key) ?? null,
      isNew,
    }));
  });
}

/** Negative if the values prove that `a` took effect before `b`, positive for the opposite, and otherwise 0. */
export type Order = (a: Observation, b: Observation) => number;

/** Whether a value can be compared: a number, a string, or a tuple of those, such as `[term, index]`. */
export function isOrdered(value: unknown): boolean {
  if (Array.isArray(value)) return value.length > 0 && value.every(isOrdered);
  return Number.isFinite(value) || typeof value === 'bigint' || typeof value === 'string';
}

/** Decimal numbers, alone or joined as in the Redis stream id `1526919030474-9`. */
const NUMERALS = /^\d+(?:[-:]\d+)*$/;
const DECIMAL = /^(\d+)\.(\d+)$/;

const isNumeric = (text: string): boolean => NUMERALS.test(text) || DECIMAL.test(text);

/**
 * Separates a key's values of the most common type from stray values of other types. If an error string were compared
 * with numbers, for example, the correct results around it would be reported as out of order.
 *
 * @throws HistoryError for strings of different lengths, since it is unclear whether "id-9" comes before "id-10"
 */
export function splitByType(observations: readonly Observation[]): Record<'regular' | 'stray', readonly Observation[]> {
  const present = observations.filter(({ value }) => value !== null);
  // A hexadecimal id may happen to contain only digits. Among other hexadecimal ids, it still counts as text.
  const areHex = present.every(({ value }) => typeof value === 'string' && /^[\da-f]+$/i.test(value));
  const areIds = areHex && !present.every(({ value }) => isNumeric(value as string));
  const typeOf = ({ value }: Observation): 'number' | 'text' | 'tuple' => {
    if (typeof value === 'string') return areIds || !isNumeric(value) ? 'text' : 'number';
    return Array.isArray(value) ? 'tuple' : 'number';
  };
  const byType = Map.groupBy(present, typeOf);
  const count = (type: ReturnType<typeof typeOf>): number => byType.get(type)?.length ?? 0;
  const [type] = (['number', 'tuple', 'text'] as const).toSorted((a, b) => count(b) - count(a));
  const texts = type === 'text' ? present.filter(({ value }) => typeof value === 'string') : [];
  const uneven = texts.find(({ value }) => (value as string).length !== (texts[0]!.value as string).length);
  if (uneven !== undefined)
    throw invalidValue(resultOf(uneven.call), 'strings of equal length; record other values as numbers or tuples');
  const isRegular = (one: Observation): boolean =>
    one.value === null || (type === 'text' ? typeof one.value === 'string' : typeOf(one) === type);
  return { regular: observations.filter(isRegular), stray: observations.filter((one) => !isRegular(one)) };
}

/**
 * The order of these observations. JSON APIs send 64-bit integers as strings, and "10" must follow "9", so strings are
 * compared as numbers if all of a key's strings are numeric. Other strings, such as ULIDs, are compared by their characters.
 */
export function orderOf(observations: readonly Observation[]): Order {
  const hasText = (value: unknown): boolean =>
    Array.isArray(value) ? value.some(hasText) : typeof value === 'string' && !isNumeric(value);
  const textKeys = new Set(observations.filter(({ value }) => hasText(value)).map(({ key }) => key));
  const compareValues = ({ key, value: a }: Observation, { value: b }: Observation): number => {
    if (typeof a === 'number' && typeof b === 'number') return a - b;
    return compareParts(partsOf(a, !textKeys.has(key)), partsOf(b, !textKeys.has(key)));
  };
  return (a, b) => compareValues(a, b) || Number(b.isNew) - Number(a.isNew);
}

type Part = number | bigint | string;

function partsOf(value: unknown, parsesNumbers: boolean): readonly Part[] {
  if (Array.isArray(value)) return value.flatMap((item) => partsOf(item, parsesNumbers));
  if (typeof value !== 'string' || !parsesNumbers) return value === null ? [] : [value as Part];
  const [, whole = value, fraction = ''] = DECIMAL.exec(value) ?? [];
  const digits = fraction.replace(/0+$/, '');
  return [...whole.split(/[-:]/).map(BigInt), ...(digits === '' ? [] : [digits])];
}

function compareParts(a: readonly Part[], b: readonly Part[]): number {
  for (let i = 0; i < Math.min(a.length, b.length); i++) {
    const [x, y] = [a[i]!, b[i]!];
    if ((typeof x === 'string') !== (typeof y === 'string')) return typeof x === 'string' ? -1 : 1;
    if (x < y) return -1;
    if (x > y) return 1;
  }
  return a.length - b.length;
}
