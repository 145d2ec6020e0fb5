import type { NotLeading, PrimaryBackupMessage } from 'capcheck/unstable/parts';
import type { Message } from 'capcheck/unstable/simulation';

/**
 * The status of a member from a node's view. Suspects remain in the ring; faulty members and those that left do not.
 */
export type Status = 'alive' | 'suspect' | 'faulty' | 'leave';

/** An entry of the member list. Only the member itself creates higher incarnations. */
export interface Member {
  readonly name: string;
  /** The member's wall-clock time in milliseconds when it last announced that it is alive. */
  readonly incarnation: number;
  readonly status: Status;
}

/** Direct probe. */
export interface Ping extends Message<'ping', PingReply> {
  /** Piggybacked membership changes. */
  readonly changes: readonly Member[];
  /** Checksum of the sender's member list after these changes. */
  readonly checksum: number;
}

export interface PingReply {
  readonly changes: readonly Member[];
}

/** Indirect probe: asks a helper to ping a member. */
export interface PingRequest extends Message<'ping-request', PingRequestReply> {
  readonly target: string;
}

export interface PingRequestReply {
  readonly isReached: boolean;
}

/** Requests the receiver's whole member list. */
export type Join = Message<'join', readonly Member[]>;

export type SwimMessage = Ping | PingRequest | Join;

/** Client → any node: a driver's current cell. Reports of a driver are numbered; later ones replace earlier ones. */
export interface Locate extends Message<'locate', CellReply | undefined> {
  readonly driver: string;
  readonly cell: string;
  readonly number: number;
}

/** Client → any node: requests the drivers in a cell. */
export interface Nearby extends Message<'nearby', CellReply | undefined> {
  readonly cell: string;
}

/** A request that the owner of its cell should serve. */
export type CellRequest = Locate | Nearby;

/** The drivers in the cell, as far as the serving node knows. */
export interface CellReply {
  readonly drivers: readonly string[];
}

/** Node → owner of the cell. The receiver serves it and never forwards it again. */
export interface Forward extends Message<'forward', CellReply | Diverged> {
  readonly request: CellRequest;
  /** Checksum of the sender's ring. A node with a different ring refuses, because it may not be the owner. */
  readonly ringChecksum: number;
}

/** The receiver of a forwarded request has a different ring. The request had no effect. */
export interface Diverged {
  readonly status: 'diverged';
}

/** Client → any node: assigns a nearby driver to a trip, ends or cancels the trip, or looks it up. */
export interface TripRequest extends Message<'dispatch' | 'end-trip' | 'trip', TripReply> {
  readonly trip: string;
  /** The rider's cell; null except for `dispatch`. */
  readonly cell: string | null;
}

/** Row of a trip. A trip is decided once; later dispatches do not change it. */
export interface Trip {
  readonly trip: string;
  /** Null if no driver was free, or the trip was dropped before it was decided. */
  readonly driver: string | null;
  readonly status: 'under-way' | 'unmatched' | 'ended';
}

export type TripReply =
  { readonly status: 'decided'; readonly trip: Trip | null } | { readonly status: 'unknown'; readonly why: string };

/** Node → leader of the trip store. */
export interface Transact extends Message<'transact', TripReply | NotLeading> {
  readonly procedure: TripRequest['kind'];
  readonly trip: string;
  /** Candidates for a dispatch, best first. */
  readonly drivers: readonly string[];
}

export type RingpopMessage = SwimMessage | CellRequest | Forward | TripRequest | Transact | PrimaryBackupMessage;
