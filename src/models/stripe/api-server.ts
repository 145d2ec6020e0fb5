import { TokenBucket } from '../parts/token-bucket.ts';
import { IDLE_POLL_MICROS, LONG_IDLE_MICROS, STALLED_POLL_MICROS } from './config.ts';
import { DatabaseSession } from './database-session.ts';
import type { Sweep } from './keys.ts';
import { type Parties, PaymentFlow } from './payment-flow.ts';
import type { ApiReply, PostPayment, PostTransaction, StripeMessage } from './messages.ts';
import type { Mechanisms } from './variants.ts';
import { Condition } from '../../simulation/condition.ts';
import type { Host } from '../../simulation/host.ts';
import type { Program } from '../../simulation/node.ts';
import type { Request } from '../../simulation/request.ts';
import type { Task } from '../../simulation/task.ts';

interface ApiOptions {
  readonly databases: readonly string[];
  readonly parties: Parties;
  readonly limits: AdmissionLimits;
  readonly mechanisms: Mechanisms;
}

/** An API server. It is stateless, so any other one can complete its payments. */
export class ApiServer implements Program {
  readonly #host: Host;
  readonly #database: DatabaseSession;
  readonly #admission: Admission;
  readonly #flow: PaymentFlow;
  readonly #asked: Condition;
  readonly #cancelled = new Set<string>();
  #askedAt: number;

  constructor(host: Host, { databases, parties, limits, mechanisms }: ApiOptions) {
    this.#host = host;
    this.#database = new DatabaseSession(host, databases);
    this.#admission = new Admission(host, limits);
    this.#flow = new PaymentFlow(host, this.#database, parties, mechanisms);
    this.#asked = new Condition(host, 'a payment');
    this.#askedAt = host.now();
  }

  start(): void {
    this.#host.spawn('finish stalled payments', this.#finishStalled());
  }

  receive(request: Request): void {
    const message = request.message as StripeMessage;
    if (message.kind === 'cancel') this.#cancelled.add(message.request);
    else if (message.kind === 'post-payment') this.#serve(request, message.order.merchant, false, this.#pay(message));
    else if (message.kind === 'post-transaction')
      this.#serve(request, message.merchant, message.key === null, this.#transact(message));
  }

  #serve(request: Request, merchant: string, isReading: boolean, task: Task<ApiReply>): void {
    const retryMicros = this.#admission.admit(merchant, isReading);
    if (retryMicros !== undefined) return request.reply({ status: 'limited', retryMicros } satisfies ApiReply);
    this.#host.spawn(request.message.kind, task).onResolved((reply) => {
      this.#admission.done();
      request.reply(reply);
    });
  }

  #pay({ key, order, request }: PostPayment): Task<ApiReply> {
    const wasIdle = this.#pollMicros > STALLED_POLL_MICROS;
    this.#askedAt = this.#host.now();
    if (wasIdle) this.#asked.notify();
    return this.#flow.run(key, order, request);
  }

  *#transact({ request, key, f, value }: PostTransaction): Task<ApiReply> {
    const isWanted = (): boolean => !this.#cancelled.has(request);
    const [procedure, argument] = key === null ? ['read', { f, value }] : ['perform', { key, f, value }];
    const reply = yield* this.#database.commit(procedure, argument, isWanted);
    this.#host.sometimes('stripe: hedged reading cancelled', !isWanted());
    if (reply === undefined) return { status: 'unavailable' };
    return { status: 'done', value: reply.result, underLease: reply.underLease };
  }

  /** The completer: completes payments of failed attempts, and voids authorizations that have expired. */
  *#finishStalled(): Task<void> {
    for (let hasReconciled = false; ;) {
      // Reconciliation issues new tokens, which would expire during a long interval.
      yield* this.#asked.wait(hasReconciled ? STALLED_POLL_MICROS : this.#pollMicros);
      const sweep = yield* this.#database.transact<Sweep>('sweep-keys', null);
      this.#host.sometimes('stripe: keys forgotten after their retention', (sweep?.forgotten ?? 0) > 0);
      for (const row of sweep?.stalled ?? []) {
        this.#host.reachable('stripe: stalled payment finished by the completer');
        yield* this.#flow.complete(row);
      }
      const unknown = sweep?.unknown ?? [];
      hasReconciled = unknown.length > 0 && (yield* this.#flow.reconcile(unknown));
      for (const order of sweep?.expired ?? []) {
        this.#host.reachable('stripe: authorization expired');
        yield* this.#flow.run(order.key, order, order.key);
      }
    }
  }

  /** Interval of the completer. It grows while nobody pays. */
  get #pollMicros(): number {
    const idleMicros = this.#host.now() - this.#askedAt;
    if (idleMicros > LONG_IDLE_MICROS) return IDLE_POLL_MICROS;
    return Math.max(STALLED_POLL_MICROS, Math.floor(idleMicros / 4));
  }
}

/** Admission limits of an API server. */
export interface AdmissionLimits {
  readonly requestsPerSecond: number;
  readonly burst: number;
  readonly concurrentRequests: number;
}

/** Share of the concurrent requests that reads may take, in percent. The rest is reserved for payments. */
const READINGS_PERCENT = 80;
const SHED_RETRY_MICROS = 30_000;

/**
 * Admission control: a token bucket per merchant, and a load shedder that drops reads first (Tarjan, "Scaling your API with rate
 * limiters", Stripe 2017).
 */
class Admission {
  readonly #host: Host;
  readonly #limits: AdmissionLimits;
  readonly #buckets = new Map<string, TokenBucket>();
  #working = 0;

  constructor(host: Host, limits: AdmissionLimits) {
    this.#host = host;
    this.#limits = limits;
  }

  /** Admits a request (undefined), or returns the microseconds after which to retry. */
  admit(merchant: string, isReading: boolean): number | undefined {
    const { requestsPerSecond, burst, concurrentRequests } = this.#limits;
    const most = isReading ? Math.floor((concurrentRequests * READINGS_PERCENT) / 100) : concurrentRequests;
    const isShed = this.#working >= most;
    this.#host.sometimes('stripe: load shed', isShed);
    if (isShed) return SHED_RETRY_MICROS;
    const now = this.#host.now();
    const bucket = this.#buckets.get(merchant) ?? new TokenBucket(requestsPerSecond, burst, now);
    this.#buckets.set(merchant, bucket);
    const wait = bucket.take(now);
    this.#host.sometimes('stripe: rate limited', wait > 0);
    if (wait > 0) return wait;
    this.#working++;
    return undefined;
  }

  done(): void {
    this.#working--;
  }
}
