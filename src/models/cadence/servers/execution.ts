import { Component, Mutex } from 'capcheck/unstable/parts';
import type { Host } from 'capcheck/unstable/simulation';
import type { Command, WorkflowEvent } from './messages.ts';

type Activity = Extract<Command, { type: 'schedule-activity' }>;

/** The state of a workflow, derived from its history. */
export class Execution extends Component<{ host: Host; workflow: string }> {
  /** Serialises the changes of the workflow. */
  readonly turn: Mutex = new Mutex(this.host, `a turn on ${this.workflow}`);
  /** Events of all runs. */
  readonly events: WorkflowEvent[] = [];
  /** Number of the current run, from 1; 0 before the first. */
  run = 0;
  isClosed = false;
  /** This run's pending activities, and the due times of its pending timers. Both are keyed by command number. */
  readonly activities: Map<number, Activity> = new Map();
  readonly timers: Map<number, number> = new Map();
  /**
   * The request ids of the signals in all runs. They are kept because a client may retry a signal that an earlier run
   * received.
   */
  readonly signals: Set<string> = new Set();
  /** Ids of the requests that started and cancelled the workflow. */
  startRequest: string | undefined;
  cancellation: string | undefined;
  /** Number of activities and timers of this run. */
  #commands = 0;
  #runFrom = 0;
  /** How many of this run's events the last decision had seen. */
  #seen = 0;

  /** The events of this run, against which the code is replayed. */
  get eventsOfRun(): readonly WorkflowEvent[] {
    return this.events.slice(this.#runFrom);
  }

  /** Whether there are events that the code has not seen. */
  get needsDecision(): boolean {
    const seen = this.#runFrom + this.#seen;
    return !this.isClosed && this.events.some(({ type }, at) => at >= seen && type !== 'decision-completed');
  }

  add(event: WorkflowEvent): void {
    this.#assertFits(event);
    this.events.push(event);
    switch (event.type) {
      case 'workflow-started':
        this.startRequest = event.request;
        return this.beginRun();
      case 'decision-completed':
        this.#seen = event.seen;
        for (const command of event.commands) this.#start(command, event.at);
        return;
      case 'activity-completed':
        this.activities.delete(event.number);
        return;
      case 'timer-fired':
        this.timers.delete(event.number);
        return;
      case 'signaled':
        this.signals.add(event.request);
        return;
      case 'cancel-requested':
        this.cancellation = event.request;
    }
  }

  protected beginRun(): void {
    this.run++;
    this.#runFrom = this.events.length - 1;
    this.#seen = 0;
    this.#commands = 0;
    this.isClosed = false;
  }

  #start(command: Command, at: number): void {
    const isNext = !('number' in command) || command.number === this.#commands++;
    this.#always(isNext && !this.isClosed, 'commands are numbered in order, and none follows the end of the run');
    if (command.type === 'schedule-activity') this.activities.set(command.number, command);
    else if (command.type === 'start-timer') this.timers.set(command.number, at + command.micros);
    else {
      this.isClosed = true;
      this.activities.clear();
      this.timers.clear();
    }
  }

  /**
   * Asserts that an event may follow the history so far. Applies both to new events and to events loaded from the
   * store.
   */
  #assertFits(event: WorkflowEvent): void {
    const last = this.events.at(-1);
    const isContinued = last?.type === 'decision-completed' && last.commands.at(-1)?.type === 'continue-as-new';
    const isStart = event.type === 'workflow-started';
    this.#always(isStart === (last === undefined || isContinued), 'a run starts first, or after continue-as-new');
    this.#always(isStart || !this.isClosed, 'no event follows the end of a run');
    switch (event.type) {
      case 'workflow-started':
        return;
      case 'decision-completed': {
        const unseen = this.events.slice(this.#runFrom + event.seen);
        const isCurrent = unseen.every(({ type }) => type !== 'decision-completed');
        this.#always(isCurrent, 'a decision has seen all earlier decisions');
        this.#always(this.#runFrom + event.seen <= this.events.length, 'a decision has seen only recorded events');
        const isEnd = event.commands.some((command) => !('number' in command));
        return this.#always(!isEnd || unseen.length === 0, 'the last decision of a run has seen all its events');
      }
      case 'activity-completed':
        return this.#always(this.activities.has(event.number), 'only a pending activity completes');
      case 'timer-fired':
        return this.#always(event.at >= (this.timers.get(event.number) ?? Infinity), 'only a due timer fires');
      case 'signaled':
        return this.#always(!this.signals.has(event.request), 'a signal is recorded once');
      case 'cancel-requested':
        return this.#always(this.cancellation === undefined, 'a workflow is cancelled once');
    }
  }

  #always(condition: boolean, invariant: string): void {
    this.host.always(condition, invariant, () => ({ workflow: this.workflow, position: this.events.length }));
  }
}
