import type { Task } from 'capcheck/unstable/simulation';
import { DurableLog } from './durable-log.ts';

const BATCH = 64;

/** A log that is its own outbox. A relay keeps a position in it, and sends the durable entries from there on. */
export abstract class RelayLog<Entry> extends DurableLog<Entry> {
  /** Appends entries. Returns once they and all earlier ones are durable, and wakes the relays. */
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
