import { Condition, type Host, type Task } from 'capcheck/unstable/simulation';

/** Mutual exclusion between the tasks of a node. Not reentrant. */
export class Mutex {
  readonly #host: Host;
  readonly #freed: Condition;
  #isTaken = false;

  constructor(host: Host, name: string) {
    this.#host = host;
    this.#freed = new Condition(host, name);
  }

  get isLocked(): boolean {
    return this.#isTaken;
  }

  *lock(): Task<void> {
    while (this.#isTaken) yield* this.#freed.wait(Infinity);
    this.#isTaken = true;
  }

  unlock(): void {
    this.#host.always(this.#isTaken, 'cannot unlock a mutex that is not locked');
    this.#isTaken = false;
    this.#freed.notify();
  }
}
