import type { Host, MessageOf, ReplyTo, Task } from 'capcheck/simulation';
import { CircuitBreaker } from './circuit-breaker.ts';
import { type Config, INSTANCE_TRY_MICROS, RETRY_PERCENT, RETRY_RESERVE } from './config.ts';
import type { ProfileRequest } from './messages.ts';
import type { Registry } from './registry.ts';
import type { Mechanisms } from './variants.ts';

/**
 * Calls to an optional service, like a Hystrix command: with a circuit breaker, a bulkhead (a limit of concurrent calls),
 * and retries at other instances within a budget. Callers need a fallback.
 */
export class Dependency {
  readonly #host: Host<ProfileRequest>;
  readonly #name: string;
  readonly #registry: Registry;
  readonly #config: Config;
  readonly #mechanisms: Mechanisms;
  readonly #breaker: CircuitBreaker;
  #calls = 0;
  #running = 0;
  /** The retry budget, in hundredths of a retry. */
  #budget: number = RETRY_RESERVE * 100;

  constructor(host: Host<ProfileRequest>, name: string, registry: Registry, config: Config, mechanisms: Mechanisms) {
    this.#host = host;
    this.#name = name;
    this.#registry = registry;
    this.#config = config;
    this.#mechanisms = mechanisms;
    this.#breaker = new CircuitBreaker(config, mechanisms);
    this.#describe();
  }

  /** Reports the thresholds of the breaker, for `breaker-contract`. */
  #describe(): void {
    const { windowMicros, leastCalls, failurePercent, sleepMicros } = this.#config;
    const breaker = { windowMicros, leastCalls, failurePercent, sleepMicros };
    this.#host.observe('dependency', { dependency: this.#name, ...breaker });
  }

  /** Returns the answer of an instance, or undefined if the call was rejected or all attempts timed out. */
  *call<K extends ProfileRequest['kind']>(
    message: MessageOf<ProfileRequest, K>,
  ): Task<ReplyTo<ProfileRequest, K> | undefined> {
    const call = ++this.#calls;
    if (!this.#breaker.admits(call, this.#host.now())) {
      this.#host.reachable('netflix: an open breaker refuses a call');
      this.#state(call, 'refused');
      return undefined;
    }
    this.#state(call, 'admitted');
    this.#host.sometimes('netflix: a breaker lets a probe through', this.#breaker.isOpen);
    this.#budget = Math.min(RETRY_RESERVE * 100, this.#budget + RETRY_PERCENT);
    const isFull = this.#running >= this.#config.callsAtOnce;
    this.#host.sometimes('netflix: a bulkhead is full', isFull);
    this.#running++;
    const [reply, attempts] = isFull ? [undefined, 0] : yield* this.#try(message);
    this.#running--;
    this.#breaker.end(call, reply === undefined, this.#host.now());
    this.#state(call, reply === undefined ? 'failed' : 'succeeded', { attempts });
    return reply;
  }

  *#try<K extends ProfileRequest['kind']>(
    message: MessageOf<ProfileRequest, K>,
  ): Task<readonly [reply: ReplyTo<ProfileRequest, K> | undefined, attempts: number]> {
    const instances = this.#registry.instances();
    if (instances.length === 0) return [undefined, 0];
    const first = this.#host.randomBelow(instances.length);
    for (let attempts = 1; ; attempts++) {
      const instance = instances[(first + attempts - 1) % instances.length] ?? '';
      const reply = yield* this.#host.call(instance, message, INSTANCE_TRY_MICROS);
      if (reply !== undefined || !this.#mayRetry(attempts)) return [reply, attempts];
    }
  }

  #mayRetry(attempts: number): boolean {
    if (attempts >= this.#config.mostAttempts) return false;
    if (!this.#mechanisms.areRetriesBudgeted) return true;
    this.#host.sometimes('netflix: the retry budget is exhausted', this.#budget < 100);
    if (this.#budget < 100) return false;
    this.#budget -= 100;
    return true;
  }

  #state(call: number, what: string, more: object = {}): void {
    this.#host.observe('dependency-call', { dependency: this.#name, call, what, at: this.#host.now(), ...more });
  }
}
