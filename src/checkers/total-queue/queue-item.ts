import type { Invocation } from '../../history/history.ts';
import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import { isMarkedFinal } from '../core/operations/final-reads.ts';
import { endOf, startOf } from '../core/operations/precedence.ts';

/** A delivery, and the first successful `nack` by which its process returned the item. */
interface Lease {
  readonly delivery: Invocation;
  nack: Invocation | undefined;
}

/**
 * Matches the deliveries of one value to its enqueues. Each enqueue adds one copy of the value to the queue. In
 * acknowledgement order, each copy is matched to the earliest delivery that could have returned it. This greedy
 * matching leaves the fewest copies missing, no matter when the queue is drained.
 */
export class QueueItem {
  readonly value: unknown;
  /** `acknowledged` is the successful enqueue that began first, and `failed` is the most recent failed enqueue. */
  acknowledged: Invocation | undefined;
  failed: Invocation | undefined;
  /** The number of enqueues that have begun and not failed. */
  copies = 0;
  /** The history index of the latest completion that involved the value. */
  touched = -1;
  readonly #mayRepeat: boolean;
  /** Acknowledged enqueues in the order of their completions. The first `#taken` have a delivery. */
  readonly #queued: Invocation[] = [];
  #taken = 0;
  /** The enqueues that are open or have an unknown outcome, in the order of their invocations. */
  readonly #uncertain: Invocation[] = [];
  /** The deliveries without an acknowledged enqueue, in the order of their completions. */
  readonly #unmatched: Invocation[] = [];
  #firstMatched: Invocation | undefined;

  /** @param mayRepeat whether one copy can explain any number of deliveries */
  constructor(value: unknown, mayRepeat: boolean) {
    this.value = value;
    this.#mayRepeat = mayRepeat;
  }

  /** The acknowledged enqueues without a delivery. */
  get waiting(): readonly Invocation[] {
    return this.#queued.slice(this.#taken);
  }

  /** One of the earliest valid deliveries of the value, if there is any. */
  get firstDelivery(): Invocation | undefined {
    return this.#firstMatched ?? this.#unmatched[0];
  }

  /** Whether the value has left the queue for good, so that another delivery would require a new enqueue. */
  get isGone(): boolean {
    return this.#mayRepeat ? this.copies === 0 : this.#taken === this.#queued.length && this.#uncertain.length === 0;
  }

  /** Counts the deliveries from enqueues with an unknown outcome, and the duplicate deliveries. */
  get surplus(): { readonly recovered: number; readonly duplicates: number } {
    const recovered = Math.min(this.#unmatched.length, this.#uncertain.length);
    return { recovered, duplicates: this.#unmatched.length - recovered };
  }

  begin(enqueue: Invocation): void {
    this.copies++;
    this.#uncertain.push(enqueue);
  }

  /** Records an enqueue's outcome. If it failed, returns the deliveries that no longer have a matching copy. */
  complete(enqueue: Invocation): readonly Invocation[] {
    if (enqueue.outcome === 'info') return [];
    this.touched = endOf(enqueue);
    this.#uncertain.splice(this.#uncertain.lastIndexOf(enqueue), 1);
    const firstLater = this.#unmatched.findLastIndex((delivery) => endOf(delivery) < startOf(enqueue)) + 1;
    if (enqueue.outcome === 'fail') {
      this.failed = enqueue;
      this.copies--;
      return this.#removeImpossible(firstLater);
    }
    if (this.acknowledged === undefined || startOf(enqueue) < startOf(this.acknowledged)) this.acknowledged = enqueue;
    const [delivery] = this.#unmatched.splice(firstLater, 1);
    if (delivery === undefined) this.#queued.push(enqueue);
    this.#firstMatched ??= delivery;
    return [];
  }

  /** Records a delivery. Returns false if no copy matches it. */
  deliver(delivery: Invocation): boolean {
    this.touched = endOf(delivery);
    if (this.#taken === this.#queued.length)
      return this.#removeImpossible(this.#unmatched.push(delivery) - 1).length === 0;
    this.#firstMatched ??= delivery;
    // Remove matched enqueues in bulk. Shifting them off one at a time would take quadratic time in a long queue of
    // equal items.
    if (2 * ++this.#taken >= this.#queued.length) this.#taken -= this.#queued.splice(0, this.#taken).length;
    return true;
  }

  #removeImpossible(from: number): readonly Invocation[] {
    const impossible: Invocation[] = [];
    for (const delivery of this.#unmatched.splice(from)) {
      const sources = this.#mayRepeat
        ? [this.acknowledged, this.#uncertain[0]]
        : [this.#uncertain[this.#unmatched.length]];
      const isPossible = sources.some((enqueue) => enqueue !== undefined && startOf(enqueue) < endOf(delivery));
      (isPossible ? this.#unmatched : impossible).push(delivery);
    }
    return impossible;
  }
}

/** Tracks the deliveries of a unique item, and the consumers' acks and nacks. */
export class Receipts {
  /** The first successful `ack`. */
  ack: Invocation | undefined;
  /** The number of acks that have not failed. */
  possibleAcks = 0;
  /**
   * The candidates for the item's last delivery. A delivery is dropped once another one begins after it has completed.
   */
  #leases: readonly Lease[] = [];

  /** Whether the item definitely still needs processing, because no ack or drain can have removed it. */
  get isUnsettled(): boolean {
    const isDrained = this.#leases.some(({ delivery }) => delivery.invoke.f === 'drain');
    return this.possibleAcks === 0 && !isDrained;
  }

  deliver(delivery: Invocation): void {
    const concurrent = this.#leases.filter((lease) => endOf(lease.delivery) > startOf(delivery));
    this.#leases = [...concurrent, { delivery, nack: undefined }];
  }

  /**
   * Records a nack against the same process's deliveries. It does not affect other processes' deliveries, since the
   * item may have been redelivered to them in the meantime.
   */
  reject(nack: Invocation): void {
    for (const lease of this.#leases) if (lease.delivery.invoke.process === nack.invoke.process) lease.nack ??= nack;
  }

  /**
   * Explains why an unacknowledged item should have been in the queue when `end` found it empty. Returns undefined if a
   * consumer may still have been holding the item. Earlier deliveries are assumed to have timed out only if `end` is
   * marked `final?`.
   */
  whyDue(end: Invocation): (() => Sentence) | undefined {
    const isReturned = ({ nack }: Lease): boolean => nack !== undefined && endOf(nack) < startOf(end);
    const isExpired = ({ delivery }: Lease): boolean =>
      isMarkedFinal(end) && !isMarkedFinal(delivery) && endOf(delivery) < startOf(end);
    if (!this.#leases.every((lease) => isReturned(lease) || isExpired(lease))) return undefined;
    const last = this.#leases.at(-1)!;
    return () =>
      isReturned(last)
        ? sentence`was returned to the queue by ${last.nack!}`
        : sentence`was dequeued${cite.entries(last.delivery.completion!)} and never acknowledged`;
  }
}
