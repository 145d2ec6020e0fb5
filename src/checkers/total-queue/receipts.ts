import type { Invocation } from '../../history/history.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { isMarkedFinal } from '../core/operations/final-reads.ts';
import { endOf, startOf } from '../exactly-once/effects.ts';

/** A delivery, and the first successful `nack` by which its process returned the item. */
interface Lease {
  readonly delivery: Invocation;
  nack: Invocation | undefined;
}

/** The deliveries of a unique item, and what consumers answered. */
export class Receipts {
  /** The first successful `ack`. */
  ack: Invocation | undefined;
  /** The number of acks that have not failed. */
  possibleAcks = 0;
  /** The deliveries that may be the last: no other began after their completion. */
  #leases: readonly Lease[] = [];

  /** Whether neither an ack nor a drain may have removed the item. */
  get isUnsettled(): boolean {
    const isDrained = this.#leases.some(({ delivery }) => delivery.invoke.f === 'drain');
    return this.possibleAcks === 0 && !isDrained;
  }

  deliver(delivery: Invocation): void {
    const concurrent = this.#leases.filter((lease) => endOf(lease.delivery) > startOf(delivery));
    this.#leases = [...concurrent, { delivery, nack: undefined }];
  }

  /** A nack by another process has no effect, since the item may have been redelivered in the meantime. */
  reject(nack: Invocation): void {
    for (const lease of this.#leases) if (lease.delivery.invoke.process === nack.invoke.process) lease.nack ??= nack;
  }

  /**
   * The reason why an unsettled item had to be in the queue when `end` found it empty. Undefined if a consumer may
   * still have held it: only a mark states that earlier deliveries have timed out.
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
