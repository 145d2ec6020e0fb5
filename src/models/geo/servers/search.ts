import { Component, type Processor, TokenBucket } from 'capcheck/unstable/parts';
import type { Future, Host, Request, Task } from 'capcheck/unstable/simulation';
import { metersBetween, nameOf, quartersAround } from './cells.ts';
import type { Circle, Listing, Nearby, NearbyReply, Point } from './messages.ts';
import type { Router } from './router.ts';
import type { StreetMap } from './street-map.ts';

/** The rate limit for index searches. Above this rate, a server returns cached answers. */
export const SEARCHES_PER_SECOND = 15;
const SEARCHES_AT_ONCE = 8;
/** Processor time per search. */
export const SEARCH_MICROS = 40_000;
/** How long a cached answer may be reused. */
const REPEAT_MICROS = 1_000_000;
/**
 * How long a search waits for the map version. It then answers without the version, so that a stalled disk does not
 * block searches.
 */
const MAP_MICROS = 100_000;

/** Answers searches by reading all quarters around the rider from their owners in this region. */
export class Search extends Component<{ host: Host; processor: Processor; router: Router; map: StreetMap }> {
  readonly #rate = new TokenBucket(SEARCHES_PER_SECOND, SEARCHES_AT_ONCE, this.host.now());
  /** The cached answer for each search circle, with the time at which that search started reading. */
  readonly #answers = new Map<string, { readonly answer: NearbyReply; readonly at: number }>();
  /**
   * The queued search for each circle, which identical requests can share. A search is removed when it starts reading,
   * because its data could then be too old for a new request.
   */
  readonly #waiting = new Map<string, Future<NearbyReply>>();

  /**
   * Queues a search. An overloaded server returns a cached response instead. On a cache miss, identical requests share
   * one search; otherwise every expiry would admit a whole crowd to the queue.
   */
  receive(request: Request<Nearby>): void {
    const circle = request.message;
    const name = nameOf(circle);
    const now = this.host.now();
    const isShed = !this.admit(now);
    const earlier = this.#answers.get(name);
    if (isShed && earlier !== undefined && this.mayRepeat(now - earlier.at)) {
      this.host.reachable('geo: a cached response was served under load');
      return request.reply({ ...earlier.answer, isStale: true });
    }
    const search = (isShed ? this.#waiting.get(name) : undefined) ?? this.host.spawn('nearby', this.#run(circle));
    this.#waiting.set(name, search);
    search.onResolved((reply) => request.reply(reply));
  }

  protected admit(now: number): boolean {
    return this.#rate.take(now) <= 0;
  }

  protected mayRepeat(ageMicros: number): boolean {
    return ageMicros <= REPEAT_MICROS;
  }

  *#run(circle: Circle): Task<NearbyReply> {
    yield* this.processor.work(SEARCH_MICROS);
    this.#waiting.delete(nameOf(circle));
    const begunAt = this.host.now();

    // Scatter: read each quarter around the rider from its owner.
    const quarters = this.quartersToRead(circle);
    const served = yield* this.router.send(quarters, (own) => ({ kind: 'read-quarters', quarters: own }));

    // Gather the results. If an owner does not respond, return a partial answer instead of failing.
    const drivers = this.#newestOf([...served.values()].flat())
      .filter(({ at }) => at !== null && this.isWithin(at, circle))
      .map(({ driver, version }) => [driver, version] as const);
    const isPartial = served.size < quarters.length;
    this.host.sometimes('geo: a search lacked some quarters', isPartial);
    const data = yield* this.host.wait(this.host.spawn('map', this.map.read()), MAP_MICROS, 'the map to be durable');
    const map = data === undefined ? null : (data?.version ?? 0);
    const answer: NearbyReply = { drivers, isPartial, isStale: false, map };
    this.#answers.set(nameOf(circle), { answer, at: begunAt });
    return answer;
  }

  protected quartersToRead(circle: Circle): readonly string[] {
    return quartersAround(circle);
  }

  protected isWithin(point: Point, { at, radiusMeters }: Circle): boolean {
    return metersBetween(point, at) <= radiusMeters;
  }

  /**
   * Returns each driver's newest listing. A driver who moved leaves a tombstone with the same version in the previous
   * quarter, so a location wins a tie.
   */
  #newestOf(listings: readonly Listing[]): readonly Listing[] {
    const newest = new Map<string, Listing>();
    for (const listing of listings) {
      const other = newest.get(listing.driver);
      const isTie = listing.version === other?.version;
      const isUnique = !isTie || listing.at === null || other.at === null;
      this.host.always(isUnique, 'a report is listed in only one quarter', () => ({ listing, other }));
      if (other === undefined || listing.version > other.version || (isTie && listing.at !== null))
        newest.set(listing.driver, listing);
    }
    return [...newest.values()];
  }
}
