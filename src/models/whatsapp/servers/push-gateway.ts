import type { Host, Program, Request, Task } from 'capcheck/unstable/simulation';
import { SECOND_MICROS, WAKE_TRY_MICROS } from './config.ts';
import type { Notify, WhatsappMessage } from './messages.ts';
import { type Actor, type Child, Supervisor } from './supervisor.ts';

/**
 * The push gateway, which wakes sleeping apps. Each wake-up runs as an actor, which crashes and restarts if the phone
 * does not answer. After too many crashes, all wake-ups are dropped. This is safe because the shards repeat their
 * notifications.
 */
export class PushGateway implements Program {
  readonly #host: Host<WhatsappMessage>;
  readonly #root: Supervisor;
  #wakers: Supervisor | undefined = undefined;

  constructor(host: Host<WhatsappMessage>) {
    this.#host = host;
    this.#root = new Supervisor({
      host,
      name: 'push',
      strategy: 'one-for-one',
      intensity: 1_000,
      periodMicros: SECOND_MICROS,
      gaveUp: () => undefined,
    });
  }

  start(): void {
    this.#root.start({ id: 'wakers', rule: 'permanent', make: (self) => this.#makeWakers(self) });
  }

  receive(request: Request<Notify>): void {
    const { user } = request.message;
    if (this.#wakers?.has(user) === true) return;
    const make = (self: Child): Actor => ({ start: () => self.spawn(`wake ${user}`, this.#wake(self, request)) });
    this.#wakers?.start({ id: user, rule: 'transient', make });
  }

  #makeWakers(self: Child): Actor {
    const options = {
      name: 'wake-ups',
      strategy: 'one-for-one',
      intensity: 4,
      periodMicros: 2 * SECOND_MICROS,
    } as const;
    this.#wakers = new Supervisor({ host: this.#host, ...options, gaveUp: () => self.end('crashed') });
    return {};
  }

  *#wake(self: Child, request: Request<Notify>): Task<void> {
    const reply = yield* this.#host.call(self.id, { kind: 'wake' }, WAKE_TRY_MICROS);
    if (reply !== undefined) request.reply(reply);
    self.end(reply === undefined ? 'crashed' : 'normal');
  }
}
