// A quiet actor may be finished or just sleeping. The scheduler waits once to find out, and remembers the answer.
import { STEP_MILLIS } from '../experiments/timing.ts';
import type { ActiveActor } from './active-actor.ts';

/** Whether an actor ends can depend on the reply. Replies with generated values never repeat, so try only this many. */
const MAX_REPLIES = 3;

/** The observed behaviour of one kind of actor in one state. */
export class ObservedBehaviour {
  /** The names of the calls that the actor has made next. */
  readonly next: Set<string> = new Set();
  /** The names of the calls that started work which the actor does not wait for. */
  readonly forks: Set<string> = new Set();
  /** The names of the calls that followed the actor's reply. */
  readonly afterReply: Set<string> = new Set();
  /** The replies after which nothing happened, however long the scheduler waited. */
  readonly #finalReplies = new Set<string>();
  #pauseMillis = 0;
  /** Observed pauses minus observed silences. An unrelated timer can look like a pause, but only once. */
  #evidence = 0;

  /** How long to wait for the actor's known pause to end, or 0 if it is not known to pause. */
  get waitMillis(): number {
    return this.#evidence > 0 ? 2 * this.#pauseMillis + STEP_MILLIS : 0;
  }

  get mayEnd(): boolean {
    return this.#finalReplies.size > 0;
  }

  isFinal(reply: string): boolean {
    return this.#finalReplies.has(reply) || this.#finalReplies.size >= MAX_REPLIES;
  }

  learnPause(millis: number): void {
    this.#pauseMillis = Math.max(this.#pauseMillis, millis);
    this.#evidence++;
  }

  learnSilence(reply: string): void {
    if (!this.isFinal(reply)) this.#finalReplies.add(reply);
    this.#evidence = Math.max(0, this.#evidence - 1);
  }
}

/** Everything that the scheduler has learned about a service's actors. */
export class Behaviours {
  /** How many jobs one request queues, keyed by operation and job name. */
  readonly jobCounts: Map<string, number> = new Map();
  readonly #all = new Map<string, ObservedBehaviour>();

  /** The behaviour that follows an actor's latest call. */
  afterCall(actor: ActiveActor): ObservedBehaviour {
    return this.#get(stateOf(actor));
  }

  /** Like `afterCall`, but also accounts for what happened since the call: the reply, and any jobs and effects. */
  current(actor: ActiveActor): ObservedBehaviour {
    return this.#get([stateOf(actor), actor.reply?.outcome, actor.consequences, actor.unanswered.length].join());
  }

  #get(state: string): ObservedBehaviour {
    return this.#all.get(state) ?? this.#all.set(state, new ObservedBehaviour()).get(state)!;
  }
}

function stateOf({ kind, start, calls }: ActiveActor): string {
  const last = calls.at(-1);
  if (last === undefined) return start;
  const { reply, fate, occurrence, held } = last;
  const hasFailed = fate === 'lost' || fate === 'reply-lost' || reply?.isError === true;
  return [kind, held.call.name, occurrence > 0, hasFailed, reply?.rows === 0 || reply?.text === 'nil'].join();
}
