import { add, type Integer } from '../../core/operations/integer.ts';
import type { CallShape, Shape } from '../../core/operations/signatures.ts';
import {
  amountOf,
  COUNTER_OPERATIONS,
  COUNTER_UPDATES,
  returnedSum,
  sumAfter,
  updateShapes,
} from '../../counter/updates.ts';
import { checkCounter } from '../fast/counter.ts';
import { type Call, exactNumber, exceptFor, type Spec } from '../spec.ts';

/** Stores disagree on whether 0.1 + 0.2 is 0.3, so only fractions with exact floating-point sums are accepted. */
const AMOUNT: Shape = {
  expected: 'an exact amount, such as whole cents',
  fits: (value) => exactNumber.fits(value) && Number.isInteger(Number(value) * 2 ** 10),
};

const UPDATES = updateShapes(AMOUNT);

const RETURNS_SUM: CallShape = {
  result: { expected: 'a sum, or [amount, sum]', fits: (result) => exactNumber.fits(returnedSum(result)) },
  repeats: (argument, result) => !Array.isArray(result) || result[0] === argument,
};

const RETURNING_UPDATES: Readonly<Record<string, CallShape>> = {
  ...Object.fromEntries(COUNTER_UPDATES.map((f) => [`${f}-and-get`, { ...UPDATES[f], ...RETURNS_SUM }])),
  'get-and-add': { argument: AMOUNT, ...RETURNS_SUM },
};

/**
 * A sum: `add n`, `increment n` and `decrement n` change it, and `read` returns it. `add-and-get`, `increment-and-get` and
 * `decrement-and-get` also return the new sum, and `get-and-add` returns the old one. A counter that does not exist yet
 * may read as null, which counts as 0.
 */
export const counterSpec: Spec<Integer> = {
  name: 'counter',
  operations: COUNTER_OPERATIONS,
  readOnly: ['read'],
  takesNothing: ['read'],
  returnsNothing: COUNTER_UPDATES,
  minCallsToFail: exceptFor(...COUNTER_UPDATES),
  initial: 0,
  initialStates: {
    expected: exactNumber.expected,
    from: (given) => (exactNumber.fits(given) ? (given as Integer) : undefined),
  },
  shapes: {
    read: { result: { ...exactNumber, fits: (value) => value === null || exactNumber.fits(value) } },
    ...UPDATES,
    ...RETURNING_UPDATES,
  },
  quantities: {
    sum: {
      of: (sum) => sum,
      change: ({ f, argument }) => amountOf(f, argument),
      shown: ({ f, argument, result }) => sumAfter(f, amountOf(f, argument), result),
    },
  },
  fast: checkCounter,
  step(sum: Integer, { f, argument, result, known }: Call): readonly Integer[] {
    if (f === 'read') return (result ?? 0) === sum ? [sum] : [];
    const next = add(sum, amountOf(f, argument));
    if (!known || COUNTER_UPDATES.includes(f)) return [next];
    return returnedSum(result) === (f === 'get-and-add' ? sum : next) ? [next] : [];
  },
};
