import { type Call, needsSecondCall, type Spec } from '../spec.ts';

/**
 * A semaphore: `acquire` takes a permit if one is available, `release` returns one. The state is the number of
 * available permits, initially one.
 */
export const semaphore: Spec<number> = {
  name: 'semaphore',
  operations: ['acquire', 'release'],
  takesNothing: ['acquire', 'release'],
  returnsNothing: ['acquire', 'release'],
  minCallsToFail: needsSecondCall('acquire', 'release'),
  initial: 1,
  initialStates: {
    expected: 'the number of permits (a non-negative integer)',
    from: (given) => (Number.isSafeInteger(given) && Number(given) >= 0 ? Number(given) : undefined),
  },
  step: (permits: number, { f }: Call) => (f === 'release' ? [permits + 1] : permits > 0 ? [permits - 1] : []),
};
