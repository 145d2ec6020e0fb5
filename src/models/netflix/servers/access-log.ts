import { Component } from 'capcheck/unstable/parts';
import type { Host, MessageOf, ReplyTo, Task } from 'capcheck/unstable/simulation';
import type { ProfileRequest } from './messages.ts';

/** Sends one attempt of a call to an instance. Returns its answer, or undefined after the timeout. */
export type Send<R> = (instance: string, timeoutMicros: number) => Task<R | undefined>;

/**
 * Logs a gateway's traffic to one service, as a proxy would. The log is independent of circuit breakers and retry
 * budgets, so their checkers see what was actually sent.
 */
export class AccessLog extends Component<{ host: Host<ProfileRequest>; dependency: string }> {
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
