// Every linearization is verified here before it becomes a verdict, whichever checker found it. The checkers rely on
// merged states, memoized steps, theorems about unique values, and the hints of the spec. This replay relies on none of them.
import { type CallTable, NEVER, UNKNOWN } from './call-table.ts';
import type { Call, Spec } from './spec.ts';
import { isBuiltIn } from './specs/catalog.ts';
import { HintError, isSameState, keyed } from './states.ts';

/** An order that a checker proposes. */
export interface Linearization {
  /** The rows of the calls that took effect. */
  readonly rows: ArrayLike<number>;
  /** Selects the states to continue with, where `step` returns several for a row. Default: the first. */
  readonly choose?: (row: number, states: readonly unknown[]) => readonly unknown[];
  /** Replaces `step`; see `Spec.replay`. */
  readonly replay?: Spec['replay'];
}

/**
 * Checks that an order has every completed call once, respects real time, and is possible according to the spec.
 *
 * @param values the values of the history, by their numbers in `calls`
 * @throws HintError if it is not a linearization; Error for a built-in spec, where that is a bug in a checker
 */
export function verifyOrder(
  spec: Spec,
  initial: unknown,
  calls: CallTable,
  values: readonly unknown[],
  { rows, choose = (_, states) => states.slice(0, 1), replay }: Linearization,
): void {
  const callAt = (row: number): Call => {
    const known = calls.result[row] !== UNKNOWN;
    const result = known ? values[calls.result[row]!] : undefined;
    return { f: spec.operations[calls.f[row]!]!, argument: values[calls.argument[row]!], result, known };
  };
  function* order(): Generator<Call> {
    for (let i = 0; i < rows.length; i++) yield callAt(rows[i]!);
  }
  let states: readonly unknown[] = [initial];
  const step = (call: Call, row: number): boolean => {
    states = states.length === 1 ? spec.step(states[0], call) : states.flatMap((state) => spec.step(state, call));
    if (states.length > 1) states = choose(row, states);
    return states.length > 0;
  };
  const isPossible = replay?.(order()) ?? step;
  const invalid = (problem: string): Error => {
    const finding = `the order that the checker found ${problem}`;
    return isBuiltIn(spec) ? new Error(`spec ${spec.name}: ${finding}`) : HintError.contradiction(spec, finding);
  };

  const isPlaced = new Uint8Array(calls.length);
  let lastInvocation = -1;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    if (isPlaced[row] !== 0) throw invalid('contains the same call twice');
    if (calls.ret[row]! < lastInvocation) throw invalid('contradicts real time');
    if (!isPossible(callAt(row), row)) throw invalid(`contains a call to ${callAt(row).f} that step rejects`);
    isPlaced[row] = 1;
    lastInvocation = Math.max(lastInvocation, calls.call[row]!);
  }
  for (let row = 0; row < calls.length; row++)
    if (calls.ret[row] !== NEVER && isPlaced[row] === 0) throw invalid('omits a completed call');
}

/**
 * The state that a search chose after a row, from among the states that `step` returned. Returns all of them if the
 * search replaced its choice by a state that no read can tell apart.
 */
export function chosenStates(
  spec: Spec,
  choices: ReadonlyMap<number, unknown>,
  row: number,
  states: readonly unknown[],
): readonly unknown[] {
  // Only calls that change nothing have no choice.
  if (!choices.has(row)) return states.slice(0, 1);
  const chosen = keyed(spec, choices.get(row));
  const index = states.findIndex((state) => isSameState(keyed(spec, state), chosen));
  return index < 0 ? states : [states[index]];
}
