import type { Claim } from '../../claims/vocabulary.ts';
import { EVERYDAY_FAULTS } from '../../nemesis/faults/catalogue.ts';

/** DynamoDB's claim, and the faults under which it holds. */
export const CLAIM: Claim = {
  cap: 'AP',
  statement:
    'Reads are answered by any server that a client can reach, and may be of the past; each region goes on writing while the others are cut off, and all agree afterwards: the last writer wins, and concurrent updates are lost. On request, reads and conditions see every write of their own region, and transactions change or read several items at once.',
  guarantees: [
    'available-reads',
    'regional-availability',
    'no-needless-throttling',
    'linearizable-regions',
    'strict-serializability',
    'convergence',
    'replica-agreement',
    'index-agreement',
    'timely-expiry',
    'no-phantom-values',
    'lease-disjointness',
    'minority-refuses',
    'liveness',
    'goodput-recovery',
  ],
  tradeoffs: ['stale-reads', 'lost-updates', 'resurrected-entries', 'session-anomalies'],
  contract: {
    faults: [...EVERYDAY_FAULTS, 'hot-key'],
    clockOffsetMicros: 3_000,
    clockDriftPpm: 80,
    disksLost: 0,
    settleMicros: 0,
  },
  pastContract: [
    {
      name: 'all-disks-lost',
      description: 'All disks of all regions are lost at once.',
      breaks: 'linearizable-regions',
      kind: 'disk-loss',
      amount: 6,
    },
  ],
  /**
   * Maximum time from the last client's last try until every partition has a leader and the replication streams have
   * caught up.
   */
  recoveryMicros: 6_500_000,
};
