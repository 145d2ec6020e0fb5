import type { Guarantee } from '../core/guarantee.ts';
import { checkedOnline } from '../core/online/incremental-check.ts';
import { QueueCheck } from './queue-check.ts';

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
