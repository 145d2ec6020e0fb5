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

/**
 * The order of these observations. JSON APIs send 64-bit integers as strings, and "10" must follow "9", so strings are
 * compared as numbers if all of them are numeric. Other strings, such as ULIDs, are compared by their characters.
 */
export function orderOf(observations: readonly Observation[]): Order {
  const strings = observations.flatMap(({ value }) => [value].flat(Infinity)).filter((one) => typeof one === 'string');
  const areNumeric = strings.every((text) => NUMERALS.test(text) || DECIMAL.test(text));
  const partsOf = (value: unknown): readonly Part[] => {
    if (Array.isArray(value)) return value.flatMap(partsOf);
    if (typeof value !== 'string' || !areNumeric) return value === null ? [] : [value as Part];
    const [, whole = value, fraction = ''] = DECIMAL.exec(value) ?? [];
    const digits = fraction.replace(/0+$/, '');
    return [...whole.split(/[-:]/).map(BigInt), ...(digits === '' ? [] : [digits])];
  };
  const compareValues = (a: unknown, b: unknown): number =>
    typeof a === 'number' && typeof b === 'number' ? a - b : compareParts(partsOf(a), partsOf(b));
  return (a, b) => compareValues(a.value, b.value) || Number(b.isNew) - Number(a.isNew);
}

type Part = number | bigint | string;

function compareParts(a: readonly Part[], b: readonly Part[]): number {
  for (let i = 0; i < Math.min(a.length, b.length); i++) {
    const [x, y] = [a[i]!, b[i]!];
    if ((typeof x === 'string') !== (typeof y === 'string')) return typeof x === 'string' ? -1 : 1;
    if (x < y || x > y) return x < y ? -1 : 1;
  }
  return a.length - b.length;
}
