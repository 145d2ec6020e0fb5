import type { UnderLease } from 'capcheck/unstable/parts';
import type { Message } from 'capcheck/unstable/simulation';

/** Charges a card, or only authorizes a charge, which holds the money until it is captured or voided. */
export interface ChargeOrder {
  readonly type: 'charge' | 'authorize';
  /** The merchant's number for this request, which is also sent to the card network. */
  readonly key: string;
  readonly merchant: string;
  readonly card: string;
  /** In cents. */
  readonly amount: number;
}

/** Captures all or part of an authorized amount, or refunds all or part of a captured one. */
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

/** A request about money, with an idempotency key. */
export type PaymentOrder = ChargeOrder | AmountOrder | VoidOrder;

/** The stored answer of a payment, equal for every request under its key. */
export interface PaymentAnswer {
  readonly order: PaymentOrder;
  /** Id of the charge, capture, void or refund. */
  readonly id: string;
  /** Why it was declined; null if it succeeded. */
  readonly error: string | null;
}

/** `charge.succeeded` also means that a charge was authorized. */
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
  /** Identifies the request over all its attempts. */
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
 * An API server's reply. `conflict`: another attempt holds the key, either of the same request (`isOwn`) or of another.
 * `limited`: retry later. `unavailable`: the outcome is unknown.
 */
export type ApiReply =
  | { readonly status: 'done'; readonly value: unknown; readonly underLease?: UnderLease }
  | { readonly status: 'declined'; readonly why: string }
  | { readonly status: 'mismatch' }
  | { readonly status: 'conflict'; readonly isOwn: boolean }
  | { readonly status: 'limited'; readonly retryMicros: number }
  | { readonly status: 'unavailable' };

/**
 * API server → card network: moves the money. A known token gets the same answer again, until it expires. From then on,
 * the network does nothing under it.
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
 * API server → card network: releases what an authorization holds, or refuses it if it is still on its way. Answered by
 * true once that is durable.
 */
export interface Reverse extends Message<'reverse', true> {
  readonly token: string;
  readonly order: PaymentOrder;
}

/** API server → card network: requests the tokens under which money moved since a time. */
export interface GetStatement extends Message<'statement', Statement> {
  readonly since: number;
}

/** The tokens of all requests that the network had accepted between two times of its clock. */
export interface Statement {
  readonly since: number;
  readonly until: number;
  readonly tokens: readonly string[];
}

/** Client → API server: cancels a hedged request. */
export interface Cancel extends Message<'cancel'> {
  readonly request: string;
}

/** Relay → broker → webhook sender → merchant; answered by true once the events are durable there. */
export interface Deliver extends Message<'deliver', true> {
  readonly events: readonly ChargeEvent[];
}

/** Database → API servers: a sweep would find work. It is repeated until that is done. */
export type SweepDue = Message<'sweep-due'>;

export type ApiRequest = PostPayment | PostTransaction;

export type NetworkMessage = MoveMoney | Reverse | GetStatement;

export type StripeMessage = ApiRequest | Cancel | SweepDue | NetworkMessage | Deliver;
