import type { Message } from '../../simulation/request.ts';

/** Time and writer of an entry, by the writer's clock. */
export interface Version {
  readonly at: number;
  readonly writer: string;
}

/**
 * An entry of the cache. The value of a deleted entry is null; it is kept as long as other servers may have an older
 * one.
 */
export interface Entry {
  readonly key: string;
  readonly value: number | null;
  readonly version: Version;
  /** Whether nobody knows the value any more. Such an entry only removes older ones. */
  readonly isLost?: true;
  /** In a journal: held for the region that the entry came from. If that were asked to announce it too, it would never end. */
  readonly isEcho?: true;
}

/** Client → server; answered by the entry, or null for a miss. */
export interface Get extends Message {
  readonly kind: 'get';
  readonly key: string;
}

/** Client → the key's server in every zone; answered by true once it is in the journal, or by false if it is refused. */
export interface Put extends Message {
  readonly kind: 'put';
  readonly entry: Entry;
}

/** Client → servers with an entry: the servers that have it and do not need a replay. */
export interface Confirm extends Message {
  readonly kind: 'confirm';
  readonly key: string;
  readonly version: Version;
  readonly servers: readonly string[];
}

/** Server → server of another zone that missed an entry; answered by true. */
export interface Replay extends Message {
  readonly kind: 'replay';
  readonly entry: Entry;
  /** If only the sender's journal has it: the servers and regions that miss it, too. The receiver then holds it for them. */
  readonly missedBy?: readonly string[];
}

/** Server → server of another region: a key that has changed, without the value. Answered by whether it is up to date. */
export interface Relay extends Message {
  readonly kind: 'relay';
  readonly key: string;
  readonly version: Version;
  /** Whether the sender's other zones may all miss it. The receiver then announces it to them in its turn. */
  readonly isOnlyCopy: boolean;
}

/** Restarted server → servers of other zones; answered by `Copy`. */
export interface CopyRequest extends Message {
  readonly kind: 'copy';
}

/** All entries of a server, and the time up to which it may have lost others. */
export interface Copy {
  readonly entries: readonly Entry[];
  readonly forgottenUntil: number;
  /** Whether it leaves out entries that no other zone is known to have yet. */
  readonly isPartial?: boolean;
}

export type CacheMessage = Get | Put | Confirm | Replay | Relay | CopyRequest;

export function isLater(a: Version, b: Version): boolean {
  return a.at === b.at ? a.writer > b.writer : a.at > b.at;
}
