import type { Claim } from '../../claims/vocabulary.ts';
import { EVERYDAY_FAULTS } from '../../nemesis/faults/catalogue.ts';

const SECOND_MICROS = 1_000_000;

export const CLAIM: Claim = {
  cap: 'CP',
  statement:
    'A cell is written once and never changes, and no acknowledged cell is lost. While a shard’s leader is away, its writes are accepted elsewhere and not readable yet: of two acknowledged writers of one cell one may lose then. A minority is not refused: leaders are not elected, so one that is cut off from its followers goes on.',
  guarantees: [
    'immutable-cells',
    'linearizable-cells',
    'no-lost-cell',
    'consistent-prefix',
    'trigger-delivery',
    'index-agreement',
    'convergence',
    'drained-queues',
    'liveness',
  ],
  tradeoffs: ['overruled-writes'],
  contract: {
    faults: [...EVERYDAY_FAULTS, 'hung-disk', 'disk-loss', 'clock-freeze', 'clock-strobe'],
    clockOffsetMicros: 60 * SECOND_MICROS,
    clockDriftPpm: 50_000,
    disksLost: 1,
    settleMicros: 2 * SECOND_MICROS,
  },
  pastContract: [
    {
      name: 'all-disks-lost',
      description: 'The disks of all storage servers are lost at once.',
      breaks: 'no-lost-cell',
      kind: 'disk-loss',
      amount: 9,
    },
  ],
  /**
   * Maximum time from the last client's last try until buffers are empty, the index is complete, and followers have
   * caught up.
   */
  recoveryMicros: 6 * SECOND_MICROS,
};
