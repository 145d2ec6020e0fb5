import { DELETION_MICROS, EXPIRY_SCAN_MICROS } from './config.ts';
import type { WriteResult, PutItem } from './messages.ts';
import type { Table } from './table.ts';
import type { Mechanisms } from './variants.ts';
import type { Host } from '../../simulation/host.ts';
import type { Task } from '../../simulation/task.ts';

/**
 * Deletes items some time after their time to live is over, on the leader of their partition. Such a deletion is a write
 * like others: it is in the stream, and the other regions get it.
 */
export class ExpiryScan {
  readonly #host: Host;
  readonly #table: Table;
  readonly #mechanisms: Mechanisms;
  readonly #put: (write: PutItem) => Task<WriteResult | undefined>;

  constructor(
    host: Host,
    table: Table,
    mechanisms: Mechanisms,
    put: (write: PutItem) => Task<WriteResult | undefined>,
  ) {
    this.#host = host;
    this.#table = table;
    this.#mechanisms = mechanisms;
    this.#put = put;
  }

  /** Scans while this replica leads. */
  *run(isCurrent: () => boolean): Task<void> {
    while (isCurrent()) {
      yield* this.#host.sleep(EXPIRY_SCAN_MICROS);
      const expired = this.#table.expiredItems(this.#host.now());
      if (expired.length === 0) continue;
      yield* this.#host.sleep(DELETION_MICROS);
      for (const { key, item } of expired) {
        if (!isCurrent()) return;
        // Meanwhile the item may have been written again, with a later time.
        const condition = this.#mechanisms.isExpiryCheckedAgain ? { value: item.value } : null;
        const outcome = yield* this.#put({ type: 'put', key, value: null, condition });
        this.#host.sometimes(
          'dynamodb: an expired item is renewed before its deletion',
          outcome === 'condition-failed',
        );
      }
    }
  }
}
