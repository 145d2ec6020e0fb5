import { Component } from 'capcheck/unstable/parts';
import { hashText, numericSettings, type Settings } from 'capcheck/unstable/simulation';
import { LIFE_MICROS } from './config.ts';

/** An item's kind, which is the prefix of its name. */
type ItemKind = 'hot' | 'shelf' | 'flash' | 'last';

/** Initial units of each kind. */
const STOCK: Readonly<Record<ItemKind, number>> = { hot: 20, shelf: 12, flash: 9, last: 8 };

/** Settings of a plan that the catalogue depends on. */
interface CatalogueSettings {
  /** The names of all items. */
  readonly items: readonly string[];
  /** The number of stripes. A stripe is a group of stock counters that share one lock. */
  readonly stripes: number;
  /** Number of counters over which the stock of a hot item is divided. */
  readonly shards: number;
  /** Lifetime of a reservation in a flash sale. */
  readonly flashLifeMicros: number;
}

/**
 * Describes the items, their stock, and how the stock is divided among counters and locks. All servers have the same
 * catalogue.
 */
export class Catalogue extends Component<CatalogueSettings> {
  /** @throws RangeError for a missing setting or one that is not a positive integer */
  static of(items: readonly string[], settings: Settings): Catalogue {
    return new Catalogue({ items, ...numericSettings(['stripes', 'shards', 'flashLifeMicros'], settings) });
  }

  stockOf(item: string): number {
    return STOCK[kindOf(item)];
  }

  lifeOf(item: string): number {
    return kindOf(item) === 'flash' ? this.flashLifeMicros : LIFE_MICROS;
  }

  shardsOf(item: string): readonly number[] {
    return Array.from({ length: kindOf(item) === 'hot' ? this.shards : 1 }, (_, shard) => shard);
  }

  /** The counter that a reservation takes its units from. Deterministic. */
  shardOf(item: string, reservation: string): number {
    return (hashText(reservation) >>> 0) % this.shardsOf(item).length;
  }

  /** The lock that guards a reservation. */
  stripeFor(item: string, reservation: string): number {
    return this.stripeOf(item, this.shardOf(item, reservation));
  }

  /** Initial units of a counter. */
  openingOf(item: string, shard: number): number {
    const { length } = this.shardsOf(item);
    return Math.floor(this.stockOf(item) / length) + (shard < this.stockOf(item) % length ? 1 : 0);
  }

  /**
   * The lock that guards a counter and all reservations from it. The counters of an item are distributed over several
   * locks.
   */
  stripeOf(item: string, shard: number): number {
    return ((hashText(item) >>> 0) + shard) % this.stripes;
  }
}

export function counterOf(item: string, shard: number): string {
  return `${item}/${shard}`;
}

function kindOf(item: string): ItemKind {
  return item.slice(0, item.indexOf('-')) as ItemKind;
}
