import type { Host, Task } from 'capcheck/unstable/simulation';
import { Execution } from './execution.ts';
import type { AppendEvents, HostReply, Run, StoreReply, TaskOffer, WorkflowEvent } from './messages.ts';
import type { StoreSession } from './store-session.ts';
import type { TaskQueue } from './task-queue.ts';

/** The parts of a host that its shards share. */
interface ShardOwner {
  readonly store: StoreSession;
  readonly tasks: TaskQueue;
}

/** The events that a request adds to a history, or the reason for its refusal. */
export type Change = readonly WorkflowEvent[] | { readonly refused: string };

/**
 * A shard of workflows that this host owns under a range id (a fencing token). Each new owner gets a higher range id,
 * and the store rejects lower ids. Two hosts may both believe that they own the shard, but only one can write.
 */
export class Shard {
  readonly number: number;
  protected readonly host: Host;
  protected readonly owner: ShardOwner;
  readonly #range: number;
  protected readonly executions: Map<string, Execution> = new Map();
  /** The due times of the timers that run on this host. */
  readonly #timing = new Map<string, number>();
  #serial = 0;
  /** Number of changes in progress. */
  #changing = 0;
  /** Whether this host still writes to the shard, as far as it knows. */
  isOpen = true;

  constructor(host: Host, number: number, acquired: Extract<StoreReply, { status: 'acquired' }>, owner: ShardOwner) {
    this.owner = owner;
    this.host = host;
    this.number = number;
    this.#range = acquired.range;
    for (const { workflow, position, event } of acquired.rows.toSorted((a, b) => a.position - b.position)) {
      const execution = this.#executionOf(workflow);
      host.always(position === execution.events.length, 'a stored history has no gaps', () => ({ workflow, position }));
      execution.add(event);
    }
    this.recover();
  }

  /** Tasks and timers are in memory only, so a new owner derives them from the histories. */
  protected recover(): void {
    for (const execution of this.executions.values()) this.#resume(execution);
  }

  /**
   * Asserts that this newly acquired shard has a higher range id than this host's previous copy, and has lost none of
   * its events.
   */
  assertSucceeds(previous: Shard): void {
    this.host.always(this.#range > previous.#range, 'the range id of a shard grows with each acquisition', () => ({
      ownRange: this.#range,
      previousRange: previous.#range,
    }));
    for (const [workflow, { events }] of previous.executions)
      this.host.always(
        events.length <= (this.executions.get(workflow)?.events.length ?? 0),
        'the store has every event that it acknowledged',
        () => ({ workflow, acknowledged: events.length }),
      );
  }

  /** Changes a workflow, one request at a time. Replies once the store has confirmed that this host owns the shard. */
  *change(workflow: string, decide: (execution: Execution) => Change): Task<HostReply> {
    const execution = this.#executionOf(workflow);
    this.#changing++;
    yield* execution.turn.lock();
    const reply = yield* this.#change(execution, decide);
    execution.turn.unlock();
    this.#changing--;
    return reply;
  }

  *#change(execution: Execution, decide: (execution: Execution) => Change): Task<HostReply> {
    if (!this.isOpen) return { status: 'not-leading', leader: null };
    const { workflow } = execution;

    // Make the decision based on the in-memory history.
    const change = decide(execution);
    const events = 'refused' in change ? [] : change;

    // Write to the store. Even a refusal must be confirmed there, since another host may own the shard by now.
    const from = execution.events.length;
    const status = yield* this.#append(workflow, from, events, events.length > 0 ? this.host.now() : undefined);
    this.#verifyUnchanged(execution, from);
    if (status === 'fenced') return { status: 'not-leading', leader: null };
    if (status !== 'appended') return { status: 'unavailable' };

    // Apply the events, and create the tasks and timers that follow from them.
    for (const event of events) execution.add(event);
    this.#resume(execution);
    if ('refused' in change) return { status: 'refused', why: change.refused };
    return { status: 'done', value: [...execution.events] };
  }

  /** Tells the store when the shard has work again, and learns whether this host still owns it. */
  *confirm(): Task<void> {
    yield* this.#append('', 0, [], this.#nextWorkAt());
  }

  /** Appends events under this shard's range id. Closes the shard if the write fails or its outcome is unknown. */
  *#append(
    workflow: string,
    from: number,
    events: readonly WorkflowEvent[],
    nextWorkAt: AppendEvents['nextWorkAt'],
  ): Task<StoreReply['status'] | undefined> {
    const message: AppendEvents = {
      kind: 'append-events',
      shard: this.number,
      range: this.#range,
      workflow,
      from,
      events,
      serial: ++this.#serial,
      nextWorkAt,
    };
    const reply = yield* this.owner.store.ask(message);
    // Reacquiring the shard will reveal whether the events were written. The new range id also fences off delayed
    // copies of this request.
    if (reply?.status !== 'appended') this.close();
    return reply?.status;
  }

  /** Releases the shard, and ends its tasks and timers. */
  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    for (const name of [...this.executions.values()].flatMap(taskNames)) this.owner.tasks.remove(name);
  }

  #nextWorkAt(): number | null {
    const now = this.host.now();
    if (this.#changing > 0) return now;
    let next = Infinity;
    for (const execution of this.executions.values()) {
      if (execution.isClosed) continue;
      for (const name of taskNames(execution)) next = Math.min(next, this.owner.tasks.nextOfferAt(name));
      for (const number of execution.timers.keys())
        next = Math.min(next, this.#timing.get(activityName(execution, number)) ?? Infinity);
    }
    return next === Infinity ? null : Math.max(now, next);
  }

  /** Creates the missing tasks and timers of a workflow. */
  #resume(execution: Execution): void {
    if (!this.isOpen) return;
    this.offerDecision(execution);
    this.offerActivities(execution);
    for (const [number, due] of execution.timers) this.startTimer(execution, number, due);
  }

  protected offerDecision(execution: Execution): void {
    const { workflow } = execution;
    if (execution.needsDecision)
      this.owner.tasks.add(decisionName(workflow), () =>
        execution.needsDecision
          ? this.#offer({ kind: 'decision', workflow, run: execution.run, events: execution.eventsOfRun })
          : undefined,
      );
  }

  protected offerActivities(execution: Execution): void {
    const { workflow, run, activities } = execution;
    for (const [number, command] of activities) {
      const { activity, input } = command;
      this.owner.tasks.add(activityName(execution, number), (attempt, details) =>
        activities.get(number) === command
          ? this.#offer({ kind: 'activity', workflow, run, number, attempt, activity, input, details })
          : undefined,
      );
    }
  }

  protected startTimer({ workflow, run }: Run, number: number, due: number): void {
    const name = activityName({ workflow, run }, number);
    if (this.#timing.has(name)) return;
    this.#timing.set(name, due);
    this.host.sometimes('cadence: a timer became due while its shard had no owner', due < this.host.now());
    this.host.spawn('timer', this.#fire({ workflow, run }, number, due));
  }

  #offer(task: TaskOffer): TaskOffer {
    this.host.always(this.isOpen, 'a released shard offers no tasks', () => ({ task }));
    return task;
  }

  *#fire({ workflow, run }: Run, number: number, due: number): Task<void> {
    while (this.isOpen && this.host.now() < due) yield* this.host.sleep(due - this.host.now());
    const execution = this.#executionOf(workflow);
    const isAwaited = (): boolean => !execution.isClosed && execution.run === run && execution.timers.has(number);
    if (!isAwaited()) return;
    yield* this.change(workflow, () => (isAwaited() ? [{ type: 'timer-fired', number, at: this.host.now() }] : []));
  }

  #executionOf(workflow: string): Execution {
    const known = this.executions.get(workflow);
    if (known !== undefined) return known;
    const execution = new Execution({ host: this.host, workflow });
    this.executions.set(workflow, execution);
    return execution;
  }

  #verifyUnchanged(execution: Execution, from: number): void {
    this.host.always(execution.events.length === from, 'a workflow has one change in progress at a time', () => ({
      eventsLength: execution.events.length,
      from,
    }));
  }
}

function taskNames(execution: Execution): readonly string[] {
  const activities = [...execution.activities.keys()].map((number) => activityName(execution, number));
  return [decisionName(execution.workflow), ...activities];
}

export function decisionName(workflow: string): string {
  return `${workflow}/decision`;
}

/** Name of an activity or a timer. Both are numbered commands of a run. */
export function activityName({ workflow, run }: Run, number: number): string {
  return `${workflow}/${run}/${number}`;
}
