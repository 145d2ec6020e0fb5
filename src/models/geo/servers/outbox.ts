import { Component, DurableLog, HINTS, HintStore } from 'capcheck/unstable/parts';
import { Condition, type Host, type Task } from 'capcheck/unstable/simulation';
import { cellAt, quarterOf } from './cells.ts';
import type { Listing, Locate, Point } from './messages.ts';
import type { Region, Router } from './router.ts';

const RETRY_MICROS = 100_000;

/**
 * Keeps accepted location reports on disk until the owners of their quarters, in every region, have received them
 * (Richardson, "Microservices Patterns", 2018, chapter 3). An unreachable owner blocks only its own quarters.
 */
export class Outbox extends Component<{ host: Host; regions: readonly Region[] }> {
  /** The undelivered listings, keyed by `region/quarter` and then by driver. */
  readonly #held = new HintStore<Listing>(this.host, (held, incoming) =>
    incoming.version > held.version ? incoming : held,
  );
  readonly #log = new DurableLog<unknown>(this.host, HINTS);
  readonly #added = new Condition(this.host, 'a report in the outbox');

  /** Number of quarters with undelivered listings, over all regions. */
  get pending(): number {
    return this.#held.targets().length;
  }

  /**
   * Atomically stores a listing for the driver's current quarter, and tombstones for the driver's previous quarters.
   */
  *accept({ driver, version, at, earlierCells }: Locate): Task<void> {
    const listings = new Map<string, Listing>(
      earlierCells.map((cell) => [quarterOf(cell), { driver, version, at: null }]),
    );
    if (at !== null) listings.set(this.quarterAt(at), { driver, version, at });
    const targets = this.regions.flatMap((region) =>
      [...listings].map(([quarter, listing]) => [`${region.name}/${quarter}`, listing] as const),
    );
    this.#held.holdAll(driver, targets);
    this.#added.notify();
    yield* this.sync();
  }

  /** Delivers listings to the index of one region. Never returns. */
  *relay(router: Router): Task<void> {
    const prefix = `${router.region.name}/`;
    for (;;) {
      const targets = this.#held.targets().filter((target) => target.startsWith(prefix));
      if (targets.length === 0) {
        yield* this.#added.wait(Infinity);
        continue;
      }
      const batch = new Map(
        targets.map((target) => [target.slice(prefix.length), [...this.#held.heldFor(target).values()]]),
      );
      // Sync before sending. Otherwise, a power loss could leave a report delivered to only some quarters and regions.
      yield* this.sync();
      const served = yield* router.send([...batch.keys()], (quarters) => ({
        kind: 'write-quarters',
        listings: Object.fromEntries(quarters.map((quarter) => [quarter, batch.get(quarter)!])),
      }));
      this.release(prefix, batch, [...served.keys()]);
      if (served.size < batch.size) yield* this.host.sleep(RETRY_MICROS);
    }
  }

  /**
   * Finds a point's quarter through its cell, as is done for tombstones. A direct lookup could differ, because a
   * quarter's cells extend beyond its hexagon.
   */
  protected quarterAt(point: Point): string {
    return quarterOf(cellAt(point));
  }

  protected release(prefix: string, batch: ReadonlyMap<string, Listing[]>, delivered: readonly string[]): void {
    for (const [quarter, listings] of batch)
      if (delivered.includes(quarter))
        for (const listing of listings) this.#held.release(prefix + quarter, listing.driver, listing);
  }

  protected *sync(): Task<void> {
    yield* this.#log.settle();
  }
}
