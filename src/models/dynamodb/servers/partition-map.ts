import { FIRST_BOUNDARY } from '../operations.ts';

/**
 * The keys of a partition, from `low` (inclusive) to `high` (exclusive); null for no upper bound. A higher version
 * replaces lower ones.
 */
export interface KeyRange {
  readonly partition: string;
  readonly low: string;
  readonly high: string | null;
  readonly version: number;
}

/** Index keys sort after all item keys, so the index is a separate partition. */
const INDEX_PREFIX = '~';
export const INDEX_PARTITION = 'index';

/** The ranges of a new table and its index. */
export const FIRST_RANGES: readonly KeyRange[] = [
  { partition: 'p1', low: '', high: FIRST_BOUNDARY, version: 1 },
  { partition: 'p2', low: FIRST_BOUNDARY, high: INDEX_PREFIX, version: 1 },
  { partition: INDEX_PARTITION, low: INDEX_PREFIX, high: null, version: 1 },
];

/**
 * Returns the new partition's range for a split at `at`. The new name includes the old range's version, which makes it
 * unique because each version is split at most once.
 */
export function upperPart({ partition, high, version }: KeyRange, at: string): KeyRange {
  return { partition: `${partition}.${version}`, low: at, high, version: version + 1 };
}

/** Ledger keys sort before all item keys. */
const LEDGER_PREFIX = '#';

/** Returns the ledger key that stores a transaction's outcome. */
export function ledgerKeyOf(transaction: string): string {
  return `${LEDGER_PREFIX}${transaction}`;
}

export function isInLedger(key: string): boolean {
  return key.startsWith(LEDGER_PREFIX);
}

/** Returns the key of an item's index entry. */
export function indexKeyOf(key: string): string {
  return `${INDEX_PREFIX}${key}`;
}

/** The inverse of `indexKeyOf`. Returns undefined if `key` is not an index key. */
export function indexedKeyOf(key: string): string | undefined {
  return key.startsWith(INDEX_PREFIX) ? key.slice(INDEX_PREFIX.length) : undefined;
}

export function contains({ low, high }: KeyRange, key: string): boolean {
  return low <= key && (high === null || key < high);
}

/** A cached map of partitions to key ranges. It may be outdated; storage nodes correct it. */
export class PartitionMap {
  readonly #ranges = new Map<string, KeyRange>();

  get ranges(): readonly KeyRange[] {
    return [...this.#ranges.values()];
  }

  /** Adopts newer ranges. Returns whether there were any. */
  learn(ranges: readonly KeyRange[]): boolean {
    const news = ranges.filter(({ partition, version }) => version > (this.#ranges.get(partition)?.version ?? 0));
    for (const range of news) this.#ranges.set(range.partition, range);
    return news.length > 0;
  }

  /** The partition of a key; undefined if none is known. */
  find(key: string): string | undefined {
    let found: KeyRange | undefined;
    for (const range of this.#ranges.values())
      if (contains(range, key) && range.version > (found?.version ?? 0)) found = range;
    return found?.partition;
  }
}
