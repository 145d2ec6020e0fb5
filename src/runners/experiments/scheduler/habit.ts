// A quiet actor may be finished or just sleeping. The scheduler waits once to find out, and remembers the answer.
import { STEP_MILLIS } from '../timing.ts';

/** Whether an actor ends can depend on the reply. Replies with generated values never repeat, so try only this many. */
const MAX_REPLIES = 3;

/** The observed behaviour of one kind of actor in one state. */
export class Habit {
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
