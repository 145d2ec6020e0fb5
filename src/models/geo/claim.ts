import type { Claim } from '../../claims/vocabulary.ts';
import { EVERYDAY_FAULTS } from '../../nemesis/faults/catalogue.ts';

const SECOND_MICROS = 1_000_000;

export const CLAIM: Claim = {
  cap: 'AP',
  statement:
    'Every server that a client can reach takes locations, shows who is near and books trips inside its region, however the network is split. Each index soon has the last location of every driver. A region that is cut off refuses trips into others.',
  guarantees: [
    'location-agreement',
    'steady-index',
    'exact-geometry',
    'fresh-locations',
    'total-availability',
    'regional-refusal',
    'goodput-recovery',
    'liveness',
  ],
  tradeoffs: ['missed-drivers'],
  contract: {
    faults: [...EVERYDAY_FAULTS, 'hot-key'],
    clockOffsetMicros: SECOND_MICROS,
    clockDriftPpm: 200,
    disksLost: 0,
    settleMicros: 0,
  },
  pastContract: [
    {
      name: 'all-disks-lost',
      description: 'The disks of all servers are lost at once.',
      breaks: 'location-agreement',
      kind: 'disk-loss',
      amount: 6,
    },
  ],
  recoveryMicros: 6 * SECOND_MICROS,
};
