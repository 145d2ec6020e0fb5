import { Component, Detours, LeaderSession, type Relay } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import { STORE_TIMEOUT_MICROS, STORE_TRY_MICROS } from './config.ts';
import type { StoreMessage, StoreReply } from './messages.ts';

/** A host's connection to the store. It doubles as a health check, since a host without the store can serve nothing. */
export class StoreSession extends Component<{ host: Host<StoreMessage | Relay>; stores: readonly string[] }> {
  readonly #session = new LeaderSession<StoreMessage>(
    this.host,
    this.stores,
    new Detours<StoreMessage>(this.host, this.stores),
  );
  #isReachable = true;
  #isProbing = false;

  /** Returns undefined after a timeout, in which case the request may still have taken effect. */
  *ask(message: StoreMessage): Task<StoreReply | undefined> {
    const reply = yield* this.#session.ask(message, STORE_TRY_MICROS, STORE_TIMEOUT_MICROS);
    this.#isReachable = reply !== undefined;
    return reply;
  }

  /** Whether the store answered the latest request. If it did not, tries again in the background. */
  checkHealth(): boolean {
    if (!this.#isReachable && !this.#isProbing) {
      this.#isProbing = true;
      this.host.spawn('probe the store', this.ask({ kind: 'probe-store' })).onResolved(() => (this.#isProbing = false));
    }
    return this.#isReachable;
  }
}
