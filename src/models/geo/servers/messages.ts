import type { Message } from 'capcheck/unstable/simulation';

/** Latitude and longitude in degrees. */
export type Point = readonly [latitude: number, longitude: number];

/** A driver's entry in a quarter. `version` counts the driver's reports, so a higher version is newer. */
export interface Listing {
  readonly driver: string;
  readonly version: number;
  /**
   * The location, or null if the driver left the quarter or signed off. This tombstone overrides older reports that are
   * still in flight.
   */
  readonly at: Point | null;
}

/** The data from which apps draw the city. */
export interface MapData {
  readonly version: number;
  /** A list of street names, unless the map data is malformed. */
  readonly streets: unknown;
}

/**
 * Driver → any server: reports the current location, or null to sign off. The server replies `accepted` once the report
 * is durable, or else `invalid`.
 */
export interface Locate extends Message<'locate', LocateReply>, Listing {
  /** The cells in which the driver may still be listed, from the last acknowledged report and every later report. */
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
  /** Whether the server was overloaded and returned a cached answer. */
  readonly isStale: boolean;
  /** The version of the server's newest map, or null if the map could not be synced to disk in time. */
  readonly map: number | null;
}

/** Map producer → any server: publishes a map. The server replies once the map is durable. */
export interface PublishMap extends Message<'publish-map', true>, MapData {}

/** App → any server: requests the newest map. The reply is null if the server has no map. */
export type ReadMap = Message<'read-map', MapData | null>;

/** A trip within a region or between regions. */
export interface Booking {
  readonly trip: string;
  readonly from: string;
  readonly to: string;
}

/** Rider → any server: books a trip. The server stores its decision durably, so every retry gets the same reply. */
export interface Book extends Message<'book', BookReply>, Booking {}

export type BookReply = { readonly status: 'booked' } | { readonly status: 'refused'; readonly why: string };

/** App → any server: requests all bookings that the server knows about. */
export type ListBookings = Message<'list-bookings', readonly Booking[]>;

/** Server → server: tests whether the receiver is reachable. */
export type Ping = Message<'ping', true>;

/**
 * Server → every other server: sends the sender's bookings and newest map. The receiver keeps these bookings only in
 * memory, so it replies with its restart count to let the sender detect a restart.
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

/** Server → the presumed owner of the given quarters: reads their listings. */
export interface ReadQuarters extends Message<'read-quarters', ShardReply> {
  readonly quarters: readonly string[];
}

/** Outbox → the presumed owner of the given quarters: updates their listings. */
export interface WriteQuarters extends Message<'write-quarters', ShardReply> {
  readonly listings: Quarters;
}

/** Each quarter of a request is either served or redirected. Everything in the reply is durable. */
export interface ShardReply {
  /** The listings of each quarter that was served. In the reply to a write, the lists are empty. */
  readonly served: Quarters;
  readonly redirected: Readonly<Record<string, Ownership>>;
}

/**
 * Old owner → new owner: transfers a quarter. The message is retried until the new owner confirms that the quarter is
 * durable.
 */
export interface Handover extends Message<'handover', true>, Ownership {
  readonly quarter: string;
  readonly listings: readonly Listing[];
}

/** Requests from apps. */
export type AppMessage = Locate | Nearby | PublishMap | ReadMap | Book | ListBookings;

export type GeoMessage = AppMessage | Ping | Feed | ReadQuarters | WriteQuarters | Handover;
