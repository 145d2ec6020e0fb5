import { type Claim, LIVENESS, TOTAL_AVAILABILITY } from 'capcheck/unstable/checkers';
import { missedDrivers } from 'capcheck/unstable/parts';
import { EVERYDAY_FAULTS } from 'capcheck/unstable/simulation';
import { currentDrivers } from './checks/current-drivers.ts';
import { detectorAccuracy } from './checks/detector-accuracy.ts';
import { detectorCompleteness } from './checks/detector-completeness.ts';
import { DETECTION_TIME, FALSE_DEATH_RATE, FALSE_DEATHS } from './checks/detector-quality.ts';
import { MATCH_LATENCY, SLOW_MATCHES } from './checks/match-latency.ts';
import { NO_DOUBLE_DISPATCH } from './checks/no-double-dispatch.ts';
import { NO_IDLE_DRIVER } from './checks/no-idle-driver.ts';
import { NO_LOST_TRIP } from './checks/no-lost-trip.ts';
import { RING_AGREEMENT } from './checks/ring-agreement.ts';
import { TRIP_LIFE_CYCLE } from './checks/trip-life-cycle.ts';
import { VOCABULARY } from './operations.ts';

export const CLAIM: Claim = {
  cap: 'AP',
  capOnlyFor: 'locations and searches',
  scope: 'AP for locations and searches, within and across regions. Trips are CP.',
  doesNotApply: {
    'external-consistency': 'no transactions',
    'exactly-once-charging': 'no payments',
    'exactly-once': 'no messages',
  },
  statement:
    'Any node that a client can reach accepts driver locations and finds nearby drivers, under any partition. ' +
    'Soon after the faults end, the nodes form one ring again. Regardless of ring membership, a driver is ' +
    'never assigned to two riders: trips require a majority of the trip store.',
  ...VOCABULARY,
  guarantees: [
    NO_DOUBLE_DISPATCH,
    NO_LOST_TRIP,
    TRIP_LIFE_CYCLE,
    NO_IDLE_DRIVER,
    currentDrivers({ marginMicros: 2_000_000 }),
    RING_AGREEMENT,
    detectorAccuracy({ toleratedMicros: 800_000, lookBackTolerances: 8 }),
    detectorCompleteness({ noticeMicros: 2_500_000, marginMicros: 100_000 }),
    TOTAL_AVAILABILITY,
    LIVENESS,
  ],
  failoverMicros: 3_000_000,
  limitations: ['slow-leader'],
  tradeoffs: [
    missedDrivers({ report: 'locate', lookup: 'nearby' }),
    FALSE_DEATHS,
    FALSE_DEATH_RATE,
    DETECTION_TIME,
    MATCH_LATENCY,
    ...SLOW_MATCHES,
  ],
  faultModel: {
    faults: [...EVERYDAY_FAULTS, 'hot-key', 'membership-change'],
    clockOffsetMicros: 1_000_000,
    clockDriftPpm: 80,
    disksLost: 0,
    settleMicros: 0,
    hasPermanentFaults: true,
  },
  outsideFaultModel: [
    {
      name: 'store-disks-lost',
      description: 'All three disks of the trip store are lost at once.',
      breaks: 'no-lost-trip',
      kind: 'disk-loss',
      amount: 3,
    },
    {
      name: 'clock-set-back',
      description: "A node's clock is set back by two minutes, and the node pauses until it is suspected.",
      breaks: 'ring-agreement',
      kind: 'clock-jump',
      amount: -120_000_000,
      pauseMicros: 3_000_000,
    },
  ],
  /**
   * The maximum time for the nodes to form a single ring after faults end. It allows for suspicions to expire, and for
   * the partition healer to make contact twice.
   */
  recoveryMicros: 20_000_000,
};
