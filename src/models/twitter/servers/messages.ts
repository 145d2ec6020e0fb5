import type { Message } from 'capcheck/unstable/simulation';

export interface Tweet {
  readonly author: string;
  readonly text: string;
  /** The workload's name for the tweet, by which checks recognize it. Servers and apps only pass it on. */
  readonly tag: string;
  /** Identifies the tweet. A decimal string, since ids exceed the range of exact numbers in JavaScript. */
  readonly id: string;
  /** Whether the tweet is copied into the timelines of followers. Otherwise it is merged on read. */
  readonly isFannedOut: boolean;
}

/** Whether one user follows another. */
export interface Follow {
  readonly user: string;
  readonly author: string;
  readonly isFollowing: boolean;
  /** Increases with each follow or unfollow by the user, so that the latest wins. */
  readonly version: number;
}

/** Hides two users' tweets from each other. Blocks are permanent. */
export interface Block {
  readonly user: string;
  readonly blocked: string;
}

/** A change that servers replicate. Changes are commutative and idempotent. */
export type Change =
  | ({ readonly type: 'tweet' } & Tweet)
  | { readonly type: 'delete'; readonly id: string }
  | ({ readonly type: 'follow' } & Follow)
  | ({ readonly type: 'block' } & Block);

/** App → any server: requests an id for a tweet. The reply is null if the server can't generate an id right now. */
export interface NewId extends Message<'new-id', string | null> {
  /** The last id that the app got, and the server that gave it. */
  readonly previous: { readonly id: string; readonly server: string } | null;
}

/** App → any server: posts a tweet. Retries use the same id, so they do not create duplicates. */
export interface Post extends Message<'post', true>, Pick<Tweet, 'author' | 'text' | 'tag' | 'id'> {}

/** App → any server: any change except a tweet. */
export interface Edit extends Message<'edit', true> {
  readonly change: Exclude<Change, { readonly type: 'tweet' }>;
}

/** App → any server. */
export interface Read extends Message<'read', Timeline> {
  readonly user: string;
  /** Ids of the tweets that the app has. */
  readonly cached: readonly string[];
}

export interface Timeline {
  /** Newest first. */
  readonly tweets: readonly Pick<Tweet, 'author' | 'text' | 'tag' | 'id'>[];
  /** The ids from `cached` that the app must remove, because the tweet was deleted or its author is blocked. */
  readonly gone: readonly string[];
}

/** Server → server: replicates changes that the receiver may not have. The receiver replies with its restart count. */
export interface Feed extends Message<'feed', number> {
  readonly changes: readonly Change[];
}

/** Server → every server: claims a worker id for the duration of a lease. */
export interface Claim extends Message<'claim', ClaimReply> {
  readonly number: number;
  /** For a renewal, maps each server that granted the current lease to the time at which its grant expires. */
  readonly renews: Readonly<Record<string, number>>;
}

export interface ClaimReply {
  readonly isGranted: boolean;
  /** When the latest grant of this worker id expires, by the replying server's clock. */
  readonly until: number;
}

export type TwitterMessage = NewId | Post | Edit | Read | Feed | Claim;

/** Order of a timeline. */
export function newestFirst(a: Pick<Tweet, 'id'>, b: Pick<Tweet, 'id'>): number {
  if (a.id === b.id) return 0;
  return isLaterId(a.id, b.id) ? -1 : 1;
}

/** Compares ids by their numeric values. */
export function isLaterId(id: string, than: string): boolean {
  return id.length === than.length ? id > than : id.length > than.length;
}
