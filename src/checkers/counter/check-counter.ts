import type { Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { checkOptions, is } from '../../support/options.ts';
import { withAssumptions } from '../core/assumptions.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { checkedOnline, ifViolated, type IncrementalCheck } from '../core/online/incremental-check.ts';
import {
  FINAL_READ_RULES,
  type FinalReadOptions,
  FinalReads,
  isMarkedFinal,
  unreadWrites,
} from '../core/operations/final-reads.ts';
import { add, type Integer, isInteger } from '../core/operations/integer.ts';
import { invalidValue, resultOf } from '../core/operations/values.ts';
import { type Anomaly, type Verdict, verdictOf, type Violated } from '../core/verdict.ts';
import { amountOf, COUNTER_UPDATES } from './updates.ts';

/** The smallest and the largest value that a read can return. */
interface Bounds {
  readonly lower: Integer;
  readonly upper: Integer;
}

/** A list that shares its tail with earlier versions of itself. */
interface Amounts {
  readonly amount: Integer;
  readonly rest: Amounts | undefined;
}

/** The terms of the sum that a read must return. */
interface Terms {
  /** The sum of the additions that were acknowledged before the read began. */
  readonly certain: Integer;
  /** The other additions that were invoked before it returned. */
  readonly optional: Amounts | undefined;
}

/** A successful read with the values that it may return. */
interface BoundedRead extends Bounds {
  readonly call: Invocation;
  /** Defined if the read must be an exact sum. */
  readonly terms: Terms | undefined;
}

/** The integers from one to another, inclusive. */
type Range = readonly [from: bigint, to: bigint];

/**
 * Caps the number of ranges, which grows exponentially in the worst case. Tests use small amounts, which need only a
 * few ranges.
 */
const MAX_RANGES = 4_096;

/**
 * The bounds of a counter with `read` and the {@link COUNTER_UPDATES} (Jepsen's `counter`). A read must lie
 * between the sums that are possible while it runs. With `eventual`, replicas may lag, and only the final reads
 * are checked, but each must be an exact sum (Maelstrom's `g-counter` and `pn-counter`). Final reads must also agree,
 * unless an addition runs between them. O(n × concurrent reads).
 *
 * `check` throws a HistoryError if a sum or an amount is not an integer.
 */
export function counterBounds(options: { readonly eventual?: boolean } & FinalReadOptions = {}): Guarantee {
  checkOptions('counterBounds()', options, { eventual: is.boolean, ...FINAL_READ_RULES });
  const { eventual = false } = options;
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
    ...(eventual && { mayBeLate: ['lost-addition', 'excess', 'impossible-sum', 'diverged-reads'] }),
    ...checkedOnline(
      `two sums${eventual ? ', the timed-out amounts, the last read of each replica' : ''} and the operations since the oldest open one`,
      () => new CounterCheck(eventual, options),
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
  readonly #options: FinalReadOptions;
  readonly #finals: FinalReads<BoundedRead>;
  /** The values that even a replica which lags must stay within. */
  #reach: Bounds = { lower: 0, upper: 0 };
  /** The completion of the last acknowledged addition, and the invocation of the last read that was checked. */
  #lastAcknowledged = -1;
  #lastChecked = -1;
  /** The number of additions that have begun and will complete without failing. */
  #adding = 0;
  /** The last event of an addition that did not fail. */
  #lastEffect = -1;
  /** The first final read within its bounds since the last addition. */
  #firstFinal: Invocation | undefined;
  #checkedBacklog = MIN_BACKLOG;
  #additions = 0;
  #reads = 0;
  /** Whether an addition has begun that will be acknowledged, and whether a read could have shown one. */
  #isAdded = false;
  #hasEffect = false;

  constructor(eventual: boolean, options: FinalReadOptions) {
    this.#eventual = eventual;
    this.#options = options;
    this.#finals = new FinalReads('agreement', options);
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

  observe(entry: Operation): void {
    this.#finals.observe(entry);
  }

  end(hasMarksElsewhere = false): Verdict {
    this.#settle(this.#events.length);
    if (!this.#eventual) return this.#verdict();
    this.#finals.hasMarks ||= hasMarksElsewhere;
    const { lower, upper } = this.#reach;
    const isOutOfReach = ({ call }: BoundedRead): boolean =>
      sumIn(resultOf(call)) < lower || sumIn(resultOf(call)) > upper;
    return this.#finals.decide(
      (unmarked) => {
        const byEnd = unmarked.toSorted((a, b) => resultOf(a.call).index - resultOf(b.call).index);
        for (const read of byEnd) this.#check(read, true);
        const unread = unreadWrites(
          'no final read followed the last acknowledged addition',
          'End the test with a final read',
          this.#options,
        );
        return withAssumptions(this.#verdict(), this.#lastAcknowledged > this.#lastChecked ? [unread] : []);
      },
      () => this.#verdict(this.#finals.candidates.filter(isOutOfReach).flatMap(anomaliesOf)),
    );
  }

  #verdict(anomalies: readonly Anomaly[] = this.#anomalies): Verdict {
    const noRead = `no ${this.#eventual ? 'final ' : ''}read succeeded`;
    return verdictOf(
      anomalies,
      { additions: this.#additions, reads: this.#reads },
      this.#reads === 0 ? noRead : this.#hasEffect ? undefined : 'nothing was added before a read',
    );
  }

  #settle(count: number): void {
    for (const { tracked, isCompletion } of this.#events.splice(0, count)) {
      const { call } = tracked;
      const read = this.#sums.take(call, isCompletion);
      if (call.invoke.f !== 'read') {
        if (this.#eventual) this.#finals.addUpdate(call);
        if (call.outcome !== 'fail') this.#noteAddition(call, isCompletion);
        continue;
      }
      if (read !== undefined && this.#isDue(call)) this.#check(read, isMarkedFinal(call));
      if (!this.#eventual) continue;
      this.#finals.noteMarks(call);
      if (isCompletion || call.completion === undefined) this.#finals.addRead(call, read);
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
    if (!isCompletion) {
      this.#additions++;
      const amount = amountIn(call.invoke);
      const { lower, upper } = this.#reach;
      this.#reach = amount < 0 ? { lower: add(lower, amount), upper } : { lower, upper: add(upper, amount) };
    } else if (call.outcome === 'ok') this.#lastAcknowledged = resultOf(call).index;
    if (call.completion !== undefined) this.#adding += isCompletion ? -1 : 1;
    this.#lastEffect = (isCompletion ? resultOf(call) : call.invoke).index;
    this.#firstFinal = undefined;
    this.#isAdded ||= call.outcome === 'ok';
  }

  #check(read: BoundedRead, isFinal: boolean): void {
    const { call } = read;
    const { value, index } = resultOf(call);
    const anomalies = anomaliesOf(read);
    this.#reads++;
    this.#lastChecked = Math.max(this.#lastChecked, call.invoke.index);
    this.#anomalies.push(...anomalies);
    this.#hasEffect ||= this.#isAdded || sumIn(resultOf(call)) !== 0;
    if (!isFinal || anomalies.length > 0 || this.#adding > 0 || call.invoke.index < this.#lastEffect) return;
    const first = (this.#firstFinal ??= call);
    if (sumIn(resultOf(first)) === sumIn(resultOf(call))) return;
    const text = sentence`The counter did not converge: ${first} returned ${cite.value(resultOf(first).value)}, but ${call} returned ${cite.value(value)}. Both are final reads, and no addition was running.`;
    this.#anomalies.push({ kind: 'diverged-reads', ...text, occurrences: [index] });
  }
}

/** Tracks a counter's possible values through its history, event by event. */
class Sums {
  readonly #isExact: boolean;
  #now: Bounds = { lower: 0, upper: 0 };
  #acknowledged: Integer = 0;
  #unknown: Amounts | undefined;
  /** Pending additions and reads that are known to succeed later. */
  #adding = new Set<Invocation>();
  #reading = new Map<Invocation, BoundedRead>();

  constructor(isExact: boolean) {
    this.#isExact = isExact;
  }

  copy(): Sums {
    const copy = new Sums(this.#isExact);
    copy.#now = this.#now;
    copy.#acknowledged = this.#acknowledged;
    copy.#unknown = this.#unknown;
    copy.#adding = new Set(this.#adding);
    copy.#reading = new Map(this.#reading);
    return copy;
  }

  /**
   * Takes the invocation or the completion of a call, whose outcome must not change in between.
   *
   * @returns the read that this event completes, if it succeeded
   * @throws HistoryError if an amount is not an integer
   */
  take(call: Invocation, isCompletion: boolean): BoundedRead | undefined {
    const isAddition = call.invoke.f !== 'read';
    if (call.outcome === 'fail' || (call.outcome === 'info' && (isCompletion || !isAddition))) return undefined;
    if (isAddition) this.#add(call, amountIn(call.invoke), isCompletion);
    else if (!isCompletion) this.#reading.set(call, { ...this.#now, call, terms: this.#terms() });
    else {
      const read = this.#reading.get(call);
      this.#reading.delete(call);
      return read;
    }
    return undefined;
  }

  #terms(): Terms | undefined {
    if (!this.#isExact) return undefined;
    let optional = this.#unknown;
    for (const { invoke } of this.#adding) optional = { amount: amountIn(invoke), rest: optional };
    return { certain: this.#acknowledged, optional };
  }

  /**
   * An invocation widens the bounds, because the addition may take effect; an acknowledgement narrows them, because it
   * certainly has.
   */
  #add(call: Invocation, amount: Integer, isCompletion: boolean): void {
    const { lower, upper } = this.#now;
    const movesUpper = amount < 0 === isCompletion;
    const now = (this.#now = movesUpper ? { lower, upper: add(upper, amount) } : { lower: add(lower, amount), upper });
    if (isCompletion) {
      this.#adding.delete(call);
      this.#acknowledged = add(this.#acknowledged, amount);
      return;
    }
    if (call.outcome === 'ok') this.#adding.add(call);
    else if (this.#isExact) this.#unknown = { amount, rest: this.#unknown };
    for (const read of this.#reading.values())
      this.#reading.set(read.call, {
        call: read.call,
        lower: read.lower < now.lower ? read.lower : now.lower,
        upper: read.upper > now.upper ? read.upper : now.upper,
        terms: read.terms && { certain: read.terms.certain, optional: { amount, rest: read.terms.optional } },
      });
  }
}

/** @throws HistoryError if the result is not an integer */
function anomaliesOf({ call, lower, upper, terms }: BoundedRead): readonly Anomaly[] {
  const result = resultOf(call);
  const found = sumIn(result);
  if (found >= lower && found <= upper) return terms === undefined ? [] : compareExactly(call, terms);
  const [kind, bound] =
    found < lower ? ['lost-addition', sentence`at least ${lower}`] : ['excess', sentence`at most ${upper}`];
  const text = sentence`${call} returned ${found}, but the additions so far sum to ${bound}.`;
  return [{ kind, ...text, occurrences: [result.index] }];
}

/** Within its bounds, a read must be the sum of the acknowledged additions and of some of the pending ones. */
function compareExactly(read: Invocation, { certain, optional }: Terms): readonly Anomaly[] {
  const result = resultOf(read);
  const pending: bigint[] = [];
  for (let list = optional; list !== undefined; list = list.rest) pending.push(BigInt(list.amount));
  const rest = BigInt(sumIn(result)) - BigInt(certain);
  if (rest === 0n || possibleSums(pending).some(([from, to]) => from <= rest && rest <= to)) return [];
  const text = sentence`${read} returned ${sumIn(result)}, but the acknowledged additions sum to ${BigInt(certain)}, and no combination of the others (${cite.count(pending.length, 'addition')} pending or of unknown outcome) makes up the difference.`;
  return [{ kind: 'impossible-sum', ...text, occurrences: [result.index] }];
}

/** The result of a read. A counter that does not exist yet reads as null. */
function sumIn(result: Operation): Integer {
  return result.value === null ? 0 : integerOf(result);
}

function amountIn(invoke: Operation): Integer {
  return amountOf(invoke.f, invoke.value === null ? null : integerOf(invoke));
}

function integerOf(operation: Operation): Integer {
  if (isInteger(operation.value)) return operation.value;
  throw invalidValue(operation, 'an integer');
}

/**
 * The sums of all subsets of the amounts, as ascending disjoint ranges. If that takes more than `MAX_RANGES`, the result
 * also contains integers that are not sums, so it never rules out a possible one.
 */
function possibleSums(amounts: readonly bigint[]): readonly Range[] {
  let ranges: readonly Range[] = [[0n, 0n]];
  for (const amount of amounts) {
    ranges = merge([...ranges, ...ranges.map(([from, to]): Range => [from + amount, to + amount])]);
    if (ranges.length > MAX_RANGES) ranges = [[ranges[0]![0], ranges.at(-1)![1]]];
  }
  return ranges;
}

function merge(ranges: readonly Range[]): readonly Range[] {
  const merged: Range[] = [];
  for (const [from, to] of ranges.toSorted(([a], [b]) => Number(a - b))) {
    const last = merged.at(-1);
    if (last === undefined || from > last[1] + 1n) merged.push([from, to]);
    else if (to > last[1]) merged[merged.length - 1] = [last[0], to];
  }
  return merged;
}
