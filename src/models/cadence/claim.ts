import { type Claim, LEASE_DISJOINTNESS, LIVENESS, minorityRefuses } from 'capcheck/checkers';
import { EVERYDAY_FAULTS } from 'capcheck/simulation';
import { DETERMINISTIC_REPLAY } from './checks/deterministic-replay.ts';
import { EXACTLY_ONCE_PAYMENT } from './checks/exactly-once-payment.ts';
import { punctualTimers } from './checks/punctual-timers.ts';
import { SIGNAL_DELIVERY } from './checks/signal-delivery.ts';
import { SINGLE_HISTORY } from './checks/single-history.ts';
import { workflowProgress } from './checks/workflow-progress.ts';
import { VOCABULARY } from './operations.ts';

const SECOND_MICROS = 1_000_000;

export const CLAIM: Claim = {
  cap: 'CP',
  statement:
    'A workflow has a single, append-only history that survives any crash: each step appears once, and no ' +
    "accepted signal or timer is lost. An activity's side effects may be repeated unless it uses an " +
    'idempotency token. Nothing makes progress without a majority of the store. Idle hosts may take 90 minutes ' +
    'to replace a dead host, which delays its timers by as much.',
  ...VOCABULARY,
  guarantees: [
    SINGLE_HISTORY,
    SIGNAL_DELIVERY,
    punctualTimers({ graceMicros: 60 * SECOND_MICROS }),
    workflowProgress({ graceMicros: 60 * SECOND_MICROS }),
    EXACTLY_ONCE_PAYMENT,
    DETERMINISTIC_REPLAY,
    LEASE_DISJOINTNESS,
    minorityRefuses({ leaseMargin: 1.5 }),
    LIVENESS,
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
