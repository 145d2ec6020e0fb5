import { Component } from 'capcheck/unstable/parts';
import { hashText, type Host, type Task } from 'capcheck/unstable/simulation';
import { districtOf } from './cells.ts';
import type { GeoMessage, Listing, Ownership, ReadQuarters, WriteQuarters } from './messages.ts';

/** Timeout for a request to another server. */
export const SERVER_MICROS = 250_000;
const ROUNDS = 6;
/**
 * The number of rounds without a pause. A stale route is fixed within two redirects, so needing more rounds means that
 * the quarter is in transit.
 */
const IMMEDIATE_ROUNDS = 2;
const PAUSE_MICROS = 40_000;

/** The servers of a region. Together they hold one copy of the index. */
export class Region extends Component<{ name: string; servers: readonly string[] }> {
  readonly #initial = new Map<string, Ownership>();

  /**
   * Returns the server responsible for a quarter's district. It takes part in every handover of the quarter, so it
   * always knows the owner.
   */
  districtServerOf(quarter: string): string {
    return this.initialOwnership(quarter).owner;
  }

  /** The ownership of a quarter that was never handed over. */
  initialOwnership(quarter: string): Ownership {
    let ownership = this.#initial.get(quarter);
    if (ownership === undefined) {
      ownership = { owner: this.servers[(hashText(districtOf(quarter)) >>> 0) % this.servers.length]!, epoch: 0 };
      this.#initial.set(quarter, ownership);
    }
    return ownership;
  }
}

/** Sends requests to the owners of quarters in one region, and learns from redirects who they are. */
export class Router extends Component<{ host: Host<GeoMessage>; region: Region }> {
  readonly #routes = new Map<string, Ownership>();

  /**
   * Returns the listings of each quarter that its owner served. The others are unreachable or in transit.
   *
   * @param requestFor the request for the quarters of one owner
   */
  *send(
    quarters: readonly string[],
    requestFor: (quarters: readonly string[]) => ReadQuarters | WriteQuarters,
  ): Task<ReadonlyMap<string, readonly Listing[]>> {
    const host = this.host;
    const served = new Map<string, readonly Listing[]>();
    const silent = new Set<string>();
    for (let round = 0; round < ROUNDS; round++) {
      const open = quarters.filter((quarter) => !served.has(quarter) && !silent.has(this.#routeOf(quarter).owner));
      if (open.length === 0) break;
      if (round >= IMMEDIATE_ROUNDS) yield* host.sleep(PAUSE_MICROS);
      const byOwner = Map.groupBy(open, (quarter) => this.#routeOf(quarter).owner);
      const calls = [...byOwner].map(([owner, own]) => [owner, host.ask(owner, requestFor(own))] as const);
      const { accepted } = yield* host.collect(calls, calls.length, SERVER_MICROS, () => true, 'quarters');
      for (const { from, reply } of accepted) {
        for (const [quarter, listings] of Object.entries(reply.served)) served.set(quarter, listings);
        for (const [quarter, ownership] of Object.entries(reply.redirected)) this.#learn(quarter, ownership);
        byOwner.delete(from);
      }
      for (const [owner, own] of byOwner) {
        silent.add(owner);
        // Forget the routes to the unresponsive server. It may have handed these quarters back, and their district's
        // server would know.
        for (const quarter of own) this.#routes.delete(quarter);
      }
    }
    return served;
  }

  #routeOf(quarter: string): Ownership {
    return this.#routes.get(quarter) ?? this.region.initialOwnership(quarter);
  }

  #learn(quarter: string, ownership: Ownership): void {
    const known = this.#routeOf(quarter);
    this.host.always(
      ownership.epoch !== known.epoch || ownership.owner === known.owner,
      'each epoch of a quarter has one owner',
      () => ({ quarter, known, ownership }),
    );
    this.host.sometimes('geo: a request met a quarter in transit', ownership.epoch < known.epoch);
    if (ownership.epoch > known.epoch) this.#routes.set(quarter, ownership);
  }
}
