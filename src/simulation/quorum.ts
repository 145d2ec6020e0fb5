import type { Future } from './future.ts';
import { type TaskRunner, type TaskScheduler, Wait, type WaitNeed } from './task.ts';

/** A reply to a quorum request. */
export interface QuorumReply<R> {
  readonly from: string;
  readonly reply: R;
}

/** The result of a quorum request. */
export interface QuorumResult<R> {
  /** Whether enough replies were accepted before the timeout. */
  readonly isReached: boolean;
  readonly accepted: readonly QuorumReply<R>[];
  readonly rejected: readonly QuorumReply<R>[];
}

/** Waits for `need` accepted replies. Gives up at the timeout, or as soon as too many replies have been rejected. */
export class QuorumWait<R> extends Wait<QuorumResult<R>> {
  readonly #kernel: TaskScheduler;
  readonly #requests: readonly (readonly [string, Future<R>])[];
  readonly #need: number;
  readonly #timeoutMicros: number;
  readonly #accepts: (reply: R) => boolean;
  readonly #what: string;
  readonly #accepted: QuorumReply<R>[] = [];
  readonly #rejected: QuorumReply<R>[] = [];
  #runner: TaskRunner | undefined = undefined;
  #waitNumber = 0;
  #isOver = false;

  constructor(
    kernel: TaskScheduler,
    requests: readonly (readonly [string, Future<R>])[],
    need: number,
    timeoutMicros: number,
    accepts: (reply: R) => boolean,
    what: string,
  ) {
    super(kernel.tally);
    this.#kernel = kernel;
    this.#requests = requests;
    this.#need = need;
    this.#timeoutMicros = timeoutMicros;
    this.#accepts = accepts;
    this.#what = what;
  }

  protected arm(runner: TaskRunner): boolean {
    for (const [from, answer] of this.#requests) answer.onResolved((reply, isLast) => this.#count(from, reply, isLast));
    if (this.#isDecided()) return true;
    this.#runner = runner;
    this.#waitNumber = runner.waitNumber;
    this.#kernel.scheduleTimeout(runner, runner.waitNumber, this.#timeoutMicros);
    return false;
  }

  describe(): string {
    return `${this.#need} of ${this.#requests.length} to answer ${this.#what}`;
  }

  need(): WaitNeed {
    const from = this.#requests.flatMap(([, answer]) => (answer.isDone ? [] : [answer as Future<unknown>]));
    return { from, count: this.#need - this.#accepted.length, timeoutMicros: this.#timeoutMicros };
  }

  override resultOf(): QuorumResult<R> {
    this.#isOver = true;
    return { isReached: this.#accepted.length >= this.#need, accepted: this.#accepted, rejected: this.#rejected };
  }

  /** Counts a reply. Replies after the end of the wait are ignored. */
  #count(from: string, reply: R, isLast: boolean): void {
    if (this.#isOver) return;
    (this.#accepts(reply) ? this.#accepted : this.#rejected).push({ from, reply });
    const runner = this.#runner;
    if (runner === undefined || !this.#isDecided()) return;
    if (isLast) this.#kernel.resume(runner, this.#waitNumber, undefined);
    else this.#kernel.scheduleResume(runner, this.#waitNumber, undefined);
  }

  #isDecided(): boolean {
    return this.#accepted.length >= this.#need || this.#requests.length - this.#rejected.length < this.#need;
  }
}
