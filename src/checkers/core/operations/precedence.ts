import type { Invocation } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { partitionPoint } from '../../../support/binary-search.ts';
import { isInvocation } from '../findings.ts';

/** The index at which an operation began. An observation takes no time. */
export function startOf(by: Invocation | Operation): number {
  return isInvocation(by) ? by.invoke.index : by.index;
}

/** The index at which an operation completed; Infinity if it never did. */
export function endOf(by: Invocation | Operation): number {
  return isInvocation(by) ? (by.completion?.index ?? Infinity) : by.index;
}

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
