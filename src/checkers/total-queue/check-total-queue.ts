import { identityOf } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { countOf } from '../../text/plain-text.ts';
import { cite, sentence } from '../../text/sentence.ts';
import { HINT_ON_FAIL } from '../describe.ts';
import { compareEffects } from '../exactly-once/compare-effects.ts';
import { type Effects, endOf, type Sighting } from '../exactly-once/effects.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { listOf, resultOf } from '../values.ts';
import { type Verdict, verdictOf, type Violated } from '../verdict.ts';
import { checkedOnline, ifViolated, type IncrementalCheck } from '../online/incremental-check.ts';
import { Copies, matchCopies } from './copies.ts';

const HINT_ON_DUPLICATES = 'if the queue may redeliver items, check it with --at-least-once';

/**
 * The guarantee that a queue neither loses, duplicates nor invents items, in any order. The operations are `enqueue` of
 * an item, `dequeue`, which returns an item or `null`, and `drain`, which dequeues all remaining items and returns a
 * list. Items need not be unique. A dequeue of unknown outcome may have consumed one item, and such a drain all.
 *
 * With `atLeastOnce`, duplicates are only counted, and an item must be delivered again after a dequeue of unknown
 * outcome. That is Jepsen's `total-queue`.
 *
 * `check` throws a HistoryError if a drain did not return a list.
 */
export function totalQueue({ atLeastOnce = false }: { readonly atLeastOnce?: boolean } = {}): Guarantee {
  return {
    name: 'total-queue',
    promise: `Every acknowledged item is dequeued ${atLeastOnce ? 'at least' : 'exactly'} once, and nothing is dequeued that was not enqueued.`,
    evidence: 'black-box',
    parameters: { atLeastOnce },
    anomalies: {
      lost: 'An acknowledged item was never dequeued, although the queue was drained.',
      ...(!atLeastOnce && { duplicated: 'An item was dequeued more often than it was enqueued.' }),
      unexpected: 'An item was dequeued that no client had enqueued.',
      aborted: 'An item was dequeued although its enqueue failed.',
    },
    ...checkedOnline(
      atLeastOnce
        ? 'every item, since it may be redelivered at any time'
        : 'the items in the queue, the timed-out enqueues, and a window of recent operations',
      () => new QueueCheck(atLeastOnce),
    ),
  };
}

/** The enqueues of one item that are in memory. */
interface Item {
  readonly enqueues: Invocation[];
  readonly copies: Copies;
}

/**
 * Counts each item to notice a wrong one at once; `compareEffects` decides and explains. A loss shows only at the end,
 * since a later dequeue may still return the item.
 */
class QueueCheck implements IncrementalCheck {
  readonly #atLeastOnce: boolean;
  readonly #enqueues = new Set<Invocation>();
  /** The successful removals in the order of their completions, each with its items that were not released. */
  readonly #removals = new Map<Invocation, readonly unknown[]>();
  readonly #items = new Map<unknown, Item>();
  /** The number of removals without a known outcome. */
  readonly #unknown = { dequeue: 0, drain: 0 };
  /** The invocation of the last enqueue or removal of an item. */
  #lastMove = -1;
  /** The numbers of released items, and of released enqueues that failed. */
  #released = 0;
  #forgottenFailures = 0;
  #isSuspect = false;
  #violation: Violated | undefined;

  constructor(atLeastOnce: boolean) {
    this.#atLeastOnce = atLeastOnce;
  }

  invoke(call: Invocation): (() => void) | undefined {
    const { f, value, index } = call.invoke;
    if (f === 'dequeue' || f === 'drain') {
      this.#unknown[f]++;
      return () => this.#remove(call, f);
    }
    if (f !== 'enqueue') return undefined;
    const item = this.#items.get(identityOf(value)) ?? { enqueues: [], copies: new Copies() };
    this.#items.set(identityOf(value), item);
    this.#enqueues.add(call);
    this.#lastMove = index;
    item.enqueues.push(call);
    item.copies.invoke(call);
    return () => {
      if (!item.copies.complete(call)) this.#isSuspect = true;
    };
  }

  violation(): Violated | undefined {
    if (this.#isSuspect) this.#violation ??= ifViolated(this.#compare(true));
    this.#isSuspect = false;
    return this.#violation;
  }

  end(): Verdict {
    return this.#compare(false);
  }

  forget(before: number): void {
    const lastOf = new Map<string, Invocation>();
    for (const [removal, values] of this.#removals) {
      if (endOf(removal) >= before) break;
      // If items may be redelivered, each must be remembered.
      const left = this.#atLeastOnce ? values : values.filter((value) => !this.#release(value, removal, before));
      this.#removals.set(removal, left);
      if (left.length > 0) continue;
      if (!this.#isAtEnd(removal)) {
        this.#removals.delete(removal);
        continue;
      }
      // Of two removals that show the end of the queue, the later one proves more.
      const earlier = lastOf.get(removal.invoke.f);
      if (earlier !== undefined && earlier.invoke.index < removal.invoke.index) this.#removals.delete(earlier);
      lastOf.set(removal.invoke.f, removal);
    }
    for (const enqueue of this.#enqueues) {
      if (enqueue.invoke.index >= before) break;
      if (enqueue.outcome !== 'fail') continue;
      this.#drop(enqueue);
      this.#forgottenFailures++;
    }
  }

  #remove(removal: Invocation, f: 'dequeue' | 'drain'): void {
    if (removal.outcome !== 'info') this.#unknown[f]--;
    if (removal.outcome !== 'ok' && !isEmptyQueue(removal) && !(this.#atLeastOnce && isPartialDrain(removal))) return;
    const values = itemsOf(removal);
    this.#removals.set(removal, values);
    if (values.length > 0) this.#lastMove = Math.max(this.#lastMove, removal.invoke.index);
    for (const value of values) {
      const item = this.#items.get(identityOf(value));
      if (item === undefined && this.#released + this.#forgottenFailures > 0)
        this.#violation ??= this.#absent(value, removal);
      if (item?.copies.deliver(this.#atLeastOnce) !== true) this.#isSuspect = true;
    }
  }

  /** Releases an item together with the acknowledged enqueue that `matchCopies` assigns to it, if that is settled. */
  #release(value: unknown, removal: Invocation, before: number): boolean {
    const first = this.#items
      .get(identityOf(value))
      ?.enqueues.find(({ outcome, completion }) => outcome === 'ok' || completion === undefined);
    if (first === undefined || endOf(first) >= before || first.invoke.index > endOf(removal)) return false;
    this.#drop(first);
    this.#released++;
    return true;
  }

  #drop(enqueue: Invocation): void {
    const identity = identityOf(enqueue.invoke.value);
    const { enqueues } = this.#items.get(identity)!;
    this.#enqueues.delete(enqueue);
    enqueues.splice(enqueues.indexOf(enqueue), 1);
    if (enqueues.length === 0) this.#items.delete(identity);
  }

  /** An empty dequeue may be spurious, so it shows that the queue is drained only if no item moves afterwards. */
  #isAtEnd(removal: Invocation): boolean {
    const isEmptyAtEnd =
      removal.invoke.f === 'dequeue' && itemsOf(removal).length === 0 && endOf(removal) > this.#lastMove;
    return removal.outcome !== 'info' && (removal.invoke.f === 'drain' || isEmptyAtEnd);
  }

  /** The violation of an item that may have been released. */
  #absent(value: unknown, removal: Invocation): Violated {
    const text = sentence`${removal} returned ${cite.value(value)}, which was not in the queue: ${this.#atLeastOnce ? sentence`` : sentence`it had been dequeued long before, `}its enqueue had failed long before, or no client enqueued it.`;
    const { exercised } = this.#compare(true);
    return { verdict: 'violated', exercised, anomalies: [{ kind: 'unexpected', ...text }] };
  }

  #compare(isPrefix: boolean): Verdict {
    const { attempts, idOf } = matchCopies([...this.#enqueues]);
    const deliveries = [...this.#removals].map(([by, values]): Sighting => ({
      by,
      ids: values.map((value) => idOf(value, by)),
      isComplete: this.#isAtEnd(by),
    }));
    const inDoubt = this.#atLeastOnce ? 0 : this.#unknown.drain > 0 ? Infinity : this.#unknown.dequeue;
    return verdictOn({ attempts, deliveries, inDoubt, isPrefix }, this.#atLeastOnce, this.#released);
  }
}

/** @param released the number of further items that were acknowledged and dequeued once */
function verdictOn(
  given: Required<Pick<Effects, 'attempts' | 'deliveries' | 'inDoubt' | 'isPrefix'>>,
  atLeastOnce: boolean,
  released: number,
): Verdict {
  const findings = new Findings();
  const { acknowledged, effects, duplicates, recovered, unchecked } = compareEffects(
    {
      ...given,
      due: 'drained',
      kinds: {
        lost: 'lost',
        phantom: 'unexpected',
        failed: 'aborted',
        ...(!atLeastOnce && { duplicate: 'duplicated' }),
      },
      words: { verb: sentence`dequeued` },
    },
    findings,
  );
  const verdict = verdictOf(
    findings.all(),
    { enqueued: acknowledged + released, dequeued: effects + released, duplicates, recovered, left: unchecked },
    unchecked > 0 && !given.deliveries.some(({ isComplete }) => isComplete)
      ? 'the queue was not drained, so the missing items may still be in it; end the test with a drain, or dequeue until the queue is empty'
      : effects + released === 0
        ? 'no item was dequeued'
        : undefined,
  );
  if (verdict.verdict === 'holds' && unchecked > 0) {
    const items = countOf(unchecked, 'acknowledged item');
    return {
      ...verdict,
      assumed: [`no loss among ${items} enqueued after the last drain or taken by a dequeue of unknown outcome`],
    };
  }
  const hints = [
    ...(findings.has('aborted') ? [HINT_ON_FAIL] : []),
    ...(findings.has('duplicated') ? [HINT_ON_DUPLICATES] : []),
  ];
  return verdict.verdict === 'violated' && hints.length > 0 ? { ...verdict, hints } : verdict;
}

/** Jepsen's queue tests record a dequeue that found nothing as a failure, with the reason as its error or value. */
function isEmptyQueue({ invoke, completion, outcome }: Invocation): boolean {
  const reason = completion?.error ?? completion?.value;
  return invoke.f === 'dequeue' && outcome === 'fail' && (reason === 'empty' || reason === 'exhausted');
}

/** A drain that was interrupted, and recorded the items that it had received until then. */
function isPartialDrain({ invoke, completion, outcome }: Invocation): boolean {
  return invoke.f === 'drain' && outcome === 'info' && Array.isArray(completion?.value);
}

function itemsOf(removal: Invocation): readonly unknown[] {
  if (removal.outcome === 'fail') return [];
  const result = resultOf(removal);
  return result.f === 'drain' ? listOf(result) : [result.value ?? null].filter((item) => item !== null);
}
