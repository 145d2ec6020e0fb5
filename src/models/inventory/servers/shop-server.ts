import { childContext, Component, Connections } from 'capcheck/unstable/parts';
import type { Future, Program, Request, Task } from 'capcheck/unstable/simulation';
import { counterOf } from './catalogue.ts';
import { YIELD_TRY_MICROS } from './config.ts';
import type { Context } from './context.ts';
import {
  endOf,
  type GetStock,
  type Order,
  reservationOf,
  type Reserve,
  type ShopMessage,
  type ShopReply,
  type StoreReply,
  type YieldStripe,
} from './messages.ts';
import { type Answer, Decider, type Decision } from './decide.ts';
import { Scaling } from './scaling.ts';
import { ANY_TIME, type Draft, HeldStripe, NO_CHANGE, Stripes } from './stripes.ts';

const WHY = 'store or lock service unavailable';
const UNSURE: ShopReply = { status: 'retry', why: WHY };
/** The failure reply when the shop has sent no change to the store, so that the order definitely had no effect. */
const UNAVAILABLE: ShopReply = { status: 'unavailable', why: WHY };
/** The order's counter has too few units, but the item's other counters may have more. */
const MUST_GATHER = 'must-gather';
type Attempt = ShopReply | typeof MUST_GATHER;

/** How many times a shop tries to gather units from other counters for one order. */
const MAX_GATHERINGS = 3;

/** A shop: accepts orders, holds locks on stripes, and changes them in the store. It has no durable state. */
export class ShopServer extends Component<Context> implements Program {
  readonly #connections = new Connections(this.host, 'inventory');
  readonly #stripes = new Stripes(this);
  /** The reservations whose expiry waits for its stripe. */
  readonly #expiring = new Set<string>();
  readonly #orders = new Map<string, Future<ShopReply>>();
  readonly #scaling = new Scaling(childContext(this, { stripes: this.#stripes }));

  receive(request: Request<ShopMessage>): void {
    const { kind, message } = request;
    if (kind === 'yield-stripe') return this.host.serve(request, this.#yield(message));
    if (kind === 'scale-out') return void this.host.spawn(kind, this.#takeOver(message.stripe));
    // The store repeats this order sooner than a busy stripe gets to it, and each copy would cost a write.
    if (kind === 'expire' && this.#expiring.has(message.reservation)) return;
    if (kind !== 'expire' && !this.#connections.admit(request, message.connection)) return;
    if (kind === 'stock') return void this.#scaling.serve(request, this.#read(message));
    if (kind === 'expire') return void this.#scaling.serve(request, this.serve(message));
    // A retry joins the order if that is still in progress. Otherwise the retries would keep a busy stripe busy.
    const key = JSON.stringify({ ...message, connection: undefined });
    const running = this.#orders.get(key);
    if (running !== undefined) return running.onResolved((reply) => request.reply(reply));
    const answer = this.#scaling.serve(request, this.serve(message));
    if (answer === undefined) return;
    this.#orders.set(key, answer);
    answer.onResolved(() => this.#orders.delete(key));
  }

  *#takeOver(stripe: number): Task<void> {
    if (!this.#scaling.scaleOut()) return;
    yield* this.#stripes.lock([stripe]);
    const held = yield* this.#holdAnyway(stripe);
    this.#stripes.unlock([stripe]);
    this.host.sometimes('inventory: a spare shop takes over a stripe', held !== undefined);
  }

  *#yield({ stripe }: YieldStripe): Task<boolean> {
    // If the other shop has stopped waiting, a release would only make this one acquire the lock again.
    return yield* this.#stripes.release(stripe, this.host.now() + YIELD_TRY_MICROS);
  }

  *#read({ item }: GetStock): Task<ShopReply> {
    const reply = yield* this.#stripes.askStore({ kind: 'read-item', item });
    if (reply?.status !== 'reading') return UNAVAILABLE;
    return { status: 'done', value: reply.reading, underLease: reply.underLease };
  }

  protected *serve(order: Order): Task<ShopReply> {
    const reply = yield* this.#attempt(order);
    if (reply !== MUST_GATHER) return reply;
    return order.kind === 'reserve' ? yield* this.#gatherAndReserve(order) : UNSURE;
  }

  /**
   * Gathers units from the item's other counters, then retries the reservation. Only the store can confirm that an item
   * is sold out: other orders may take the gathered units, and this shop's copy of a counter is stale if the shop has
   * lost the lock.
   */
  *#gatherAndReserve(order: Reserve): Task<ShopReply> {
    for (let i = 0; i < MAX_GATHERINGS; i++) {
      // Gathering takes locks away from other shops, so the orders for a sold-out item would keep each other waiting.
      const available = yield* this.available(order.item);
      if (available === undefined) break;
      if (available < order.units) {
        const last = yield* this.#attempt(order, true);
        return last === MUST_GATHER ? UNSURE : last;
      }
      if (!(yield* this.#gather(order))) break;
      const reply = yield* this.#attempt(order);
      if (reply !== MUST_GATHER) return reply;
    }
    return UNAVAILABLE;
  }

  /** The free units in all counters of an item; undefined if the store does not answer. */
  protected *available(item: string): Task<number | undefined> {
    const reply = yield* this.#stripes.askStore({ kind: 'read-item', item });
    return reply?.status === 'reading' ? reply.reading.available : undefined;
  }

  /** Executes an order under the lock of its stripe. */
  *#attempt(order: Order, isSoldOut = false): Task<Attempt> {
    const stripe = this.catalogue.stripeFor(order.item, reservationOf(order));
    if (order.kind === 'expire') this.#expiring.add(order.reservation);
    yield* this.#stripes.lock([stripe]);
    if (order.kind === 'expire') this.#expiring.delete(order.reservation);
    const held = yield* this.#stripes.hold(stripe);
    const reply = held instanceof HeldStripe ? yield* this.#carryOut(held, order, isSoldOut) : redirect(held);
    this.#stripes.unlock([stripe]);
    return reply;
  }

  *#carryOut(held: HeldStripe, order: Order, isSoldOut: boolean): Task<Attempt> {
    this.#scaling.count(held.stripe);

    // Base the decision on this shop's copy of the stripe, which is up to date unless the lock has been lost.
    const decision = new Decider({ catalogue: this.catalogue, held }).decide(order, isSoldOut);
    if (decision.do === 'gather') return MUST_GATHER;

    // The write carries the fencing token, so the store rejects it if the lock has been lost.
    if (decision.do === 'change') return yield* this.#change(held, order, decision);
    const isRepeated = order.kind !== 'expire' && 'value' in decision.answer;
    this.host.sometimes('inventory: a repeated request gets its stored answer', isRepeated);
    // Even when nothing changes, send an empty write to confirm that the fencing token is still valid.
    const reply = yield* this.#stripes.change([[held, NO_CHANGE]], ANY_TIME);
    return reply?.status === 'changed' ? replyOf(decision.answer, 0) : UNSURE;
  }

  *#change(held: HeldStripe, order: Order, decision: Extract<Decision, { do: 'change' }>): Task<ShopReply> {
    const { draft, window, answer } = decision;
    const reply = yield* this.#stripes.change([[held, draft]], window);
    this.#verifyChange(order, draft, reply);
    if (reply?.status === 'too-late') return yield* this.#close(held, order);
    return reply?.status === 'changed' ? replyOf(answer, reply.at) : UNSURE;
  }

  /** Closes a reservation that may have expired, so that a store with a slower clock can't confirm it later. */
  *#close(held: HeldStripe, order: Order): Task<ShopReply> {
    const row = order.kind === 'confirm' ? held.reservations.get(order.reservation) : undefined;
    if (row === undefined) return UNSURE;
    this.host.reachable('inventory: a reservation is closed while its expiry is uncertain');
    const draft = { free: [], reservations: [{ ...row, status: 'closing' as const }] };
    const reply = yield* this.#stripes.change([[held, draft]], ANY_TIME);
    return reply?.status === 'changed' ? { status: 'refused', why: 'reservation timed out' } : UNSURE;
  }

  /**
   * Moves free units from the item's other counters to the counter that the request uses. Each move is one atomic
   * change under both locks, so no unit is lost or counted twice.
   * Returns true once the counter has enough units or the others are empty, and false if a move could not be confirmed.
   */
  *#gather({ item, request, units }: Reserve): Task<boolean> {
    const shard = this.catalogue.shardOf(item, request);
    for (const other of this.catalogue.shardsOf(item)) {
      if (other === shard) continue;
      const both = [this.catalogue.stripeOf(item, shard), this.catalogue.stripeOf(item, other)] as const;
      yield* this.#stripes.lock(both);
      const to = yield* this.#holdAnyway(both[0]);
      const from = to === undefined ? undefined : yield* this.#holdAnyway(both[1]);
      const isDone =
        to !== undefined &&
        from !== undefined &&
        (yield* this.#move([from, counterOf(item, other)], [to, counterOf(item, shard)], units));
      this.#stripes.unlock(both);
      if (!isDone) return false;
    }
    return true;
  }

  /** Moves half of the other counter's units, or more if the request needs them. */
  *#move([from, source]: Counter, [to, target]: Counter, units: number): Task<boolean> {
    const there = from.free.get(source) ?? 0;
    const here = to.free.get(target) ?? 0;
    const moved = Math.min(there, Math.max(units - here, there >> 1));
    if (here >= units || moved <= 0) return true;
    const taken = [source, there - moved] as const;
    const given = [target, here + moved] as const;
    const reply = yield* this.#stripes.change(
      from === to
        ? [[from, { free: [taken, given], reservations: [] }]]
        : [
            [from, { free: [taken], reservations: [] }],
            [to, { free: [given], reservations: [] }],
          ],
      ANY_TIME,
    );
    this.host.sometimes('inventory: units moved between counters', reply?.status === 'changed');
    return reply?.status === 'changed';
  }

  /** Acquires a stripe's lock. If another shop holds it, asks that shop to release it. */
  *#holdAnyway(stripe: number): Task<HeldStripe | undefined> {
    const first = yield* this.#stripes.hold(stripe);
    if (first === undefined || first instanceof HeldStripe) return first;
    const message: YieldStripe = { kind: 'yield-stripe', stripe };
    const isYielded = yield* this.host.call(first.holder, message, YIELD_TRY_MICROS);
    this.host.sometimes('inventory: a shop releases one lock to take another', isYielded === true);
    if (isYielded !== true) return undefined;
    const second = yield* this.#stripes.hold(stripe);
    return second instanceof HeldStripe ? second : undefined;
  }

  #verifyChange(order: Order, draft: Draft, reply: StoreReply | undefined): void {
    const isWithdrawn = order.kind !== 'reserve' && draft.reservations.some(({ status }) => status === 'refused');
    this.host.sometimes('inventory: a reservation is cancelled before it arrives', isWithdrawn);
    if (reply?.status === 'changed')
      for (const row of draft.reservations) {
        const isInTime = reply.at < endOf(row);
        this.host.always(row.status !== 'sold' || isInTime, 'a reservation is sold only before its expiry', () => ({
          at: reply.at,
          row,
        }));
        this.host.always(
          row.status !== 'expired' || !isInTime,
          'a reservation expires only after its lifetime',
          () => ({ at: reply.at, row }),
        );
      }
  }
}

type Counter = readonly [held: HeldStripe, counter: string];

function redirect(held: { readonly holder: string } | undefined): ShopReply {
  return held === undefined ? UNAVAILABLE : { status: 'not-leading', leader: held.holder };
}

function replyOf(answer: Answer, at: number): ShopReply {
  return 'why' in answer ? { status: 'refused', why: answer.why } : { status: 'done', value: answer.value(at) };
}
