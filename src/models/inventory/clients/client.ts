import { backOffMicros, Component, Connector, type Reconnect } from 'capcheck/unstable/parts';
import {
  type Client,
  type Completion,
  type Host,
  hasShortTimeout,
  type PlannedOperation,
  type Task,
  timeoutOf,
} from 'capcheck/unstable/simulation';
import {
  CLIENT_TIMEOUT_MICROS,
  FIRST_BACK_OFF_MICROS,
  MAX_BACK_OFF_MICROS,
  READER_TIMEOUT_MICROS,
  SHOP_TRY_MICROS,
} from '../servers/config.ts';
import type { CustomerRequest, InventoryMessage, ShopReply } from '../servers/messages.ts';

/** The argument of a `reserve` operation. `request` is an id that stays the same across retries. */
export interface ReserveValue {
  readonly request: string;
  readonly item: string;
  readonly units: number;
  /** For the checks: the promised lifetime of the reservation, and the item's initial units. */
  readonly lifeMicros: number;
  readonly stock: number;
}

export interface EndValue {
  readonly request: string;
  readonly reservation: string;
  readonly item: string;
}

interface CustomerContext extends ShopSessionContext {
  /** Timeout of most reads, confirmations and cancellations during faults. */
  readonly shortTimeoutMicros: number;
}

/** The customer side: performs operations through the shops. */
export class Customer extends Component<CustomerContext> implements Client {
  readonly #session = new ShopSession(this);

  *perform(operation: PlannedOperation): Task<Completion> {
    const { f, value } = operation;
    const shortMicros = Math.min(this.shortTimeoutMicros, f === 'stock' ? READER_TIMEOUT_MICROS : Infinity);
    // Reservations always get the full timeout, because each unknown outcome doubles the linearizability checker's
    // search space.
    const timeoutMicros = timeoutOf(
      operation,
      CLIENT_TIMEOUT_MICROS,
      f === 'reserve' ? CLIENT_TIMEOUT_MICROS : shortMicros,
    );
    const answer = yield* this.#session.ask(questionOf(f, value), timeoutMicros, !hasShortTimeout(operation));
    if (answer.status === 'done')
      return {
        type: 'ok',
        value: answer.value,
        ...(answer.underLease && { extra: { underLease: [answer.underLease] } }),
      };
    // A read has no side effects, so an unanswered read counts as `fail` rather than `info`.
    return { type: answer.status === 'retry' && f !== 'stock' ? 'info' : 'fail', value, error: answer.why };
  }
}

function questionOf(f: string, value: unknown): CustomerRequest {
  if (f === 'stock') return { kind: 'stock', item: (value as { readonly item: string }).item };
  if (f === 'reserve') {
    const { request, item, units } = value as ReserveValue;
    return { kind: 'reserve', request, item, units };
  }
  return { kind: f as 'confirm' | 'cancel', ...(value as EndValue) };
}

/** The final result of a request. `unavailable` guarantees that the request has not taken effect and never will. */
export type Answer = Extract<ShopReply, { readonly status: 'done' | 'refused' | 'unavailable' | 'retry' }>;

type Reply = ShopReply | Reconnect | undefined;

const SILENCE: Answer = { status: 'retry', why: 'timeout' };
const CUT_OFF: Answer = { status: 'retry', why: 'the shop crashed' };

interface ShopSessionContext {
  readonly host: Host<InventoryMessage>;
  /** All shops, starting with the client's local one. */
  readonly shops: readonly string[];
}

/** A customer's connections to the shops. Numbers requests, follows redirects to the lock's holder, and retries. */
export class ShopSession extends Component<ShopSessionContext> {
  readonly #connector = new Connector();
  #shop = this.shops[0] ?? '';

  /**
   * Retries a request until its result is final or the timeout passes. If `retriesUnavailable` is false, gives up at
   * the first `unavailable` reply, unless an earlier attempt may have taken effect.
   */
  *ask(question: CustomerRequest, timeoutMicros: number, retriesUnavailable: boolean): Task<Answer> {
    const deadline = this.host.now() + timeoutMicros;
    let answer: Answer = { status: 'unavailable', why: 'no shop accepted the request' };
    for (let attempt = 0; this.host.now() < deadline; attempt++) {
      const reply = yield* this.#try(question, Math.min(SHOP_TRY_MICROS, deadline - this.host.now()));
      if (reply?.status === 'done' || reply?.status === 'refused') return reply;
      this.host.sometimes('inventory: a client retries', true);
      // Back off first. A shop that is shutting down may still hold the lock, so other shops would redirect the request
      // straight back.
      if (reply?.status === 'not-leading' && reply.leader === null) yield* this.host.sleep(FIRST_BACK_OFF_MICROS);
      if (reply?.status === 'not-leading' || reply?.status === 'reconnect') continue;
      if (reply?.status !== 'unavailable' || answer.status !== 'retry') answer = reply ?? SILENCE;
      if (answer.status === 'unavailable' && !retriesUnavailable) return answer;
      yield* this.host.sleep(backOffMicros(this.host, attempt, FIRST_BACK_OFF_MICROS, MAX_BACK_OFF_MICROS));
    }
    return answer;
  }

  /** Sends a request to one shop, and selects the shop for the next try. */
  *#try(question: CustomerRequest, timeoutMicros: number): Task<Reply> {
    const shop = this.#shop;
    const message = { connection: this.#connector.next(shop), ...question };
    const reply = yield* this.host.call(shop, message, timeoutMicros);
    if (reply?.status === 'reconnect') return this.#connector.reconnect(shop, reply) ? CUT_OFF : reply;
    if (reply?.status === 'not-leading') this.#shop = reply.leader ?? this.#nextAfter(shop);
    else if (reply === undefined || reply.status === 'unavailable') this.#shop = this.#nextAfter(shop);
    return reply;
  }

  #nextAfter(shop: string): string {
    return this.shops[(this.shops.indexOf(shop) + 1) % this.shops.length] ?? shop;
  }
}
