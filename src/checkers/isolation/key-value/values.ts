import { sameValue } from '../../../history/canonical.ts';
import { type Sentence, sentence } from '../../../history/text/sentence.ts';
import { add, type Integer, isInteger } from '../../core/operations/integer.ts';

/** A read that does not reveal the value, only that it passes a test. Null stands for a missing key. */
export class ReadCondition {
  /** The read as a verb phrase, given `key x`. */
  readonly describe: (key: Sentence) => Sentence;
  readonly accepts: (value: unknown) => boolean;
  /**
   * `item` if the key was read directly, or `absent-row` if a range or predicate query did not return it. Only
   * `absent-row` reads can miss phantoms.
   */
  readonly of: 'item' | 'absent-row';

  constructor(
    describe: (key: Sentence) => Sentence,
    accepts: (value: unknown) => boolean,
    of: 'item' | 'absent-row' = 'absent-row',
  ) {
    this.describe = describe;
    this.accepts = accepts;
    this.of = of;
  }
}

/** A row that the query should never have returned, whichever version of the key it saw. */
export class InvalidRow extends ReadCondition {
  readonly kind: 'duplicate-rows' | 'unexpected-row' | 'invalid-reply';

  constructor(kind: InvalidRow['kind'], describe: (key: Sentence) => Sentence) {
    super(describe, () => false, 'item');
    this.kind = kind;
  }
}

/** The implicit read of an increment, which reveals only that the key was missing or held an integer. */
export const ANY_INTEGER: ReadCondition = new ReadCondition(
  (key) => sentence`incremented ${key}`,
  (value) => value === null || isInteger(value),
  'item',
);

/** The condition on a key that a range did not return. */
export const ABSENT: ReadCondition = new ReadCondition(
  (key) => sentence`did not find ${key} in a range query`,
  (value) => value === null,
);

/** Whether a read is for a key that a range or predicate didn't return. These reads can miss phantoms. */
export function isOfAbsentRow(result: unknown): boolean {
  return result instanceof ReadCondition && result.of === 'absent-row';
}

/** Whether a value matches the result of a read. */
export function agrees(result: unknown, value: unknown): boolean {
  return result instanceof ReadCondition ? result.accepts(value) : sameValue(result, value);
}

/** A write that adds an amount to the previous value. A missing key counts as 0. */
export class Increment {
  readonly amount: Integer;

  constructor(amount: Integer) {
    this.amount = amount;
  }

  /** @returns undefined if the value is not an integer */
  appliedTo(value: unknown): Integer | undefined {
    return value === null || isInteger(value) ? add(value ?? 0, this.amount) : undefined;
  }
}

/** Comparisons that a value must all pass: `{ ">=": 10, "%": [3, 0] }`. */
export type Predicate = Readonly<Record<string, unknown>>;

const COMPARISONS: Readonly<Record<string, (value: unknown, operand: unknown) => boolean>> = {
  '=': sameValue,
  '!=': (value, operand) => !sameValue(value, operand),
  '<': (value, operand) => compare(value, operand) < 0,
  '<=': (value, operand) => compare(value, operand) <= 0,
  '>': (value, operand) => compare(value, operand) > 0,
  '>=': (value, operand) => compare(value, operand) >= 0,
  '%': (value, operand) =>
    isInteger(value) && isRemainder(operand) && BigInt(value) % BigInt(operand[0]) === BigInt(operand[1]),
};

export function isPredicate(value: unknown): value is Predicate {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  const comparisons = Object.entries(value);
  const isKnown = ([name, operand]: readonly [string, unknown]): boolean =>
    Object.hasOwn(COMPARISONS, name) &&
    (name === '%' ? isRemainder(operand) : name === '=' || name === '!=' || areComparable(operand, operand));
  return comparisons.length > 0 && comparisons.every(isKnown);
}

/** Whether an operand is a pair of divisor and remainder. */
function isRemainder(operand: unknown): operand is readonly [Integer, Integer] {
  return Array.isArray(operand) && operand.length === 2 && operand.every(isInteger) && operand[0] !== 0;
}

/** Whether a value matches a predicate. A missing key matches none. */
export function matches(value: unknown, predicate: Predicate): boolean {
  return value !== null && Object.entries(predicate).every(([name, operand]) => COMPARISONS[name]!(value, operand));
}

/**
 * Compares two numbers, two strings, or two lists of these element by element: negative, 0 or positive. NaN for values
 * without an order.
 */
export function compare(a: unknown, b: unknown): number {
  if (Array.isArray(a) && Array.isArray(b)) {
    const orders = a.slice(0, b.length).map((item, i) => compare(item, b[i]));
    return orders.find((order) => order !== 0) ?? a.length - b.length;
  }
  if (isNumeric(a) && isNumeric(b)) return a < b ? -1 : a > b ? 1 : 0;
  if (typeof a !== 'string' || typeof b !== 'string') return Number.NaN;
  if (a === b) return 0;
  // Stores sort by UTF-8 bytes, which is code point order. JavaScript sorts by UTF-16 code units instead.
  let i = 0;
  while (a[i] === b[i]) i++;
  return (a.codePointAt(i) ?? -1) - (b.codePointAt(i) ?? -1);
}

/** Whether {@link compare} orders two values. */
export function areComparable(a: unknown, b: unknown): boolean {
  return !Number.isNaN(compare(a, b));
}

function isNumeric(value: unknown): value is number | bigint {
  return typeof value === 'number' || typeof value === 'bigint';
}
