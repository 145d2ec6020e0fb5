import type { Task } from 'capcheck/unstable/simulation';
import { DurableLog } from './durable-log.ts';

const BATCH = 64;

/**
 * A log that doubles as an outbox. Each relay tracks its position in the log, and sends the durable entries that
 * follow.
 */
export abstract class RelayLog<Entry> extends DurableLog<Entry> {
  /** Appends entries, waits until the log is durable up to that point, and then wakes the relays. */
  *add(...entries: readonly Entry[]): Task<void> {
    for (const entry of entries) this.append(entry);
    const { length } = this.entries;
    yield* this.persist();
    this.markDurable(length);
  }

  protected *persist(): Task<void> {
    yield* this.host.sync(this.name);
  }

  protected batchFrom(position: number): readonly Entry[] {
    const batch = this.entries.slice(position, Math.min(this.durable, position + BATCH));
    this.assertSynced(position + batch.length);
    return batch;
  }
}
