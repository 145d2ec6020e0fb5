import type { Claim } from '../../claims/vocabulary.ts';
import { faultsOf } from '../../nemesis/faults/catalogue.ts';

/** Spanner's claim, and the faults under which it holds. */
export const SPANNER_CLAIM: Claim = {
  cap: 'CP',
  statement:
    'Transactions are externally consistent: if one commits before another starts, its timestamp is lower, and every read sees exactly the commits below its own timestamp. In a partition the minority refuses rather than being wrong.',
  guarantees: [
    'external-consistency',
    'strict-serializability',
    'linearizable-registers',
    'constant-total',
    'repeatable-snapshots',
    'no-lost-commit',
    'two-phase-commit',
    'lease-disjointness',
    'minority-refuses',
    'liveness',
  ],
  tradeoffs: [],
  contract: {
    faults: [
      'partition',
      'crash',
      'power-loss',
      'mid-write-power-loss',
      'pause',
      'clock-offset',
      'clock-drift',
      'leap-second',
      ...faultsOf('message', 'link', 'load', 'process', 'disk-delay'),
      'clock-rates',
      'slow-dependency',
      'hot-key',
    ],
    clockOffsetMicros: 400,
    clockDriftPpm: 1800,
    disksLost: 0,
    settleMicros: 0,
  },
  pastContract: [
    {
      name: 'clock-beyond-uncertainty',
      description: 'Clocks of servers jump by up to 300 ms, far more than the error that TrueTime reports.',
      breaks: 'external-consistency',
      kind: 'clock-jump',
      amount: 300_000,
    },
    {
      name: 'majority-disk-loss',
      description: 'A majority of the disks is lost at once.',
      breaks: 'no-lost-commit',
      kind: 'disk-loss',
      amount: 3,
    },
    {
      name: 'time-masters-lie',
      description: 'The clocks of all time masters are up to 900 ms wrong, and they report no error.',
      breaks: 'external-consistency',
      kind: 'clock-offset',
      amount: 900_000,
    },
    {
      name: 'uncertainty-lied-about',
      description: 'Servers report that they know the time exactly, although their clocks are as inaccurate as before.',
      breaks: 'external-consistency',
      kind: 'clock-uncertainty',
      amount: 1_000_000,
    },
    {
      name: 'majority-rolled-back',
      description: 'A majority of the disks is restored from an older image.',
      breaks: 'no-lost-commit',
      kind: 'snapshot-rollback',
      amount: 3,
    },
    {
      name: 'lying-disks',
      description: 'Disks acknowledge syncs without doing them, and then all servers lose power.',
      breaks: 'no-lost-commit',
      kind: 'lying-fsync',
      amount: 5,
    },
    {
      name: 'majority-rotten',
      description: 'A record is damaged on the disks of a majority, and everything after it is lost.',
      breaks: 'no-lost-commit',
      kind: 'bit-rot',
      amount: 3,
    },
  ],
  recoveryMicros: 5_000_000,
};
