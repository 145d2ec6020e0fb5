import type { HeldCall, UnsentReply } from '../../definition/calls/interceptor.ts';
import type { Call, CallReply } from '../../history/call.ts';
import type { Environment, Waiter } from './environment.ts';
import { usesData } from './profile.ts';
import { TICK_MILLIS } from './timing.ts';

/** A job that is ready to run: its first call is being held. */
export interface ReadyJob {
  /** See `Job.job`. */
  readonly job: string;
  readonly held: HeldCall;
  readonly sinceMillis: number;
  /** That of the request which has caused it, if any. */
  caller?: number;
}

/** A job that runs without any request. */
interface Poller {
  /** The most rounds that have been ready at once; 0 after it has failed to appear. */
  copies: number;
}

/** The trial in progress. */
export interface Listener {
  /** Returns whether one of its actors has sent the call, and is now responsible for it. */
  claim(held: HeldCall): boolean;
  onReady?(job: ReadyJob): void;
  /** A worker waits for its queue, or updates the records of that queue. Such calls are never held. */
  onQueueCall?(call: Call): void;
}

/**
 * Receives all calls. A call that belongs to no actor of a trial is the first of a job, and is held until a trial runs that
 * job. So background work never changes the data by the luck of its timing.
 */
export class Traffic {
  listener: Listener | undefined = undefined;
  /** In the order of their arrival. */
  readonly ready: ReadyJob[] = [];
  /** The names of the known jobs, including pollers. Their first calls are recognized even while a request runs. */
  readonly jobs: Set<string> = new Set();
  readonly pollers: Map<string, Poller> = new Map();
  /** The pollers for whose next round a trial has waited in vain. */
  readonly rare: Set<string> = new Set();
  /** The names of all jobs that have ever been ready. */
  readonly seen: Set<string> = new Set();
  /** Set by each call that may change data. */
  hasWritten = false;
  readonly #environment: Environment;
  readonly #waiter: Waiter;
  readonly #roleOf: (host: string) => string;
  #isFree = true;
  #callMillis = 0;
  readonly #unanswered = new Set<Call>();
  /** The connections whose transactions have used data, and so may hold locks. */
  readonly #locking = new Set<number>();
  /** The latest BEGIN of each connection. Its sender is known only from the call that follows it. */
  readonly #begins = new Map<number, Call>();

  constructor(environment: Environment, waiter: Waiter, roleOf: (host: string) => string) {
    this.#environment = environment;
    this.#waiter = waiter;
    this.#roleOf = roleOf;
    environment.calls.intercept((held) => {
      this.#receive(held);
      waiter.notify();
    });
  }

  /** The name of a job that begins with a call. */
  jobOf({ from, name }: Call): string {
    return `${this.#roleOf(from)}: ${name}`;
  }

  /** Removes a job from the ready ones. The caller must send its first call. */
  take(job: ReadyJob): HeldCall {
    this.ready.splice(this.ready.indexOf(job), 1);
    return job.held;
  }

  /** The BEGIN of a call's transaction, if nobody has asked for it before. */
  takeBegin({ connection, transaction }: Call): Call | undefined {
    const begin = this.#begins.get(connection);
    this.#begins.delete(connection);
    return begin?.transaction === transaction ? begin : undefined;
  }

  /** Lets all calls pass for some time, and then until a pause of `quietMillis`, so that no job is cut in two. */
  async runFreely(millis: number, quietMillis: number): Promise<void> {
    this.#isFree = true;
    for (const { held } of this.ready.splice(0)) this.send(held, 'forward');
    await this.#waiter.sleep(millis);
    const isQuiet = (): boolean =>
      this.#unanswered.size === 0 && this.#environment.nowMillis() - this.#callMillis >= quietMillis;
    for (let waited = 0; waited < TICK_MILLIS && !isQuiet(); waited += quietMillis)
      await this.#waiter.sleep(quietMillis);
    this.#isFree = false;
    await this.drain();
  }

  /** Waits until each call has its reply, and each transaction with locks has ended. No call shows if its client has left. */
  async drain(): Promise<void> {
    if (await this.#waiter.until(() => this.#unanswered.size + this.#locking.size === 0, TICK_MILLIS)) return;
    this.#unanswered.clear();
    this.#locking.clear();
  }

  /** Calls a method of a held call. */
  send(
    held: HeldCall,
    method: 'forward' | 'loseReply' | 'lose',
    onEnd?: (reply: CallReply | undefined, unsent?: UnsentReply) => void,
  ): void {
    const { call } = held;
    const { kind, connection, transaction, locks } = call;
    const end = (reply?: CallReply, unsent?: UnsentReply): void => {
      if (this.#unanswered.delete(call)) this.#callMillis = this.#environment.nowMillis();
      const isOpen = method === 'forward' && reply !== undefined && transaction !== undefined;
      if (!isOpen || kind === 'commit' || kind === 'rollback') this.#locking.delete(connection);
      onEnd?.(reply, unsent);
      this.#waiter.notify();
    };
    if (usesData(call) || kind === 'commit') this.#unanswered.add(call);
    if (kind === 'write' || kind === 'commit') this.hasWritten = true;
    if (transaction !== undefined && (kind === 'write' || locks)) this.#locking.add(connection);
    if (method !== 'lose') return held[method](end);
    held.lose();
    end();
  }

  #receive(held: HeldCall): void {
    const { call } = held;
    if (this.#isFree) return this.send(held, 'forward');
    if (call.kind === 'begin') this.#begins.set(call.connection, call);
    else if (call.kind === 'wait' || call.queue !== undefined) this.listener?.onQueueCall?.(call);
    else if (this.listener?.claim(held)) return;
    else if (usesData(call) && !this.#locking.has(call.connection)) return this.#hold(held);
    this.send(held, 'forward');
  }

  #hold(held: HeldCall): void {
    const job = this.jobOf(held.call);
    const ready = { job, held, sinceMillis: this.#environment.nowMillis() };
    this.ready.push(ready);
    this.seen.add(job);
    const poller = this.pollers.get(job);
    if (poller === undefined) this.listener?.onReady?.(ready);
    else poller.copies = Math.max(poller.copies, this.ready.filter((one) => one.job === job).length);
  }
}
