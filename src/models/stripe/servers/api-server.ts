import { Component, TokenBucket } from 'capcheck/unstable/parts';
import { Condition, type Host, type Program, type Request, type Task } from 'capcheck/unstable/simulation';
import { SWEEP_DELAY_MICROS } from './config.ts';
import { DatabaseSession } from './database-session.ts';
import type {
  ApiReply,
  ApiRequest,
  Cancel,
  PostPayment,
  PostTransaction,
  Selected,
  StripeMessage,
  SweepDue,
} from './messages.ts';
import { PaymentFlow } from './payment-flow.ts';
import type { Transact } from './procedures.ts';

/** Share of the concurrent requests that reads may take, in percent. The rest is reserved for payments. */
const READINGS_PERCENT = 80;
const SHED_RETRY_MICROS = 30_000;

interface ApiOptions {
  readonly host: Host<StripeMessage | Transact>;
  readonly databases: readonly string[];
  readonly takesReversals: boolean;
  readonly limits: Readonly<Record<'requestsPerSecond' | 'burst' | 'concurrentRequests', number>>;
}

/** A stateless API server. If it crashes, any other API server can complete its payments. */
export class ApiServer extends Component<ApiOptions> implements Program {
  readonly #database = new DatabaseSession({ host: this.host, servers: this.databases });
  readonly #buckets = new Map<string, TokenBucket>();
  readonly #flow = new PaymentFlow({ host: this.host, database: this.#database, takesReversals: this.takesReversals });
  readonly #sweepDue = new Condition(this.host, 'a sweep to be due');
  readonly #cancelled = new Set<string>();
  /** Number of client requests in progress. */
  #running = 0;

  start(): void {
    this.host.spawn('finish stalled payments', this.#finishStalled());
  }

  receive(request: Request<ApiRequest | Cancel | SweepDue | Selected>): void {
    const { kind, message } = request;
    if (kind === 'cancel') this.#cancelled.add(message.request);
    else if (kind === 'selected') request.reply(true);
    else if (kind === 'sweep-due') this.#sweepDue.notify();
    else if (kind === 'post-payment') this.#serve(request, message.order.merchant, false, this.#pay(message));
    else this.#serve(request, message.merchant, message.key === null, this.#transact(message));
  }

  #serve(request: Request<ApiRequest>, merchant: string, isReading: boolean, task: Task<ApiReply>): void {
    const running = this.#running;
    const retryMicros = this.#admit(merchant, isReading, running);
    const isAdmitted = retryMicros === undefined;
    this.host.observe('admission', { merchant, isReading, running, restarts: this.host.restarts, isAdmitted });
    if (!isAdmitted) return request.reply({ status: 'limited', retryMicros });
    this.#running++;
    this.host.spawn(request.kind, task).onResolved((reply) => {
      this.#running--;
      this.host.always(this.#running >= 0, 'only admitted requests end', () => ({ running: this.#running, merchant }));
      request.reply(reply);
    });
  }

  /**
   * Returns undefined to admit a request, or the number of microseconds that the client should wait before retrying.
   * Applies a token bucket per merchant, and a load shedder that drops reads first (Tarjan, "Scaling your API with rate
   * limiters", Stripe 2017).
   */
  #admit(merchant: string, isReading: boolean, running: number): number | undefined {
    const { requestsPerSecond, burst, concurrentRequests } = this.limits;
    const max = isReading ? Math.floor((concurrentRequests * READINGS_PERCENT) / 100) : concurrentRequests;
    const isShed = running >= max;
    this.host.sometimes('stripe: load shed', isShed);
    if (isShed) return SHED_RETRY_MICROS;
    const now = this.host.now();
    const bucket = this.#buckets.get(merchant) ?? new TokenBucket(requestsPerSecond, burst, now);
    this.#buckets.set(merchant, bucket);
    const wait = bucket.take(now);
    this.host.sometimes('stripe: rate limited', wait > 0);
    return wait > 0 ? wait : undefined;
  }

  #pay({ key, order, request }: PostPayment): Task<ApiReply> {
    return this.#flow.run(key, order, request);
  }

  *#transact({ request, key, f, value }: PostTransaction): Task<ApiReply> {
    const isWanted = (): boolean => !this.#cancelled.has(request);
    const reply = yield* key === null
      ? this.#database.commit('read', { f, value }, isWanted)
      : this.#database.commit('perform', { key, f, value }, isWanted);
    this.host.sometimes('stripe: hedged read cancelled', !isWanted());
    if (reply === undefined) return { status: 'unavailable' };
    return { status: 'done', value: reply.result, underLease: reply.underLease };
  }

  /** The "completer", a background task that finishes interrupted payments and voids expired authorizations. */
  *#finishStalled(): Task<void> {
    for (;;) {
      yield* this.#sweepDue.wait(Infinity);
      yield* this.host.sleep(this.host.randomBelow(SWEEP_DELAY_MICROS));
      const sweep = yield* this.#database.transact('sweep-keys', null);
      this.host.sometimes('stripe: keys deleted after their retention period', (sweep?.forgotten ?? 0) > 0);
      for (const row of sweep?.stalled ?? []) {
        this.host.reachable('stripe: stalled payment finished by the completer');
        yield* this.#flow.complete(row);
      }
      const unknown = sweep?.unknown ?? [];
      if (unknown.length > 0) yield* this.#flow.reconcile(unknown);
      for (const order of sweep?.expired ?? []) {
        this.host.reachable('stripe: authorization expired');
        yield* this.#flow.run(order.key, order, order.key);
      }
    }
  }
}
