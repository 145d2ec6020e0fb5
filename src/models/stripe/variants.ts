import { FencedLease, OutboxRelay } from 'capcheck/unstable/parts';
import type { Task, VariantDefinition } from 'capcheck/unstable/simulation';
import { isFinal, Sdk, type SdkResult } from './clients/client.ts';
import { BROKER, type Config, HOUR_MICROS, SDK_TRY_MICROS, TOKEN_MICROS } from './servers/config.ts';
import { DatabaseServer } from './servers/database-server.ts';
import {
  type AttemptArgument,
  type Claim,
  type ClaimArgument,
  type KeyRow,
  KEYS,
  Keys,
  type Reconciliation,
  type Sweep,
} from './servers/keys.ts';
import { ACCOUNTS, Ledger, type Posting } from './servers/ledger.ts';
import type {
  AmountOrder,
  ApiRequest,
  ChargeEvent,
  ChargeOrder,
  MoveMoneyReply,
  Statement,
} from './servers/messages.ts';
import { PaymentFlow } from './servers/payment-flow.ts';
import { type ChargeRow, type FollowUp, Payments } from './servers/payments.ts';
import type { Transact } from './servers/procedures.ts';
import type { Transaction, TransactionManager, TransactionResult } from './servers/transactions.ts';
import { EventForwarder, MerchantEndpoint } from './servers/webhooks.ts';

/**
 * A stored procedure that exists only in a variant. The cast borrows the argument and result types of
 * `record-reversal`.
 */
const FORGET_KEY = 'forget-key' as 'record-reversal';

type Outcome = TransactionResult<unknown>;

export const VARIANTS: readonly VariantDefinition<Config>[] = [
  {
    name: 'check-then-set-key',
    bug: 'An idempotency key is looked up in one transaction and claimed in another.',
    anomaly: 'double charge: two concurrent requests both find the key unused',
    guarantee: 'exactly-once-charge',
    preset: 'none',
    overrides: [
      class extends DatabaseServer {
        protected override *execute(
          manager: TransactionManager,
          message: Transact,
          client: string,
          now: number,
        ): Task<Outcome> {
          const claim = message.argument as ClaimArgument;
          if (message.procedure !== 'claim-key' || claim.isCompleting)
            return yield* super.execute(manager, message, client, now);
          const keys = (tx: Transaction): Keys => new Keys({ tx, now, config: this.config });
          const found = yield* manager.run('look-up-key', 'read committed', client, (tx) => keys(tx).lookUp(claim));
          if (found.status === 'committed' && found.result.status === 'absent')
            return yield* manager.run('claim-key', 'read committed', client, (tx) => keys(tx).open(claim));
          return yield* super.execute(manager, message, client, now);
        }
      },
    ],
  },
  {
    name: 'key-deleted-on-error',
    bug: 'When the card network times out, the key is deleted so that the client can retry.',
    anomaly: 'double charge: the capture that timed out had succeeded',
    guarantee: 'exactly-once-charge',
    preset: 'retry-storm',
    overrides: [
      class extends PaymentFlow {
        protected override *moveMoney(row: KeyRow, isReversible: boolean): Task<MoveMoneyReply | undefined> {
          const reply = yield* super.moveMoney(row, isReversible);
          if (reply === undefined ? !isReversible : reply.status === 'expired')
            yield* this.database.transact(FORGET_KEY, { key: row.key, attempt: row.attempt });
          return reply;
        }
      },
      class extends DatabaseServer {
        protected override *execute(
          manager: TransactionManager,
          message: Transact,
          client: string,
          now: number,
        ): Task<Outcome> {
          if (message.procedure !== FORGET_KEY) return yield* super.execute(manager, message, client, now);
          const { key, attempt } = message.argument as AttemptArgument;
          return yield* manager.run(FORGET_KEY, 'read committed', client, function* (tx) {
            if ((yield* tx.lock<KeyRow>(KEYS, key))?.attempt === attempt) yield* tx.put(KEYS, key, null);
            return true;
          });
        }
      },
    ],
  },
  {
    name: 'no-recovery-points',
    bug: 'Each attempt calls the card network with a new token, instead of one saved before the first attempt.',
    anomaly: 'double charge: an attempt after a crash or a timeout captures again',
    guarantee: 'exactly-once-charge',
    preset: 'flapping',
    overrides: [
      class extends PaymentFlow {
        protected override moveMoney(row: KeyRow, isReversible: boolean): Task<MoveMoneyReply | undefined> {
          return super.moveMoney({ ...row, token: `token of ${row.attempt}` }, isReversible);
        }
      },
    ],
  },
  {
    name: 'short-retention',
    bug: 'Idempotency keys are deleted after 6 hours, but clients retry for up to 23 hours.',
    anomaly: 'double charge: a late retry finds its key unused',
    guarantee: 'exactly-once-charge',
    preset: 'none',
    mechanisms: { retentionMicros: 6 * HOUR_MICROS },
  },
  {
    name: 'hedged-writes',
    bug: 'When a charge is slow, the client library resends it with a different idempotency key.',
    anomaly: 'double charge: a slow request and its hedge both succeed',
    guarantee: 'exactly-once-charge',
    preset: 'none',
    overrides: [
      class extends Sdk {
        override *post(message: ApiRequest, timeoutMicros: number): Task<SdkResult> {
          if (message.kind !== 'post-payment') return yield* super.post(message, timeoutMicros);
          const withNewKey = (i: number): ApiRequest => ({ ...message, key: `${message.key}#${i}` });
          const reply = yield* this.hedge(withNewKey, message.request, SDK_TRY_MICROS);
          return isFinal(reply) ? reply : { status: 'unknown', why: 'timeout' };
        }
      },
    ],
  },
  {
    name: 'no-fingerprint',
    bug: 'A request with a known idempotency key gets the stored response, even if its parameters differ.',
    anomaly: 'mismatch accepted: a client sees success for a charge that it never requested',
    guarantee: 'idempotent-replies',
    preset: 'none',
    overrides: [
      class extends Keys {
        protected override match(row: KeyRow, argument: ClaimArgument): Claim {
          return super.match(row, { ...argument, order: row.order });
        }
      },
    ],
  },
  {
    name: 'pending-refunds-not-counted',
    bug: 'A refund is checked against completed refunds, but not against those in progress.',
    anomaly: 'over-refund: two concurrent refunds both find the full amount refundable',
    guarantee: 'no-over-refund',
    preset: 'none',
    overrides: [
      class extends Payments {
        protected override *reserve(payment: FollowUp): Task<void> {
          if (payment.order.type !== 'refund') yield* super.reserve(payment);
        }

        protected override *closeFollowUp(payment: FollowUp): Task<ChargeEvent> {
          if (payment.order.type === 'refund') yield* super.reserve(payment);
          return yield* super.closeFollowUp(payment);
        }
      },
    ],
  },
  {
    name: 'refund-of-authorized',
    bug: 'A refund is checked against the authorized amount, although only part of it may have been captured.',
    anomaly: 'over-refund: the customer gets back money that was never captured',
    guarantee: 'no-over-refund',
    preset: 'none',
    overrides: [
      class extends Payments {
        protected override *checkRefund(order: AmountOrder, charge: ChargeRow): Task<string | null> {
          const opening = (yield* this.tx.get<{ order: ChargeOrder }>(KEYS, order.order))?.order;
          return yield* super.checkRefund(order, { ...charge, captured: opening?.amount ?? charge.captured });
        }
      },
    ],
  },
  {
    name: 'authorization-taken-late',
    bug: 'An authorization counts as used only when its capture or void has succeeded.',
    anomaly: 'over-capture: two concurrent captures both find the authorization open',
    guarantee: 'no-over-capture',
    preset: 'none',
    overrides: [
      class extends Payments {
        protected override *reserve(payment: FollowUp): Task<void> {
          if (payment.order.type === 'refund') yield* super.reserve(payment);
        }

        protected override *closeFollowUp(payment: FollowUp): Task<ChargeEvent> {
          if (payment.order.type !== 'refund') yield* super.reserve(payment);
          return yield* super.closeFollowUp(payment);
        }
      },
    ],
  },
  {
    name: 'refund-write-skew',
    bug: 'Payment transactions run at the repeatable read isolation level.',
    anomaly: 'over-refund: two refunds each read a sum that omits the other, and write separate rows',
    guarantee: 'no-over-refund',
    preset: 'none',
    mechanisms: { claimLevel: 'repeatable read' },
  },
  {
    name: 'booking-write-skew',
    bug: "Merchants' transactions run at the repeatable read isolation level.",
    anomaly: 'write skew: two transactions each read what the other one changes',
    guarantee: 'strict-serializability',
    preset: 'none',
    mechanisms: { bookingLevel: 'repeatable read' },
  },
  {
    name: 'balance-lost-update',
    bug: 'A balance is read without a lock, at the read committed isolation level, and then written.',
    anomaly: 'lost update: the balances omit a payment that is in the ledger',
    guarantee: 'ledger-agreement',
    preset: 'none',
    overrides: [
      class extends Ledger {
        protected override readForUpdate(account: string): Task<Posting | undefined> {
          return this.tx.get(ACCOUNTS, account);
        }
      },
    ],
  },
  {
    name: 'no-reconciliation',
    bug: "Payments are never reconciled with the card network's statement.",
    anomaly: 'missing entry: money moved, and the outcome stays unknown',
    guarantee: 'ledger-agreement',
    preset: 'everything',
    overrides: [
      class extends Keys {
        override *sweep(): Task<Sweep> {
          return { ...(yield* super.sweep()), unknown: [] };
        }
      },
      class extends DatabaseServer {
        protected override dueAt(row: KeyRow): number {
          const isUnknown = row.point === 'started' && this.log.host.now() > row.issuedAt + TOKEN_MICROS;
          return isUnknown ? Infinity : super.dueAt(row);
        }
      },
    ],
  },
  {
    name: 'token-renewed-unseen',
    bug: "A payment whose token has expired is retried with a new token, without checking the card network's statement.",
    anomaly: 'double charge: the card network had already executed the payment',
    guarantee: 'exactly-once-charge',
    preset: 'everything',
    overrides: [
      class extends Keys {
        override reconcile(statement: Statement): Task<Reconciliation> {
          return super.reconcile({ ...statement, tokens: [] });
        }
      },
    ],
  },
  {
    name: 'no-reversal',
    bug: 'An authorization that timed out is treated as declined, and no reversal is sent to the card network.',
    anomaly: 'refused but held: the card was declined, and its money stays held',
    guarantee: 'no-over-capture',
    preset: 'retry-storm',
    overrides: [
      class extends PaymentFlow {
        protected override *reverse({ key, attempt }: KeyRow): Task<boolean> {
          return (yield* this.database.transact('record-reversal', { key, attempt })) === true;
        }
      },
    ],
  },
  {
    name: 'dual-write',
    bug: 'Events are sent to the broker after the commit, without an outbox.',
    anomaly: 'lost event',
    guarantee: 'event-delivery',
    preset: 'flapping',
    overrides: [
      class extends Keys {
        protected override saveWithEvent(row: KeyRow): Task<void> {
          return this.save(row);
        }
      },
      class extends PaymentFlow {
        protected override moveMoney(row: KeyRow, isReversible: boolean): Task<MoveMoneyReply | undefined> {
          if (row.event) this.host.send(BROKER, { kind: 'deliver', events: [row.event] });
          return super.moveMoney(row, isReversible);
        }

        protected override *finish(row: KeyRow): Task<KeyRow | null> {
          const finished = yield* super.finish(row);
          if (finished?.event) this.host.send(BROKER, { kind: 'deliver', events: [finished.event] });
          return finished;
        }
      },
    ],
  },
  {
    name: 'outbox-emptied-early',
    bug: 'The relay deletes events from the outbox before the broker has acknowledged them.',
    anomaly: 'lost event',
    guarantee: 'event-delivery',
    preset: 'flapping',
    overrides: [
      class extends OutboxRelay<ChargeEvent> {
        protected override *forward(events: readonly ChargeEvent[]): Task<void> {
          if (yield* this.remove(events)) yield* this.publish(events);
        }
      },
    ],
  },
  {
    name: 'consumer-without-dedupe',
    bug: 'The merchant’s endpoint applies every event that it receives.',
    anomaly: 'duplicate event',
    guarantee: 'event-delivery',
    preset: 'everything',
    overrides: [
      class extends MerchantEndpoint {
        protected override applyOnce(events: readonly ChargeEvent[]): Task<void> {
          return this.applied.append(events);
        }
      },
      class extends EventForwarder {
        protected override take(events: readonly ChargeEvent[]): Task<void> {
          return this.queue.add(...events);
        }
      },
    ],
  },
  {
    name: 'asynchronous-standby',
    bug: 'A commit is acknowledged before the standby has it.',
    anomaly: 'lost charge: a failover loses an acknowledged charge',
    guarantee: 'ledger-agreement',
    preset: 'flapping',
    mechanisms: { isStandbySynchronous: false },
  },
  {
    name: 'key-without-lease',
    bug: 'An idempotency key stays locked by its first attempt forever, even if that attempt has crashed.',
    anomaly: 'stuck: after a failed attempt, every retry gets a conflict',
    guarantee: 'liveness',
    preset: 'flapping',
    mechanisms: { keyLeaseMicros: 1_000 * HOUR_MICROS },
  },
  {
    name: 'stalled-primary-stays',
    bug: 'A primary whose disk has stalled goes on renewing its lease, so it is never replaced.',
    anomaly: 'majority-unavailable',
    guarantee: 'majority-serves',
    preset: 'gray-failure',
    overrides: [
      class extends FencedLease {
        protected override isDiskStalled(): boolean {
          return false;
        }
      },
    ],
  },
];
