import { isErrorAmong } from '../../history/error-names.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';

/** Decides whether the value of a dequeue, ack or nack is one item or a batch, since items may be lists themselves. */
export class Batches {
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
export function isEmptyQueue({ invoke, completion, outcome }: Invocation): boolean {
  const reason = completion?.error ?? completion?.value;
  return invoke.f === 'dequeue' && outcome === 'fail' && isErrorAmong(reason, ['empty', 'exhausted']);
}

/** A drain that was interrupted, and recorded the items that it had received until then. */
export function isPartialDrain({ invoke, completion, outcome }: Invocation): boolean {
  return invoke.f === 'drain' && outcome === 'info' && Array.isArray(completion?.value);
}
