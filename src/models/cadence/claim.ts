import type { Claim } from '../../claims/vocabulary.ts';
import { EVERYDAY_FAULTS } from '../../nemesis/faults/catalogue.ts';

const SECOND_MICROS = 1_000_000;

export const CLAIM: Claim = {
  cap: 'CP',
  statement:
    'A workflow has one history, which only grows, whatever crashes: each step is in it once, no accepted signal and no timer is lost. What an activity does outside may happen more than once, unless it carries a token. Without a majority of the store nothing goes on. Idle hosts may take 90 minutes to replace a dead one, whose timers wait that long.',
  guarantees: [
    'single-history',
    'signal-delivery',
    'punctual-timers',
    'workflow-progress',
    'exactly-once-payment',
    'deterministic-replay',
    'lease-disjointness',
    'minority-refuses',
    'liveness',
  ],
  tradeoffs: [],
  contract: {
    faults: EVERYDAY_FAULTS,
    clockOffsetMicros: 3_000,
    clockDriftPpm: 80,
    disksLost: 0,
    settleMicros: 0,
  },
  pastContract: [
    {
      name: 'store-disks-lost',
      description: 'All three disks of the store are lost at once.',
      breaks: 'single-history',
      kind: 'disk-loss',
      amount: 3,
    },
  ],
  /**
   * Maximum time from the last client's last try until the store has a leader, all shards have owners, and workers poll
   * them.
   */
  recoveryMicros: 8 * SECOND_MICROS,
};
