import { Component } from 'capcheck/unstable/parts';
import { type Catalogue, counterOf } from './catalogue.ts';
import { endOf, isHolding, type Order, type Reservation, reservationOf, type Reserve } from './messages.ts';
import { ANY_TIME, type Draft, type HeldStripe, type TimeWindow } from './stripes.ts';

/** The reply to an order: either a function that builds the result, or the reason for a final rejection. */
export type Answer = { readonly value: (at: number) => unknown } | { readonly why: string };

/** What a shop must do to execute an order. */
export type Decision =
  | { readonly do: 'answer'; readonly answer: Answer }
  | { readonly do: 'change'; readonly draft: Draft; readonly window: TimeWindow; readonly answer: Answer }
  /** Units must be gathered from the item's other counters first. */
  | { readonly do: 'gather' };

/**
 * Decides how to execute an order, based on the shop's copy of the stripe (the counters and reservations under one
 * lock). Every final rejection is backed by a durable record, so that a delayed duplicate gets the same answer.
 */
export class Decider extends Component<{ catalogue: Catalogue; held: HeldStripe }> {
  /**
   * @param isSoldOut whether the store has confirmed, since the order arrived, that all the item's counters together
   *   have too few units
   */
  decide(order: Order, isSoldOut: boolean): Decision {
    const row = this.held.reservations.get(reservationOf(order));
    if (order.kind === 'reserve')
      return row === undefined ? this.reserve(order, isSoldOut) : reply(answerAgain(row, order.units));
    if (order.kind === 'expire') return row === undefined ? reply(EXPIRED) : this.expire(row);
    // Record the unknown reservation as refused. Otherwise, a delayed `reserve` request could still create it after
    // this rejection.
    if (row === undefined) return this.refuse(this.#newRow(order, 0), 'no such reservation');
    const { kind, request } = order;
    const { reservation, item, units } = row;
    const answer = { value: () => ({ request, reservation, item, units }) };
    return kind === 'confirm' ? this.confirm(row, request, answer) : this.cancel(row, request, answer);
  }

  protected reserve(order: Reserve, isSoldOut: boolean): Decision {
    const row = this.#newRow(order, order.units);
    if (this.#counterOf(row).free >= order.units) return this.take(order);
    return isSoldOut ? this.refuse(row, 'sold out') : { do: 'gather' };
  }

  protected take(order: Reserve): Decision {
    const { request, item, units } = order;
    const row = this.#newRow(order, units);
    return change(this.#adjust(row, -units), { value: (at) => ({ request, item, units, until: at + row.lifeMicros }) });
  }

  protected refuse(row: Reservation, why: string): Decision {
    return change({ free: [], reservations: [{ ...row, status: 'refused' }] }, { why });
  }

  /** Sells the reserved units. The store accepts the change only if the reservation has definitely not expired yet. */
  protected confirm(row: Reservation, request: string, answer: Answer): Decision {
    if (row.status === 'sold' && row.endedBy === request) return reply(answer);
    if (row.status !== 'held') return reply({ why: `reservation is ${row.status}` });
    const draft: Draft = { free: [], reservations: [{ ...row, status: 'sold', endedBy: request }] };
    return change(draft, answer, { before: endOf(row), after: null });
  }

  protected cancel(row: Reservation, request: string, answer: Answer): Decision {
    if (row.status === 'cancelled' && row.endedBy === request) return reply(answer);
    if (!isHolding(row)) return reply({ why: `reservation is ${row.status}` });
    return change(this.#adjust({ ...row, status: 'cancelled', endedBy: request }, row.units), answer);
  }

  /**
   * Returns an expired reservation's units to the stock. Does nothing if the reservation has already ended in another
   * way.
   */
  protected expire(row: Reservation): Decision {
    if (!isHolding(row)) return reply(EXPIRED);
    return change(this.#adjust({ ...row, status: 'expired' }, row.units), EXPIRED, { before: null, after: endOf(row) });
  }

  #newRow(order: Order, units: number): Reservation {
    const { item } = order;
    const lifeMicros = this.catalogue.lifeOf(item);
    return { reservation: reservationOf(order), item, units, lifeMicros, status: 'held', madeAt: null, endedBy: null };
  }

  /** Builds a change that saves the reservation and adds `units`, which may be negative, to its counter. */
  #adjust(row: Reservation, units: number): Draft {
    const { counter, free } = this.#counterOf(row);
    return { free: [[counter, free + units]], reservations: [row] };
  }

  #counterOf({ item, reservation }: Reservation): { readonly counter: string; readonly free: number } {
    const counter = counterOf(item, this.catalogue.shardOf(item, reservation));
    return { counter, free: this.held.free.get(counter) ?? 0 };
  }
}

const EXPIRED: Answer = { value: () => null };

/** Reconstructs the original answer for a repeated `reserve` request. */
function answerAgain(row: Reservation, units: number): Answer {
  if (row.status === 'refused' && row.units === 0) return { why: 'cancelled before it arrived' };
  if (row.units !== units) return { why: 'request id reused with different parameters' };
  if (row.status === 'refused') return { why: 'sold out' };
  return { value: () => ({ request: row.reservation, item: row.item, units, until: endOf(row) }) };
}

function reply(answer: Answer): Decision {
  return { do: 'answer', answer };
}

function change(draft: Draft, answer: Answer, window: TimeWindow = ANY_TIME): Decision {
  return { do: 'change', draft, window, answer };
}
