// Concurrent insertions leave the entries of a Map in many orders, and keeping those states apart can take exponential time.
// A search that ignores the order is an approximation: only a linearization that `verifyOrder` accepts is a verdict.
import type { Spec } from '../spec.ts';
import { Fingerprint } from '../state-equality.ts';
import type { MemoizedModel } from './memoized-model.ts';

/** A short window is enough, since states that differ only in order are discovered consecutively. */
const RECENT_STATES = 300;

/** Whether a search is spending its time on states that differ only in the order of their entries. */
export function hasReorderedStates({ spec, states }: MemoizedModel): boolean {
  if (spec.key !== undefined) return false;
  const recent = states.slice(-RECENT_STATES).filter((state) => typeof state === 'object');
  return new Set(recent.map((state) => new Fingerprint(state, true).hash)).size < 0.75 * recent.length;
}

/** Wraps a spec so that states which differ only in the order of their entries count as equal. */
export function ignoringOrder(spec: Spec): Spec {
  return { ...spec, step: (state, call) => spec.step(state, call), key: (state) => new Fingerprint(state, true) };
}
