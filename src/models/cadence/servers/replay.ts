import { sameValue } from 'capcheck/unstable/checkers';
import type { Command, WorkflowEvent } from './messages.ts';

/** An activity, a timer or a signal that workflow code waits for. */
export interface Awaited {
  value: unknown;
  /** The position of the event that completed this item, or undefined while the item is pending. */
  endedBy: number | undefined;
}

/**
 * Workflow code. It yields a list of pending items, and continues with the one that ends first. It must be
 * deterministic.
 */
export type WorkflowCode = (
  context: WorkflowContext,
  input: unknown,
) => Generator<readonly Awaited[], unknown, Awaited>;

/** Returned by workflow code to continue in a new run with this input, because a history must not grow forever. */
export class ContinueAsNew {
  readonly input: unknown;

  constructor(input: unknown) {
    this.input = input;
  }
}

/** The interface between workflow code and its environment. */
export class WorkflowContext {
  readonly commands: Command[] = [];
  /** Time of the last event that the code has seen, which is the same in each replay. */
  now = 0;
  readonly #numbered: Awaited[] = [];
  readonly #waiting = new Map<string, Awaited[]>();
  readonly #signals = new Map<string, { value: unknown; endedBy: number }[]>();
  /** Completes when a client asks to cancel the workflow. */
  readonly cancellation: Awaited = { value: undefined, endedBy: undefined };

  activity(activity: string, input: unknown): Awaited {
    this.commands.push({ type: 'schedule-activity', number: this.#numbered.length, activity, input });
    return this.#add();
  }

  timer(micros: number): Awaited {
    this.commands.push({ type: 'start-timer', number: this.#numbered.length, micros });
    return this.#add();
  }

  /** The next unconsumed signal with this name. */
  signal(name: string): Awaited {
    const early = this.#signals.get(name)?.shift();
    if (early !== undefined) return early;
    const awaited: Awaited = { value: undefined, endedBy: undefined };
    this.#waiting.set(name, [...(this.#waiting.get(name) ?? []), awaited]);
    return awaited;
  }

  apply(event: WorkflowEvent, position: number): void {
    this.now = event.at;
    if (event.type === 'cancel-requested')
      Object.assign(this.cancellation, { value: event.request, endedBy: position });
    else if (event.type === 'signaled') {
      const awaited = this.#waiting.get(event.signal)?.shift();
      const ended = { value: event.request, endedBy: position };
      if (awaited !== undefined) Object.assign(awaited, ended);
      else this.#signals.set(event.signal, [...(this.#signals.get(event.signal) ?? []), ended]);
    } else if (event.type === 'activity-completed' || event.type === 'timer-fired') {
      const value = event.type === 'activity-completed' ? event.result : undefined;
      const awaited = this.#numbered[event.number];
      if (awaited !== undefined) Object.assign(awaited, { value, endedBy: position });
    }
  }

  #add(): Awaited {
    const awaited: Awaited = { value: undefined, endedBy: undefined };
    this.#numbered.push(awaited);
    return awaited;
  }
}

/** The commands that the code issued when a recorded decision was replayed. */
interface ReplayedDecision {
  /** Position and time of the decision in its run. */
  readonly position: number;
  readonly at: number;
  readonly commands: readonly Command[];
}

export interface Replay {
  /** The replayed decisions. The list stops at the first decision that diverged from the history. */
  readonly decisions: readonly ReplayedDecision[];
  /** The new commands; undefined if a decision diverged. */
  readonly commands: readonly Command[] | undefined;
}

/**
 * Replays workflow code against its history. At each recorded decision, the code sees the same events as before and
 * must issue exactly the same commands. Any commands that it issues after the last recorded decision are returned as
 * new.
 */
export function replay(code: WorkflowCode, events: readonly WorkflowEvent[]): Replay {
  const [started] = events;
  const input = started?.type === 'workflow-started' ? started.input : undefined;
  const context = new WorkflowContext();
  const run = code(context, input);
  let awaited: readonly Awaited[] | undefined;
  let applied = 0;
  let isOver = false;
  const decide = (seen: number): readonly Command[] => {
    for (; applied < seen; applied++) context.apply(events[applied] as WorkflowEvent, applied);
    for (;;) {
      const ended = awaited === undefined ? undefined : firstEnded(awaited);
      if (isOver || (awaited !== undefined && ended === undefined)) return context.commands.splice(0);
      const step = run.next(ended as Awaited);
      if (step.done === true) {
        isOver = true;
        context.commands.push(
          step.value instanceof ContinueAsNew
            ? { type: 'continue-as-new', input: step.value.input }
            : { type: 'complete-workflow', result: step.value ?? null },
        );
      } else awaited = step.value;
    }
  };
  const decisions: ReplayedDecision[] = [];
  for (const [position, event] of events.entries()) {
    if (event.type !== 'decision-completed') continue;
    const commands = decide(event.seen);
    decisions.push({ position, at: event.at, commands });
    if (!areSame(commands, event.commands)) return { decisions, commands: undefined };
  }
  return { decisions, commands: decide(events.length) };
}

/** Fast path: equal commands nearly always have the same field order, which avoids building their canonical texts. */
function areSame(a: readonly Command[], b: readonly Command[]): boolean {
  return JSON.stringify(a) === JSON.stringify(b) || sameValue(a, b);
}

/** The item that ended first; undefined if all are pending. */
function firstEnded(awaited: readonly Awaited[]): Awaited | undefined {
  return awaited.filter(({ endedBy }) => endedBy !== undefined).sort((a, b) => a.endedBy! - b.endedBy!)[0];
}
