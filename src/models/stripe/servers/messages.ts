import type { UnderLease } from 'capcheck/unstable/parts';
import type { Message } from 'capcheck/unstable/simulation';

/** Charges a card, or only authorizes a charge, which holds the money until it is captured or voided. */
export interface ChargeOrder {
  readonly type: 'charge' | 'authorize';
  /** The merchant's reference number for this request. It is also sent to the card network. */
  readonly key: string;
  readonly merchant: string;
  readonly card: string;
  /** In cents. */
  readonly amount: number;
}

/** Captures an authorized amount or refunds a captured amount, in full or in part. */
export interface AmountOrder {
  readonly type: 'capture' | 'refund';
  readonly key: string;
  /** The key of the charge or authorization. */
  readonly order: string;
  readonly merchant: string;
  readonly amount: number;
}

/** Releases an authorization. */
export interface VoidOrder {
  readonly type: 'void';
  readonly key: string;
  readonly order: string;
  readonly merchant: string;
}

/** A payment request with an idempotency key. */
export type PaymentOrder = ChargeOrder | AmountOrder | VoidOrder;

/** A payment's stored response. Every request with the same idempotency key receives this response. */
export interface PaymentAnswer {
  readonly order: PaymentOrder;
  /** Id of the charge, capture, void or refund. */
  readonly id: string;
  /** Why the payment was declined, or null if it succeeded. */
  readonly error: string | null;
}

/** The types of webhook events. A successful authorization is also reported as `charge.succeeded`. */
export type EventType =
  'charge.created' | 'charge.succeeded' | 'charge.failed' | 'charge.captured' | 'charge.voided' | 'charge.refunded';

/** An event of a charge, numbered in order. `reference` is the key of the request that caused it. */
export interface ChargeEvent {
  readonly event: string;
  readonly charge: string;
  readonly reference: string;
  readonly sequence: number;
  readonly type: EventType;
}

/** Client → API server: a payment. */
export interface PostPayment extends Message<'post-payment', ApiReply> {
  /** Identifies the request. The id stays the same across retries. */
  readonly request: string;
  /** The idempotency key. */
  readonly key: string;
  readonly order: PaymentOrder;
}

/** Client → API server: reads or changes the database in one transaction. `key` is null for reads. */
export interface PostTransaction extends Message<'post-transaction', ApiReply> {
  /** Id of the request, by which it can be cancelled. */
  readonly request: string;
  readonly key: string | null;
  readonly merchant: string;
  readonly f: string;
  readonly value: unknown;
}

/**
 * An API server's reply.
 * - `conflict`: another attempt has locked the key. `isOwn` is true if that attempt belongs to the same request.
 * - `limited`: the client should retry later.
 * - `unavailable`: the outcome is unknown.
 */
export type ApiReply =
  | { readonly status: 'done'; readonly value: unknown; readonly underLease?: UnderLease }
  | { readonly status: 'declined'; readonly why: string }
  | { readonly status: 'mismatch' }
  | { readonly status: 'conflict'; readonly isOwn: boolean }
  | { readonly status: 'limited'; readonly retryMicros: number }
  | { readonly status: 'unavailable' };

/**
 * API server → card network: moves the money. Repeating a token returns the original answer. Once the token expires,
 * the network rejects every request that uses it.
 */
export interface MoveMoney extends Message<'move-money', MoveMoneyReply> {
  readonly token: string;
  readonly issuedAt: number;
  readonly order: PaymentOrder;
}

export interface MoveMoneyReply {
  readonly status: 'accepted' | 'declined' | 'expired';
}

/**
 * API server → card network: releases the money held by an authorization. If the authorization has not arrived yet, it
 * will be declined. The network replies once the reversal is durable.
 */
export interface Reverse extends Message<'reverse', true> {
  readonly token: string;
  readonly order: PaymentOrder;
}

/** API server → card network: requests the tokens of all payments accepted since the given time. */
export interface GetStatement extends Message<'statement', Statement> {
  readonly since: number;
}

/** The tokens of all requests that the card network accepted between `since` and `until`, by its own clock. */
export interface Statement {
  readonly since: number;
  readonly until: number;
  readonly tokens: readonly string[];
}

/** Client → API server: cancels a hedged request. */
export interface Cancel extends Message<'cancel'> {
  readonly request: string;
}

/**
 * Carries events along the chain relay → broker → webhook sender → merchant. Each receiver replies once it has stored
 * the events durably.
 */
export interface Deliver extends Message<'deliver', true> {
  readonly events: readonly ChargeEvent[];
}

/**
 * Database → API servers: it is time to sweep for stalled payments, old keys and expired authorizations. The message is
 * repeated until the work is done.
 */
export type SweepDue = Message<'sweep-due'>;

/** Database → API server: the result of a `SELECT` in an open transaction. The reply stands for the next statement. */
export type Selected = Message<'selected', true>;

export type ApiRequest = PostPayment | PostTransaction;

export type NetworkMessage = MoveMoney | Reverse | GetStatement;

export type StripeMessage = ApiRequest | Cancel | SweepDue | NetworkMessage | Deliver;
