import { BroadcastLog, DurableLog } from 'capcheck/unstable/parts';
import type { Future, Host, Task } from 'capcheck/unstable/simulation';
import type { Booking, BookReply, GeoMessage } from './messages.ts';
import { type Region, SERVER_MICROS } from './router.ts';
import type { StreetMap } from './street-map.ts';

/** A region counts as cut off if it has not been heard from for this long. */
const SILENCE_MICROS = 2_500_000;

interface Refusal {
  readonly trip: string;
  readonly why: string;
}

/**
 * Books trips. A server stores its own bookings on disk and sends them to all other servers, which keep them in memory.
 * Refusals are stored too, so that a delayed duplicate cannot book a trip that was already refused.
 */
export class Bookings {
  readonly #host: Host<GeoMessage>;
  readonly #regions: readonly Region[];
  readonly #log: BroadcastLog<Booking>;
  readonly #refusals: DurableLog<Refusal>;
  /** The bookings of all servers, by trip. */
  readonly #known = new Map<string, Booking>();
  /** Decisions since the start of this server, by trip. Some are still in progress. */
  readonly #decisions = new Map<string, Future<BookReply>>();
  /** Time of the last contact with each region by the local clock; initially the start of this server. */
  readonly #heardAt = new Map<string, number>();

  /** @param map sent to the other servers together with the bookings */
  constructor(host: Host<GeoMessage>, regions: readonly Region[], map: StreetMap) {
    this.#host = host;
    this.#regions = regions;
    this.#refusals = new DurableLog(host, 'refusals');
    this.#log = new BroadcastLog<Booking>(host, {
      name: 'bookings',
      feed: (server, bookings, micros) => host.call(server, { kind: 'feed', map: map.newest, bookings }, micros),
      mark: 'geo: bookings were sent again to a restarted server',
    });
    this.learn(this.#log.entries);
    for (const { name } of regions) this.#heardAt.set(name, host.now());
  }

  start(): void {
    for (const { name, servers } of this.#regions) {
      const heard = (): void => void this.#heardAt.set(name, this.#host.now());
      for (const server of servers)
        if (server !== this.#host.name) this.#host.spawn(`relay to ${server}`, this.#log.relay(server, heard));
    }
  }

  list(): readonly Booking[] {
    return [...this.#known.values()];
  }

  learn(bookings: readonly Booking[]): void {
    for (const booking of bookings) {
      const { from, to } = this.#known.get(booking.trip) ?? booking;
      const isEqual = from === booking.from && to === booking.to;
      this.#host.always(isEqual, 'all bookings of a trip are equal', () => ({ from, to, booking }));
      this.#known.set(booking.trip, booking);
    }
  }

  *book({ trip, from, to }: Booking): Task<BookReply> {
    const decision = this.#decisions.get(trip) ?? this.#host.spawn('decide', this.#decide({ trip, from, to }));
    this.#decisions.set(trip, decision);
    return (yield* this.#host.wait(decision, Infinity, 'the decision about a trip'))!;
  }

  *#decide(booking: Booking): Task<BookReply> {
    const isSameTrip = ({ trip }: Refusal | Booking): boolean => trip === booking.trip;
    const earlier = this.#refusals.entries.find(isSameTrip);
    const why = earlier?.why ?? (this.#known.has(booking.trip) ? undefined : yield* this.#whyRefused(booking));
    if (why === undefined) {
      this.#host.always(
        !this.#refusals.entries.some(isSameTrip),
        'a server never books a trip that it refused',
        () => booking,
      );
      yield* this.#log.add(booking);
      this.learn([booking]);
      return { status: 'booked' };
    }
    this.#host.always(
      !this.#log.entries.some(isSameTrip),
      'a server never refuses a trip that it booked',
      () => booking,
    );
    if (earlier === undefined) this.#refusals.append({ trip: booking.trip, why });
    this.#host.assertDurableReply('refusals');
    yield* this.#refusals.settle();
    return { status: 'refused', why };
  }

  /**
   * Returns why a booking must be refused, or undefined if it may proceed. A trip to another region needs a server in
   * that region to answer.
   */
  *#whyRefused({ from, to }: Booking): Task<string | undefined> {
    if (from === to || to === this.#host.region) return undefined;
    if (this.isCutOff(to)) return `${to} is cut off`;
    return (yield* this.ping(to)) ? undefined : `${to} did not answer`;
  }

  protected *ping(region: string): Task<boolean> {
    const servers = this.#regions.find(({ name }) => name === region)?.servers ?? [];
    return (yield* this.#host.quorum(servers, { kind: 'ping' }, 1, SERVER_MICROS, () => true)).isReached;
  }

  protected isCutOff(region: string): boolean {
    const isSilent = this.#host.now() - (this.#heardAt.get(region) ?? 0) > SILENCE_MICROS;
    this.#host.sometimes('geo: a server serves only its own region', isSilent);
    return isSilent;
  }
}
