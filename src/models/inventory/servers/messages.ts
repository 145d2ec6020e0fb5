import type { Connection, LogMessage, NotLeading, Reconnect, UnderLease } from 'capcheck/unstable/parts';
import type { Message } from 'capcheck/unstable/simulation';

/**
 * The state of a reservation. A `closing` reservation can no longer be confirmed, but may not have expired yet. A
 * `refused` reservation was never made and never will be.
 */
export type ReservationStatus = 'held' | 'closing' | 'sold' | 'cancelled' | 'expired' | 'refused';

/** A reservation. Its name is the id of the request that created it. */
export interface Reservation {
  readonly reservation: string;
  readonly item: string;
  readonly units: number;
  readonly lifeMicros: number;
  readonly status: ReservationStatus;
  /** Time of creation by the store's clock; null until the store has recorded it. */
  readonly madeAt: number | null;
  /** The id of the request that confirmed or cancelled the reservation. */
  readonly endedBy: string | null;
}

/** Whether the reservation currently holds its units. */
export function isHolding({ status }: Reservation): boolean {
  return status === 'held' || status === 'closing';
}

/** Time of expiry, by the store's clock. */
export function endOf({ madeAt, lifeMicros }: Reservation): number {
  return (madeAt ?? 0) + lifeMicros;
}

/** Client → shop: reserves units of an item, under an idempotent request id. */
export interface Reserve extends Message<'reserve', ShopReply | Reconnect> {
  readonly request: string;
  readonly item: string;
  readonly units: number;
}

/** Client → shop: sells the reserved units, or returns them. */
export interface EndReservation extends Message<'confirm' | 'cancel', ShopReply | Reconnect> {
  readonly request: string;
  readonly reservation: string;
  readonly item: string;
}

/** Client → shop: requests the numbers of available, reserved and sold units of an item. */
export interface GetStock extends Message<'stock', ShopReply | Reconnect> {
  readonly item: string;
}

/** Store → shop: a reservation has expired, and its units must be returned. */
export interface Expire extends Message<'expire', ShopReply> {
  readonly reservation: string;
  readonly item: string;
}

/** Requests of customers. */
export type CustomerRequest = Reserve | EndReservation | GetStock;

export type Order = Reserve | EndReservation | Expire;

export function reservationOf(order: Order): string {
  return order.kind === 'reserve' ? order.request : order.reservation;
}

/**
 * A shop's reply.
 * - `refused`: the request is rejected for good.
 * - `unavailable`: this attempt has not taken effect and never will.
 * - `retry`: the outcome is unknown.
 */
export type ShopReply =
  | { readonly status: 'done'; readonly value: unknown; readonly underLease?: UnderLease | undefined }
  | { readonly status: 'refused'; readonly why: string }
  | { readonly status: 'unavailable'; readonly why: string }
  | { readonly status: 'retry'; readonly why: string }
  | NotLeading;

/** Shop → shop: requests the release of a lock. */
export interface YieldStripe extends Message<'yield-stripe', boolean> {
  readonly stripe: number;
}

/** Busy shop → spare shop: start, and take over a stripe. */
interface ScaleOut extends Message<'scale-out'> {
  readonly stripe: number;
}

/** Shop → lock service. */
interface AcquireLock extends Message<'acquire-lock', LockReply> {
  readonly stripe: number;
}

export interface RenewLocks extends Message<'renew-locks', LockReply> {
  readonly locks: readonly (readonly [stripe: number, token: number])[];
}

interface ReleaseLock extends Message<'release-lock', LockReply> {
  readonly stripe: number;
  readonly token: number;
}

export type LockReply =
  | { readonly status: 'granted'; readonly token: number }
  | { readonly status: 'held'; readonly holder: string }
  /** The stripes whose locks were renewed; the other locks are lost. */
  | { readonly status: 'renewed'; readonly stripes: readonly number[] }
  | { readonly status: 'released' }
  | { readonly status: 'unknown' }
  | NotLeading;

/** Shop → store: reads a stripe, and fences off all older tokens. */
interface OpenStripe extends Message<'open-stripe', StoreReply> {
  readonly stripe: number;
  readonly token: number;
}

/** A change to one stripe, under its lock's fencing token. `sequence` counts the changes under that token. */
export interface StripeChange {
  readonly stripe: number;
  readonly token: number;
  readonly sequence: number;
  /** New numbers of free units, by counter. */
  readonly free: readonly (readonly [counter: string, units: number])[];
  readonly reservations: readonly Reservation[];
}

/** Shop → store: changes several stripes atomically. */
export interface ChangeStripes extends Message<'change-stripes', StoreReply> {
  readonly changes: readonly StripeChange[];
  /** The store accepts the change only if it is definitely earlier than this time. Null means no limit. */
  readonly before: number | null;
  /** The store accepts the change only if it is definitely later than this time. Null means no limit. */
  readonly after: number | null;
}

/** Shop → store: requests the stock of an item. */
interface ReadItem extends Message<'read-item', StoreReply> {
  readonly item: string;
}

/** An item's stock at one moment. */
export interface StockReading {
  readonly item: string;
  readonly stock: number;
  readonly available: number;
  readonly reserved: readonly (readonly [reservation: string, units: number])[];
  readonly sold: readonly (readonly [reservation: string, units: number])[];
}

/** The contents of a stripe. */
export interface StripeContents {
  readonly free: readonly (readonly [counter: string, units: number])[];
  readonly reservations: readonly Reservation[];
}

export type StoreReply =
  | { readonly status: 'opened'; readonly contents: StripeContents }
  /** `at`: the creation time that the store recorded for new reservations. */
  | { readonly status: 'changed'; readonly at: number }
  | { readonly status: 'reading'; readonly reading: StockReading; readonly underLease?: UnderLease }
  /** The fencing token is outdated, or the change's sequence number is out of order. */
  | { readonly status: 'fenced' }
  | { readonly status: 'too-early' }
  | { readonly status: 'too-late' }
  /** The outcome is unknown; the change may still take effect. */
  | { readonly status: 'unknown' }
  | NotLeading;

export type ShopMessage = (CustomerRequest & { readonly connection: Connection }) | Expire | YieldStripe | ScaleOut;

export type LockMessage = AcquireLock | RenewLocks | ReleaseLock;

export type StoreMessage = OpenStripe | ChangeStripes | ReadItem;

export type InventoryMessage = ShopMessage | LockMessage | StoreMessage | LogMessage;
