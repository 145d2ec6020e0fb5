import { assume } from '../../history/assumption.ts';
import { identityOf } from '../../history/canonical.ts';
import { isErrorAmong } from '../../history/error-names.ts';
import type { Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import { checkOptions, is } from '../../support/options.ts';
import { withAssumptions } from '../core/assumptions.ts';
import { HINT_ON_FAIL } from '../core/describe.ts';
import { Findings, withEvidence } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { checkedOnline, ifViolated, type IncrementalCheck } from '../core/online/incremental-check.ts';
import {
  FINAL_READ_RULES,
  type FinalReadOptions,
  FinalReads,
  isMarkedFinal,
  unreadWrites,
} from '../core/operations/final-reads.ts';
import { endOf, startOf } from '../core/operations/precedence.ts';
import { invalidValue, resultOf, returnedList, valueError } from '../core/operations/values.ts';
import { type Assumption, type Verdict, verdictOf, type Violated, withHints } from '../core/verdict.ts';
import { QueueItem, Receipts } from './queue-item.ts';

const HINT_ON_DUPLICATES = 'if the queue may redeliver items, check it with --at-least-once';

/**
 * Guarantees that a queue never loses, duplicates or invents items. Order is not checked, and items need not be unique.
 *
 * `enqueue` adds an item. `dequeue` returns an item, a list of items or `null`. `drain` removes all remaining items and
 * returns them as a list. If its outcome is unknown, a dequeue may have consumed one item or batch, and a drain may
 * have consumed everything.
 *
 * With `atLeastOnce`, the check matches Jepsen's `total-queue`: duplicates are only counted, and an item must be
 * redelivered after a dequeue with an unknown outcome. Consumers may then also `ack` one or more items to stop their
 * redelivery, or `nack` them to request it. See docs/reference/workloads.md.
 *
 * `check` throws a HistoryError for a malformed value, or a list that is both an item and a batch. It also throws if
 * `ack` or `nack` is used on an undelivered item, or in a queue whose items are not unique.
 */
export function totalQueue(options: { readonly atLeastOnce?: boolean } & FinalReadOptions = {}): Guarantee {
  checkOptions('totalQueue()', options, { atLeastOnce: is.boolean, ...FINAL_READ_RULES });
  const { atLeastOnce = false } = options;
  return {
    name: 'total-queue',
    promise: `Every acknowledged item is dequeued ${atLeastOnce ? 'at least' : 'exactly'} once, and nothing is dequeued that was not enqueued.`,
    evidence: 'black-box',
    fields: ['final?'],
    parameters: { atLeastOnce },
    mayBeLate: ['lost', 'not-redelivered'],
    anomalies: {
      lost: 'An acknowledged item was never dequeued, although the queue was drained.',
      ...(atLeastOnce
        ? {
            redelivered: 'An item was dequeued again after a consumer had acknowledged it.',
            'not-redelivered': 'An item that no consumer acknowledged was never dequeued again.',
          }
        : { duplicated: 'An item was dequeued more often than it was enqueued.' }),
      unexpected: 'An item was dequeued that no client had enqueued.',
      aborted: 'An item was dequeued although its enqueue failed.',
    },
    ...checkedOnline(
      atLeastOnce
        ? 'every item, since it may be redelivered at any time'
        : 'the items in the queue, the timed-out enqueues, and a window of recent operations',
      () => new QueueCheck(atLeastOnce, options),
    ),
  };
}

/**
 * Checks a queue incrementally. Invalid deliveries are reported immediately. Losses are reported only at the end, since
 * a later dequeue may still return the item.
 */
class QueueCheck implements IncrementalCheck {
  readonly #atLeastOnce: boolean;
  readonly #items = new Map<unknown, QueueItem>();
  /** Each item's deliveries, acks and nacks. Tracked only with `atLeastOnce`. */
  readonly #receipts = new Map<QueueItem, Receipts>();
  readonly #batches = new Batches((value) => this.#items.has(identityOf(value)));
  readonly #options: FinalReadOptions;
  readonly #finals: FinalReads;
  readonly #end = new QueueEnd();
  readonly #findings = new Findings();
  /** Items whose delivery was already reported. Reporting their loss too would show the same bug twice. */
  readonly #reported = new Set<unknown>();
  readonly #counts = { enqueued: 0, dequeued: 0, settled: 0 };
  /** The number of removals without a known outcome. */
  readonly #unknown = { dequeue: 0, drain: 0 };
  /** The first enqueue of an item that may have been in the queue before. */
  #repeated: Invocation | undefined;
  #hasAcks = false;
  #hasBatches = false;
  #hasForgotten = false;

  constructor(atLeastOnce: boolean, options: FinalReadOptions) {
    this.#atLeastOnce = atLeastOnce;
    this.#options = options;
    this.#finals = new FinalReads('completeness', options);
  }

  invoke(call: Invocation): (() => void) | undefined {
    const { f, value = null } = call.invoke;
    if (f === 'dequeue' || f === 'drain') {
      this.#unknown[f]++;
      this.#finals.noteMarks(call);
      return () => this.#remove(call, f);
    }
    if (f !== 'enqueue' && f !== 'ack' && f !== 'nack') return undefined;
    if (value === null) throw invalidValue(call.invoke, 'an item other than null');
    const complete = f === 'enqueue' ? this.#enqueue(call) : this.#answer(call);
    if (!this.#hasAcks || this.#repeated === undefined) return complete;
    const { invoke } = this.#repeated;
    throw valueError(
      invoke,
      `${show(invoke.value)} is enqueued again, but a queue with "ack" or "nack" needs unique items; add an id to each attempt`,
    );
  }

  violation(): Violated | undefined {
    return this.#findings.counts.size === 0 ? undefined : ifViolated(this.#verdict(undefined));
  }

  observe(entry: Operation): void {
    this.#finals.observe(entry);
  }

  end(hasMarksElsewhere = false): Verdict {
    this.#finals.hasMarks ||= hasMarksElsewhere;
    const { marked, drain, empty } = this.#end;
    if (this.#finals.hasMarks) return this.#verdict(marked);
    // A drain says that it reached the end. A dequeue can come back empty by accident.
    if (empty !== undefined && later(drain, empty) === empty) this.#finals.addRead(empty, empty);
    return this.#finals.decide(([last]) => this.#verdict(last ?? drain));
  }

  forget(before: number): void {
    for (const [identity, item] of this.#items) {
      if (item.touched >= before || !item.isGone || this.#receipts.has(item)) continue;
      this.#items.delete(identity);
      this.#hasForgotten = true;
    }
  }

  #enqueue(enqueue: Invocation): () => void {
    const { value } = enqueue.invoke;
    const item = this.#items.get(identityOf(value)) ?? new QueueItem(value, this.#atLeastOnce);
    this.#items.set(identityOf(value), item);
    if (item.copies > 0) this.#repeated ??= enqueue;
    this.#batches.addItem(value);
    this.#end.addMove(enqueue);
    item.begin(enqueue);
    return () => {
      if (enqueue.outcome === 'ok') this.#counts.enqueued++;
      for (const delivery of item.complete(enqueue)) this.#reportImpossible(value, delivery, item);
    };
  }

  #remove(removal: Invocation, f: 'dequeue' | 'drain'): void {
    if (removal.outcome !== 'info') this.#unknown[f]--;
    this.#finals.noteMarks(removal);
    if (isEmptyQueue(removal)) this.#end.addEnd(removal);
    if (removal.outcome !== 'ok' && !isPartialDrain(removal)) return;
    const result = resultOf(removal);
    const batch = f === 'drain' ? returnedList(result) : this.#batches.itemsOf(result);
    const values = batch ?? [result.value ?? null].filter((value) => value !== null);
    this.#hasBatches ||= f === 'dequeue' && batch !== undefined;
    if (values.length > 0) this.#end.addMove(removal);
    if (removal.outcome === 'ok' && (f === 'drain' || values.length === 0)) this.#end.addEnd(removal);
    for (const value of values) this.#deliver(value, removal);
  }

  #deliver(value: unknown, delivery: Invocation): void {
    this.#counts.dequeued++;
    const item = this.#items.get(identityOf(value));
    if (item?.deliver(delivery) !== true) return this.#reportImpossible(value, delivery, item);
    if (!this.#atLeastOnce) return;
    const receipts = this.#receipts.getOrInsertComputed(item, () => new Receipts());
    const { ack } = receipts;
    receipts.deliver(delivery);
    if (ack !== undefined && endOf(ack) < startOf(delivery))
      this.#findings.add('redelivered', () => {
        return sentence`${delivery} returned item ${cite.literal(value)} again, although ${ack} had succeeded before it began.`;
      });
  }

  /** Handles the invocation of an `ack` or `nack`. */
  #answer(call: Invocation): () => void {
    const { f, value, index } = call.invoke;
    if (!this.#atLeastOnce)
      throw new HistoryError(`a queue with "${f}" may redeliver items; check it with --at-least-once`, {
        operation: index,
        field: 'f',
      });
    this.#hasAcks = true;
    const answered = (this.#batches.itemsOf(call.invoke) ?? [value]).flatMap((one) => {
      // Skip items whose delivery was already reported as an anomaly.
      if (this.#reported.has(identityOf(one))) return [];
      const item = this.#items.get(identityOf(one));
      const receipts = item && this.#receipts.get(item);
      if (receipts === undefined)
        throw invalidValue(call.invoke, 'an item that was dequeued before, or a list of them');
      if (f === 'ack') receipts.possibleAcks++;
      return [receipts];
    });
    return () => {
      for (const receipts of answered) {
        if (call.outcome === 'fail' && f === 'ack') receipts.possibleAcks--;
        if (call.outcome !== 'ok') continue;
        this.#counts.settled++;
        if (f === 'ack') receipts.ack ??= call;
        else receipts.reject(call);
      }
    };
  }

  #reportImpossible(value: unknown, delivery: Invocation, item: QueueItem | undefined): void {
    this.#reported.add(identityOf(value));
    const add = (kind: string, rest: () => Sentence): void =>
      this.#findings.add(kind, () => withEvidence(sentence`item ${cite.literal(value)} was ${rest()}.`, delivery));
    const dequeued = (): Sentence => sentence`dequeued${cite.entries(resultOf(delivery))}`;
    const { failed, copies = 0, firstDelivery } = item ?? {};
    if (!this.#atLeastOnce && firstDelivery !== undefined && endOf(firstDelivery) <= endOf(delivery))
      add('duplicated', () => {
        const entries = cite.entries(...new Set([resultOf(firstDelivery), resultOf(delivery)]));
        const text =
          copies === 1
            ? sentence`dequeued twice${entries}, but enqueued only once`
            : sentence`${dequeued()} when every copy of it had already been dequeued`;
        return withEvidence(text, firstDelivery, item!.acknowledged);
      });
    else if (failed !== undefined)
      add('aborted', () => sentence`${dequeued()}, although ${failed} ${cite.outcome(failed)}`);
    else if (!this.#hasForgotten) add('unexpected', () => sentence`${dequeued()}, but no client had enqueued it`);
    else
      add('unexpected', () => {
        const again = this.#atLeastOnce ? sentence`` : sentence`it had been dequeued long before, `;
        return sentence`${dequeued()}, but was not in the queue: ${again}its enqueue had failed long before, or no client had enqueued it`;
      });
  }

  /** @param end the removal before which everything had to be dequeued */
  #verdict(end: Invocation | undefined): Verdict {
    const { missing, left, held, ...surplus } = this.#takeStock(end);
    const losses = new Findings();
    const isExcused = missing.length <= this.#inDoubt();
    if (!isExcused) for (const [kind, describe] of missing) losses.add(kind, describe);
    const unchecked = left + (isExcused ? missing.length : 0);
    const { enqueued, dequeued, settled } = this.#counts;
    const verdict = verdictOf(
      [...this.#findings.all(), ...losses.all()],
      { enqueued, dequeued, ...surplus, left: unchecked, ...(this.#hasAcks && { settled, held }) },
      unchecked > 0 && end === undefined && this.#options.allowUnreadWrites !== true
        ? `the queue was not drained, so the missing items may still be in it. End the test with a drain, or dequeue until the queue is empty${this.#finals.hasMarks ? ', and mark that dequeue `final?`' : ''}`
        : dequeued === 0
          ? 'no item was dequeued'
          : undefined,
    );
    const hints = [
      this.#findings.has('aborted') && HINT_ON_FAIL,
      this.#findings.has('duplicated') && HINT_ON_DUPLICATES,
    ].filter((text) => text !== false);
    return withAssumptions(withHints(verdict, hints), this.#assumptions(left, held, unchecked - left));
  }

  #assumptions(left: number, held: number, inDoubt: number): readonly Assumption[] {
    const assumed: Assumption[] = [];
    if (left > 0) {
      const what = `no drain followed ${countOf(left, 'acknowledged item')}`;
      assumed.push(unreadWrites(what, 'End the test with a drain', this.#options));
    }
    // These items were not lost, since they have been dequeued, and a consumer has until its timeout to answer.
    if (held > 0)
      assumed.push(
        assume.implied(
          `consumers still hold ${countOf(held, 'dequeued item')} without an ack. To check these items, drain after the redelivery timeout and mark the drain \`final?\``,
        ),
      );
    // An unknown outcome says that the dequeue may have taken effect.
    if (inDoubt > 0)
      assumed.push(assume.implied(`dequeues of unknown outcome took ${countOf(inDoubt, 'missing item')}`));
    return assumed;
  }

  /** The number of items that removals of unknown outcome may have taken for good, or may still hold. */
  #inDoubt(): number {
    if (this.#atLeastOnce && (!this.#hasAcks || this.#finals.hasMarks)) return 0;
    const { dequeue, drain } = this.#unknown;
    return drain > 0 || (dequeue > 0 && this.#hasBatches) ? Infinity : dequeue;
  }

  /** Finds the copies that were due at `end` but are missing, and counts the ones that may be queued or held. */
  #takeStock(end: Invocation | undefined) {
    const missing: (readonly [kind: string, describe: () => Sentence])[] = [];
    const counts = { duplicates: 0, recovered: 0, left: 0, held: 0 };
    for (const [identity, item] of this.#items) {
      counts.duplicates += item.surplus.duplicates;
      counts.recovered += item.surplus.recovered;
      if (this.#reported.has(identity)) continue;
      const name = (): Sentence => sentence`item ${cite.literal(item.value)}`;
      const drained = (): Sentence => sentence`not even after ${end!} had reached the end`;
      for (const enqueue of item.waiting) {
        if (end === undefined || endOf(enqueue) > startOf(end)) counts.left++;
        else
          missing.push([
            'lost',
            () => {
              // An equal item of another enqueue may have been dequeued, and an online check has forgotten that.
              return sentence`${enqueue} was acknowledged${cite.entries(resultOf(enqueue))}, but its ${name()} was never dequeued, ${drained()}.`;
            },
          ]);
      }
      const receipts = this.#receipts.get(item);
      if (!this.#hasAcks || receipts?.isUnsettled !== true) continue;
      const why = end && receipts.whyDue(end);
      if (why === undefined) counts.held++;
      else
        missing.push([
          'not-redelivered',
          () => sentence`${name()} ${why()}, but was not dequeued again, ${drained()}.`,
        ]);
    }
    return { missing, ...counts };
  }
}

/** Finds the last removal that showed the queue to be empty: a drain, or a dequeue that returned nothing. */
class QueueEnd {
  /** The last that is marked `final?`, and the last other drain. */
  marked: Invocation | undefined;
  drain: Invocation | undefined;
  /**
   * The empty dequeues that `empty` may still pick, in completion order. A dequeue is dropped once another one both
   * begins and completes later.
   */
  readonly #empty: Invocation[] = [];
  /** The invocation index of the latest operation that added or removed an item. */
  #lastMove = -1;

  /** Records an enqueue, or a removal that returned an item. */
  addMove(call: Invocation): void {
    this.#lastMove = Math.max(this.#lastMove, startOf(call));
  }

  /** Records a successful drain or an empty dequeue. Call it in completion order. */
  addEnd(removal: Invocation): void {
    if (isMarkedFinal(removal)) this.marked = later(this.marked, removal);
    else if (removal.invoke.f === 'drain') this.drain = later(this.drain, removal);
    else {
      while (this.#empty.length > 0 && startOf(this.#empty.at(-1)!) < startOf(removal)) this.#empty.pop();
      this.#empty.push(removal);
    }
  }

  /** The last unmarked empty dequeue after which no item was enqueued or dequeued. */
  get empty(): Invocation | undefined {
    return this.#empty.find((dequeue) => endOf(dequeue) > this.#lastMove);
  }
}

function later(a: Invocation | undefined, b: Invocation): Invocation {
  return a !== undefined && startOf(a) > startOf(b) ? a : b;
}

/** Decides whether the value of a dequeue, ack or nack is one item or a batch, since items may be lists themselves. */
class Batches {
  readonly #isEnqueued: (value: unknown) => boolean;
  #hasListItems = false;

  /** @param isEnqueued whether an enqueue of a value has begun */
  constructor(isEnqueued: (value: unknown) => boolean) {
    this.#isEnqueued = isEnqueued;
  }

  addItem(value: unknown): void {
    this.#hasListItems ||= Array.isArray(value);
  }

  /**
   * The items of a batch; undefined if the value is not a batch.
   *
   * @throws HistoryError for a list that was enqueued, and whose elements were enqueued too
   */
  itemsOf({ f, index, value }: Operation): readonly unknown[] | undefined {
    if (!Array.isArray(value)) return undefined;
    if (!this.#hasListItems) return value;
    const isBatch = value.every(this.#isEnqueued);
    // The list was never enqueued as an item. If it isn't a valid batch either, it is an anomaly both ways, and this
    // guess only affects the message.
    if (!this.#isEnqueued(value)) return isBatch || value.some(this.#isEnqueued) ? value : undefined;
    if (!isBatch) return undefined;
    throw new HistoryError(
      `ambiguous value ${show(value)} for "${f}": it is both an enqueued item and a batch of enqueued items; record each item as an object, such as {"item": [1, 2]}`,
      { operation: index, field: 'value' },
    );
  }
}

/** Jepsen's queue tests record a dequeue that found nothing as a failure, with the reason as its error or value. */
function isEmptyQueue({ invoke, completion, outcome }: Invocation): boolean {
  const reason = completion?.error ?? completion?.value;
  return invoke.f === 'dequeue' && outcome === 'fail' && isErrorAmong(reason, ['empty', 'exhausted']);
}

/** A drain that was interrupted, and recorded the items that it had received until then. */
function isPartialDrain({ invoke, completion, outcome }: Invocation): boolean {
  return invoke.f === 'drain' && outcome === 'info' && Array.isArray(completion?.value);
}
