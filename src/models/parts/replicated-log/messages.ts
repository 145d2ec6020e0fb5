import type { Message } from 'capcheck/unstable/simulation';

export const MAX_REPLICAS = 64;

/** A ballot number: ordered by round, and within a round by replica, so that no two replicas share one. */
export type Ballot = number;

/** Below every ballot. */
export const NO_BALLOT: Ballot = 0;

/** The lowest ballot above `seen` of the replica with this number (0 … 63). */
export function ballotAbove(seen: Ballot, replica: number): Ballot {
  return (Math.floor(seen / MAX_REPLICAS) + 1) * MAX_REPLICAS + replica;
}

/** The number of the replica that may use a ballot. */
export function replicaOf(ballot: Ballot): number {
  return ballot % MAX_REPLICAS;
}

/** A command accepted in a slot under a ballot. Null is a no-op that fills a gap. */
export interface AcceptedEntry {
  readonly slot: number;
  readonly ballot: Ballot;
  readonly command: unknown;
}

/** The command with the highest ballot, which a new proposer must adopt: it may have been chosen. Null if there is none. */
export function highestAccepted(entries: readonly AcceptedEntry[]): unknown {
  let highest: AcceptedEntry = { slot: -1, ballot: NO_BALLOT, command: null };
  for (const entry of entries) if (entry.ballot > highest.ballot) highest = entry;
  return highest.command;
}

/**
 * Pre-vote (Ongaro's Raft thesis, section 9.6): requests support without a new ballot, so that a rejoining replica does
 * not depose the leader.
 */
export interface PreVote extends Message<'pre-vote', boolean> {
  readonly group: string;
}

/** Phase 1 for all slots from `fromSlot` on. */
export interface Prepare extends Message<'prepare', PrepareReply> {
  readonly group: string;
  readonly ballot: Ballot;
  readonly fromSlot: number;
}

/** `promised` is the higher ballot that refused this one; 0 if only a lease vote prevents it. */
export type PrepareReply =
  | {
      readonly isOk: true;
      readonly accepted: readonly AcceptedEntry[];
      /** Slots below it are chosen, and this replica has replaced them by a snapshot. */
      readonly truncatedBelow: number;
    }
  | { readonly isOk: false; readonly promised: Ballot };

/** Phase 2 for one slot. All slots below `chosenUpTo` are chosen. */
export interface Accept extends Message<'accept', AcceptReply> {
  readonly group: string;
  readonly ballot: Ballot;
  readonly slot: number;
  readonly command: unknown;
  readonly chosenUpTo: number;
}

/** Leader → replicas: extends the lease, and announces which slots are chosen. */
export interface Heartbeat extends Message<'heartbeat', AcceptReply> {
  readonly group: string;
  readonly ballot: Ballot;
  readonly chosenUpTo: number;
  /** Closed timestamp: valid for a follower that has applied all slots below `closedBeforeSlot`. Null if none is closed. */
  readonly closedTimestamp: number | null;
  readonly closedBeforeSlot: number;
  /** Set if the leader is idle, and sends no more heartbeats until there is work. */
  readonly quiesces?: true | undefined;
}

export type AcceptReply = { readonly isOk: true } | { readonly isOk: false; readonly promised: Ballot };

/** Requests chosen entries from `fromSlot` on. */
export interface Fetch extends Message<'fetch', FetchReply> {
  readonly group: string;
  readonly fromSlot: number;
}

/**
 * Chosen commands in order, starting at the requested slot, or at the snapshot's slot if the requested one is
 * truncated.
 */
export interface FetchReply {
  readonly snapshot: LogSnapshot | null;
  readonly commands: readonly unknown[];
}

/** The state after all commands in slots below `slot`. */
export interface LogSnapshot {
  readonly slot: number;
  readonly state: unknown;
  /** Absent while the group has its first voters. */
  readonly configuration?: Configuration | undefined;
  /** Ballot of the last chosen `Barrier`. */
  readonly barrier?: Ballot | undefined;
}

/** The replicas whose majority chooses commands, from a slot on. */
export interface Configuration {
  readonly voters: readonly string[];
  /** The ballot that proposed it. New voters campaign above it, since the old ones refuse anything lower. */
  readonly ballot: Ballot;
  readonly fromSlot: number;
}

/** The log's own command: all later slots have other voters. */
export interface Reconfiguration {
  readonly nextVoters: readonly string[];
  readonly ballot: Ballot;
}

export function isReconfiguration(command: unknown): command is Reconfiguration {
  return typeof command === 'object' && command !== null && 'nextVoters' in command;
}

/**
 * The no-op with which a leader begins. It found all later slots empty, so whatever was accepted there under a lower
 * ballot was never chosen. It must not be chosen later either, because the leader has served reads and granted locks
 * without it (Zab's primary order).
 */
export interface Barrier {
  readonly barrier: Ballot;
}

export function isBarrier(command: unknown): command is Barrier {
  return typeof command === 'object' && command !== null && 'barrier' in command;
}

/** Notifies the voters of a configuration that it has begun, and that the sender has a snapshot for them. */
export interface Reconfigured extends Message<'reconfigured'> {
  readonly group: string;
  readonly fromSlot: number;
}

export type LogMessage = PreVote | Prepare | Accept | Heartbeat | Fetch | Reconfigured;

/**
 * A record on an acceptor's disk: a promise, an accepted command with its ballot, or a snapshot that replaces chosen
 * commands.
 */
export type AcceptorRecord =
  | { readonly type: 'promise'; readonly ballot: number }
  | ({ readonly type: 'snapshot'; readonly ballot: number } & LogSnapshot)
  | { readonly type: 'accept'; readonly slot: number; readonly ballot: number; readonly command: unknown };
