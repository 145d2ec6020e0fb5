import type { Answer, Choices, Job, JobProgress, WorkerMessage } from '../messages.ts';

/** The state of the latest job. */
export type Status =
  | { readonly kind: 'idle' }
  | { readonly kind: 'busy'; readonly progress: JobProgress }
  | { readonly kind: 'cancelled'; readonly progress: JobProgress }
  | (Answer & { readonly millis?: number });

/** Runs jobs in a worker, one at a time. Simulations and checks never yield, so cancelling terminates the worker. */
export class Engine {
  readonly #onChoices: (choices: Choices) => void;
  readonly #onStatus: (status: Status) => void;
  #worker: Worker | undefined;
  /** The worker loads its systems asynchronously, and would miss earlier messages. */
  #isReady = false;
  #job: Job | undefined;
  #progress: JobProgress = { text: '' };
  #startedAt = 0;

  constructor(onChoices: (choices: Choices) => void, onStatus: (status: Status) => void) {
    this.#onChoices = onChoices;
    this.#onStatus = onStatus;
  }

  /** Starts a job in place of the current one. */
  start(job: Job): void {
    if (this.#job !== undefined && this.#isReady) this.close();
    this.#job = job;
    this.#report({ text: this.#isReady ? 'Starting' : 'Loading the simulator and the checkers' });
    if (this.#isReady) this.#post();
    else this.load();
  }

  cancel(): void {
    if (this.#job === undefined) return;
    this.close();
    this.load();
    this.#onStatus({ kind: 'cancelled', progress: this.#progress });
  }

  /** Starts the worker, unless it is running. */
  load(): void {
    if (this.#worker !== undefined) return;
    const worker = new Worker(new URL('worker.js', import.meta.url), { type: 'module' });
    this.#worker = worker;
    worker.addEventListener('message', ({ data }: MessageEvent<WorkerMessage>) => {
      if (worker === this.#worker) this.#receive(data);
    });
    worker.addEventListener('error', ({ message }) => {
      if (worker !== this.#worker) return;
      this.close();
      // The event of a failed download has no message.
      const reason = message ? `the worker failed: ${message}` : 'the simulator could not be loaded';
      this.#onStatus({ kind: 'failed', message: `${reason}. Reload the page to try again.` });
    });
  }

  close(): void {
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#job = undefined;
    this.#isReady = false;
  }

  #post(): void {
    this.#startedAt = performance.now();
    if (this.#job !== undefined) this.#worker?.postMessage(this.#job, []);
  }

  #report(progress: JobProgress): void {
    this.#progress = progress;
    this.#onStatus({ kind: 'busy', progress });
  }

  #receive(message: WorkerMessage): void {
    if (message.kind === 'progress') return this.#report(message.progress);
    if (message.kind === 'ready') {
      this.#isReady = true;
      this.#onChoices(message.catalogue);
      return this.#post();
    }
    this.#job = undefined;
    this.#onStatus({ ...message, millis: performance.now() - this.#startedAt });
  }
}
