import type { Guarantee } from '../core/guarantee.ts';
import { checkedOnline } from '../core/online/incremental-check.ts';
import { QueueCheck } from './queue-check.ts';

/**
 * The guarantee that a queue neither loses, duplicates nor invents items, in any order. The operations are `enqueue` of
 * an item, `dequeue`, which returns an item, a list of items or `null`, and `drain`, which dequeues all remaining items
 * and returns a list. Items need not be unique. A dequeue of unknown outcome may have consumed one item or batch, and
 * such a drain all items.
 *
 * With `atLeastOnce`, duplicates are only counted, and an item must be delivered again after a dequeue of unknown
 * outcome. That is Jepsen's `total-queue`. Consumers may then also `ack` an item or a list of items, which ends their
 * redelivery, or `nack` them, which requests it. See docs/reference/workloads.md.
 *
 * `check` throws a HistoryError for a value of another shape, for a list that is both an item and a batch, and for an
 * `ack` or `nack` of an item that was not delivered, or in a queue whose items are not unique.
 */
export function totalQueue({ atLeastOnce = false }: { readonly atLeastOnce?: boolean } = {}): Guarantee {
  return {
    name: 'total-queue',
    promise: `Every acknowledged item is dequeued ${atLeastOnce ? 'at least' : 'exactly'} once, and nothing is dequeued that was not enqueued.`,
    evidence: 'black-box',
    fields: ['final?'],
    parameters: { atLeastOnce },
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
      () => new QueueCheck(atLeastOnce),
    ),
  };
}
