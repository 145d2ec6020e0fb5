import type { Invocation } from '../../history/history.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { isMarkedFinal } from '../core/operations/final-reads.ts';
import { endOf, startOf } from '../exactly-once/effects.ts';

/** A delivery, and the first successful `nack` by which its process returned the item. */
interface Lease {
  readonly delivery: Invocation;
  nack: Invocation | undefined;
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
