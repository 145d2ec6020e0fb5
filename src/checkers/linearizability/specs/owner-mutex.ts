import { sameValue } from '../../../history/canonical.ts';
import { checkOwnerMutex } from '../fast/owner-mutex.ts';
import { type Call, needsSecondCall, type Spec } from '../spec.ts';

/**
 * A non-reentrant lock with owners: `acquire owner` while it is free, `release owner` while that owner holds it. A call
 * without an owner belongs to its process. The state is the owner, or `null`.
 */
export const ownerMutex: Spec = {
  name: 'owner-mutex',
  operations: ['acquire', 'release'],
  returnsNothing: ['acquire', 'release'],
  minCallsToFail: needsSecondCall('acquire'),
  initial: null,
  byProcess: true,
  values: {
    fromAnyState: false,
    initialValues: (owner) => (owner === null ? [] : [owner]),
    of: ({ argument }: Call) => [argument],
    without: () => undefined,
  },
  fast: checkOwnerMutex,
  step(owner: unknown, { f, argument }: Call): readonly unknown[] {
    if (f === 'acquire') return owner === null ? [argument] : [];
    return owner !== null && sameValue(owner, argument) ? [null] : [];
  },
};
