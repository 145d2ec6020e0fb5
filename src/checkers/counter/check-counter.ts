import type { Invocation } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { checkedOnline, ifViolated, type IncrementalCheck } from '../core/online/incremental-check.ts';
import { hasFinalMarks, HINT_ON_FINAL, isMarkedFinal } from '../core/operations/final-reads.ts';
import { isInteger } from '../core/operations/integer.ts';
import { resultOf } from '../core/operations/values.ts';
import { type Anomaly, type Verdict, verdictOf, type Violated, withHints } from '../core/verdict.ts';
import { anomaliesOf, type BoundedRead, sumIn, Sums } from './sums.ts';
import { COUNTER_UPDATES } from './updates.ts';

/**
 * The bounds of a counter with `read` and the {@link COUNTER_UPDATES} (Jepsen's `counter`). A read must lie
 * between the sums that are possible while it runs. With `eventual`, replicas may lag, and only the final reads (see `finalReads`)
 * are checked, but each must be an exact sum (Maelstrom's `g-counter` and `pn-counter`). Final reads must also agree,
 * unless an addition runs between them. O(n × concurrent reads).
 *
 * `check` throws a HistoryError if a sum or an amount is not an integer.
 */
export function counterBounds({ eventual = false }: { readonly eventual?: boolean } = {}): Guarantee {
  return {
    name: eventual ? 'pn-counter' : 'counter',
    promise: `Every ${eventual ? 'final ' : ''}read includes all acknowledged additions, and none that failed or was never requested.`,
    evidence: 'black-box',
    fields: ['final?'],
    anomalies: {
      'lost-addition': 'A counter was lower than its additions allow.',
      excess: 'A counter was higher than its additions allow.',
      'diverged-reads': 'Final reads of a counter returned different values.',
      ...(eventual && { 'impossible-sum': 'A counter had a value that no combination of its additions produces.' }),
    },
    ...checkedOnline(
      `two sums${eventual ? ', the timed-out amounts, the last read of each process' : ''} and the operations since the oldest open one`,
      () => new CounterCheck(eventual),
    ),
  };
}

/** An open call holds back all later events. This backlog is checked whenever it doubles in size. */
const MIN_BACKLOG = 32;

/** The invocation or the completion of a call. */
interface Event {
  readonly tracked: { readonly call: Invocation; isOpen: boolean };
  readonly isCompletion: boolean;
}

/**
 * Failed additions don't count, so each event is queued until the outcomes of all earlier invocations are known. A
 * thorough check also processes the queue on a copy of the sums, assuming that pending additions may have taken effect.
 */
class CounterCheck implements IncrementalCheck {
  readonly #eventual: boolean;
  readonly #sums: Sums;
  readonly #events: Event[] = [];
  readonly #anomalies: Anomaly[] = [];
  /**
   * Used to find the final reads when there are no `final?` marks: each process's last read (if it succeeded), and when
   * the last addition ended.
   */
  readonly #lastReads = new Map<unknown, BoundedRead>();
  #lastUpdate = -1;
  /** The number of additions that have begun and will complete without failing. */
  #adding = 0;
  /** The last event of an addition that did not fail. */
  #lastEffect = -1;
  /** The first final read within its bounds since the last addition. */
  #firstFinal: Invocation | undefined;
  #checkedBacklog = MIN_BACKLOG;
  #hasMarks = false;
  #additions = 0;
  #reads = 0;
  #hasEffect = false;

  constructor(eventual: boolean) {
    this.#eventual = eventual;
    this.#sums = new Sums(eventual);
  }

  invoke(call: Invocation): (() => void) | undefined {
    if (!COUNTER_UPDATES.includes(call.invoke.f) && call.invoke.f !== 'read') return undefined;
    const tracked = { call, isOpen: true };
    this.#events.push({ tracked, isCompletion: false });
    return () => {
      tracked.isOpen = false;
      this.#events.push({ tracked, isCompletion: true });
      const open = this.#events.findIndex((event) => event.tracked.isOpen);
      this.#settle(open < 0 ? this.#events.length : open);
    };
  }

  violation(isThorough: boolean): Violated | undefined {
    const isBacklogDoubled = this.#events.length >= 2 * this.#checkedBacklog;
    if (isBacklogDoubled || this.#events.length === 0)
      this.#checkedBacklog = Math.max(MIN_BACKLOG, this.#events.length);
    if ((isThorough || isBacklogDoubled) && this.#anomalies.length === 0) this.#runAhead();
    return this.#anomalies.length === 0 ? undefined : ifViolated(this.#verdict());
  }

  end(hasMarksElsewhere = false): Verdict {
    this.#settle(this.#events.length);
    const mayLag = this.#eventual && !this.#hasMarks && !hasMarksElsewhere;
    const finals = [...this.#lastReads.values()].filter(({ call }) => mayLag && call.invoke.index > this.#lastUpdate);
    for (const read of finals.sort((a, b) => resultOf(a.call).index - resultOf(b.call).index)) this.#check(read, true);
    return withHints(this.#verdict(), mayLag ? [HINT_ON_FINAL] : []);
  }

  #verdict(): Verdict {
    const noRead = `no ${this.#eventual ? 'final ' : ''}read succeeded`;
    return verdictOf(
      this.#anomalies,
      { additions: this.#additions, reads: this.#reads },
      this.#reads === 0 ? noRead : this.#hasEffect ? undefined : 'nothing was added',
    );
  }

  #settle(count: number): void {
    for (const { tracked, isCompletion } of this.#events.splice(0, count)) {
      const { call } = tracked;
      const read = this.#sums.take(call, isCompletion);
      if (call.invoke.f !== 'read') {
        this.#lastUpdate = (isCompletion ? resultOf(call) : call.invoke).index;
        if (call.outcome !== 'fail') this.#noteAddition(call, isCompletion);
        continue;
      }
      if (read !== undefined && this.#isDue(call)) this.#check(read, isMarkedFinal(call));
      if (!this.#eventual) continue;
      this.#hasMarks ||= hasFinalMarks([call]);
      if (read === undefined) this.#lastReads.delete(call.invoke.process);
      else this.#lastReads.set(call.invoke.process, read);
    }
  }

  #runAhead(): void {
    const sums = this.#sums.copy();
    for (const { tracked, isCompletion } of this.#events) {
      const { call } = tracked;
      // An addition with a non-integer amount can only fail. Any other outcome is an error in the history.
      if (tracked.isOpen && !isInteger(call.invoke.value ?? 1)) continue;
      const read = sums.take(call, isCompletion);
      if (read !== undefined && this.#isDue(call)) this.#anomalies.push(...anomaliesOf(read));
    }
  }

  #isDue(read: Invocation): boolean {
    return !this.#eventual || isMarkedFinal(read);
  }

  #noteAddition(call: Invocation, isCompletion: boolean): void {
    if (!isCompletion) this.#additions++;
    if (call.completion !== undefined) this.#adding += isCompletion ? -1 : 1;
    this.#lastEffect = (isCompletion ? resultOf(call) : call.invoke).index;
    this.#firstFinal = undefined;
    this.#hasEffect ||= call.outcome === 'ok';
  }

  #check(read: BoundedRead, isFinal: boolean): void {
    const { call } = read;
    const { value, index } = resultOf(call);
    const anomalies = anomaliesOf(read);
    this.#reads++;
    this.#anomalies.push(...anomalies);
    this.#hasEffect ||= sumIn(resultOf(call)) !== 0;
    if (!isFinal || anomalies.length > 0 || this.#adding > 0 || call.invoke.index < this.#lastEffect) return;
    const first = (this.#firstFinal ??= call);
    if (sumIn(resultOf(first)) === sumIn(resultOf(call))) return;
    const text = sentence`The counter did not converge: ${first} returned ${cite.value(resultOf(first).value)}, but ${call} returned ${cite.value(value)}. Both are final reads, and no addition was running.`;
    this.#anomalies.push({ kind: 'diverged-reads', ...text, occurrences: [index] });
  }
}
