import type { Message } from 'capcheck/unstable/simulation';

/** Latitude and longitude in degrees. */
export type Point = readonly [latitude: number, longitude: number];

/** The entry of a driver in a quarter. Versions are the driver's own count of reports; a higher one is newer. */
export interface Listing {
  readonly driver: string;
  readonly version: number;
  /** Null for a tombstone: the driver left the quarter or signed off, and earlier reports may still be in flight. */
  readonly at: Point | null;
}

/** The data from which apps draw the city. */
export interface MapData {
  readonly version: number;
  /** A list of names. Invalid if the map production failed. */
  readonly streets: unknown;
}

/**
 * Driver → any server: the current location, or null on signing off. Answered by `accepted` once it is durable, or
 * `invalid`.
 */
export interface Locate extends Message<'locate', LocateReply>, Listing {
  /** The cells in which the driver may be listed: those of the last acknowledged report and of all later ones. */
  readonly earlierCells: readonly string[];
}

export type LocateReply = { readonly status: 'accepted' } | { readonly status: 'invalid'; readonly why: string };

/** The area within a distance of a point. */
export interface Circle {
  readonly at: Point;
  readonly radiusMeters: number;
}

/** Rider → any server: requests the drivers in a circle. */
export interface Nearby extends Message<'nearby', NearbyReply>, Circle {}

export interface NearbyReply {
  readonly drivers: readonly (readonly [driver: string, version: number])[];
  /** Whether the owner of some quarter did not answer, so that its drivers are missing. */
  readonly isPartial: boolean;
  /** Whether the answer is an earlier one, repeated because of overload. */
  readonly isStale: boolean;
  /** The version of the server's newest map data; null if its disk did not confirm that in time. */
  readonly map: number | null;
}

/** Map producer → any server; answered by true once it is durable. */
export interface PublishMap extends Message<'publish-map', true>, MapData {}

/** App → any server; answered by the newest `MapData`, or null. */
export type ReadMap = Message<'read-map', MapData | null>;

/** A trip within a region or between regions. */
export interface Booking {
  readonly trip: string;
  readonly from: string;
  readonly to: string;
}

/** Rider → any server. The reply is durable: the server gives the same one to every request for the trip. */
export interface Book extends Message<'book', BookReply>, Booking {}

export type BookReply = { readonly status: 'booked' } | { readonly status: 'refused'; readonly why: string };

/** App → any server; answered by all bookings that it knows. */
export type ListBookings = Message<'list-bookings', readonly Booking[]>;

/** Server → server: tests whether the receiver is reachable. */
export type Ping = Message<'ping', true>;

/**
 * Server → every other server: its bookings and its newest map. Answered by the receiver's restart count, because it
 * keeps the bookings of others in memory.
 */
export interface Feed extends Message<'feed', number> {
  readonly map: MapData | null;
  readonly bookings: readonly Booking[];
}

/** The server that owns a quarter in a region. The epoch counts the handovers of the quarter. */
export interface Ownership {
  readonly owner: string;
  readonly epoch: number;
}

/** Listings by quarter. */
export type Quarters = Readonly<Record<string, readonly Listing[]>>;

/** Server → the presumed owner of some quarters. */
export interface ReadQuarters extends Message<'read-quarters', ShardReply> {
  readonly quarters: readonly string[];
}

/** Outbox → the presumed owner of some quarters. */
export interface WriteQuarters extends Message<'write-quarters', ShardReply> {
  readonly listings: Quarters;
}

/** Each quarter of a request is either served or redirected. Everything in the reply is durable. */
export interface ShardReply {
  /** After a write, the lists are empty. */
  readonly served: Quarters;
  readonly redirected: Readonly<Record<string, Ownership>>;
}

/** Former owner → new owner of a quarter, until it is answered. The answer means that the quarter is durable there. */
export interface Handover extends Message<'handover', true>, Ownership {
  readonly quarter: string;
  readonly listings: readonly Listing[];
}

/** Requests from apps. */
export type AppMessage = Locate | Nearby | PublishMap | ReadMap | Book | ListBookings;

export type GeoMessage = AppMessage | Ping | Feed | ReadQuarters | WriteQuarters | Handover;
