import type { Claim } from '../../claims/vocabulary.ts';
import { EVERYDAY_FAULTS } from '../../nemesis/faults/catalogue.ts';

export const CLAIM: Claim = {
  cap: 'AP',
  statement:
    'Every server that a client can reach takes tweets and shows timelines, however the network is split. Soon after the faults end, each timeline has the newest tweets of everybody whom its user follows, and no others.',
  guarantees: [
    'time-ordered-ids',
    'complete-timelines',
    'fresh-timelines',
    'orderly-timelines',
    'read-your-tweets',
    'no-reappearing-tweet',
    'goodput-recovery',
    'total-availability',
    'liveness',
  ],
  tradeoffs: ['stale-timelines', 'resurrected-tweets'],
  contract: {
    faults: [...EVERYDAY_FAULTS, 'hot-key'],
    clockOffsetMicros: 400_000,
    clockDriftPpm: 200,
    disksLost: 0,
    settleMicros: 0,
  },
  pastContract: [
    {
      name: 'all-disks-lost',
      description: 'The disks of all servers are lost at once.',
      breaks: 'complete-timelines',
      kind: 'disk-loss',
      amount: 5,
    },
  ],
  recoveryMicros: 6_000_000,
};
