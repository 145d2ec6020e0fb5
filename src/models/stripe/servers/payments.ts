import type { Task } from 'capcheck/unstable/simulation';
import { AUTHORIZATION_MICROS, PREPAID_AUTHORIZATION_MICROS } from './config.ts';
import { Ledger } from './ledger.ts';
import type { AmountOrder, ChargeEvent, EventType, PaymentOrder, VoidOrder } from './messages.ts';
import type { Transaction } from './transactions.ts';

/** A successful charge, by the key of its order. */
export interface ChargeRow {
  readonly charge: string;
  readonly merchant: string;
  /** Amount taken from the card: the limit of refunds. */
  readonly captured: number;
  /** Number of events so far. */
  readonly events: number;
}

/** An authorization that is neither captured nor voided. Beginning either deletes the row. */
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

/** Table of the refunds of a charge: their amounts, by id. It models an index on the charge. */
export function refundsOf({ order }: Pick<AmountOrder, 'order'>): string {
  return `refunds of ${order}`;
}

/** A capture, void or refund. */
export interface FollowUp extends Payment {
  readonly order: AmountOrder | VoidOrder;
}

const EVENTS = { capture: 'charge.captured', void: 'charge.voided', refund: 'charge.refunded' } as const;

/** The rules of payments, within one transaction. */
export class Payments {
  protected readonly tx: Transaction;

  constructor(tx: Transaction) {
    this.tx = tx;
  }

  /** Opens a payment. Returns why it must be declined, if so. */
  *open({ order, ...payment }: Payment): Task<string | null> {
    if ('card' in order) return null;
    const error = yield* this.#check({ ...payment, order });
    if (error === null) yield* this.reserve({ ...payment, order });
    return error;
  }

  /** Two payments in progress must never capture one authorization, nor refund the same money. */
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

  /** The voids of authorizations that have expired, to be executed like any other payment. */
  *expiredAuthorizations(now: number): Task<readonly VoidOrder[]> {
    const open = yield* this.tx.rows<AuthorizationRow>(AUTHORIZATIONS);
    const expired = open.filter(({ expiresAt }) => now >= expiresAt);
    return expired.map(({ order, merchant }) => ({ type: 'void', key: `expiry of ${order}`, order, merchant }));
  }

  /** Completes a payment after the answer of the card network. Returns its event. */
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

/** The first event of a charge. What follows a charge is announced only when it has succeeded. */
export function openingEvent({ id, order }: Payment): ChargeEvent | null {
  return 'card' in order ? eventOf(id, order, 1, 'charge.created') : null;
}

function eventOf(charge: string, { key }: PaymentOrder, sequence: number, type: EventType): ChargeEvent {
  return { event: `${charge}/${sequence}`, charge, reference: key, sequence, type };
}
