import {
  type Claim,
  drainedQueues,
  idempotentReplies,
  LEASE_DISJOINTNESS,
  linearizableRegisters,
  LIVENESS,
  noLostCommit,
  strictSerializability,
} from 'capcheck/unstable/checkers';
import { EVERYDAY_FAULTS } from 'capcheck/unstable/simulation';
import { EVENT_DELIVERY } from './checks/event-delivery.ts';
import { EXACTLY_ONCE_CHARGE, EXACTLY_ONCE_REFUND } from './checks/exactly-once-payments.ts';
import { holdLifeCycle } from './checks/hold-life-cycle.ts';
import { LEDGER_AGREEMENT } from './checks/ledger-agreement.ts';
import { NO_OVER_CAPTURE } from './checks/no-over-capture.ts';
import { NO_OVER_REFUND } from './checks/no-over-refund.ts';
import { paymentRules } from './checks/payment-rules.ts';
import { DECLINED, PAYMENTS, type Terms } from './checks/payments.ts';
import { rateLimits } from './checks/rate-limits.ts';
import { VOCABULARY } from './operations.ts';

export const TERMS: Terms = {
  feePercent: 3,
  holdMicros: 12 * 3_600_000_000,
  prepaidHoldMicros: 3_000_000,
  releaseMicros: 3_600_000_000,
  reversalMicros: 1_200_000,
  clockErrorMicros: 20_000,
};

export const CLAIM: Claim = {
  cap: 'CP',
  scope: 'Payments, settings and the ledger, within one region.',
  doesNotApply: { convergence: 'all copies follow one primary' },
  statement:
    'Requests with the same idempotency key get the same response, and money moves exactly once, despite ' +
    'retries and crashes. Captures never exceed the authorized amount, and refunds never exceed the captured ' +
    'amount. Requests are rejected when the database has no majority.',
  ...VOCABULARY,
  guarantees: [
    EXACTLY_ONCE_CHARGE,
    EXACTLY_ONCE_REFUND,
    NO_OVER_REFUND,
    NO_OVER_CAPTURE,
    holdLifeCycle(TERMS),
    paymentRules(TERMS),
    idempotentReplies({ f: PAYMENTS, key: 'key', finalErrors: [DECLINED] }),
    LEDGER_AGREEMENT,
    EVENT_DELIVERY,
    rateLimits({ readsPercent: 80, clockErrorMicros: TERMS.clockErrorMicros }),
    strictSerializability({ txn: 'txn' }),
    linearizableRegisters({
      read: 'read',
      write: 'write',
      ignore: ['charge', 'authorize', 'capture', 'void', 'refund', 'balances', 'journal', 'txn'],
    }),
    noLostCommit({ txn: 'txn', read: 'read', write: 'write' }),
    LEASE_DISJOINTNESS,
    drainedQueues({ observation: 'backlog' }),
    LIVENESS,
  ],
  failoverMicros: 3_000_000,
  limitations: ['slow-leader'],
  tradeoffs: [],
  faultModel: {
    faults: [...EVERYDAY_FAULTS, 'slow-dependency'],
    clockOffsetMicros: 3_000,
    clockDriftPpm: 80,
    accumulatedDriftMicros: 7_000,
    disksLost: 0,
    settleMicros: 0,
    hasPermanentFaults: true,
  },
  outsideFaultModel: [
    {
      name: 'database-disks-lost',
      description: 'All three disks of the database are lost at once.',
      breaks: 'ledger-agreement',
      kind: 'disk-loss',
      amount: 3,
    },
  ],
  /**
   * The maximum time from the last client retry until all queues are empty. It allows for key leases to expire, stalled
   * payments to be completed, and back-offs to end.
   */
  recoveryMicros: 12_000_000,
};
