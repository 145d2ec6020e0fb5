import { Component } from 'capcheck/unstable/parts';
import { Condition, type Future, type Responder, type Task } from 'capcheck/unstable/simulation';
import type { Context } from './context.ts';
import type { ShopReply } from './messages.ts';
import type { Stripes } from './stripes.ts';

type State = 'permanent' | 'stopped' | 'serving' | 'draining';

/**
 * A shop's load is the number of orders that it executes within this window. Real autoscalers use windows of minutes.
 */
const WINDOW_MICROS = 1_000_000;
const SCALE_OUT_AT = 6;
const SCALE_IN_BELOW = 4;

/**
 * Scales the number of shops with the load. A busy shop starts a spare shop, which takes over one stripe's lock and
 * therefore its customers. When the spare's load drops, it stops accepting requests, finishes the requests in progress,
 * and releases its locks.
 */
export class Scaling extends Component<Context & { stripes: Stripes }> {
  readonly #answered = new Condition(this.host, 'its requests to drain');
  protected readonly inFlight: Set<Responder<ShopReply>> = new Set();
  #state: State = this.spares.includes(this.host.name) ? 'stopped' : 'permanent';
  #orderTimes: readonly number[] = [];

  /** Serves a request. If this shop is stopped or draining, tells the sender to try another shop. */
  serve(request: Responder<ShopReply>, task: Task<ShopReply>): Future<ShopReply> | undefined {
    if (this.#state === 'stopped' || this.#state === 'draining')
      return void request.reply({ status: 'not-leading', leader: null });
    this.inFlight.add(request);
    const answer = this.host.spawn(request.kind, task);
    answer.onResolved((reply) => {
      request.reply(reply);
      this.inFlight.delete(request);
      if (this.#state === 'draining') this.#answered.notify();
    });
    return answer;
  }

  /**
   * Counts an order towards this shop's load. If the shop is now overloaded, hands the order's stripe to a spare shop,
   * since that stripe is probably busy.
   */
  count(stripe: number): void {
    const { host, spares } = this;
    this.#orderTimes = [...this.#recentOrders(), host.now()];
    if (this.#state !== 'permanent' || spares.length === 0 || this.#orderTimes.length < SCALE_OUT_AT) return;
    this.#orderTimes = [];
    host.send(spares[stripe % spares.length]!, { kind: 'scale-out', stripe });
  }

  /** Starts this spare shop if it is stopped. Returns false if the shop is still draining. */
  scaleOut(): boolean {
    if (this.#state !== 'stopped') return this.#state === 'serving';
    this.#state = 'serving';
    this.host.spawn('scale in', this.#scaleInWhenQuiet());
    return true;
  }

  *#scaleInWhenQuiet(): Task<void> {
    const { host, catalogue } = this;
    do yield* host.sleep(WINDOW_MICROS);
    while (this.#recentOrders().length >= SCALE_IN_BELOW);
    this.#state = 'draining';
    host.sometimes('inventory: a spare shop that has served orders is scaled in', this.#orderTimes.length > 0);
    yield* this.drain();
    for (let stripe = 0; stripe < catalogue.stripes; stripe++) yield* this.stripes.release(stripe);
    this.#state = 'stopped';
  }

  /**
   * Waits for the requests in progress to finish. They cannot simply be refused, because their changes may already be
   * on the way to the store.
   */
  protected *drain(): Task<void> {
    while (this.inFlight.size > 0) yield* this.#answered.wait(Infinity);
  }

  #recentOrders(): readonly number[] {
    return this.#orderTimes.filter((time) => time > this.host.now() - WINDOW_MICROS);
  }
}
