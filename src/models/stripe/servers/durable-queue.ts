import { RelayLog } from 'capcheck/unstable/parts';
import type { Task } from 'capcheck/unstable/simulation';

/**
 * A queue on disk with ordered at-least-once delivery. An item is removed only after the receiver acknowledged it. The
 * cursor is not synced, so some items are delivered again after a power loss.
 */
export class DurableQueue<Item> extends RelayLog<Item> {
  #cursor = this.host.read<number>(`${this.name}-cursor`).at(-1) ?? 0;

  /** Number of unacknowledged items. */
  get backlog(): number {
    return this.entries.length - this.#cursor;
  }

  /** Delivers items in batches, retrying each until it is acknowledged. Never returns. */
  *run(handOn: (items: readonly Item[]) => Task<boolean>): Task<void> {
    this.host.always(this.backlog >= 0, 'delivered items survive a restart', () => ({ backlog: this.backlog }));
    this.#cursor = Math.min(this.#cursor, this.entries.length);
    // Items from before a crash may not be durable yet.
    yield* this.add();
    for (;;) {
      while (this.#cursor >= this.durable) yield* this.progress.wait(Infinity);
      const batch = this.batchFrom(this.#cursor);
      if (!(yield* handOn(batch))) continue;
      this.#cursor += batch.length;
      this.host.append(`${this.name}-cursor`, this.#cursor);
    }
  }
}
