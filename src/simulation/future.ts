import { type TaskRunner, type TaskScheduler, Wait, type WaitNeed } from './task.ts';

/** Listener of a future. `isLast` is true if the current event does nothing after the call. */
type Listener<T> = (value: T, isLast: boolean) => void;

interface Waiter {
  readonly runner: TaskRunner;
  readonly waitNumber: number;
}

/** A value that becomes available later, at most once. Tasks wait for it with `host.wait(future)`. */
export class Future<T> {
  isDone = false;
  value: T | undefined = undefined;
  readonly #kernel: TaskScheduler;
  #waiters: Waiter[] | undefined = undefined;
  #listener: Listener<T> | undefined = undefined;

  constructor(kernel: TaskScheduler) {
    this.#kernel = kernel;
  }

  /** Sets the value, unless it is set already. Waiting tasks resume in events of their own at the current time. */
  resolve(value: T): void {
    if (this.isDone) return;
    this.isDone = true;
    this.value = value;
    this.#listener?.(value, false);
    this.#schedule(value);
  }

  /**
   * Like `resolve`, but must be the last thing that the current event does. If exactly one task is waiting, it resumes
   * immediately instead of in a new event.
   */
  resolveLast(value: T): void {
    if (this.isDone) return;
    this.isDone = true;
    this.value = value;
    const waiters = this.#waiters;
    this.#listener?.(value, waiters === undefined);
    if (waiters?.length !== 1) return this.#schedule(value);
    const { runner, waitNumber } = waiters[0]!;
    this.#kernel.resume(runner, waitNumber, value);
  }

  /** Calls the listener with the value, in the event that sets it; immediately if it is set already. */
  onResolved(listener: Listener<T>): void {
    if (this.isDone) return listener(this.value as T, false);
    const earlier = this.#listener;
    if (earlier === undefined) this.#listener = listener;
    else
      this.#listener = (value) => {
        earlier(value, false);
        listener(value, false);
      };
  }

  addWaiter(runner: TaskRunner, waitNumber: number): void {
    const waiter = { runner, waitNumber };
    if (this.#waiters === undefined) this.#waiters = [waiter];
    else this.#waiters.push(waiter);
  }

  #schedule(value: T): void {
    if (this.#waiters === undefined) return;
    for (const { runner, waitNumber } of this.#waiters) this.#kernel.scheduleResume(runner, waitNumber, value);
  }
}

/** A wait for a future. Its result is the value, or undefined after the timeout. */
export class FutureWait<T> extends Wait<T | undefined> {
  readonly #kernel: TaskScheduler;
  readonly #future: Future<T>;
  readonly #timeoutMicros: number;
  readonly #description: string;

  constructor(kernel: TaskScheduler, future: Future<T>, timeoutMicros: number, description: string) {
    super(kernel.tally);
    this.#kernel = kernel;
    this.#future = future;
    this.#timeoutMicros = timeoutMicros;
    this.#description = description;
  }

  protected arm(runner: TaskRunner): boolean {
    if (this.#future.isDone) {
      this.value = this.#future.value;
      return true;
    }
    this.#future.addWaiter(runner, runner.waitNumber);
    this.#kernel.scheduleTimeout(runner, runner.waitNumber, this.#timeoutMicros);
    return false;
  }

  describe(): string {
    return this.#description;
  }

  need(): WaitNeed {
    return { from: [this.#future], count: 1, timeoutMicros: this.#timeoutMicros };
  }
}

/** Waits for a duration, as measured by the node's own clock. */
export class SleepWait extends Wait<void> {
  readonly #kernel: TaskScheduler;
  readonly #micros: number;

  constructor(kernel: TaskScheduler, micros: number) {
    super(kernel.tally);
    this.#kernel = kernel;
    this.#micros = micros;
  }

  protected arm(runner: TaskRunner): boolean {
    this.#kernel.scheduleTimeout(runner, runner.waitNumber, this.#micros);
    return false;
  }

  describe(): string {
    return `${this.#micros} µs to pass`;
  }

  need(): WaitNeed {
    return { from: [], count: 0, timeoutMicros: this.#micros };
  }
}
