import type { Message } from 'capcheck/unstable/simulation';

export const MAX_REPLICAS = 64;

/** A ballot number: ordered by round, and within a round by replica, so that no two replicas share one. */
export type Ballot = number;

/** A placeholder that is lower than every real ballot. */
export const NO_BALLOT: Ballot = 0;

/** Returns the ballot that belongs to `replica` (0 to 63) in the round after `seen`. */
export function ballotAbove(seen: Ballot, replica: number): Ballot {
  return (Math.floor(seen / MAX_REPLICAS) + 1) * MAX_REPLICAS + replica;
}

/** Returns the index of the replica that owns a ballot. */
export function replicaOf(ballot: Ballot): number {
  return ballot % MAX_REPLICAS;
}

/** A command accepted in a slot under a ballot. Null is a no-op that fills a gap. */
export interface AcceptedEntry {
  readonly slot: number;
  readonly ballot: Ballot;
  readonly command: unknown;
}

/**
 * Returns the command with the highest ballot, or null if there are no entries. A new proposer must adopt this command,
 * because it may already have been chosen.
 */
export function highestAccepted(entries: readonly AcceptedEntry[]): unknown {
  let highest: AcceptedEntry = { slot: -1, ballot: NO_BALLOT, command: null };
  for (const entry of entries) if (entry.ballot > highest.ballot) highest = entry;
  return highest.command;
}

/**
 * Asks whether a voter would support an election (Ongaro's Raft thesis, section 9.6). No new ballot is issued, so a
 * replica that rejoins the group does not depose the leader.
 */
export interface PreVote extends Message<'pre-vote', boolean> {
  readonly group: string;
}

/** The Paxos phase 1 request. It covers `fromSlot` and all later slots. */
export interface Prepare extends Message<'prepare', PrepareReply> {
  readonly group: string;
  readonly ballot: Ballot;
  readonly fromSlot: number;
}

/**
 * In a rejection, `promised` is the higher ballot that the acceptor has promised, or 0 if the acceptor is still bound
 * by a lease vote.
 */
export type PrepareReply =
  | {
      readonly isOk: true;
      readonly accepted: readonly AcceptedEntry[];
      /** All slots below this number are chosen, and the acceptor has replaced them with a snapshot. */
      readonly truncatedBelow: number;
    }
  | { readonly isOk: false; readonly promised: Ballot };

/** The Paxos phase 2 request for one slot. It also announces that all slots below `chosenUpTo` are chosen. */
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
  /**
   * The leader will propose nothing more at or below this timestamp. A follower may rely on that once it has applied
   * all slots below `closedBeforeSlot`. Null if the heartbeat closes no timestamp.
   */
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
 * The chosen commands in order, starting at the requested slot. If that slot was truncated, the reply contains a
 * snapshot and the commands that follow it.
 */
export interface FetchReply {
  readonly snapshot: LogSnapshot | null;
  readonly commands: readonly unknown[];
}

/** The state after applying every command before `slot`. */
export interface LogSnapshot {
  readonly slot: number;
  readonly state: unknown;
  /** The current voters. Absent if the group has never been reconfigured. */
  readonly configuration?: Configuration | undefined;
  /** Ballot of the last chosen `Barrier`. */
  readonly barrier?: Ballot | undefined;
}

/** The replicas that vote on commands in `fromSlot` and later slots. */
export interface Configuration {
  readonly voters: readonly string[];
  /**
   * The ballot under which this configuration was proposed. New voters must campaign with a higher ballot, because the
   * old voters reject lower ballots.
   */
  readonly ballot: Ballot;
  readonly fromSlot: number;
}

/** An internal log command that hands all later slots to a new set of voters. */
export interface Reconfiguration {
  readonly nextVoters: readonly string[];
  readonly ballot: Ballot;
}

export function isReconfiguration(command: unknown): command is Reconfiguration {
  return typeof command === 'object' && command !== null && 'nextVoters' in command;
}

/**
 * A no-op that marks the start of a leader's term. The leader found all later slots empty, so any entry accepted there
 * under a lower ballot was never chosen. The barrier ensures that such an entry is never chosen afterwards either,
 * because the leader serves reads and grants locks without knowing about it (Zab's primary order).
 */
export interface Barrier {
  readonly barrier: Ballot;
}

export function isBarrier(command: unknown): command is Barrier {
  return typeof command === 'object' && command !== null && 'barrier' in command;
}

/**
 * Tells the new voters that their configuration has taken effect, and that they can fetch a snapshot from the sender.
 */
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
