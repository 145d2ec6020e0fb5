import type { Member } from 'capcheck/unstable/parts';
import type { Message } from 'capcheck/unstable/simulation';
import type { Dot, DotSet, Siblings } from './dotted-versions.ts';

/** Membership status. `outside` nodes own no keys of the ring, but coordinate requests like all others. */
export type Status = 'outside' | 'joining' | 'member' | 'leaving';

/** A key with the versions that one node stores. */
export interface Entry {
  readonly key: string;
  readonly siblings: Siblings<unknown>;
}

/** Client → coordinator. */
export interface Get extends Message<'get', GetReply | Refusal> {
  readonly key: string;
}

export interface GetReply {
  /** Values of all siblings but tombstones, in the order of their dots. */
  readonly values: readonly unknown[];
  /** Causal context for a later put of the reader. */
  readonly context: DotSet;
  /** Servers whose versions were merged. */
  readonly readFrom: readonly string[];
}

/** Client → coordinator; answered by a new `Dot`, under which a put stays one version however often it is sent. */
export interface Reserve extends Message<'reserve', Dot> {
  readonly key: string;
}

/** The value of a version that deletes those in its context. */
export const TOMBSTONE = null;

/** The values of the versions that are not tombstones. */
export function liveValues(siblings: Siblings<unknown>): readonly unknown[] {
  return siblings.map(({ value }) => value).filter((value) => value !== TOMBSTONE);
}

/** Client → coordinator. */
export interface Put extends Message<'put', PutReply | Refusal> {
  readonly key: string;
  /** A reserved dot. Without one, each copy of the request becomes a separate version. */
  readonly dot: Dot | null;
  /** Causal context of the writer; null if it has not read the key. */
  readonly context: DotSet | null;
  readonly value: unknown;
}

export interface PutReply {
  /** Servers that have the write on disk. */
  readonly durableOn: readonly string[];
}

/** The coordinator could not serve the request. */
export interface Refusal {
  readonly refused: string;
}

/** Coordinator → replica; answered by its siblings. */
export interface Fetch extends Message<'fetch', Siblings<unknown>> {
  readonly key: string;
}

/** Coordinator → replica, or → stand-in for the replica `hintFor`; answered by true once it is durable. */
export interface Store extends Message<'store', true>, Entry {
  readonly hintFor: string | null;
}

/** Coordinator → replica that returned an older state to a read. */
export interface Repair extends Message<'repair'>, Entry {}

/**
 * Holder of hints, or of keys that it no longer owns → their owner. Answered once they are durable, by whether the receiver
 * owns them in its own ring.
 */
export interface Handoff extends Message<'handoff', boolean> {
  readonly entries: readonly Entry[];
}

/** Membership entries of the sender. */
export interface Gossip extends Message<'gossip'> {
  readonly members: readonly Member<Status>[];
  readonly wantsAnswer: boolean;
}

/** A server with a new status → all others; answered once it is durable: false if they know of a later change. */
export interface News extends Message<'news', boolean> {
  readonly members: readonly Member<Status>[];
}

/** Requests hashes of the Merkle tree over the keys that both servers own. */
export interface Hashes extends Message<'hashes', readonly number[]> {
  readonly level: number;
  readonly nodes: readonly number[];
}

/** The sender's entries in some leaves; answered by the receiver's. */
export interface Exchange extends Message<'exchange', readonly Entry[]> {
  readonly leaves: readonly number[];
  readonly entries: readonly Entry[];
}

/** A joining node requests the entries that it will own. */
export type Transfer = Message<'transfer', readonly Entry[]>;

/** Operator → server; answered by true once the new status is durable on W servers, or by undefined if too few confirm. */
export interface RingChangeOrder extends Message<'join' | 'leave', true | undefined> {
  /** Counts the operator's orders from 1, so that a late copy does not undo a later order. */
  readonly number: number;
}

export type ClientMessage = Get | Reserve | Put;

export type DynamoMessage =
  ClientMessage | Fetch | Store | Repair | Handoff | Gossip | News | Hashes | Exchange | Transfer | RingChangeOrder;
