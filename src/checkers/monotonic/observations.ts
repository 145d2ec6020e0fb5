import { isPlainObject } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { resultOf } from '../core/operations/values.ts';

/** A value that a successful operation returned. */
export interface Observation {
  readonly call: Invocation;
  /** Undefined unless the result is a map from keys to values. */
  readonly key: string | undefined;
  readonly value: unknown;
  /** Whether the operation produced the value, so that no earlier operation can have seen it. */
  readonly isNew: boolean;
}

export function observationsOf(call: Invocation): readonly Observation[] {
  const result = resultOf(call).value;
  const entries = isPlainObject(result) ? Object.entries(result) : [[undefined, result] as const];
  return entries.map(([key, value]) => ({ call, key, value, isNew: call.invoke.f !== 'read' }));
}

/** Negative if the values prove that `a` took effect before `b`, positive for the opposite, and otherwise 0. */
export type Order = (a: Observation, b: Observation) => number;

/** Whether a value has a place in the order: a number, a string, or a tuple of them such as `[term, index]`. */
export function isOrdered(value: unknown): boolean {
  if (Array.isArray(value)) return value.length > 0 && value.every(isOrdered);
  return Number.isFinite(value) || typeof value === 'bigint' || typeof value === 'string';
}

/** Decimal numbers, alone or joined as in the Redis stream id `1526919030474-9`. */
const NUMERALS = /^\d+(?:[-:]\d+)*$/;
const DECIMAL = /^(\d+)\.(\d+)$/;

const isNumeric = (text: string): boolean => NUMERALS.test(text) || DECIMAL.test(text);

/**
 * Separates the observations of one key by the type that most of them have. A stray error text among numbers would
 * otherwise get a place in the order, and the correct results around it would be blamed.
 */
export function splitByType(observations: readonly Observation[]): Record<'regular' | 'stray', readonly Observation[]> {
  const count = (fits: (value: unknown) => boolean): number => observations.filter(({ value }) => fits(value)).length;
  const types: readonly ((value: unknown) => boolean)[] = [
    (value) => (typeof value === 'string' ? isNumeric(value) : typeof value !== 'object'),
    (value) => typeof value === 'string',
    Array.isArray,
  ];
  const counts = types.map(count);
  const fits = types[counts.indexOf(Math.max(...counts))]!;
  const isRegular = ({ value }: Observation): boolean => value === null || fits(value);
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
    if (x < y || x > y) return x < y ? -1 : 1;
  }
  return a.length - b.length;
}
