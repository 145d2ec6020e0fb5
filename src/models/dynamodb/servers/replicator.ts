import { Component } from 'capcheck/unstable/parts';
import { Condition, type Task } from 'capcheck/unstable/simulation';
import { STREAM_BATCH, STREAM_TRY_MICROS } from './config.ts';
import type { PartitionContext } from './context.ts';
import type { MergeItem } from './messages.ts';
import { INDEX_PARTITION, indexKeyOf } from './partition-map.ts';

/** Selects the changes that a follower needs. */
type Select = (changes: readonly MergeItem[]) => readonly MergeItem[];

/** The secondary index divides items into this many groups, by `value % GROUPS`. */
export const GROUPS = 3;

/** A copy of an item's value in the secondary index. */
export interface IndexEntry {
  readonly group: number;
  readonly value: unknown;
}

/** Only items with a numeric value are indexed. Deletions are sent too, and remove the entry. */
function isIndexed({ item }: MergeItem): boolean {
  return typeof item.value === 'number' || item.value === null;
}

/**
 * Converts an item change to an index change. The index entry keeps the item's timestamp, so the latest change wins
 * even if changes arrive out of order.
 */
function entryOf({ key, item }: MergeItem): MergeItem {
  const { value, stamp } = item;
  const entry: IndexEntry | null = value === null ? null : { group: Number(value) % GROUPS, value };
  return { type: 'merge', key: indexKeyOf(key), item: { value: entry, stamp } };
}

/** Keeps only the last change to each key. This is safe because every change contains the whole item. */
function lastOfEachKey(changes: readonly MergeItem[]): readonly MergeItem[] {
  return [...new Map(changes.map((change) => [change.key, change])).values()];
}

/**
 * Streams a partition leader's changes to each follower independently. The followers are the other regions, which
 * receive this region's writes, and the local secondary index, which receives all writes.
 * A new leader resumes from the positions recorded in the log, so a change may be sent twice but is never skipped.
 */
export class Replicator extends Component<PartitionContext> {
  /** Notified when the stream may have grown, or a follower has advanced. */
  readonly news: Condition = new Condition(this.host, `changes of ${this.partition}`);
  #sent: Readonly<Record<string, number>> = {};

  /** How much of the stream each follower (another region or the index) has received. */
  get sent(): Readonly<Record<string, number>> {
    return this.#sent;
  }

  /** Streams changes to all followers for as long as this replica is the leader. */
  start(isCurrent: () => boolean): void {
    const { host, options, partition, table } = this;
    this.#sent = table.sent;
    if (partition === INDEX_PARTITION) return;
    const { region: own } = host;
    const isOwn = ({ item }: MergeItem): boolean => item.stamp.region === own;
    const feed = (name: string, servers: readonly string[], select: Select): void => {
      host.spawn(`replicate ${partition} to ${name}`, this.#feed(name, servers, select, isCurrent));
    };
    for (const [region, servers] of Object.entries(options.regions))
      if (region !== own) feed(region, servers, (changes) => changes.filter(isOwn));
    feed(INDEX_PARTITION, options.regions[own] ?? [], (changes) => changes.filter(isIndexed).map(entryOf));
  }

  *#feed(follower: string, servers: readonly string[], select: Select, isCurrent: () => boolean): Task<void> {
    const { table } = this;
    for (let i = 0; isCurrent();) {
      const position = this.#sent[follower] ?? 0;
      const changes = table.stream.slice(position, position + STREAM_BATCH);
      if (changes.length === 0) {
        yield* this.news.waitFor(() => table.stream.length > position, Infinity);
        continue;
      }
      const router = servers[i % servers.length] ?? '';
      const items = lastOfEachKey(select(changes));
      const isMerged = items.length === 0 || (yield* this.deliver(router, items));
      if (isMerged && isCurrent()) this.#advance(follower, position + changes.length);
      else i++;
    }
  }

  /**
   * Sends items to a follower's router, and returns whether the router confirmed the merge. If not, the caller retries
   * with another router.
   */
  protected *deliver(router: string, items: readonly MergeItem[]): Task<boolean> {
    const { host } = this;
    const isMerged = yield* host.call(router, { kind: 'replicate', items }, STREAM_TRY_MICROS);
    host.sometimes('dynamodb: a router does not respond to a stream', isMerged === undefined);
    return isMerged === true;
  }

  #advance(follower: string, position: number): void {
    this.#sent = { ...this.#sent, [follower]: position };
    this.news.notify();
  }
}
