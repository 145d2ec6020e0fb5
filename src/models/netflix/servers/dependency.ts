import { Component } from 'capcheck/unstable/parts';
import type { Host, MessageOf, ReplyTo, Task } from 'capcheck/unstable/simulation';
import { CircuitBreaker } from './circuit-breaker.ts';
import { type Config, INSTANCE_TRY_MICROS, RETRY_PERCENT, RETRY_RESERVE } from './config.ts';
import type { ProfileRequest } from './messages.ts';
import type { Registry } from './registry.ts';

/** The retry budget is counted in hundredths of a retry, so that each call earns `RETRY_PERCENT`. */
const RETRY_COST = 100;

interface DependencyContext {
  readonly host: Host<ProfileRequest>;
  readonly name: string;
  readonly registry: Registry;
  readonly config: Config;
}

/** Sends one attempt of a call to an instance. Returns its answer, or undefined after the timeout. */
type Send<R> = (instance: string, timeoutMicros: number) => Task<R | undefined>;

/**
 * Calls to an optional service, like a Hystrix command: with a circuit breaker, a bulkhead (a limit of concurrent calls),
 * and retries at other instances within a budget. Callers need a fallback.
 */
export class Dependency extends Component<DependencyContext> {
  readonly #log = new AccessLog({ host: this.host, dependency: this.name });
  readonly #breaker = new CircuitBreaker(this.config);
  #calls = 0;
  #running = 0;
  #budget: number = RETRY_RESERVE * RETRY_COST;

  /** Returns the answer of an instance, or undefined if the call was rejected or all attempts timed out. */
  call<K extends ProfileRequest['kind']>(
    message: MessageOf<ProfileRequest, K>,
  ): Task<ReplyTo<ProfileRequest, K> | undefined> {
    return this.#log.record(message, (send) => this.#call(send));
  }

  *#call<R>(send: Send<R>): Task<R | undefined> {
    const call = ++this.#calls;

    // Circuit breaker: fail at once while the service is known to be down.
    if (!this.#breaker.admits(call, this.host.now())) {
      this.host.reachable('netflix: an open breaker refuses a call');
      return undefined;
    }
    this.host.sometimes('netflix: a breaker lets a probe through', this.#breaker.isOpen);

    // Bulkhead: a slow service may tie up only a few calls.
    const isFull = this.#running >= this.config.callsAtOnce;
    this.host.sometimes('netflix: a bulkhead is full', isFull);
    this.#running++;
    const reply = isFull ? undefined : yield* this.#try(send);
    this.#running--;
    this.#breaker.end(call, reply === undefined, this.host.now());
    return reply;
  }

  *#try<R>(send: Send<R>): Task<R | undefined> {
    this.#budget = Math.min(RETRY_RESERVE * RETRY_COST, this.#budget + RETRY_PERCENT);
    const instances = this.registry.instances();
    if (instances.length === 0) return undefined;
    const first = this.host.randomBelow(instances.length);
    let previous: string | undefined;
    for (let attempts = 1; ; attempts++) {
      const instance = instances[(first + attempts - 1) % instances.length] ?? '';
      this.#verifyRotation(instances, instance, previous);
      const reply = yield* send(instance, INSTANCE_TRY_MICROS);
      if (reply !== undefined || attempts >= this.config.maxAttempts || !this.withdrawRetry()) return reply;
      previous = instance;
    }
  }

  protected withdrawRetry(): boolean {
    this.host.sometimes('netflix: the retry budget is exhausted', this.#budget < RETRY_COST);
    if (this.#budget < RETRY_COST) return false;
    this.#budget -= RETRY_COST;
    return true;
  }

  #verifyRotation(instances: readonly string[], instance: string, previous: string | undefined): void {
    this.host.always(instance !== previous || instances.length === 1, 'a retry goes to another instance', () => ({
      instance,
      previous,
      instancesLength: instances.length,
    }));
  }
}

/**
 * Logs a gateway's traffic to one service, as a proxy would. The log is independent of circuit breakers and retry
 * budgets, so their checkers see what was actually sent.
 */
class AccessLog extends Component<{ host: Host<ProfileRequest>; dependency: string }> {
  #calls = 0;

  /** Records each attempt that `call` sends, and then whether the call was answered, unanswered or never sent. */
  *record<K extends ProfileRequest['kind']>(
    message: MessageOf<ProfileRequest, K>,
    call: (send: Send<ReplyTo<ProfileRequest, K>>) => Task<ReplyTo<ProfileRequest, K> | undefined>,
  ): Task<ReplyTo<ProfileRequest, K> | undefined> {
    const host = this.host;
    const identity = { dependency: this.dependency, restarts: host.restarts, call: ++this.#calls };
    const observe = (what: string): void => host.observe('dependency-call', { ...identity, what, at: host.now() });
    let outcome = 'rejected';
    const result = yield* call(function* (instance, timeoutMicros) {
      host.always(outcome !== 'answered', 'an answered call is not retried', () => ({ outcome }));
      observe('sent');
      const reply = yield* host.call(instance, message, timeoutMicros);
      outcome = reply === undefined ? 'unanswered' : 'answered';
      return reply;
    });
    host.always(
      (result !== undefined) === (outcome === 'answered'),
      'a call succeeds if an instance has answered',
      () => ({ outcome }),
    );
    observe(outcome);
    return result;
  }
}
