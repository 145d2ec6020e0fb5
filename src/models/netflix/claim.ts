import {
  type Claim,
  DEGRADED_ANSWERS,
  goodputRecovery,
  LIVENESS,
  timelyEvacuation,
  TOTAL_AVAILABILITY,
} from 'capcheck/checkers';
import { EVERYDAY_FAULTS } from 'capcheck/simulation';
import { boundedRetries } from './checks/bounded-retries.ts';
import { BREAKER_CONTRACT } from './checks/breaker-contract.ts';
import { EXACTLY_ONCE_VIEWS } from './checks/exactly-once-views.ts';
import { LOCAL_QUORUM } from './checks/local-quorum.ts';
import { STALE_HOME_PAGES } from './checks/stale-home-pages.ts';
import { OBJECTIVE, RETRY_PERCENT, RETRY_RESERVE } from './config.ts';
import { VOCABULARY } from './operations.ts';

/** Netflix's claim, and the faults under which it holds. */
export const CLAIM: Claim = {
  cap: 'AP',
  statement:
    'A client that can reach a gateway in any region can browse and play, whatever else is down. Every view is ' +
    'recorded exactly once in its profile, in every region.',
  ...VOCABULARY,
  guarantees: [
    TOTAL_AVAILABILITY,
    EXACTLY_ONCE_VIEWS,
    LOCAL_QUORUM,
    timelyEvacuation({ withinMicros: OBJECTIVE.evacuationMicros }),
    goodputRecovery(OBJECTIVE),
    BREAKER_CONTRACT,
    boundedRetries({ retryPercent: RETRY_PERCENT, retryReserve: RETRY_RESERVE }),
    LIVENESS,
  ],
  tradeoffs: [STALE_HOME_PAGES, DEGRADED_ANSWERS],
  contract: {
    faults: [...EVERYDAY_FAULTS, 'hot-key'],
    clockOffsetMicros: 1_000_000,
    clockDriftPpm: 200,
    disksLost: 0,
    settleMicros: 0,
  },
  pastContract: [
    {
      name: 'all-disks-lost',
      description: 'The disks of all servers are lost at once.',
      breaks: 'exactly-once-views',
      kind: 'disk-loss',
      amount: 10,
    },
  ],
  /** Time until every consumer has all events and all circuit breakers are closed. */
  recoveryMicros: 6_000_000,
};
