import { Component } from 'capcheck/unstable/parts';
import type { Task } from 'capcheck/unstable/simulation';
import { DELETION_MICROS, EXPIRY_SCAN_MICROS } from './config.ts';
import type { PartitionContext } from './context.ts';
import type { MergeItem, WriteResult, PutItem } from './messages.ts';

interface ExpiryScanContext extends PartitionContext {
  readonly put: (write: PutItem) => Task<WriteResult | undefined>;
}

/**
 * Runs on a partition's leader and deletes items some time after they expire. The deletion is an ordinary write, so it
 * is replicated to the other regions.
 */
export class ExpiryScan extends Component<ExpiryScanContext> {
  /** Scans for expired items for as long as this replica is the leader. */
  *run(isCurrent: () => boolean): Task<void> {
    const { host, table } = this;
    while (isCurrent()) {
      yield* host.sleep(EXPIRY_SCAN_MICROS);
      const expired = table.expiredItems(host.now());
      if (expired.length === 0) continue;
      yield* host.sleep(DELETION_MICROS);
      for (const found of expired) {
        if (!isCurrent()) return;
        const outcome = yield* this.delete(found);
        host.sometimes('dynamodb: an expired item is renewed before its deletion', outcome === 'condition-failed');
      }
    }
  }

  /** Deletes an item only if it is unchanged. Since the scan, it may have been written again, with a later expiry. */
  protected delete({ key, item }: MergeItem): Task<WriteResult | undefined> {
    return this.put({ type: 'put', key, value: null, condition: { value: item.value } });
  }
}
