import { add, type Integer } from '../../core/operations/integer.ts';
import { checkCounter } from '../fast/counter.ts';
import { type Call, exactNumber, exceptFor, type Spec } from '../spec.ts';

/** A sum: `add n` adds, `read` returns it. A counter that does not exist yet may read as null, which counts as 0. */
export const counter: Spec<Integer> = {
  name: 'counter',
  operations: ['read', 'add'],
  readOnly: ['read'],
  takesNothing: ['read'],
  returnsNothing: ['add'],
  minCallsToFail: exceptFor('add'),
  initial: 0,
  initialStates: {
    expected: exactNumber.expected,
    from: (given) => (exactNumber.fits(given) ? (given as Integer) : undefined),
  },
  shapes: {
    read: { result: { ...exactNumber, fits: (value) => value === null || exactNumber.fits(value) } },
    add: { argument: exactNumber },
  },
  fast: checkCounter,
  step(sum: Integer, { f, argument, result }: Call): readonly Integer[] {
    if (f === 'add') return [add(sum, argument as Integer)];
    return (result ?? 0) === sum ? [sum] : [];
  },
};
