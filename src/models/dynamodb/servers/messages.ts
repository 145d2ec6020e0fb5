import type { Connection, LogMessage, NotLeading, Reconnect } from 'capcheck/unstable/parts';
import type { Message } from 'capcheck/unstable/simulation';
import type { KeyRange } from './partition-map.ts';

/** Time and region of an item's last write. The latest time wins; the region breaks ties. */
export interface Stamp {
  readonly at: number;
  readonly region: string;
}

/** An item; a deleted one has the value null. */
export interface Item {
  readonly value: unknown;
  readonly stamp: Stamp;
  readonly expiresAt?: number;
}

/**
 * GetItem. A consistent read returns every write acknowledged in its region; any other read may return an older state.
 */
export interface GetItem {
  readonly type: 'get';
  readonly key: string;
  readonly isConsistent: boolean;
}

/** An eventually consistent Query of the secondary index: all items of a group, with their values. */
export interface Query {
  readonly type: 'query';
  readonly group: number;
}

/**
 * PutItem, optionally on the condition that the item has the given value. Without a condition, it always replaces the
 * item. It is rejected while a transaction has the item prepared.
 */
export interface PutItem {
  readonly type: 'put';
  readonly key: string;
  readonly value: unknown;
  readonly condition: { readonly value: unknown } | null;
  /** Time to live: the time, by the writer's clock, from which the item may be deleted. */
  readonly expiresAt?: number;
  /** UpdateItem with `list_append`: the value is appended to the item's list. */
  readonly isAppend?: true;
}

/** TransactWriteItems: appends an element to each of several lists, or to none. The SDK chooses the token. */
export interface TransactWriteItems {
  readonly type: 'transact-write';
  readonly token: string;
  readonly appends: readonly (readonly [key: string, element: unknown])[];
}

/** TransactGetItems: reads several items as they were at one moment. */
export interface TransactGetItems {
  readonly type: 'transact-get';
  readonly keys: readonly string[];
}

/** Reserves an item for a transaction with this timestamp, if it is newer than the item. */
export interface PrepareItem {
  readonly type: 'prepare';
  readonly key: string;
  readonly transaction: string;
  readonly at: number;
  readonly element: unknown;
}

/** Ends a reservation. */
export interface FinishItem {
  readonly type: 'finish';
  readonly key: string;
  readonly transaction: string;
  readonly isCommitted: boolean;
}

/** Reads an item and its reservation. */
export interface InspectItem {
  readonly type: 'inspect';
  readonly key: string;
}

/** An item from another region. It replaces an older one. */
export interface MergeItem {
  readonly type: 'merge';
  readonly key: string;
  readonly item: Item;
}

/** Opens a connection, or tests whether it is still open, without any request. */
export interface Connect {
  readonly type: 'connect';
}

export type Write = PutItem | MergeItem | PrepareItem | FinishItem;

/** A request of a client. */
export type Action = GetItem | Query | PutItem | TransactGetItems | TransactWriteItems;

/** Client → request router. */
export interface ItemRequest extends Message<'item', ItemReply | Reconnect> {
  /** Null for an eventually consistent read on a connection of its own, which may be served twice or late. */
  readonly connection: Connection | null;
  readonly action: Action | Connect;
}

/**
 * The outcome of a request. `conflict` means that the item is prepared, or newer than the transaction. Only `done` and
 * `unknown` can have an effect.
 */
export type ItemReply =
  | { readonly status: 'done'; readonly value: unknown; readonly expiresAt?: number }
  | { readonly status: 'condition-failed' | 'conflict' | 'throttled' | 'cancelled' | 'unknown' };

/** Request router → leader of a partition. `id` stays the same if the network delivers the message repeatedly. */
export interface StorageRequest extends Message<'storage', StorageReply> {
  readonly partition: string;
  readonly id: string;
  readonly action: GetItem | InspectItem | Write;
}

/** The partition does not contain the key. The request had no effect. */
export interface Moved {
  readonly status: 'moved';
  readonly ranges: readonly KeyRange[];
}

export type StorageReply = ItemReply | Moved | NotLeading;

/** Leader of a partition → request router of another region; answered by true once all items are merged. */
export interface Replicate extends Message<'replicate', boolean> {
  readonly items: readonly MergeItem[];
}

/** Leader of a partition that is being split → leader of the new one, which starts to serve after the last message. */
export interface Adopt extends Message<'adopt', AdoptReply> {
  readonly partition: string;
  readonly range: KeyRange;
  readonly items: readonly MergeItem[];
  /** Outcomes of writes that were served before the split, because the network may deliver them again. */
  readonly outcomes: readonly (readonly [id: string, outcome: WriteResult])[];
  readonly isLast: boolean;
}

export type AdoptReply = { readonly status: 'adopted' | 'unknown' } | NotLeading;

/** The outcome of a write in the log. */
export type WriteResult = 'done' | 'condition-failed' | 'conflict' | 'moved';

/** Leader of a partition → metadata service: the partition's key range. */
export interface Publish extends Message<'publish'> {
  readonly ranges: readonly KeyRange[];
}

/** Request router → metadata service; answered by all known ranges. */
export type Locate = Message<'locate', readonly KeyRange[]>;

/** Request router → global admission control: requests admission of a write. */
export interface Admit extends Message<'admit', boolean> {
  readonly id: string;
  readonly key: string;
  /** The time from which the router no longer waits for the answer. */
  readonly expiresAt: number;
}

/** Client → control plane; answered by the addresses of the region's endpoint. */
export type Resolve = Message<'resolve', readonly string[]>;

/** Machine → control plane, with whether it has a valid lease. */
export interface RenewLease extends Message<'renew-lease', Lease> {
  readonly isValid: boolean;
}

/** Grants a lease, and reports the numbers of the newest plan of addresses and of the active one. */
export interface Lease {
  readonly newestPlan: number;
  readonly activePlan: number;
}

/** Machine → control plane: makes the region's endpoint refer to the addresses of a plan. */
export interface ActivatePlan extends Message<'activate-plan'> {
  readonly plan: number;
}

/** Machine → control plane: deletes all plans before this one. */
export interface DeletePlans extends Message<'delete-plans'> {
  readonly before: number;
}

export type ControlMessage = Resolve | RenewLease | ActivatePlan | DeletePlans;

export type ServerMessage = ItemRequest | StorageRequest | Replicate | Adopt | Publish | Locate | Admit | LogMessage;

export type DynamodbMessage = ServerMessage | ControlMessage;
