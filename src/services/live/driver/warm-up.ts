import { setTimeout as sleep } from 'node:timers/promises';
import { describeError, isClientBug } from '../../definition/clients/client-errors.ts';

/** The warm-up needs this many answers among the last `2 * MIN_ANSWERS` operations. */
const MIN_ANSWERS = 20;
const MIN_TIMEOUT_MILLIS = 15_000;
const POLL_MILLIS = 10;

/** Watches the first operations of a run, so that faults begin only when the system works. */
export class WarmUp {
  readonly #timeoutMillis: number;
  /** The last error for each kind of operation that has been invoked but never answered. */
  readonly #unanswered = new Map<string, string>();
  readonly #answered = new Set<string>();
  /** The latest outcomes: an error, or undefined for an answer. */
  #recent: readonly (string | undefined)[] = [];
  #bug: string | undefined;

  constructor(operationTimeoutMillis: number) {
    this.#timeoutMillis = Math.max(MIN_TIMEOUT_MILLIS, 3 * operationTimeoutMillis);
  }

  invoked(f: string): void {
    if (!this.#answered.has(f) && !this.#unanswered.has(f)) this.#unanswered.set(f, 'no reply');
  }

  answered(f: string): void {
    this.#remember(undefined);
    this.#answered.add(f);
    this.#unanswered.delete(f);
  }

  hasAnswered(f: string): boolean {
    return this.#answered.has(f);
  }

  failed(f: string, text: string, error: unknown): void {
    this.#remember(text);
    if (isClientBug(error)) this.#bug ??= `${f} threw ${describeError(error)}`;
    if (!this.#answered.has(f)) this.#unanswered.set(f, text);
  }

  /** Waits until the system works or the time is up, and returns any remaining problems. */
  async problems(): Promise<readonly string[]> {
    const deadline = performance.now() + this.#timeoutMillis;
    const errors = (): readonly string[] => this.#recent.filter((error) => error !== undefined);
    const works = (): boolean => this.#recent.length - errors().length >= MIN_ANSWERS && this.#unanswered.size === 0;
    while (!works() && this.#bug === undefined && performance.now() < deadline) await sleep(POLL_MILLIS);
    if (this.#bug !== undefined) return [this.#bug];
    if (this.#unanswered.size === 0 && 2 * errors().length > this.#recent.length)
      return [
        `${errors().length} of the last ${this.#recent.length} operations failed, most recently with "${errors().at(-1)}"`,
      ];
    return [...this.#unanswered].map(([f, error]) => `${f} never succeeded; the last attempt ended with "${error}"`);
  }

  #remember(error: string | undefined): void {
    this.#recent = [...this.#recent.slice(1 - 2 * MIN_ANSWERS), error];
  }
}
