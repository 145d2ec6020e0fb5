import type { Future, Host, Task } from 'capcheck/unstable/simulation';

/** A processor that serves requests one after another, even if their clients no longer wait. */
export class Processor {
  readonly #host: Host;
  /** Resolved once the last request of the queue is done. */
  #last: Future<true> | undefined;

  constructor(host: Host) {
    this.#host = host;
  }

  /** Returns once all earlier work and this request are done. */
  *work(micros: number): Task<void> {
    const before = this.#last;
    const done = this.#host.future<true>();
    this.#last = done;
    if (before !== undefined) yield* this.#host.wait(before, Infinity, 'the processor');
    yield* this.#host.sleep(micros);
    if (this.#last === done) this.#last = undefined;
    done.resolve(true);
  }
}
