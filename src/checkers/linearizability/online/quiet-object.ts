// A fast path that avoids creating an `ObjectMonitor`. In a history with many keys, most objects are idle and most
// calls don't overlap.
import { keyed, statesAfter } from '../states.ts';
import { isTooLarge } from './frontier.ts';
import type { ObjectRules } from './object-rules.ts';
import { type Cut, isInert, returnOf, type TrackedCall } from './tracked-call.ts';

/** The minimal record kept for an object whose state is certain and which has no calls that can still take effect. */
export interface QuietObject extends Cut {
  /** The number of crashed updates on the object. `OverlapCounter` treats them as still running. */
  readonly unknownWrites: number;
}

/**
 * Applies a completed call that overlapped no other. Returns undefined if the object needs a monitor instead, for
 * example because the call's result is wrong or leaves several states possible.
 */
export function afterLoneCall(rules: ObjectRules, object: QuietObject, call: TrackedCall): QuietObject | undefined {
  if (isInert(call)) return object;
  const spec = rules.observingSpec;
  if (!call.known || !spec.operations.includes(call.f)) return undefined;
  const next = statesAfter(spec, keyed(spec, object.state), call).map(({ state }) => state);
  if (next.length !== 1 || !rules.canStartIn(next[0]) || isTooLarge(next[0])) return undefined;
  call.until = returnOf(call);
  return { index: call.until, state: next[0], unknownWrites: object.unknownWrites };
}
