import type { Claim } from '../../claims/vocabulary.ts';
import { EVERYDAY_FAULTS } from '../../nemesis/faults/catalogue.ts';

/** Netflix's claim, and the faults under which it holds. */
export const CLAIM: Claim = {
  cap: 'AP',
  statement:
    'Whoever reaches a gateway of any region can browse and play, whatever else is down. What was watched counts once in its profile, in every region.',
  guarantees: [
    'total-availability',
    'exactly-once-views',
    'local-quorum',
    'timely-evacuation',
    'goodput-recovery',
    'breaker-contract',
    'bounded-retries',
    'liveness',
  ],
  tradeoffs: ['stale-reads', 'degraded-answers'],
  contract: {
    faults: [...EVERYDAY_FAULTS, 'hot-key'],
    clockOffsetMicros: 1_000_000,
    clockDriftPpm: 200,
    disksLost: 0,
    settleMicros: 0,
  },
  pastContract: [
    {
      name: 'all-disks-lost',
      description: 'The disks of all servers are lost at once.',
      breaks: 'exactly-once-views',
      kind: 'disk-loss',
      amount: 10,
    },
  ],
  /** Time until every consumer has all events and all circuit breakers are closed. */
  recoveryMicros: 6_000_000,
};
