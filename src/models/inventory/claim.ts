import { type Claim, idempotentReplies, LEASE_DISJOINTNESS, LIVENESS } from 'capcheck/unstable/checkers';
import { CLOCK_START_MICROS, EVERYDAY_FAULTS } from 'capcheck/unstable/simulation';
import { LINEARIZABLE_STOCK } from './checks/linearizable-stock.ts';
import { NO_LOST_RESERVATION } from './checks/no-lost-reservation.ts';
import { NO_OVERSELL } from './checks/no-oversell.ts';
import { nothingStranded } from './checks/nothing-stranded.ts';
import { reservationLifeCycle } from './checks/reservation-life-cycle.ts';
import { STOCK_CONSERVATION } from './checks/stock-conservation.ts';
import { truthfulReplies } from './checks/truthful-replies.ts';
import { VOCABULARY } from './operations.ts';

/** The error of the store's clocks that the claim allows for. */
const clockErrorMicros = 25_000;

/** The inventory's claim, and the faults under which it holds. */
export const CLAIM: Claim = {
  cap: 'CP',
  scope: 'Reservations and sales, across all servers. A leader that is cut off answers reads until its lease expires.',
  doesNotApply: {
    'external-consistency': 'no transactions',
    'exactly-once-charging': 'no payments',
    'exactly-once': 'no messages',
    convergence: 'all copies follow one primary',
  },
  statement:
    'Reserved and sold units never exceed the stock. A reservation is held until it expires, and its units are ' +
    'then returned exactly once. A request gets the same answer however often it is retried. When in doubt, ' +
    'shops refuse.',
  ...VOCABULARY,
  guarantees: [
    NO_OVERSELL,
    STOCK_CONSERVATION,
    LINEARIZABLE_STOCK,
    reservationLifeCycle({ clockErrorMicros }),
    NO_LOST_RESERVATION,
    idempotentReplies({
      f: ['reserve', 'confirm', 'cancel'],
      key: ({ request }: { request: string }, { f }) => [f, request],
      finalErrors: ['sold out', 'cancelled before it arrived', 'no such reservation', 'reservation timed out'],
    }),
    truthfulReplies({ clockErrorMicros, clockStartMicros: CLOCK_START_MICROS }),
    nothingStranded({ returnMicros: 2_000_000, clockErrorMicros }),
    LEASE_DISJOINTNESS,
    LIVENESS,
  ],
  failoverMicros: 3_000_000,
  limitations: ['slow-leader'],
  tradeoffs: [],
  faultModel: {
    faults: EVERYDAY_FAULTS,
    clockOffsetMicros: 12_000,
    clockDriftPpm: 80,
    accumulatedDriftMicros: 10_000,
    disksLost: 0,
    settleMicros: 0,
    hasPermanentFaults: true,
  },
  outsideFaultModel: [
    {
      name: 'store-disks-lost',
      description: 'All three disks of the store are lost at once.',
      breaks: 'no-lost-reservation',
      kind: 'disk-loss',
      amount: 3,
    },
  ],
  /**
   * The maximum time from the last client retry until locks and leaders are stable and expired reservations have
   * returned their units.
   */
  recoveryMicros: 6_000_000,
};
