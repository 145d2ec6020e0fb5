import { type Claim, goodputRecovery, LIVENESS, TOTAL_AVAILABILITY } from 'capcheck/checkers';
import { missedDrivers } from 'capcheck/parts';
import { EVERYDAY_FAULTS } from 'capcheck/simulation';
import { exactGeometry } from './checks/exact-geometry.ts';
import { freshLocations } from './checks/fresh-locations.ts';
import { LOCATION_AGREEMENT } from './checks/location-agreement.ts';
import { REGIONAL_REFUSAL } from './checks/regional-refusal.ts';
import { STEADY_INDEX } from './checks/steady-index.ts';
import { VOCABULARY } from './operations.ts';
import { OBJECTIVE } from './server.ts';

const SECOND_MICROS = 1_000_000;

export const CLAIM: Claim = {
  cap: 'AP',
  statement:
    'Any server that a client can reach accepts locations, finds nearby drivers and books trips within its ' +
    "region, under any partition. Every index soon has each driver's latest location. A region that is cut off " +
    'refuses trips into other regions.',
  ...VOCABULARY,
  guarantees: [
    LOCATION_AGREEMENT,
    STEADY_INDEX,
    exactGeometry({ toleranceMeters: 1 }),
    freshLocations({ staleMicros: OBJECTIVE.staleMicros, repeatMicros: OBJECTIVE.repeatMicros }),
    TOTAL_AVAILABILITY,
    REGIONAL_REFUSAL,
    goodputRecovery(OBJECTIVE),
    LIVENESS,
  ],
  tradeoffs: [missedDrivers({ report: 'locate', lookup: 'nearby' })],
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
