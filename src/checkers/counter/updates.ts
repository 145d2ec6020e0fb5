import { add, type Integer, isInteger } from '../core/operations/integer.ts';
import type { CallShape, Shape } from '../core/operations/signatures.ts';

/** Counter updates that return nothing. Each has a counterpart that returns the new value, such as `add-and-get`. */
export const COUNTER_UPDATES: readonly string[] = ['add', 'increment', 'decrement'];

/** The operations of the spec `counter`. */
export const COUNTER_OPERATIONS: readonly string[] = [
  'read',
  ...COUNTER_UPDATES,
  ...COUNTER_UPDATES.map((f) => `${f}-and-get`),
  'get-and-add',
];

/** The sum in a result. Knossos passes only the completion to a model, so Jepsen suites return `[amount, sum]`. */
export function returnedSum(result: unknown): unknown {
  return Array.isArray(result) && result.length === 2 ? result[1] : result;
}

/** The value of the counter after a successful call, according to its result; undefined if it returns none. */
export function sumAfter(f: string, amount: Integer, result: unknown): Integer | undefined {
  if (COUNTER_UPDATES.includes(f)) return undefined;
  const sum = (returnedSum(result) ?? 0) as Integer;
  return f === 'get-and-add' ? add(sum, amount) : sum;
}

/** The signed amount of an update. `increment` and `decrement` default to 1. */
export function amountOf(f: string, argument: unknown): Integer {
  const amount = (argument ?? 1) as Integer;
  return f.startsWith('decrement') && amount !== 0 ? -amount : amount;
}

/** The shapes of {@link COUNTER_UPDATES}, for amounts of a given shape. */
export function updateShapes(amount: Shape): Readonly<Record<string, CallShape & { readonly argument: Shape }>> {
  // Negative amounts are rejected, since `decrement -3` subtracts 3 in some suites and adds 3 in others.
  const unsigned: Shape = {
    expected: `${amount.expected}, or null for 1; it must not be negative, so record a signed amount as add`,
    fits: (value) => value === null || (amount.fits(value) && (value as Integer) >= 0),
  };
  const shapeOf = (f: string) => ({
    argument: f === 'add' ? amount : unsigned,
    result: {
      expected: `nothing. If the update returns the new value, record it as ${f}-and-get and use the counter spec`,
      fits: () => true,
    },
    // Accept an echoed argument, or 1 (which may be a row count). Reject other numbers: they are probably the counter's
    // new value, which we wouldn't check.
    repeats: (argument: unknown, result: unknown) =>
      result === argument || result === 1 || ![result].flat().some(isInteger),
  });
  return Object.fromEntries(COUNTER_UPDATES.map((f) => [f, shapeOf(f)]));
}
