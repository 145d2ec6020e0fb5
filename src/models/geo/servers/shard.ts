import { DurableLog } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import type { Handover, Listing, Ownership, Quarters, ShardReply } from './messages.ts';
import type { Region } from './router.ts';

export type ShardRecord = { readonly quarter: string } & (
  | { readonly type: 'listings'; readonly listings: readonly Listing[] }
  | { readonly type: 'release'; readonly owner: string; readonly epoch: number }
  | { readonly type: 'adopt'; readonly epoch: number; readonly listings: readonly Listing[] }
  | { readonly type: 'drop' }
);

/** One server's view of a quarter (a group of seven map cells). */
export interface Quarter extends Ownership {
  /** The listings, keyed by driver. After a handover, the old owner keeps them until the new owner has them on disk. */
  readonly listings: Map<string, Listing> | undefined;
}

/**
 * One server's durable share of its region's index. Only a quarter's owner can serve the quarter or choose its next
 * owner. A quarter therefore never has two owners, even without a consensus protocol. During a handover, it has no
 * owner.
 */
export class Shard {
  readonly #host: Host;
  readonly #region: Region;
  readonly #log: DurableLog<ShardRecord>;
  readonly #quarters = new Map<string, Quarter>();

  constructor(host: Host, region: Region) {
    this.#host = host;
    this.#region = region;
    this.#log = new DurableLog(host, 'shard');
    for (const record of this.#log.entries) this.#apply(record);
  }

  /** The quarters that this server has written to, received or handed over. */
  get quarters(): ReadonlyMap<string, Quarter> {
    return this.#quarters;
  }

  read(quarters: readonly string[]): Task<ShardReply> {
    return this.#serve(quarters, (_, held) => [...held.values()]);
  }

  write(quarters: Quarters): Task<ShardReply> {
    return this.#serve(Object.keys(quarters), (quarter, held) => {
      const listings = quarters[quarter]!.filter((listing) => this.supersedes(listing, held.get(listing.driver)));
      if (listings.length > 0) this.#record({ type: 'listings', quarter, listings });
      return [];
    });
  }

  /** Stops serving a quarter, and records which server owns it next. */
  release(quarter: string, owner: string): Handover {
    this.#record({ type: 'release', quarter, owner, epoch: this.#stateOf(quarter).epoch + 1 });
    return this.handoverOf(quarter);
  }

  /** Returns this server's outgoing handovers that have not been acknowledged yet. */
  inTransit(): readonly Handover[] {
    return [...this.#quarters]
      .filter(([, { owner, listings }]) => owner !== this.#host.name && listings !== undefined)
      .map(([quarter]) => this.handoverOf(quarter));
  }

  /**
   * Takes ownership of a quarter. A duplicate handover is ignored, because the quarter may have changed or moved again
   * since.
   */
  *adopt({ quarter, owner, epoch, listings }: Handover): Task<true> {
    this.#host.always(owner === this.#host.name, 'a quarter goes to the owner that its release named', () => ({
      owner,
      quarter,
    }));
    if (epoch > this.#stateOf(quarter).epoch) this.#record({ type: 'adopt', quarter, epoch, listings });
    yield* this.onceDurable(true);
    this.#host.always(
      this.isOwnershipDurable(quarter, epoch),
      'a handover is durable before it is acknowledged',
      () => ({ quarter, epoch }),
    );
    return true;
  }

  /** Deletes the listings of an acknowledged handover, unless the quarter has returned since. */
  drop({ quarter, epoch }: Handover): void {
    if (this.#stateOf(quarter).epoch === epoch) this.#record({ type: 'drop', quarter });
  }

  /** Waits until the shard's current state is durable, then returns `result`. */
  *onceDurable<const T>(result: T): Task<T> {
    const { length } = this.#log.entries;
    yield* this.#log.settle();
    this.#host.always(this.#log.durable >= length, 'a shard reveals only durable state', () => ({
      durable: this.#log.durable,
      length,
    }));
    return result;
  }

  /** Whether the record that began an epoch of a quarter is durable. */
  isOwnershipDurable(quarter: string, epoch: number): boolean {
    return this.#log.entries.some(
      (record, i) => i < this.#log.durable && record.quarter === quarter && 'epoch' in record && record.epoch === epoch,
    );
  }

  *#serve(
    quarters: readonly string[],
    serve: (quarter: string, held: ReadonlyMap<string, Listing>) => readonly Listing[],
  ): Task<ShardReply> {
    const served: Record<string, readonly Listing[]> = {};
    const redirected: Record<string, Ownership> = {};
    for (const quarter of quarters) {
      const { owner, epoch, listings } = this.#stateOf(quarter);
      if (owner === this.#host.name && listings !== undefined) served[quarter] = serve(quarter, listings);
      else redirected[quarter] = { owner, epoch };
    }
    return yield* this.onceDurable({ served, redirected });
  }

  protected supersedes(listing: Listing, held: Listing | undefined): boolean {
    return held === undefined || listing.version > held.version;
  }

  protected handoverOf(quarter: string): Handover {
    const { owner, epoch, listings = [] } = this.#stateOf(quarter);
    return { kind: 'handover', quarter, owner, epoch, listings: [...listings.values()] };
  }

  #stateOf(quarter: string): Quarter {
    const known = this.#quarters.get(quarter);
    if (known !== undefined) return known;
    const initial = this.#region.initialOwnership(quarter);
    return { ...initial, listings: initial.owner === this.#host.name ? new Map() : undefined };
  }

  #record(record: ShardRecord): void {
    this.#log.append(record);
    this.#apply(record);
  }

  #apply(record: ShardRecord): void {
    const host = this.#host;
    const before = this.#stateOf(record.quarter);
    const isOwned = before.owner === host.name;
    const needsOwnership = record.type === 'listings' || record.type === 'release';
    const after = this.stateAfter(record, before);
    const isAtDistrict = after.owner === this.#region.districtServerOf(record.quarter);
    const details = (): object => ({ record, owner: before.owner, epoch: before.epoch });
    host.always(
      isOwned === needsOwnership,
      'only the owner changes a quarter, and only others adopt or drop it',
      details,
    );
    host.always(
      isAtDistrict === (after.epoch % 2 === 0),
      "every second handover returns a quarter to its district's server",
      details,
    );
    host.always(
      (after.owner !== before.owner) === after.epoch > before.epoch,
      'each new owner has a higher epoch',
      details,
    );
    this.#quarters.set(record.quarter, after);
  }

  protected stateAfter(record: ShardRecord, before: Quarter): Quarter {
    switch (record.type) {
      case 'listings':
        for (const listing of record.listings) before.listings?.set(listing.driver, listing);
        return before;
      case 'release':
        return { ...before, owner: record.owner, epoch: record.epoch };
      case 'adopt': {
        const listings = new Map(record.listings.map((listing) => [listing.driver, listing]));
        return { owner: this.#host.name, epoch: record.epoch, listings };
      }
      case 'drop':
        return { ...before, listings: undefined };
    }
  }
}

/** The listings of a quarter, without tombstones. */
export function driversIn({ listings }: Quarter): readonly Listing[] {
  return [...(listings?.values() ?? [])].filter(({ at }) => at !== null);
}
