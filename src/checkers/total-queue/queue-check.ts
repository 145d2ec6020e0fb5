import { identityOf } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { HINT_ON_FAIL } from '../core/describe.ts';
import { withEvidence } from '../core/evidence.ts';
import { Findings } from '../core/findings.ts';
import { ifViolated, type IncrementalCheck } from '../core/online/incremental-check.ts';
import { HINT_ON_FINAL } from '../core/operations/final-reads.ts';
import { invalidValue, listOf, resultOf } from '../core/operations/values.ts';
import { type Verdict, verdictOf, type Violated } from '../core/verdict.ts';
import { endOf, startOf } from '../exactly-once/effects.ts';
import { QueueEnd } from './queue-end.ts';
import { QueueItem } from './queue-item.ts';
import { Batches, isEmptyQueue, isPartialDrain } from './queue-values.ts';
import { Receipts } from './receipts.ts';

const HINT_ON_DUPLICATES = 'if the queue may redeliver items, check it with --at-least-once';

/**
 * Checks a queue incrementally. Invalid deliveries are reported immediately. Losses are reported only at the end, since
 * a later dequeue may still return the item.
 */
export class QueueCheck implements IncrementalCheck {
  readonly #atLeastOnce: boolean;
  readonly #items = new Map<unknown, QueueItem>();
  /** Each item's deliveries, acks and nacks. Tracked only with `atLeastOnce`. */
  readonly #receipts = new Map<QueueItem, Receipts>();
  readonly #batches = new Batches((value) => this.#items.has(identityOf(value)));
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

  constructor(atLeastOnce: boolean) {
    this.#atLeastOnce = atLeastOnce;
  }

  invoke(call: Invocation): (() => void) | undefined {
    const { f, value = null } = call.invoke;
    if (f === 'dequeue' || f === 'drain') {
      this.#unknown[f]++;
      this.#end.readMarks(call);
      return () => this.#remove(call, f);
    }
    if (f !== 'enqueue' && f !== 'ack' && f !== 'nack') return undefined;
    if (value === null) throw invalidValue(call.invoke, 'an item other than null');
    const complete = f === 'enqueue' ? this.#enqueue(call) : this.#answer(call);
    if (!this.#hasAcks || this.#repeated === undefined) return complete;
    const { index, value: item } = this.#repeated.invoke;
    throw new HistoryError(
      `${show(item)} is enqueued again, but a queue with "ack" or "nack" needs unique items; add an id to each attempt`,
      { operation: index, field: 'value' },
    );
  }

  violation(): Violated | undefined {
    return this.#findings.counts.size === 0 ? undefined : ifViolated(this.#verdict(undefined));
  }

  end(hasMarksElsewhere = false): Verdict {
    this.#end.hasMarks ||= hasMarksElsewhere;
    return this.#verdict(this.#end.last());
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
    this.#end.readMarks(removal);
    if (isEmptyQueue(removal)) this.#end.addEnd(removal);
    if (removal.outcome !== 'ok' && !isPartialDrain(removal)) return;
    const result = resultOf(removal);
    const batch = f === 'drain' ? listOf(result) : this.#batches.itemsOf(result);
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
    const receipts = this.#receiptsOf(item);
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

  #receiptsOf(item: QueueItem): Receipts {
    if (!this.#receipts.has(item)) this.#receipts.set(item, new Receipts());
    return this.#receipts.get(item)!;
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
      unchecked > 0 && end === undefined
        ? `the queue was not drained, so the missing items may still be in it. End the test with a drain, or dequeue until the queue is empty${this.#end.hasMarks ? ', and mark that dequeue `final?`' : ''}`
        : dequeued === 0
          ? 'no item was dequeued'
          : undefined,
    );
    const assumed = [
      unchecked > 0 &&
        `no loss among ${countOf(unchecked, 'acknowledged item')} enqueued after the last drain or taken by a dequeue of unknown outcome`,
      held > 0 &&
        `no loss among ${countOf(held, 'dequeued item')} without an ack, which a consumer may still hold. To check these items, drain after the redelivery timeout and mark the drain \`final?\``,
    ].filter((text) => text !== false);
    if (verdict.verdict === 'holds' && assumed.length > 0) return { ...verdict, assumed };
    const hints = [
      this.#findings.has('aborted') && HINT_ON_FAIL,
      this.#findings.has('duplicated') && HINT_ON_DUPLICATES,
      !isExcused && !this.#end.hasMarks && end?.invoke.f === 'dequeue' && HINT_ON_FINAL,
    ].filter((text) => text !== false);
    return verdict.verdict === 'violated' && hints.length > 0 ? { ...verdict, hints } : verdict;
  }

  /** The number of items that removals of unknown outcome may have taken for good, or may still hold. */
  #inDoubt(): number {
    if (this.#atLeastOnce && (!this.#hasAcks || this.#end.hasMarks)) return 0;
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
              const copy = item.firstDelivery === undefined ? name() : sentence`this copy of ${name()}`;
              return sentence`${enqueue} was acknowledged${cite.entries(resultOf(enqueue))}, but ${copy} was never dequeued, ${drained()}.`;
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
