import { narrow } from '../../../history/canonical.ts';

/** An integer of any size, as histories contain it: a `bigint` beyond 2^53. */
export type Integer = number | bigint;

export function isInteger(value: unknown): value is Integer {
  return typeof value === 'bigint' || Number.isSafeInteger(value);
}

/** Comparator for `sort`, ascending. Mixed numbers and bigints can be compared but not subtracted. */
export function compareIntegers(a: Integer, b: Integer): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/**
 * Adds two integers without losing precision. Falls back to floating-point addition if either argument is fractional.
 */
export function add(a: Integer, b: Integer): Integer {
  if (typeof a === 'number' && typeof b === 'number') {
    const sum = a + b;
    if (Number.isSafeInteger(sum) || !Number.isInteger(a) || !Number.isInteger(b)) return sum;
  }
  return isInteger(a) && isInteger(b) ? narrow(BigInt(a) + BigInt(b)) : Number(a) + Number(b);
}
