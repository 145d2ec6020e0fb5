import type { Future } from './future.ts';
import type { Host } from './host.ts';
import type { Wait } from './task.ts';

/** A condition variable: tasks wait for the next `notify`. Check the state again after each wake-up. */
export class Condition {
  readonly #host: Host;
  readonly #name: string;
  /** Undefined while nobody waits. */
  #next: Future<true> | undefined = undefined;

  constructor(host: Host, name: string) {
    this.#host = host;
    this.#name = name;
  }

  /** Wakes all waiting tasks. */
  notify(): void {
    const woken = this.#next;
    this.#next = undefined;
    woken?.resolve(true);
  }

  /** Waits for the next `notify`. Returns true, or undefined after the timeout. */
  wait(timeoutMicros: number): Wait<true | undefined> {
    this.#next ??= this.#host.future<true>();
    return this.#host.wait(this.#next, timeoutMicros, this.#name);
  }
}
