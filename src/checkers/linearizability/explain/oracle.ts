import type { StepBudget } from '../../core/graph/path.ts';
import { CallTable, NEVER } from '../call-table.ts';
import type { FastBudget, FastOutcome } from '../fast/fast-checker.ts';
import { Decision } from '../search/decision.ts';
import { problemOf, type Subhistory } from './subhistory.ts';

/** The cost of copying a call into a subhistory and a problem, in steps of the search. */
export const STEPS_A_CALL = 4;
/** The cost of allocating the tables of a search. */
const STEPS_A_SEARCH = 100;

/**
 * Tells the minimiser whether a smaller subhistory is still non-linearizable. Answers false once the budget runs out,
 * so that the minimiser keeps its last proven counterexample.
 */
export class Oracle implements StepBudget {
  /** The budget for all of the minimization. */
  stepsLeft: number;
  /** The memory for each search. */
  readonly bytes: number;

  constructor(steps: number, bytes: number) {
    this.stepsLeft = steps;
    this.bytes = bytes;
  }

  /** @param steps budget for this subhistory alone */
  isNotLinearizable(subhistory: Subhistory, steps: number): boolean {
    if (this.stepsLeft <= 0) return false;
    this.stepsLeft -= STEPS_A_CALL * subhistory.calls.length;
    const offered = Math.min(steps, this.stepsLeft);
    const budget = { stepsLeft: offered, bytes: this.bytes };
    const fast = decidePolynomially(subhistory, budget);
    this.stepsLeft -= offered - budget.stepsLeft;
    if (fast === 'violation') return true;
    if (fast === 'linearizable' && !hasPendingResult(subhistory)) return false;
    const decision = new Decision(problemOf(subhistory));
    const state = decision.decide(Math.min(steps, this.stepsLeft), this.bytes);
    this.stepsLeft -= decision.steps + STEPS_A_SEARCH;
    return state === 'violation';
  }
}

/**
 * Converts a subhistory to a table for the polynomial checkers. Returns undefined if it starts mid-history or has
 * skippable calls, which those checkers don't support. Note that they ignore the results of calls that haven't
 * returned, so they may accept a non-linearizable subhistory.
 */
function tableOf({ model, begin, calls }: Subhistory): CallTable | undefined {
  if (begin >= 0 || calls.some(({ skippable }) => skippable)) return undefined;
  const columns = calls.map(({ klass }) => model.columnsOf(klass));
  return new CallTable({
    f: Uint8Array.from(columns, ([f]) => f),
    argument: Int32Array.from(columns, ([, argument]) => argument),
    result: Int32Array.from(columns, ([, , result]) => result),
    call: Int32Array.from(calls, ({ call }) => call),
    ret: Int32Array.from(calls, ({ ret }) => ret),
  });
}

function decidePolynomially(subhistory: Subhistory, budget: FastBudget): FastOutcome['kind'] | undefined {
  const { model } = subhistory;
  const table = model.spec.fast && tableOf(subhistory);
  return table && model.spec.fast?.(table, model.values, model.stateOf(model.initial), budget).kind;
}

/** Whether a call has a result that the polynomial checkers ignore, because it hasn't returned. */
function hasPendingResult({ model, calls }: Subhistory): boolean {
  return calls.some(({ klass, ret }) => {
    const { f, known } = model.callOfClass(klass);
    return ret === NEVER && known && model.spec.returnsNothing?.includes(f) !== true;
  });
}
