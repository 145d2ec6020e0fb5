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

/**
 * TransactWriteItems: atomically appends an element to each of several lists. The SDK chooses the idempotency token.
 */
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

/**
 * Reserves an item for a transaction, provided that the transaction's timestamp `at` is newer than the item's last
 * write.
 */
export interface PrepareItem {
  readonly type: 'prepare';
  readonly key: string;
  readonly transaction: string;
  readonly at: number;
  readonly element: unknown;
}

/** Commits or cancels a transaction's change to an item, and releases the item's reservation. */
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

/** An item replicated from another region. It replaces the local version if it is newer. */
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
  /**
   * Null if an eventually consistent read is sent without the usual connection. Such a read may be served twice or out
   * of order.
   */
  readonly connection: Connection | null;
  readonly action: Action | Connect;
}

/**
 * The outcome of a request. `conflict` means that a transaction has reserved the item, or that the item is newer than
 * the requesting transaction. Any status other than `done` or `unknown` means that the request had no effect.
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

/**
 * Partition leader → request router in another region: replicates items. The reply is true once all items are merged.
 */
export interface Replicate extends Message<'replicate', boolean> {
  readonly items: readonly MergeItem[];
}

/**
 * Transfers items during a split, from the old partition's leader to the new partition's leader. The new partition
 * starts serving after the message with `isLast`.
 */
export interface Adopt extends Message<'adopt', AdoptReply> {
  readonly partition: string;
  readonly range: KeyRange;
  readonly items: readonly MergeItem[];
  /** The outcomes of writes from before the split, so that the new partition can recognise duplicates. */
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

/** Request router → metadata service: requests all known key ranges. */
export type Locate = Message<'locate', readonly KeyRange[]>;

/** Request router → global admission control: requests admission of a write. */
export interface Admit extends Message<'admit', boolean> {
  readonly id: string;
  readonly key: string;
  /** The time at which the router stops waiting for the answer. */
  readonly expiresAt: number;
}

/** Client → control plane: a DNS lookup of the region's endpoint. */
export type Resolve = Message<'resolve', readonly string[]>;

/** Machine → control plane: renews the machine's lease. `isValid` is false if the lease has already expired. */
export interface RenewLease extends Message<'renew-lease', Lease> {
  readonly isValid: boolean;
}

/** The reply that grants a host lease. It also carries the numbers of the newest DNS plan and the active DNS plan. */
export interface Lease {
  readonly newestPlan: number;
  readonly activePlan: number;
}

/** Machine → control plane: points the region's endpoint at the addresses in a DNS plan. */
export interface ActivatePlan extends Message<'activate-plan'> {
  readonly plan: number;
}

/** Machine → control plane: deletes all DNS plans with a number lower than `before`. */
export interface DeletePlans extends Message<'delete-plans'> {
  readonly before: number;
}

export type ControlMessage = Resolve | RenewLease | ActivatePlan | DeletePlans;

export type ServerMessage = ItemRequest | StorageRequest | Replicate | Adopt | Publish | Locate | Admit | LogMessage;

export type DynamodbMessage = ServerMessage | ControlMessage;
