import { Processor, TokenBucket } from 'capcheck/parts';
import type { Configurable, Future, Host, Request, Task } from 'capcheck/simulation';
import { latLngToCell } from 'h3-js';
import { CELL_RESOLUTION, CellIndex, nameOf } from './cell-index.ts';
import { LocationStore } from './location-store.ts';
import type {
  AppMessage,
  Book,
  BookReply,
  Expect,
  GeoMessage,
  Locate,
  LocateReply,
  Location,
  MapData,
  Nearby,
  NearbyReply,
  Point,
  PublishMap,
} from './messages.ts';
import { StreetMap } from './street-map.ts';
import type { Mechanisms } from './variants.ts';

/** Rate limit for searches of the index. Above it, a server repeats earlier answers. */
const SEARCHES_PER_SECOND = 15;
const SEARCHES_AT_ONCE = 8;
/** Processor time per request of an app. */
const WORK_MICROS: Readonly<Record<AppMessage['kind'], number>> = {
  nearby: 40_000,
  'read-map': 40_000,
  locate: 1_000,
  book: 1_000,
  'publish-map': 1_000,
};
/** Silence after which a region counts as cut off. */
const SILENCE_MICROS = 2_500_000;
const EXPECT_MICROS = 250_000;
/**
 * Recovery objective: from two seconds after the last fault, 90 percent of all requests are answered within one second.
 * Without faults, an index is at most two seconds behind, and an answer is repeated for at most one more.
 */
export const OBJECTIVE = {
  percent: 90,
  withinMicros: 1_000_000,
  recoveryMicros: 2_000_000,
  staleMicros: 2_000_000,
  repeatMicros: 1_000_000,
} as const;

export interface Neighbour {
  readonly name: string;
  readonly region: string;
}

/** A server of one region. It accepts reports and lookups from any client, and indexes all drivers. */
export class GeoServer implements Configurable {
  readonly #host: Host<GeoMessage>;
  readonly #mechanisms: Mechanisms;
  readonly #neighbours: readonly Neighbour[];
  readonly #index: CellIndex;
  readonly #store: LocationStore;
  readonly #map: StreetMap;
  readonly #processor: Processor;
  readonly #searches: TokenBucket;
  /** By circle: the latest answer with its time, and the latest search that waits for the processor. */
  readonly #answers = new Map<string, { readonly answer: NearbyReply; readonly at: number }>();
  readonly #waiting = new Map<string, Future<NearbyReply>>();
  /**
   * Time of the last contact with each region, in microseconds of the local clock; initially the start of this server.
   */
  readonly #heardAt = new Map<string, number>();
  /** Regions that have been cut off at least once. */
  readonly #lost = new Set<string>();

  constructor(host: Host<GeoMessage>, neighbours: readonly Neighbour[], mechanisms: Mechanisms) {
    this.#host = host;
    this.#mechanisms = mechanisms;
    this.#neighbours = neighbours;
    this.#index = new CellIndex(host, mechanisms);
    this.#map = new StreetMap(host);
    this.#store = new LocationStore(host, mechanisms, this.#index, this.#map);
    for (const { region } of neighbours) this.#heardAt.set(region, host.now());
    this.#processor = new Processor(host);
    this.#searches = new TokenBucket(SEARCHES_PER_SECOND, SEARCHES_AT_ONCE, host.now());
  }

  start(): void {
    for (const { name, region } of this.#neighbours) {
      const heard = (): void => void this.#heardAt.set(region, this.#host.now());
      this.#host.spawn(`relay to ${name}`, this.#store.relay(name, heard));
    }
  }

  receive(request: Request<GeoMessage>): void {
    const { kind, message } = request;
    switch (kind) {
      case 'expect':
        return request.reply(true);
      case 'feed':
        for (const location of message.locations) this.#index.put(location);
        if (message.map !== null) this.#host.spawn('adopt a map', this.#map.adopt(message.map));
        return request.reply(this.#host.restarts);
      case 'nearby':
        return this.#search(message, request);
      case 'locate':
        return this.#host.serve(request, this.#locate(message));
      case 'book':
        return this.#host.serve(request, this.#book(message));
      case 'read-map':
        return this.#host.serve(request, this.#readMap());
      case 'publish-map':
        return this.#host.serve(request, this.#publishMap(message));
    }
  }

  /** The map vendor releases malformed or corrected data. The release time is its version. */
  misconfigure(isBad: boolean): void {
    const data = { version: this.#host.now(), streets: isBad ? null : ['Market Street'] };
    this.#host.spawn('adopt a map', this.#map.adopt(data));
  }

  *#nearby(message: Nearby): Task<NearbyReply> {
    yield* this.#processor.work(WORK_MICROS.nearby);
    return this.#look(message);
  }

  *#readMap(): Task<MapData | null> {
    yield* this.#processor.work(WORK_MICROS['read-map']);
    return this.#map.newest ?? null;
  }

  *#publishMap({ version, streets }: PublishMap): Task<true> {
    yield* this.#processor.work(WORK_MICROS['publish-map']);
    yield* this.#map.adopt({ version, streets });
    return true;
  }

  /** Records the stored and the indexed location of each driver. */
  report(): void {
    const versions = (locations: readonly Location[]): object =>
      Object.fromEntries(locations.map(({ driver, version, cell }) => [driver, [version, cell]]));
    const indexed = [...this.#index.gone(), ...this.#index.all()];
    this.#host.observe('locations', { stored: versions(this.#store.newest()), indexed: versions(indexed) });
  }

  *#locate({ driver, version, at }: Locate): Task<LocateReply> {
    yield* this.#processor.work(WORK_MICROS.locate);
    if (at === null) {
      yield* this.#store.accept({ driver, version, at, cell: null });
      return { status: 'accepted' };
    }
    if (this.#mechanisms.arePointsChecked && !isOnEarth(at)) return { status: 'invalid', why: 'invalid coordinates' };
    yield* this.#store.accept({ driver, version, at, cell: latLngToCell(...at, CELL_RESOLUTION) });
    return { status: 'accepted' };
  }

  /**
   * Queues a search. An overloaded server returns a cached response instead. On a cache miss, identical requests share
   * one search; otherwise every expiry would admit a whole crowd to the queue.
   */
  #search(message: Nearby, request: Request<Nearby>): void {
    const { isLoadShed, doAnswersExpire } = this.#mechanisms;
    const name = nameOf(message);
    const now = this.#host.now();
    const isShed = this.#searches.take(now) > 0 && isLoadShed;
    const earlier = this.#answers.get(name);
    if (isShed && earlier !== undefined && (now - earlier.at <= OBJECTIVE.repeatMicros || !doAnswersExpire)) {
      this.#host.reachable('geo: a cached response was served under load');
      return request.reply({ ...earlier.answer, isStale: true });
    }
    const search = (isShed ? this.#waiting.get(name) : undefined) ?? this.#host.spawn('nearby', this.#nearby(message));
    this.#waiting.set(name, search);
    search.onResolved((reply) => {
      if (this.#waiting.get(name) === search) this.#waiting.delete(name);
      request.reply(reply);
    });
  }

  #look(circle: Nearby): NearbyReply {
    const drivers = this.#index.within(circle).map(({ driver, version }) => [driver, version] as const);
    const index = `${this.#host.name}/${this.#host.restarts}`;
    const answer: NearbyReply = { drivers, index, isStale: false, map: this.#map.newest?.version ?? 0 };
    this.#answers.set(nameOf(circle), { answer, at: this.#host.now() });
    return answer;
  }

  /** Books a trip. A trip to another region requires an answer from a server there. */
  *#book({ trip, from, to }: Book): Task<BookReply> {
    yield* this.#processor.work(WORK_MICROS.book);
    if (from === to || to === this.#host.region) return { status: 'booked' };
    if (this.#isCutOff(to)) return { status: 'refused', why: `${to} is cut off` };
    const servers = this.#neighbours.filter(({ region }) => region === to).map(({ name }) => name);
    const message: Expect = { kind: 'expect', trip };
    const answers = yield* this.#host.quorum(servers, message, 1, EXPECT_MICROS, () => true);
    if (answers.isReached || !this.#mechanisms.isExpectedAbroad) return { status: 'booked' };
    return { status: 'refused', why: `${to} did not answer` };
  }

  #isCutOff(region: string): boolean {
    const isSilent = this.#host.now() - (this.#heardAt.get(region) ?? 0) > SILENCE_MICROS;
    this.#host.sometimes('geo: a server serves only its own region', isSilent);
    if (isSilent) this.#lost.add(region);
    return isSilent || (!this.#mechanisms.isRejoining && this.#lost.has(region));
  }
}

/** Whether a point has valid coordinates. H3 accepts a latitude of 91 degrees. */
function isOnEarth([latitude, longitude]: Point): boolean {
  return Math.abs(latitude) <= 90 && Math.abs(longitude) <= 180;
}
