import type { Future, Host, Task } from 'capcheck/unstable/simulation';

const MAX_QUEUED = 128;

/** Models a CPU that serves requests one at a time, even if their clients have already given up. */
export class Processor {
  readonly #host: Host;
  /** Resolved once the last request of the queue is done. */
  #last: Future<true> | undefined;
  #queued = 0;

  constructor(host: Host) {
    this.#host = host;
  }

  /**
   * Whether the queue is full, so that the server should drop new requests. Without a limit, a server that resumes
   * after a long pause would work through every retry that piled up.
   */
  get isFull(): boolean {
    return this.#queued >= MAX_QUEUED;
  }

  /** Waits for all earlier requests to finish, then occupies the processor for `micros`. */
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
