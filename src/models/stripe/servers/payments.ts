import type { Task } from 'capcheck/unstable/simulation';
import { AUTHORIZATION_MICROS, PREPAID_AUTHORIZATION_MICROS } from './config.ts';
import { Ledger } from './ledger.ts';
import type { AmountOrder, ChargeEvent, EventType, PaymentOrder, VoidOrder } from './messages.ts';
import type { Transaction } from './transactions.ts';

/** A successful charge, stored under its order's key. */
export interface ChargeRow {
  readonly charge: string;
  readonly merchant: string;
  /** The amount taken from the card. Refunds must not exceed it. */
  readonly captured: number;
  /** Number of events so far. */
  readonly events: number;
}

/** An open authorization. The row is deleted as soon as a capture or void begins. */
export interface AuthorizationRow {
  readonly order: string;
  readonly merchant: string;
  readonly amount: number;
  readonly expiresAt: number;
}

/** A payment in progress or finished. */
export interface Payment {
  /** Id of the charge, capture, void or refund. */
  readonly id: string;
  readonly order: PaymentOrder;
  readonly createdAt: number;
}

export const CHARGES = 'charges';
export const AUTHORIZATIONS = 'authorizations';

/**
 * Returns the name of the table that maps a charge's refund ids to their amounts. One table per charge models an index
 * on the charge column.
 */
export function refundsOf({ order }: Pick<AmountOrder, 'order'>): string {
  return `refunds of ${order}`;
}

/** A capture, void or refund. */
export interface FollowUp extends Payment {
  readonly order: AmountOrder | VoidOrder;
}

const EVENTS = { capture: 'charge.captured', void: 'charge.voided', refund: 'charge.refunded' } as const;

/** The business rules for payments. An instance works within one transaction. */
export class Payments {
  protected readonly tx: Transaction;

  constructor(tx: Transaction) {
    this.tx = tx;
  }

  /** Validates and starts a payment. Returns the reason for declining it, or null if it may proceed. */
  *open({ order, ...payment }: Payment): Task<string | null> {
    if ('card' in order) return null;
    const error = yield* this.#check({ ...payment, order });
    if (error === null) yield* this.reserve({ ...payment, order });
    return error;
  }

  /**
   * Reserves the authorization or the refund amount up front, so that concurrent payments cannot capture or refund the
   * same money.
   */
  protected *reserve({ id, order }: FollowUp): Task<void> {
    if (order.type === 'refund') yield* this.tx.put(refundsOf(order), id, order.amount);
    else yield* this.tx.put(AUTHORIZATIONS, order.order, null);
  }

  *#check({ order, createdAt: now }: FollowUp): Task<string | null> {
    if (order.type === 'refund') {
      const charge = yield* this.tx.get<ChargeRow>(CHARGES, order.order);
      return charge?.merchant !== order.merchant ? 'no such charge' : yield* this.checkRefund(order, charge);
    }
    const authorization = yield* this.tx.get<AuthorizationRow>(AUTHORIZATIONS, order.order);
    if (authorization?.merchant !== order.merchant) return 'no open authorization';
    if (order.type === 'capture') {
      if (now >= authorization.expiresAt) return 'the authorization has expired';
      if (order.amount > authorization.amount) return 'capture exceeds the authorized amount';
    }
    return null;
  }

  protected *checkRefund(order: AmountOrder, { captured }: ChargeRow): Task<string | null> {
    const refunded = (yield* this.tx.rows<number>(refundsOf(order))).reduce((sum, amount) => sum + amount, 0);
    return refunded + order.amount > captured ? 'refund exceeds the remaining amount' : null;
  }

  /** Returns a void request for each expired authorization. These requests are executed like any other payment. */
  *expiredAuthorizations(now: number): Task<readonly VoidOrder[]> {
    const open = yield* this.tx.rows<AuthorizationRow>(AUTHORIZATIONS);
    const expired = open.filter(({ expiresAt }) => now >= expiresAt);
    return expired.map(({ order, merchant }) => ({ type: 'void', key: `expiry of ${order}`, order, merchant }));
  }

  /** Completes a payment once the card network has answered, and returns the event to publish. */
  *close(payment: Payment, isAccepted: boolean): Task<ChargeEvent> {
    const { id, order } = payment;
    if (!('card' in order)) return yield* this.closeFollowUp({ ...payment, order });
    if (!isAccepted) return eventOf(id, order, 2, 'charge.failed');
    const { key, merchant, amount } = order;
    const isCaptured = order.type === 'charge';
    const captured = isCaptured ? amount : 0;
    yield* this.tx.put(CHARGES, key, { charge: id, merchant, captured, events: 2 } satisfies ChargeRow);
    const expiresAt =
      payment.createdAt + (order.card === 'prepaid' ? PREPAID_AUTHORIZATION_MICROS : AUTHORIZATION_MICROS);
    if (isCaptured) yield* new Ledger(this.tx).post(id, id, order);
    else
      yield* this.tx.put(AUTHORIZATIONS, key, { order: key, merchant, amount, expiresAt } satisfies AuthorizationRow);
    return eventOf(id, order, 2, 'charge.succeeded');
  }

  /** Completes a capture, void or refund. The card network declines none of them. */
  protected *closeFollowUp({ id, order }: FollowUp): Task<ChargeEvent> {
    const row = yield* this.tx.lock<ChargeRow>(CHARGES, order.order);
    if (row === undefined) throw new Error(`${id} refers to ${order.order}, which was never charged`);
    const events = row.events + 1;
    const isCaptured = order.type === 'capture';
    yield* this.tx.put(CHARGES, order.order, { ...row, events, ...(isCaptured ? { captured: order.amount } : {}) });
    if (order.type !== 'void') yield* new Ledger(this.tx).post(id, row.charge, order);
    return eventOf(row.charge, order, events, EVENTS[order.type]);
  }
}

/**
 * Returns the `charge.created` event for a new charge. Returns null for captures, voids and refunds, which produce an
 * event only when they succeed.
 */
export function openingEvent({ id, order }: Payment): ChargeEvent | null {
  return 'card' in order ? eventOf(id, order, 1, 'charge.created') : null;
}

function eventOf(charge: string, { key }: PaymentOrder, sequence: number, type: EventType): ChargeEvent {
  return { event: `${charge}/${sequence}`, charge, reference: key, sequence, type };
}
