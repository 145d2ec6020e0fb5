import type { Message } from 'capcheck/unstable/simulation';

/** Time and writer of an entry, by the writer's clock. */
export interface Version {
  readonly at: number;
  readonly writer: string;
}

/**
 * A cache entry. A deletion is stored as an entry with a null value, and kept for as long as other servers may have an
 * older version.
 */
export interface Entry {
  readonly key: string;
  readonly value: number | null;
  readonly version: Version;
  /** Set if the value is no longer known. The entry then serves only to invalidate older versions. */
  readonly isLost?: true;
  /**
   * Set on a journal entry that is to be sent back to the region it came from. That region must not relay the entry
   * again, or it would loop forever.
   */
  readonly isEcho?: true;
}

/** Client → server: reads a key. The reply is null on a miss. */
export interface Get extends Message<'get', Entry | null> {
  readonly key: string;
}

/**
 * Client → the key's server in every zone: writes an entry. The reply is true once the entry is in the journal, or
 * false if the write is refused.
 */
export interface Put extends Message<'put', boolean> {
  readonly entry: Entry;
}

/**
 * Client → the servers that stored an entry: lists those servers, so that they need not replay the entry to each other.
 */
export interface Confirm extends Message<'confirm'> {
  readonly key: string;
  readonly version: Version;
  readonly servers: readonly string[];
}

/** Server → server in another zone: delivers an entry that the receiver missed. */
export interface Replay extends Message<'replay', true> {
  readonly entry: Entry;
  /**
   * The other servers and regions that lack the entry. Set if only the sender's journal has the entry, in which case
   * the receiver journals it for them too.
   */
  readonly missedBy?: readonly string[];
}

/**
 * Server → server in another region: announces that a key has changed, without sending the value. The reply says
 * whether the receiver is now up to date.
 */
export interface Relay extends Message<'relay', boolean> {
  readonly key: string;
  readonly version: Version;
  /**
   * True if the other zones in the sender's region may all lack the entry. The receiver then relays the entry back to
   * them.
   */
  readonly isOnlyCopy: boolean;
}

/** Restarted server → servers in other zones: requests their entries to warm up its cache. */
export type CopyRequest = Message<'copy', Copy>;

/** A server's cached entries. Entries written up to `forgottenUntil` may be missing. */
export interface Copy {
  readonly entries: readonly Entry[];
  readonly forgottenUntil: number;
  /** Whether the copy omits entries that no other zone is known to have yet. */
  readonly isPartial?: boolean;
}

export type CacheMessage = Get | Put | Confirm | Replay | Relay | CopyRequest;

export function isLater(a: Version, b: Version): boolean {
  return a.at === b.at ? a.writer > b.writer : a.at > b.at;
}
