// A quiescent actor may have ended, or may sleep. The scheduler finds out by waiting once, and remembers the answer.
import { STEP_MILLIS } from '../timing.ts';

/** An actor may go on after one reply and end after another. Replies with generated values never repeat, so only this many are tried. */
const MAX_REPLIES = 3;

/** The observed behaviour of one kind of actor in one state. */
export class Habit {
  /** The names of the calls with which the actor has continued. */
  readonly next: Set<string> = new Set();
  /** The names of the calls that have begun work for which it does not wait. */
  readonly forks: Set<string> = new Set();
  /** The names of the calls that have followed its reply. */
  readonly afterReply: Set<string> = new Set();
  /** The replies after which nothing has happened, however long the scheduler waited. */
  readonly #finalReplies = new Set<string>();
  #pauseMillis = 0;
  /** Pauses minus silences. An unrelated timer looks like a pause too, but only once. */
  #evidence = 0;

  /** The time within which the actor's known pause ends; 0 if it has none. */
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
