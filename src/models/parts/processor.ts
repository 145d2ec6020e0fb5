import type { Future, Host, Task } from 'capcheck/unstable/simulation';

const MAX_QUEUED = 128;

/** A processor that serves requests one after another, even if their clients no longer wait. */
export class Processor {
  readonly #host: Host;
  /** Resolved once the last request of the queue is done. */
  #last: Future<true> | undefined;
  #queued = 0;

  constructor(host: Host) {
    this.#host = host;
  }

  /** Whether its server should drop new requests. After a long pause, it would otherwise work through every retry. */
  get isFull(): boolean {
    return this.#queued >= MAX_QUEUED;
  }

  /** Returns once all earlier work and this request are done. */
  *work(micros: number): Task<void> {
    const before = this.#last;
    const done = this.#host.future<true>();
    this.#last = done;
    this.#queued++;
    if (before !== undefined) yield* this.#host.wait(before, Infinity, 'the processor');
    yield* this.#host.sleep(micros);
    this.#queued--;
    if (this.#last === done) this.#last = undefined;
    done.resolve(true);
  }
}
