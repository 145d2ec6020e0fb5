import type { Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { add, type Integer, isInteger } from '../core/operations/integer.ts';
import { invalidValue, resultOf } from '../core/operations/values.ts';
import type { Anomaly } from '../core/verdict.ts';
import { possibleSums } from './possible-sums.ts';
import { amountOf } from './updates.ts';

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
export interface BoundedRead extends Bounds {
  readonly call: Invocation;
  /** Defined if the read must be an exact sum. */
  readonly terms: Terms | undefined;
}

/** Tracks a counter's possible values through its history, event by event. */
export class Sums {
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
export function anomaliesOf({ call, lower, upper, terms }: BoundedRead): readonly Anomaly[] {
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
export function sumIn(result: Operation): Integer {
  return result.value === null ? 0 : integerOf(result);
}

function amountIn(invoke: Operation): Integer {
  return amountOf(invoke.f, invoke.value === null ? null : integerOf(invoke));
}

function integerOf(operation: Operation): Integer {
  if (isInteger(operation.value)) return operation.value;
  throw invalidValue(operation, 'an integer');
}
