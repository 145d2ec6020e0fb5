import { RETENTION_MICROS } from './config.ts';
import type { IsolationLevel } from './transactions.ts';
import type { Variant } from '../system.ts';

/** The mechanisms that make a payment happen exactly once. Each variant replaces one by a wrong version. */
export interface Mechanisms {
  /** Whether a commit waits for the standby's disk. */
  readonly isStandbySynchronous: boolean;
  /** Whether a key is looked up and claimed in one transaction. */
  readonly isClaimAtomic: boolean;
  /** Whether a key survives a failed first attempt. */
  readonly isKeyKeptOnError: boolean;
  /** Retention of idempotency keys. */
  readonly retentionMicros: number;
  /** Whether the lock on a key expires, so that others can complete the work of a failed server. */
  readonly hasKeyLease: boolean;
  /** Whether a request under a known key must have the same parameters. */
  readonly isFingerprintChecked: boolean;
  /** Whether the card network's token is recorded before the network is called. */
  readonly hasRecoveryPoints: boolean;
  /** Whether refunds in progress count against the limit of a charge. */
  readonly arePendingRefundsCounted: boolean;
  /** Whether a capture or void takes the authorization when it begins, and not when it has succeeded. */
  readonly isAuthorizationTakenFirst: boolean;
  /** Whether the captured amount, and not the authorized one, is the limit of refunds. */
  readonly isRefundLimitedToCapture: boolean;
  /** The level at which keys are claimed, and with them the money of a charge for a refund. */
  readonly claimLevel: IsolationLevel;
  /** The level of merchants' own transactions. */
  readonly bookingLevel: IsolationLevel;
  /** Whether a balance is locked before it is read and written. */
  readonly areBalancesLocked: boolean;
  /**
   * How payments are continued whose tokens expired with an unknown outcome: as the card network's statement says; not
   * at all; or as if it had executed none of them.
   */
  readonly reconciliation: 'by statement' | 'none' | 'assumed';
  /** Whether the card network is told that an authorization was given up. */
  readonly isReversalSent: boolean;
  /**
   * The delivery of events to the broker: through an outbox table that is written in the charge's transaction and
   * emptied after (or, wrongly, before) publishing, or without one.
   */
  readonly outbox: 'emptied-after-publishing' | 'emptied-before-publishing' | 'none';
  /** Whether the merchant's endpoint ignores events that it has already applied. */
  readonly isConsumerDeduplicating: boolean;
  /** Whether slow writes are hedged, each attempt under a new key. */
  readonly areWritesHedged: boolean;
}

const CORRECT: Mechanisms = {
  isStandbySynchronous: true,
  isClaimAtomic: true,
  isKeyKeptOnError: true,
  retentionMicros: RETENTION_MICROS,
  hasKeyLease: true,
  isFingerprintChecked: true,
  hasRecoveryPoints: true,
  arePendingRefundsCounted: true,
  isAuthorizationTakenFirst: true,
  isRefundLimitedToCapture: true,
  claimLevel: 'serializable',
  bookingLevel: 'serializable',
  areBalancesLocked: true,
  reconciliation: 'by statement',
  isReversalSent: true,
  outbox: 'emptied-after-publishing',
  isConsumerDeduplicating: true,
  areWritesHedged: false,
};

interface StripeVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

const HOUR_MICROS = 3_600_000_000;
const VARIANTS: readonly StripeVariant[] = [
  {
    name: 'check-then-set-key',
    mistake: 'An idempotency key is looked up in one transaction and claimed in another.',
    anomaly: 'double charge: two requests at one moment both find the key unused',
    guarantee: 'exactly-once-charge',
    preset: 'none',
    mechanisms: { isClaimAtomic: false },
  },
  {
    name: 'key-deleted-on-error',
    mistake: 'When the card network does not answer, the key is deleted so that the client can try again.',
    anomaly: 'double charge: the unanswered capture had been made',
    guarantee: 'exactly-once-charge',
    preset: 'retry-storm',
    mechanisms: { isKeyKeptOnError: false },
  },
  {
    name: 'no-recovery-points',
    mistake:
      'Each attempt asks the card network with a new token, instead of one that was saved before the first attempt.',
    anomaly: 'double charge: an attempt after a crash or a timeout captures again',
    guarantee: 'exactly-once-charge',
    preset: 'flapping',
    mechanisms: { hasRecoveryPoints: false },
  },
  {
    name: 'short-retention',
    mistake: 'Keys are forgotten after six hours, but clients try again for up to 23.',
    anomaly: 'double charge: a late retry finds its key unused',
    guarantee: 'exactly-once-charge',
    preset: 'none',
    mechanisms: { retentionMicros: 6 * HOUR_MICROS },
  },
  {
    name: 'hedged-writes',
    mistake: 'When a charge is slow, the client library sends it again under another idempotency key.',
    anomaly: 'double charge: a slow request and its hedge both succeed',
    guarantee: 'exactly-once-charge',
    preset: 'none',
    mechanisms: { areWritesHedged: true },
  },
  {
    name: 'no-fingerprint',
    mistake: 'A request under a known idempotency key gets the stored answer, even if it asks for something else.',
    anomaly: 'mismatch accepted: a client is told that a charge succeeded which it never asked for',
    guarantee: 'idempotent-replies',
    preset: 'none',
    mechanisms: { isFingerprintChecked: false },
  },
  {
    name: 'pending-refunds-not-counted',
    mistake: 'A refund is compared with those that have succeeded, and not with those in progress.',
    anomaly: 'over-refund: two refunds at one moment both find the whole charge left',
    guarantee: 'no-over-refund',
    preset: 'none',
    mechanisms: { arePendingRefundsCounted: false },
  },
  {
    name: 'refund-of-authorized',
    mistake: 'A refund is compared with the authorized amount, of which only a part may have been captured.',
    anomaly: 'over-refund: the customer gets back what was never taken',
    guarantee: 'no-over-refund',
    preset: 'none',
    mechanisms: { isRefundLimitedToCapture: false },
  },
  {
    name: 'authorization-taken-late',
    mistake: 'An authorization counts as used only when its capture or void has succeeded.',
    anomaly: 'over-capture: two captures at one moment both find the authorization open',
    guarantee: 'no-over-capture',
    preset: 'none',
    mechanisms: { isAuthorizationTakenFirst: false },
  },
  {
    name: 'refund-write-skew',
    mistake: 'Payments begin at the level repeatable read.',
    anomaly: 'over-refund: two refunds each read a sum without the other, and write rows of their own',
    guarantee: 'no-over-refund',
    preset: 'none',
    mechanisms: { claimLevel: 'repeatable read' },
  },
  {
    name: 'booking-write-skew',
    mistake: 'Merchants’ transactions run at the level repeatable read.',
    anomaly: 'write skew: two transactions each read what the other one changes',
    guarantee: 'strict-serializability',
    preset: 'none',
    mechanisms: { bookingLevel: 'repeatable read' },
  },
  {
    name: 'balance-lost-update',
    mistake: 'A balance is read without a lock, at the level read committed, and then written.',
    anomaly: 'lost update: the balances lack a payment that the ledger has',
    guarantee: 'ledger-agreement',
    preset: 'none',
    mechanisms: { areBalancesLocked: false },
  },
  {
    name: 'no-reconciliation',
    mistake: 'Nobody compares payments with the statement of the card network.',
    anomaly: 'missing entry: money moved, and the outcome stays unknown',
    guarantee: 'ledger-agreement',
    preset: 'everything',
    mechanisms: { reconciliation: 'none' },
  },
  {
    name: 'token-renewed-unseen',
    mistake: 'A payment whose token has expired is tried again under a new one, without a look at the statement.',
    anomaly: 'double charge: the card network had executed it',
    guarantee: 'exactly-once-charge',
    preset: 'everything',
    mechanisms: { reconciliation: 'assumed' },
  },
  {
    name: 'no-reversal',
    mistake: 'An authorization that timed out counts as declined, and the card network is not told.',
    anomaly: 'refused but held: the card was declined, and its money stays held',
    guarantee: 'no-over-capture',
    preset: 'retry-storm',
    mechanisms: { isReversalSent: false },
  },
  {
    name: 'dual-write',
    mistake: 'Events are sent to the broker after the commit, without an outbox.',
    anomaly: 'lost event',
    guarantee: 'event-delivery',
    preset: 'flapping',
    mechanisms: { outbox: 'none' },
  },
  {
    name: 'outbox-emptied-early',
    mistake: 'The relay deletes events from the outbox before the broker has acknowledged them.',
    anomaly: 'lost event',
    guarantee: 'event-delivery',
    preset: 'flapping',
    mechanisms: { outbox: 'emptied-before-publishing' },
  },
  {
    name: 'consumer-without-dedupe',
    mistake: 'The merchant’s endpoint applies every event that it receives.',
    anomaly: 'duplicate event',
    guarantee: 'event-delivery',
    preset: 'everything',
    mechanisms: { isConsumerDeduplicating: false },
  },
  {
    name: 'asynchronous-standby',
    mistake: 'A commit is acknowledged before the standby has it.',
    anomaly: 'lost charge: a fail-over forgets what was acknowledged',
    guarantee: 'ledger-agreement',
    preset: 'flapping',
    mechanisms: { isStandbySynchronous: false },
  },
  {
    name: 'key-without-lease',
    mistake: 'An idempotency key stays locked by its first attempt for ever, even if that attempt has crashed.',
    anomaly: 'stuck: after a failed attempt every retry meets a conflict',
    guarantee: 'liveness',
    preset: 'flapping',
    mechanisms: { hasKeyLease: false },
  },
];

export const STRIPE_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return { ...CORRECT, ...VARIANTS.find(({ name }) => name === variant)?.mechanisms };
}
