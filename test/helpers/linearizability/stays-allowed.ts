import type { Call, Spec } from '../../../src/checkers/linearizability/spec.ts';
import { keyOf, type Situation, situationsOnTheWay, type TimedCall } from './brute-force.ts';

/** A state of the object, and those that it may have had when only what is left of each call had taken effect. */
interface Both {
  readonly whole: unknown;
  readonly left: readonly unknown[];
}

/**
 * Whether calls may be replaced by their reduced forms: wherever a call is possible, its reduced form must be possible
 * in the reduced state. Tries every sequence that real time allows up to a time, so it does not depend on how calls
 * were reduced.
 *
 * @param restOf the reduced form of a call; nothing if the call is removed
 */
export function staysAllowed(
  spec: Spec,
  from: readonly Situation[],
  restOf: (call: TimedCall) => Call | undefined,
  until: number,
): boolean {
  const statesAfter = (states: readonly unknown[], rest: Call | undefined): readonly unknown[] => {
    if (rest === undefined) return states;
    const next = states.flatMap((state) => spec.step(state, rest));
    // A call of unknown outcome may never have taken effect.
    const all = rest.known ? next : [...next, ...states];
    return [...new Map(all.map((state) => [keyOf(spec, state), state])).values()];
  };
  const both: Spec<Both> = {
    name: spec.name,
    operations: spec.operations,
    initial: { whole: spec.initial, left: [spec.initial] },
    key: ({ whole, left }) => JSON.stringify([keyOf(spec, whole), ...left.map((state) => keyOf(spec, state)).sort()]),
    step({ whole, left }, call) {
      const after = statesAfter(left, restOf(call as TimedCall));
      return spec.step(whole, call).map((next) => ({ whole: next, left: after }));
    },
  };
  const beginnings = from.map(({ state, left }) => ({ state: { whole: state, left: [state] }, left }));
  return situationsOnTheWay(both as Spec, beginnings, until).every(({ state }) => (state as Both).left.length > 0);
}
