import type { Message } from 'capcheck/simulation';

/** Latitude and longitude in degrees. */
export type Point = readonly [latitude: number, longitude: number];

/** The location of a driver. Versions are the driver's own count of reports; a higher one is newer. */
export interface Placed {
  readonly driver: string;
  readonly version: number;
  readonly at: Point;
  /** The H3 cell of the point. All coarser cells are derived from it. */
  readonly cell: string;
}

/**
 * The tombstone of a driver who signed off. It is needed because earlier reports may still be in flight to other
 * servers.
 */
export interface Tombstone {
  readonly driver: string;
  readonly version: number;
  readonly at: null;
  readonly cell: null;
}

export type Location = Placed | Tombstone;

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
export interface Locate extends Message<'locate', LocateReply> {
  readonly driver: string;
  readonly version: number;
  readonly at: Point | null;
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
  /** The index that answered: a server with its restart count. */
  readonly index: string;
  /** Whether the answer is an earlier one, repeated because of overload. */
  readonly isStale: boolean;
  /** Version of the newest map data; 0 if there is none. */
  readonly map: number;
}

/** Map producer → any server; answered by true once it is durable. */
export interface PublishMap extends Message<'publish-map', true>, MapData {}

/** App → any server; answered by the newest `MapData`, or null. */
export type ReadMap = Message<'read-map', MapData | null>;

/** Rider → any server: books a trip within a region or between regions. */
export interface Book extends Message<'book', BookReply> {
  readonly trip: string;
  readonly from: string;
  readonly to: string;
}

export type BookReply = { readonly status: 'booked' } | { readonly status: 'refused'; readonly why: string };

/** Server → a server of the destination region: announces a trip. */
export interface Expect extends Message<'expect', true> {
  readonly trip: string;
}

/**
 * Outbox of one server → index of another. Answered by the receiver's restart count, because its index is in memory.
 */
export interface Feed extends Message<'feed', number> {
  readonly map: MapData | null;
  readonly locations: readonly Location[];
}

/** Requests from apps. */
export type AppMessage = Locate | Nearby | PublishMap | ReadMap | Book;

export type GeoMessage = AppMessage | Expect | Feed;
