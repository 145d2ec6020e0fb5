import { showKey } from '../../core/describe.ts';
import type { Verdict, Violated } from '../../core/verdict.ts';
import { budgetsOf } from '../budgets.ts';
import { checkSuffix } from './check-suffix.ts';
import type { ObjectRules } from './object-rules.ts';
import { type Cut, isInert, type TrackedCall } from './tracked-call.ts';

/**
 * The calls on one object that are still in memory. The window always has every call that can take effect after its
 * latest cut, so the offline checker can start from that cut instead of from the beginning of the history.
 */
export class CallWindow {
  latestCut: Cut;
  callsSinceCut = 0;
  readonly #rules: ObjectRules;
  readonly #recent: RecentCalls;
  readonly #key: unknown;
  /** In invocation order. */
  #calls: TrackedCall[] = [];
  /** The cut at which `#calls` begins. It catches up with `latestCut` at each release. */
  #startCut: Cut;
  #nextReleaseSize = 0;

  constructor(rules: ObjectRules, recent: RecentCalls, key: unknown, start: Cut) {
    this.#rules = rules;
    this.#recent = recent;
    this.#key = key;
    this.#startCut = this.latestCut = start;
  }

  get size(): number {
    return this.#calls.length;
  }

  /** The offline checker's normal step budget for a history of this size. */
  get stepBudget(): number {
    return budgetsOf({ length: 2 * this.size }, this.#rules.options).stepBudget;
  }

  add(call: TrackedCall): void {
    this.#calls.push(call);
    this.callsSinceCut++;
  }

  cutAt(cut: Cut): void {
    this.latestCut = cut;
    this.callsSinceCut = 0;
  }

  /**
   * Moves calls that no longer matter to `RecentCalls`, after each new cut or when the window has doubled in size.
   * While there are crashed calls, only doubling triggers this: they stay in the window, so rescanning them at every
   * cut would take quadratic time.
   */
  releaseIfDue(hasCrashedCalls: boolean): void {
    const hasNewCut = this.#startCut !== this.latestCut;
    const isDue = this.size >= this.#nextReleaseSize || (hasNewCut && !hasCrashedCalls);
    if (!isDue) return;
    const kept: TrackedCall[] = [];
    for (const call of this.#calls) {
      const isBeforeCut = call.until <= this.latestCut.index;
      const hadNoEffect = call.until < Infinity && isInert(call);
      if (isBeforeCut || hadNoEffect) this.#recent.add(call, this.#startCut);
      else kept.push(call);
    }
    this.#calls = kept;
    this.#startCut = this.latestCut;
    this.#nextReleaseSize = 2 * kept.length;
  }

  /** Runs the offline checker from the latest cut. */
  checkOffline(steps: number): Verdict {
    return this.#checkFrom(this.latestCut, steps, []);
  }

  /**
   * Explains a violation by checking again from the oldest cut whose calls are still available, so that the explanation
   * can cite released calls too. Returns undefined if that check runs out of steps.
   *
   * @param found the result of `checkOffline`, if that is how the violation was found
   */
  explainViolation(found?: Violated): Violated | undefined {
    const { cut = this.#startCut, calls: released } = this.#recent.on(this.#calls[0]!.object);
    if (found !== undefined && cut === this.latestCut) return found;
    const verdict = this.#checkFrom(cut, this.stepBudget, released);
    if (verdict.verdict === 'violated') return verdict;
    if (verdict.verdict === 'unknown') return undefined;
    throw new Error(`the online and offline checks of linearizability disagree on key ${showKey(this.#key)}`);
  }

  #checkFrom(cut: Cut, steps: number, released: readonly TrackedCall[]): Verdict {
    const calls = this.#calls.filter((call) => call.status !== 'open' || this.#rules.isWellFormed(call));
    return checkSuffix(this.#rules, this.#key, cut, [...released, ...calls], steps);
  }
}

/**
 * Calls that the monitor has recently finished checking. They no longer affect the verdict, but are kept for a while so
 * that explanations can cite them.
 */
export class RecentCalls {
  #older: TrackedCall[] = [];
  #newer: TrackedCall[] = [];

  /** @param since the cut at which the object last released calls */
  add(call: TrackedCall, since: Cut): void {
    call.since = since;
    this.#newer.push(call);
  }

  /**
   * Returns the remembered calls on an object, and the cut since which no call has been forgotten. `cut` is undefined
   * if there are no calls.
   */
  on(object: number): { readonly cut: Cut | undefined; readonly calls: readonly TrackedCall[] } {
    const calls = [...this.#older, ...this.#newer].filter((call) => call.object === object);
    return { cut: calls[0]?.since, calls };
  }

  /** Drops the older generation of calls, which were added before the previous `forget()`. */
  forget(): void {
    this.#older = this.#newer;
    this.#newer = [];
  }
}
