import type { Tally } from './tally.ts';

/** A reply or task result that may not have arrived yet. This is the only part of `Future` that tasks need. */
export interface Pending {
  readonly isDone: boolean;
  resolve(value: unknown): void;
}

/** The node that a task runs on. When its epoch changes, all its earlier tasks end. */
interface Owner {
  readonly epoch: number;
}

/** The part of the kernel that waits use. Each method ignores a task that is no longer in the given wait. */
export interface TaskScheduler {
  readonly tally: Tally;
  scheduleResume(runner: TaskRunner, waitNumber: number, value: unknown): void;
  scheduleTimeout(runner: TaskRunner, waitNumber: number, micros: number): void;
  resume(runner: TaskRunner, waitNumber: number, value: unknown): void;
}

/** The replies or results that a wait still needs, for the report of blocked tasks. */
export interface WaitNeed {
  /** The replies and task results that can end the wait. */
  readonly from: readonly Pending[];
  /** How many of `from` must arrive. */
  readonly count: number;
  /** Timeout on the node's own oscillator; `Infinity` for none. */
  readonly timeoutMicros: number;
}

/**
 * Something that a task blocks on with `yield*`. To save two allocations, a wait acts as its own iterator and iterator
 * result: it yields itself once, and then returns the runner's answer.
 */
export abstract class Wait<T> implements Iterable<Wait<unknown>, T, unknown> {
  done = false;
  /** The wait itself while it is yielded; then its result. */
  value: unknown = undefined;
  readonly #tally: Tally;
  #isYielded = false;

  constructor(tally: Tally) {
    this.#tally = tally;
    tally.unstarted++;
    tally.steps++;
    tally.checkSteps();
  }

  [Symbol.iterator](): Iterator<Wait<unknown>, T, unknown> {
    this.#isYielded = false;
    return this;
  }

  next(value: unknown): IteratorResult<Wait<unknown>, T> {
    this.done = this.#isYielded;
    this.value = this.done ? value : this;
    this.#isYielded = true;
    return this as IteratorResult<Wait<unknown>, T>;
  }

  /** Like `arm`, for the runner that the wait was yielded to. */
  begin(runner: TaskRunner): boolean {
    this.#tally.unstarted--;
    this.#tally.watch?.waited(runner);
    return this.arm(runner);
  }

  /** Makes the runner resume later, or returns true if `value` is available already. */
  protected abstract arm(runner: TaskRunner): boolean;

  /** Description of the wait, for the report of blocked tasks. */
  abstract describe(): string;

  /** The nodes and tasks that can end the wait, and its timeout. */
  abstract need(): WaitNeed;

  /** The result of the wait, from the value that the kernel passed. */
  resultOf(value: unknown): T {
    return value as T;
  }
}

/** A procedure that runs on a node in virtual time and can block on waits. A crash drops it. */
export type Task<T> = Generator<Wait<unknown>, T, unknown>;

export const NO_TIMEOUT = -1;

/** Runs one task on one incarnation of a node. */
export class TaskRunner<N extends Owner = Owner> {
  readonly name: string;
  readonly node: N;
  readonly epoch: number;
  /** Identity of the task's current step, which keys its random decisions. */
  label: number;
  /** Number of the current wait. Timeouts of earlier waits are ignored. */
  waitNumber = 0;
  waiting: Wait<unknown> | undefined = undefined;
  /** Slot of the current wait's timeout in the event queue. */
  timeoutSlot: number = NO_TIMEOUT;
  /** Start of the current wait. */
  sinceMicros = 0;
  /** The call that the task serves, inherited from the event or task that spawned it. */
  readonly serves: Pending | undefined;
  readonly result: Pending;
  readonly #task: Task<unknown>;

  constructor(name: string, node: N, label: number, task: Task<unknown>, result: Pending, serves: Pending | undefined) {
    this.name = name;
    this.node = node;
    this.epoch = node.epoch;
    this.label = label;
    this.result = result;
    this.serves = serves;
    this.#task = task;
  }

  /** Whether the task is still in this wait, on a node that has not crashed since. */
  isWaiting(waitNumber: number): boolean {
    return this.waitNumber === waitNumber && this.epoch === this.node.epoch;
  }

  /** Runs the task until the next wait that blocks, or to its end. */
  resume(value: unknown): void {
    this.waitNumber++;
    let input = this.waiting?.resultOf(value);
    this.waiting = undefined;
    for (;;) {
      const step = this.#task.next(input);
      if (step.done === true) {
        this.result.resolve(step.value);
        return;
      }
      const wait = step.value;
      if (!wait.begin(this)) {
        this.waiting = wait;
        return;
      }
      input = wait.resultOf(wait.value);
    }
  }
}

const MIN_TO_SWEEP = 16;

/** The unfinished tasks of a node, oldest first. Finished ones are swept out in batches, which is cheaper than a set. */
export class TaskList<N extends Owner> {
  #runners: TaskRunner<N>[] = [];
  #sweepAt = MIN_TO_SWEEP;

  add(runner: TaskRunner<N>): void {
    if (this.#runners.push(runner) < this.#sweepAt) return;
    this.#runners = this.unfinished();
    this.#sweepAt = 2 * this.#runners.length + MIN_TO_SWEEP;
  }

  unfinished(): TaskRunner<N>[] {
    return this.#runners.filter(({ result }) => !result.isDone);
  }

  clear(): void {
    this.#runners = [];
  }
}
