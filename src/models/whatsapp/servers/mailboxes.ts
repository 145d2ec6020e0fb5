import { Component, type RowStore } from 'capcheck/unstable/parts';
import type { Host } from 'capcheck/unstable/simulation';
import type { Directory } from './directory.ts';
import { type ChatMessage, type Item, rowIdOf, type Submission } from './messages.ts';

const SEQUENCES = 'sequences';
const TAKEN = 'taken';

/** The tables of a shard: users' inboxes, and outboxes to other shards. */
export class Mailboxes extends Component<{ host: Host; shard: string; directory: Directory }> {
  /** Queued items for a user, in order. */
  waitingFor(rows: RowStore, user: string): readonly Item[] {
    return rows.rows<Item>(inboxOf(user));
  }

  /** Queued items for another shard, in order. */
  leavingFor(rows: RowStore, shard: string): readonly Item[] {
    return rows.rows<Item>(outboxOf(shard));
  }

  /**
   * Queues an item sent by one of this shard's users. A message gets its sender's next sequence number in the
   * conversation.
   */
  accept(rows: RowStore, submission: Submission): void {
    this.host.always(this.#isOwn(submission.from), 'a shard accepts items only from its own users', () => ({
      from: submission.from,
    }));
    if (submission.type === 'receipt') return this.#route(rows, submission);
    const row = counterOf(submission);
    const sequence = (rows.get<number>(SEQUENCES, row) ?? 0) + 1;
    rows.put(SEQUENCES, row, sequence);
    this.#route(rows, { ...submission, sequence });
  }

  /** Queues an item from another shard. Returns false for a duplicate. */
  take(rows: RowStore, item: Item): boolean {
    this.host.always(this.#isOwn(item.to), "an item is forwarded to its recipient's shard", () => ({ to: item.to }));
    if (item.type === 'message') {
      const row = counterOf(item);
      const taken = rows.get<number>(TAKEN, row) ?? 0;
      if (item.sequence <= taken) return false;
      this.host.always(item.sequence === taken + 1, 'forwarded messages arrive without gaps', () => ({ item, taken }));
      // A gap means that data was lost. Drop the message, or the device would wait for the missing one and this message
      // would be redelivered forever.
      if (item.sequence > taken + 1) return false;
      rows.put(TAKEN, row, item.sequence);
    }
    rows.put(inboxOf(item.to), rowIdOf(item), item);
    return true;
  }

  /** Removes an item that the recipient's device has acknowledged. For a message, also queues a delivery receipt. */
  acknowledge(rows: RowStore, item: Item): void {
    const row = rowIdOf(item);
    if (rows.get(inboxOf(item.to), row) === undefined) return;
    rows.delete(inboxOf(item.to), row);
    if (item.type === 'message')
      this.#route(rows, { type: 'receipt', state: 'delivered', from: item.to, to: item.from, ids: [item.id] });
  }

  /** Removes items that another shard has stored. */
  forwarded(rows: RowStore, shard: string, items: readonly Item[]): void {
    for (const item of items) rows.delete(outboxOf(shard), rowIdOf(item));
  }

  #isOwn(user: string): boolean {
    return this.directory.shardOf(user) === this.shard;
  }

  #route(rows: RowStore, item: Item): void {
    const shard = this.directory.shardOf(item.to);
    const table = shard === this.shard ? inboxOf(item.to) : outboxOf(shard);
    const isNew = item.type === 'receipt' || rows.get(table, rowIdOf(item)) === undefined;
    this.host.always(isNew, 'a message never replaces a queued one', () => ({ table, item }));
    rows.put(table, rowIdOf(item), item);
  }
}

/** Returns the user who owns an inbox table, or undefined if the table is not an inbox. */
export function ownerOf(table: string): string | undefined {
  return table.startsWith('inbox ') ? table.slice('inbox '.length) : undefined;
}

/** The target shard of an outbox table; undefined for other tables. */
export function destinationOf(table: string): string | undefined {
  return table.startsWith('outbox ') ? table.slice('outbox '.length) : undefined;
}

function inboxOf(user: string): string {
  return `inbox ${user}`;
}

function outboxOf(shard: string): string {
  return `outbox ${shard}`;
}

function counterOf({ from, conversation }: Pick<ChatMessage, 'from' | 'conversation'>): string {
  return `${conversation}/${from}`;
}
