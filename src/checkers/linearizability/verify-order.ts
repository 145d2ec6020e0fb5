// Replays every linearization before it becomes a verdict, whichever checker found it. The replay is an independent
// check: it uses none of the checkers' shortcuts, such as state merging, memoization, theorems about unique values, or
// spec hints.
import type { CallTable } from './call-table.ts';
import { callOfRow } from './partition.ts';
import type { Call, Spec } from './spec.ts';
import { isBuiltInSpec } from './specs/catalogue.ts';
import { HintError, isSameState, keyed } from './states.ts';

/** An order that a checker proposes. */
export interface ProposedOrder {
  /** The rows of the calls that took effect. */
  readonly rows: ArrayLike<number>;
  /** Selects the states to continue with, where `step` returns several for a row. Default: the first. */
  readonly choose?: (row: number, states: readonly unknown[]) => readonly unknown[];
  /** Replaces `step`; see `Spec.replay`. */
  readonly replay?: Spec['replay'];
}

/**
 * Checks that an order contains every completed call exactly once, respects real time, and is allowed by the spec.
 *
 * @param values the history's values, indexed by the numbers in `calls`
 * @throws HintError if the order is invalid. For a built-in spec that means a checker bug, so a plain Error is thrown.
 */
export function verifyOrder(
  spec: Spec,
  initial: unknown,
  calls: CallTable,
  values: readonly unknown[],
  { rows, choose = (_, states) => states.slice(0, 1), replay }: ProposedOrder,
): void {
  const callAt = (row: number): Call => callOfRow(calls, row, spec, values);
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
    return isBuiltInSpec(spec) ? new Error(`spec ${spec.name}: ${finding}`) : HintError.contradiction(spec, finding);
  };

  const isPlaced = new Uint8Array(calls.length);
  let lastInvocation = -1;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    if (isPlaced[row] !== 0) throw invalid('contains the same call twice');
    if (calls.endOf(row) < lastInvocation) throw invalid('contradicts real time');
    if (!isPossible(callAt(row), row)) throw invalid(`contains a call to ${callAt(row).f} that step rejects`);
    isPlaced[row] = 1;
    lastInvocation = Math.max(lastInvocation, calls.startOf(row));
  }
  for (let row = 0; row < calls.length; row++)
    if (calls.hasReturned(row) && isPlaced[row] === 0) throw invalid('omits a completed call');
}

/**
 * Given the states that `step` returned for a row, picks the state that the search chose. If none matches, because the
 * search substituted an equivalent state, returns them all.
 */
export function chosenStates(
  spec: Spec,
  choices: ReadonlyMap<number, unknown>,
  row: number,
  states: readonly unknown[],
): readonly unknown[] {
  // The search records a choice for every call except read-only calls.
  if (!choices.has(row)) return states.slice(0, 1);
  const chosen = keyed(spec, choices.get(row));
  const index = states.findIndex((state) => isSameState(keyed(spec, state), chosen));
  return index < 0 ? states : [states[index]];
}
