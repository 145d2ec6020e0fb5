import {
  AVAILABLE_READS,
  type Claim,
  convergedValues,
  LIVENESS,
  noPhantomValues,
  sessionAnomalies,
} from 'capcheck/unstable/checkers';
import { lostUpdates, resurrectedEntries } from 'capcheck/unstable/parts';
import { EVERYDAY_FAULTS } from 'capcheck/unstable/simulation';
import { COHERENT_ZONES } from './checks/coherent-zones.ts';
import { entryLimits } from './checks/entry-limits.ts';
import { noNeedlessMiss } from './checks/no-needless-miss.ts';
import { SILENT_SHADOW } from './checks/silent-shadow.ts';
import { CACHE_OPERATIONS, STALE_HITS, staleWithinLifetime } from './checks/stale-entries.ts';
import { VOCABULARY } from './operations.ts';

/** The cache's claim, and the faults under which it holds. */
export const CLAIM: Claim = {
  cap: 'AP',
  capOnlyFor: 'reads',
  scope: 'Reads, within and across regions. A write fails if it reaches too few copies.',
  doesNotApply: {
    'external-consistency': 'no transactions',
    'exactly-once-charging': 'no payments',
    'exactly-once': 'no messages',
  },
  statement:
    'Reads are answered as long as one server is reachable. A replaced or deleted value may be served for at ' +
    'most the lifetime of an entry, and soon after the faults end no two zones have different values. Entries ' +
    'may be missing, but not because a single zone failed. This model is stronger than the real EVCache: it ' +
    'adds versions, tombstones and a journal, which the variant as-shipped removes.',
  caveats: ['this model is stronger than the real EVCache; the variant as-shipped behaves like the real one'],
  ...VOCABULARY,
  guarantees: [
    AVAILABLE_READS,
    staleWithinLifetime({ marginMicros: 500_000 }),
    entryLimits({ marginMicros: 100_000 }),
    COHERENT_ZONES,
    convergedValues({
      conflicts: 'cache',
      operations: CACHE_OPERATIONS,
      clockErrorMicros: 100_000,
      timestamps: 'client',
    }),
    noNeedlessMiss({ clockErrorMicros: 100_000, aftermathMicros: 1_000_000 }),
    SILENT_SHADOW,
    noPhantomValues(CACHE_OPERATIONS),
    LIVENESS,
  ],
  tradeoffs: [
    STALE_HITS,
    lostUpdates(CACHE_OPERATIONS),
    resurrectedEntries(CACHE_OPERATIONS),
    sessionAnomalies(CACHE_OPERATIONS),
  ],
  faultModel: {
    faults: [...EVERYDAY_FAULTS, 'hot-key'],
    clockOffsetMicros: 3_000,
    clockDriftPpm: 80,
    accumulatedDriftMicros: 20_000,
    disksLost: 0,
    settleMicros: 0,
    hasPermanentFaults: true,
  },
  outsideFaultModel: [
    {
      name: 'clocks-of-writers',
      description: 'The clocks of servers and clients jump by up to five seconds.',
      breaks: 'bounded-staleness',
      kind: 'clock-jump',
      amount: 5_000_000,
    },
  ],
  /** Maximum time from the heal until every zone of every region has received the entries that it missed. */
  recoveryMicros: 6_000_000,
};
