import { isPlainObject } from '../../../history/canonical.ts';
import { areComparable, compare } from './values.ts';

export const RANGE_FORM: string =
  '["range", from, to, [[key, value], …], limit] with from ≤ to; bounds and keys are all numbers, strings or lists of these, and ' +
  'a null bound means unbounded. The limit is optional: a positive integer, or {"limit": n, "reverse": true} for a descending scan';

/** The request in a `["range", from, to, rows, options]` step. A null bound means unbounded. */
export interface Range {
  readonly from: unknown;
  readonly to: unknown;
  readonly limit: number;
  readonly reverse: boolean;
}

/** Parses a `range` step. Returns undefined if the step is invalid. */
export function parseRange(step: readonly unknown[]): Range | undefined {
  const [, from = null, to = null, , options = null] = step;
  const { limit = null, reverse = false, ...others } = isPlainObject(options) ? options : { limit: options };
  if (step.length < 3 || step.length > 5 || Object.keys(others).length > 0 || typeof reverse !== 'boolean')
    return undefined;
  if (limit !== null && !(Number.isSafeInteger(limit) && Number(limit) > 0)) return undefined;
  const isOrdered = (from ?? to) === null || compare(from ?? to, to ?? from) <= 0;
  return isOrdered ? { from, to, limit: limit === null ? Infinity : Number(limit), reverse } : undefined;
}

/** Whether a key has the type of the bounds. */
export function fitsBounds(key: unknown, { from, to }: Range): boolean {
  return [from, to].every((bound) => bound === null || areComparable(key, bound));
}

export function isWithin(key: unknown, { from, to }: Range, includesEnd: boolean): boolean {
  const order = to === null ? -1 : compare(key, to);
  return (from === null || compare(key, from) >= 0) && (order < 0 || (includesEnd && order === 0));
}

/**
 * Returns a predicate for whether the scan got as far as a key. A scan that hit its limit stopped at its last row.
 *
 * @param returned the keys of the returned rows
 */
export function reachedBy(range: Range, returned: readonly unknown[]): (key: unknown) => boolean {
  if (returned.length < range.limit) return () => true;
  const order = (a: unknown, b: unknown): number => (range.reverse ? compare(b, a) : compare(a, b));
  const last = returned.toSorted(order)[range.limit - 1];
  return (key) => order(key, last) <= 0;
}
