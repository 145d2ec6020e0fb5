import type { Invocation } from '../../../history/history.ts';
import { partitionPoint } from '../../../support/binary-search.ts';

/**
 * The history index at which an operation was acknowledged. Returns `Infinity` if it never was, since an unacknowledged
 * operation may take effect at any time.
 */
export function acknowledgedAt({ outcome, completion }: Invocation): number {
  return outcome === 'ok' ? completion!.index : Infinity;
}

/** Whether `first` succeeded before `second` began. */
export function isAcknowledgedBefore(first: Invocation, second: Invocation): boolean {
  return acknowledgedAt(first) < second.invoke.index;
}

/** Whether `first` began before `second` completed, and so may have taken effect first. */
export function mayPrecede(first: Invocation, second: Invocation): boolean {
  return first.invoke.index < (second.completion?.index ?? Infinity);
}

/** Counts the updates that may have taken effect before `read`. `updates` must be in invocation order. O(log n). */
export function countPreceding(updates: readonly { readonly operation: Invocation }[], read: Invocation): number {
  return partitionPoint(0, updates.length, (i) => mayPrecede(updates[i]!.operation, read));
}
