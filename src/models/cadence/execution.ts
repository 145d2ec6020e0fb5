import { Mutex } from 'capcheck/parts';
import type { Host } from 'capcheck/simulation';
import type { Command, WorkflowEvent } from './messages.ts';

type Activity = Extract<Command, { type: 'schedule-activity' }>;

/** The state of a workflow, derived from its history. */
export class Execution {
  readonly workflow: string;
  /** Serialises the changes of the workflow. */
  readonly turn: Mutex;
  /** Events of all runs. */
  readonly events: WorkflowEvent[] = [];
  /** Number of the current run, from 1; 0 before the first. */
  run = 0;
  /** Activities of this run without a result, and due times of timers that have not fired, by command number. */
  readonly activities: Map<number, Activity> = new Map();
  readonly timers: Map<number, number> = new Map();
  /** Signals of all runs, because a client may repeat one that an earlier run received. */
  readonly signals: Set<string> = new Set();
  /** Id of the cancellation request. */
  cancellation: string | undefined;
  #runFrom = 0;
  /** Number of events of this run that the last decision had seen, including its own. */
  #seen = 0;
  #isClosed = false;

  constructor(host: Host, workflow: string) {
    this.turn = new Mutex(host, `a turn on ${workflow}`);
    this.workflow = workflow;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The events of this run, against which the code is replayed. */
  get eventsOfRun(): readonly WorkflowEvent[] {
    return this.events.slice(this.#runFrom);
  }

  /** Whether there are events that the code has not seen. */
  get needsDecision(): boolean {
    const seen = this.#runFrom + this.#seen;
    return !this.#isClosed && this.events.some(({ type }, at) => at >= seen && type !== 'decision-completed');
  }

  add(event: WorkflowEvent): void {
    this.events.push(event);
    switch (event.type) {
      case 'workflow-started':
        return this.#begin();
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

  #begin(): void {
    this.run++;
    this.#runFrom = this.events.length - 1;
    this.#seen = 0;
    this.#isClosed = false;
  }

  #start(command: Command, at: number): void {
    if (command.type === 'schedule-activity') this.activities.set(command.number, command);
    else if (command.type === 'start-timer') this.timers.set(command.number, at + command.micros);
    else {
      this.#isClosed = true;
      this.activities.clear();
      this.timers.clear();
    }
  }
}
