// A search relies on merged states, on memoized steps and on the declarations of its spec. This check of its result relies
// on none of them.
import { type CallTable, NEVER, UNKNOWN } from './call-table.ts';
import type { Spec } from './spec.ts';
import { isSameState, keyed, SpecError } from './states.ts';

/** The result of a search. */
export interface Linearization {
  /** The rows of the calls that took effect. */
  readonly rows: readonly number[];
  /** The state that the search chose after a row. It only selects among several that `step` returns. */
  readonly choices: ReadonlyMap<number, unknown>;
}

/**
 * Checks that an order has every completed call once, respects real time, and is possible according to `step`.
 *
 * @param values the values of the history, by their numbers in `calls`
 * @throws SpecError if `step` rejects it; Error for the other cases, which are bugs of the search
 */
export function verifyOrder(
  spec: Spec,
  initial: unknown,
  calls: CallTable,
  values: readonly unknown[],
  { rows, choices }: Linearization,
): void {
  const isPlaced = new Uint8Array(calls.length);
  let lastInvocation = -1;
  let states: readonly unknown[] = [initial];
  for (const row of rows) {
    if (isPlaced[row] === 1) throw new Error('a linearization has one call twice');
    if (calls.ret[row]! < lastInvocation) throw new Error('a linearization contradicts real time');
    isPlaced[row] = 1;
    lastInvocation = Math.max(lastInvocation, calls.call[row]!);
    const f = spec.operations[calls.f[row]!]!;
    const known = calls.result[row] !== UNKNOWN;
    const call = {
      f,
      argument: values[calls.argument[row]!],
      result: known ? values[calls.result[row]!] : undefined,
      known,
    };
    states = states.length === 1 ? spec.step(states[0], call) : states.flatMap((state) => spec.step(state, call));
    if (states.length === 0)
      throw new SpecError(
        spec,
        `step rejects a call of ${f} in an order that the search has accepted. Check that step depends only on its ` +
          'arguments, that `key` separates all different states, and that declarations such as `overwriting` are true.',
      );
    // Only calls that change nothing have no choice.
    if (states.length > 1) states = choices.has(row) ? select(spec, states, choices.get(row)) : states.slice(0, 1);
  }
  if (calls.ret.some((position, row) => position !== NEVER && isPlaced[row] === 0))
    throw new Error('a linearization lacks a completed call');
}

/** The chosen state; all of them if the search has replaced it by one that no read can tell apart. */
function select(spec: Spec, states: readonly unknown[], choice: unknown): readonly unknown[] {
  const chosen = keyed(spec, choice);
  const index = states.findIndex((state) => isSameState(keyed(spec, state), chosen));
  return index < 0 ? states : [states[index]];
}
