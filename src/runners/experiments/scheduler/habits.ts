import type { ActiveActor } from './active-actor.ts';
import { Habit } from './habit.ts';

/** Everything that the scheduler has learned about a service's actors. */
export class Habits {
  /** How many jobs one request queues, keyed by operation and job name. */
  readonly jobCounts: Map<string, number> = new Map();
  readonly #all = new Map<string, Habit>();

  /** The habit that follows an actor's latest call. */
  afterCall(actor: ActiveActor): Habit {
    return this.#get(stateOf(actor));
  }

  /** Like `afterCall`, but also accounts for what happened since the call: the reply, and any jobs and effects. */
  current(actor: ActiveActor): Habit {
    return this.#get([stateOf(actor), actor.reply?.outcome, actor.consequences, actor.unanswered.length].join());
  }

  #get(state: string): Habit {
    return this.#all.get(state) ?? this.#all.set(state, new Habit()).get(state)!;
  }
}

function stateOf({ kind, start, calls }: ActiveActor): string {
  const last = calls.at(-1);
  if (last === undefined) return start;
  const { reply, fate, occurrence, held } = last;
  const hasFailed = fate === 'lost' || fate === 'reply-lost' || reply?.isError === true;
  return [kind, held.call.name, occurrence > 0, hasFailed, reply?.rows === 0 || reply?.text === 'nil'].join();
}
