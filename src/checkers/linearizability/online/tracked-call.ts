import type { Invocation } from '../../../history/history.ts';

/** A point of the history at which all linearizations of an object agree, so that earlier calls no longer matter. */
export interface Cut {
  /** The index of the return after which the object has the state; -1 for the start of the history. */
  readonly index: number;
  readonly state: unknown;
}

/** A call on an object. Its `Call` fields are final once it is no longer `open`. */
export interface TrackedCall {
  readonly invocation: Invocation;
  /** The number of its key. */
  readonly object: number;
  /** `known` if it returned a result, which may be a rejection; `crashed` if its outcome will never be known. */
  status: 'open' | 'known' | 'crashed' | 'failed';
  f: string;
  readonly argument: unknown;
  result: unknown;
  known: boolean;
  isRead: boolean;
  /** False only for a read that is trusted to leave the state unchanged. */
  mayUpdate: boolean;
  isOverwriting: boolean;
  /** The index from which the call can have no further effect in any linearization; Infinity until that is proven. */
  until: number;
  /** See `RecentCalls`. */
  since: Cut | undefined;
}

/** The index at which a call returned its result; Infinity if it has not. */
export function returnOf({ known, invocation }: TrackedCall): number {
  return known ? invocation.completion!.index : Infinity;
}

/** Whether a call without a result cannot have changed the state. */
export function isInert({ status, mayUpdate, known }: TrackedCall): boolean {
  return status === 'failed' || (!mayUpdate && !known);
}
