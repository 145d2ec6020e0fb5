/** One part of some work that is divided into `of` parts. `index` begins at 1. */
export interface Shard {
  readonly index: number;
  readonly of: number;
}

export const WHOLE: Shard = { index: 1, of: 1 };

/**
 * Returns a shard's items. Items are assigned round-robin to balance the load, since adjacent items tend to have
 * similar costs.
 */
export function itemsOfShard<Item>(items: readonly Item[], { index, of }: Shard): readonly Item[] {
  return items.filter((_, i) => i % of === index - 1);
}

/** Divides a shard into smaller shards that together have the same items. */
export function subdivide({ index, of }: Shard, count: number): readonly Shard[] {
  return Array.from({ length: count }, (_, i) => ({ index: index + i * of, of: count * of }));
}
