import { Condition, type Host, type Task } from 'capcheck/unstable/simulation';
import { MAX_TASK_MICROS, PROMPT_ATTEMPTS, TASK_TIMEOUT_MICROS } from './config.ts';
import type { CadenceMessage, TaskOffer } from './messages.ts';

interface Entry {
  /**
   * Creates the task for each attempt, so that a decision gets the newest history. Undefined if there is nothing left
   * to do.
   */
  readonly offer: (attempt: number, details: unknown) => TaskOffer | undefined;
  attempt: number;
  /** Timeout of the current attempt, by the host's clock; undefined while no worker has the task. */
  deadline: number | undefined;
  details: unknown;
}

/** Tasks for workers. In memory: a new owner of a shard recreates them from the histories. */
export class TaskQueue {
  readonly #host: Host<CadenceMessage>;
  readonly #workers: readonly string[];
  readonly #added: Condition;
  readonly #entries = new Map<string, Entry>();
  #waitingPolls = 0;

  constructor(host: Host<CadenceMessage>, workers: readonly string[]) {
    this.#host = host;
    this.#workers = workers;
    this.#added = new Condition(host, 'a task');
  }

  /** Adds a task, unless there is one with this name. */
  add(name: string, offer: Entry['offer']): void {
    if (this.#entries.has(name)) return;
    this.#entries.set(name, { offer, attempt: 0, deadline: undefined, details: null });
    this.announce();
  }

  remove(name: string): void {
    this.#entries.delete(name);
  }

  /** Hands queued tasks to the waiting polls, or else asks the workers to poll. */
  announce(): void {
    if (this.#waitingPolls > 0) this.#added.notify();
    else if ([...this.#entries.values()].some(({ deadline }) => deadline === undefined))
      for (const worker of this.#workers) this.#host.send(worker, { kind: 'tasks-waiting' });
  }

  /** The time from which a task needs a worker, unless it is completed first; Infinity if there is no such task. */
  nextOfferAt(name: string): number {
    const entry = this.#entries.get(name);
    return entry === undefined ? Infinity : (entry.deadline ?? 0);
  }

  /** Sets the time until an assigned task is offered again. */
  postpone(name: string, micros: number): void {
    const entry = this.#entries.get(name);
    // Only assigned tasks are watched, so a queued task that got a deadline would never be offered again.
    if (entry?.deadline !== undefined) entry.deadline = this.#host.now() + micros;
  }

  /** Extends the timeout of a task whose worker is still active. The next attempt gets the details. */
  heartbeat(name: string, details: unknown): void {
    const entry = this.#entries.get(name);
    if (entry === undefined) return;
    this.postpone(name, TASK_TIMEOUT_MICROS);
    entry.details = details;
  }

  /** Assigns a task to a worker. Undefined if there was none in time. */
  *poll(timeoutMicros: number): Task<TaskOffer | undefined> {
    const until = this.#host.now() + timeoutMicros;
    for (;;) {
      const offer = this.#take();
      const timeout = until - this.#host.now();
      if (offer !== undefined || timeout <= 0) return offer;
      this.#waitingPolls++;
      yield* this.#added.wait(timeout);
      this.#waitingPolls--;
    }
  }

  #take(): TaskOffer | undefined {
    for (const [name, entry] of this.#entries) {
      if (entry.deadline !== undefined) continue;
      const offer = entry.offer(++entry.attempt, entry.details);
      if (offer === undefined) {
        this.#entries.delete(name);
        continue;
      }
      entry.deadline = this.#host.now() + timeoutOf(entry.attempt);
      this.#host.spawn('watch a task', this.#watch(name, entry));
      return offer;
    }
    return undefined;
  }

  /** Offers the task again after its worker's timeout. */
  *#watch(name: string, entry: Entry): Task<void> {
    while (this.#entries.get(name) === entry && entry.deadline !== undefined) {
      const rest = entry.deadline - this.#host.now();
      if (rest > 0) yield* this.#host.sleep(rest);
      else {
        this.#host.reachable('cadence: a task timed out and was reassigned');
        entry.deadline = undefined;
        this.announce();
      }
    }
  }
}

function timeoutOf(attempt: number): number {
  return Math.min(MAX_TASK_MICROS, TASK_TIMEOUT_MICROS * 2 ** Math.max(0, attempt - PROMPT_ATTEMPTS));
}
