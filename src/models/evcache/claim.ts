import type { Claim } from '../../claims/vocabulary.ts';
import { EVERYDAY_FAULTS } from '../../nemesis/faults/catalogue.ts';

/** The cache's claim, and the faults under which it holds. */
export const CLAIM: Claim = {
  cap: 'AP',
  statement:
    'Reads are answered as long as one server is in reach. What was replaced or deleted may be served for as long as an entry lives, and no longer; soon after the faults end no two zones have different values. Entries may be missing, but not because a single zone has failed.',
  guarantees: [
    'available-reads',
    'bounded-staleness',
    'coherent-zones',
    'no-needless-miss',
    'silent-shadow',
    'no-phantom-values',
    'liveness',
  ],
  tradeoffs: ['stale-hits', 'lost-updates', 'resurrected-entries', 'session-anomalies'],
  contract: {
    faults: [...EVERYDAY_FAULTS, 'hot-key'],
    clockOffsetMicros: 3_000,
    clockDriftPpm: 80,
    disksLost: 0,
    settleMicros: 0,
  },
  pastContract: [
    {
      name: 'clocks-of-writers',
      description: 'clocks of servers and clients jump by up to five seconds',
      breaks: 'bounded-staleness',
      kind: 'clock-jump',
      amount: 5_000_000,
    },
  ],
  /** Maximum time from the heal until every zone of every region has received the entries that it missed. */
  recoveryMicros: 6_000_000,
};
