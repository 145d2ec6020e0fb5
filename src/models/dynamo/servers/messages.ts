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
  /** The values of all siblings except tombstones, ordered by dot. */
  readonly values: readonly unknown[];
  /** The causal context that the reader should send with its next put. */
  readonly context: DotSet;
  /** Servers whose versions were merged. */
  readonly readFrom: readonly string[];
}

/**
 * Client → coordinator: allocates a `Dot` (version id). A put that carries this dot creates only one version, however
 * often it is retried.
 */
export interface Reserve extends Message<'reserve', Dot> {
  readonly key: string;
}

/** The value that marks a deletion. A tombstone deletes the versions in its causal context. */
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

/** Coordinator → replica: requests the replica's versions of a key. */
export interface Fetch extends Message<'fetch', Siblings<unknown>> {
  readonly key: string;
}

/**
 * Coordinator → replica: stores a write. If `hintFor` is set, the receiver is a fallback server and keeps the write for
 * that replica. The receiver replies once the write is durable.
 */
export interface Store extends Message<'store', true>, Entry {
  readonly hintFor: string | null;
}

/** Coordinator → replica: updates a replica that returned stale data during a read. */
export interface Repair extends Message<'repair'>, Entry {}

/**
 * Delivers hints, or keys that the sender no longer owns, to their owner. The receiver replies once the entries are
 * durable. The reply says whether the receiver agrees that it owns them.
 */
export interface Handoff extends Message<'handoff', boolean> {
  readonly entries: readonly Entry[];
}

/** Membership entries of the sender. */
export interface Gossip extends Message<'gossip'> {
  readonly members: readonly Member<Status>[];
  readonly wantsAnswer: boolean;
}

/**
 * Announces the sender's new status to all other servers. Each replies once the status is durable. The reply is false
 * if the receiver already knows a newer status for the sender.
 */
export interface News extends Message<'news', boolean> {
  readonly members: readonly Member<Status>[];
}

/** Requests hashes of the Merkle tree over the keys that both servers own. */
export interface Hashes extends Message<'hashes', readonly number[]> {
  readonly level: number;
  readonly nodes: readonly number[];
}

/**
 * Sends the entries under the Merkle tree leaves that differ. The receiver replies with its own entries for those
 * leaves.
 */
export interface Exchange extends Message<'exchange', readonly Entry[]> {
  readonly leaves: readonly number[];
  readonly entries: readonly Entry[];
}

/** A joining node requests the entries that it will own. */
export type Transfer = Message<'transfer', readonly Entry[]>;

/**
 * Operator → server: a command to join or leave the ring. The reply is true once the new status is durable on W
 * servers, or undefined if too few servers confirm it.
 */
export interface RingChangeOrder extends Message<'join' | 'leave', true | undefined> {
  /** The command's sequence number, starting at 1. It prevents a delayed duplicate from undoing a newer command. */
  readonly number: number;
}

export type ClientMessage = Get | Reserve | Put;

export type DynamoMessage =
  ClientMessage | Fetch | Store | Repair | Handoff | Gossip | News | Hashes | Exchange | Transfer | RingChangeOrder;
