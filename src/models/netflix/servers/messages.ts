import type { Message } from 'capcheck/unstable/simulation';

/** An event on the bus: a title that was watched. */
export interface View {
  /** An id chosen by the device. It is the same in all retries. */
  readonly view: string;
  readonly profile: string;
  readonly title: string;
}

/** Device → gateway: starts playback of a title. Answered once the event is durable on the bus. */
export interface Play extends Message<'play', GatewayReply>, View {
  /** Whether the device has been trying for so long that the request goes before all others. */
  readonly isOverdue?: boolean;
}

/** Device → gateway: requests the home page of a profile. */
export interface Browse extends Message<'browse', GatewayReply> {
  readonly profile: string;
}

/** Device → gateway: requests all views of a profile. */
export interface Activity extends Message<'activity', GatewayReply> {
  readonly profile: string;
}

/**
 * A user's record. The version, which the writer chooses, represents the record's contents. Version 0 means that there
 * is no record.
 */
export interface User {
  readonly user: string;
  readonly version: number;
}

/** Device → gateway: changes the record of a user. */
export interface SetUser extends Message<'set-user', GatewayReply>, User {}

/** Device → gateway → replicas, which answer with their version. */
export interface GetUser {
  readonly kind: 'get-user';
  readonly user: string;
}

/** Gateway → replica: stores user records. The replica replies once they are synced to disk. */
export interface StoreUsers extends Message<'store-users', true> {
  readonly users: readonly User[];
  /** If the batch comes from the bus, this is the preceding record, which the replica has already acknowledged. */
  readonly previous: User | null;
}

export type GatewayRequest = Play | Browse | Activity | SetUser | (GetUser & Message<'get-user', GatewayReply>);

export type GatewayReply =
  /**
   * The title's best encoding and the viewer's plan (null for the basic plan). `isDegraded` is true if either is a
   * fallback.
   */
  | {
      readonly status: 'playing';
      readonly encoding: string;
      readonly plan: number | null;
      readonly isDegraded: boolean;
    }
  /** A home page from a profile server, or a degraded one that is not personalized. */
  | {
      readonly status: 'page';
      readonly titles: readonly string[];
      readonly server: string | null;
      readonly isDegraded: boolean;
    }
  /** `server` is the profile server that has the views. */
  | { readonly status: 'activity'; readonly views: readonly string[]; readonly server: string }
  | { readonly status: 'user'; readonly version: number }
  | { readonly status: 'unavailable' };

/** Gateway → profile server. */
export interface GetProfile extends Message<'look', Profile> {
  readonly profile: string;
}

/** The state of a profile on a profile server. */
export interface Profile {
  /** The profile server that answers. */
  readonly server: string;
  readonly views: readonly string[];
  readonly recommended: readonly string[];
}

/** Profile server → gateways of its region: renews its lease in their registries. */
export type Renew = Message<'renew'>;

/** Bus → profile server: delivers views. The server replies once they are synced to disk. */
export interface Consume extends Message<'consume', true> {
  readonly views: readonly View[];
  /** The view that precedes this batch, which the server has already acknowledged. */
  readonly previous: View | null;
}

/** Gateway → the catalogue, which runs on the profile servers. */
export interface GetEncoding extends Message<'get-encoding', string> {
  readonly title: string;
}

/**
 * Gateway → billing service, which runs on the profile servers. The version of a user's record represents the user's
 * plan.
 */
export interface GetPlan extends Message<'get-plan', number> {
  readonly user: string;
}

export type ReplicaRequest = StoreUsers | (GetUser & Message<'get-user', number>);

export type ProfileRequest = GetProfile | GetEncoding | GetPlan | Consume | ReplicaRequest;
