import { type Call, needsSecondCall, type Spec } from '../spec.ts';

/** A lock without owners: `acquire` while it is free, `release` while it is held. */
export const mutex: Spec<boolean> = {
  name: 'mutex',
  operations: ['acquire', 'release'],
  takesNothing: ['acquire', 'release'],
  returnsNothing: ['acquire', 'release'],
  minCallsToFail: needsSecondCall('acquire'),
  initial: false,
  initialStates: {
    expected: 'true (held) or false (free)',
    from: (given) => (typeof given === 'boolean' ? given : undefined),
  },
  describeState: (isHeld) => (isHeld ? 'held' : 'free'),
  step: (isHeld: boolean, { f }: Call) => (isHeld === (f === 'release') ? [!isHeld] : []),
};
