import type { Claim } from '../../claims/vocabulary.ts';
import { EVERYDAY_FAULTS } from '../../nemesis/faults/catalogue.ts';

const SECOND_MICROS = 1_000_000;

export const CLAIM: Claim = {
  cap: 'AP',
  statement:
    'Every node that a client can reach takes reports of drivers and shows who is near, however the network is split; soon after the faults end there is one ring again. Whatever the ring believes, a driver is never given to two riders: trips need a majority of their store.',
  guarantees: [
    'no-double-dispatch',
    'no-lost-trip',
    'no-idle-driver',
    'ring-agreement',
    'detector-accuracy',
    'total-availability',
    'minority-refuses',
    'liveness',
  ],
  tradeoffs: [
    'missed-drivers',
    'false-deaths',
    'false-death-rate',
    'detection-time',
    'match-latency',
    'matches-over-100-ms',
    'matches-over-1000-ms',
  ],
  contract: {
    faults: [...EVERYDAY_FAULTS, 'hot-key', 'membership-change'],
    clockOffsetMicros: SECOND_MICROS,
    clockDriftPpm: 80,
    disksLost: 0,
    settleMicros: 0,
  },
  pastContract: [
    {
      name: 'store-disks-lost',
      description: 'All three disks of the trip store are lost at once.',
      breaks: 'no-lost-trip',
      kind: 'disk-loss',
      amount: 3,
    },
    {
      name: 'clock-set-back',
      description: 'The clock of a node is set back by two minutes, and the node pauses until it is suspected.',
      breaks: 'ring-agreement',
      kind: 'clock-jump',
      amount: -120 * SECOND_MICROS,
      pauseMicros: 3 * SECOND_MICROS,
    },
  ],
  /**
   * Maximum time from the heal until there is a single ring: suspicions expire, and the healer has made contact twice.
   */
  recoveryMicros: 20 * SECOND_MICROS,
};
