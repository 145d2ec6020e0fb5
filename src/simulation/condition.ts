import type { Future } from './future.ts';
import type { Host } from './host.ts';
import type { Wait } from './task.ts';

/** A condition variable: tasks wait for the next `notify`. Check the state again after each wake-up. */
export class Condition {
  readonly #host: Host;
  readonly #name: string;
  /** Undefined while no task is waiting. */
  #next: Future<true> | undefined = undefined;
  #selective: { readonly isMet: () => boolean; readonly met: Future<true> }[] = [];

  constructor(host: Host, name: string) {
    this.#host = host;
    this.#name = name;
  }

  /** Wakes all tasks in `wait`, and those in `waitFor` whose predicate is now true. */
  notify(): void {
    const woken = this.#next;
    this.#next = undefined;
    woken?.resolve(true);
    if (this.#selective.length === 0) return;
    for (const { isMet, met } of this.#selective) if (isMet()) met.resolve(true);
    this.#selective = this.#selective.filter(({ met }) => !met.isDone);
  }

  /** Waits for the next `notify`. Returns true, or undefined after the timeout. */
  wait(timeoutMicros: number): Wait<true | undefined> {
    this.#next ??= this.#host.future<true>();
    return this.#host.wait(this.#next, timeoutMicros, this.#name);
  }

  /** Like `wait`, but ignores each `notify` at which `isMet` is false. */
  waitFor(isMet: () => boolean, timeoutMicros: number): Wait<true | undefined> {
    const met = this.#host.future<true>();
    this.#selective.push({ isMet, met });
    return this.#host.wait(met, timeoutMicros, this.#name);
  }
}
