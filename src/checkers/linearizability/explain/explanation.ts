import type { Columns } from '../../../history/columns.ts';
import { cite, type Sentence, sentence } from '../../../history/text/sentence.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { add } from '../../core/operations/integer.ts';
import type { BrokenBound } from '../bounds.ts';
import { type CallTable, NEVER, NONE } from '../call-table.ts';
import { IMPOSSIBLE, type MemoizedModel } from '../search/memoized-model.ts';
import type { Root } from '../search/problem.ts';
import { citeAt, citeState, citeStates, describeCall } from './cite-call.ts';
import { possibleAfterReturns, type Subhistory, type SubhistoryCall, valueNumbersIn } from './subhistory.ts';

const MAX_CONFIGURATIONS = 20_000;
/** Bounds on the steps for listing configurations. The minimum applies even if the shared budget is spent. */
const MIN_STEPS = 1_000;
const MAX_STEPS = 2_000_000;
const MAX_NAMED = 5;

/** Why a counterexample is not linearizable. */
interface Explanation {
  /** The call that can't be explained. */
  readonly failing: SubhistoryCall;
  /** The earlier call whose return made the failing one impossible; undefined if no single call did. */
  readonly refutedBy: SubhistoryCall | undefined;
  readonly summary: Sentence;
  readonly steps: readonly Sentence[];
}

/** Cites the call in a row of the table. */
export type CiteRow = (row: number) => Sentence;

/** Cites calls with their full recorded results, since a counterexample may keep only part of a result. */
export function rowCiter(columns: Columns, table: CallTable, model: MemoizedModel): CiteRow {
  return (row) =>
    citeAt(columns, table.startOf(row), describeCall(model.spec, model.callOfClass(model.classAt(table, row))));
}

/**
 * Explains a minimal counterexample: the possible states when the first impossible call returned, and why no other call
 * helps.
 *
 * @param table all calls on the object
 * @param budget the steps that this takes are subtracted
 */
export function explainCore(
  subhistory: Subhistory,
  columns: Columns,
  table: CallTable,
  budget: StepBudget,
): Explanation {
  const { model, calls } = subhistory;
  const citeRow = rowCiter(columns, table, model);
  const allowed = Math.max(MIN_STEPS, Math.min(MAX_STEPS, budget.stepsLeft));
  const own = { stepsLeft: allowed };
  const possible = possibleAfterReturns(subhistory, MAX_CONFIGURATIONS, own);
  budget.stepsLeft -= allowed - own.stepsLeft;
  if (possible === undefined) return explainBriefly(subhistory, citeRow);
  const { returns, configurations } = possible;
  const rank = configurations.length - 1;
  const rootsAfter = (count: number): readonly Root[] => configurations[count]!;
  const passed = returns.slice(0, rank);
  const failing = returns[rank]!;
  const roots = rootsAfter(rank);
  const states = statesOf(roots);
  const name = ({ row }: SubhistoryCall): Sentence => citeRow(row);
  const shown = (ids: readonly number[]): Sentence =>
    citeStates(
      model.spec,
      ids.map((id) => model.stateOf(id)),
    );
  const windowStart = subhistory.begin < 0 ? undefined : citeRow(table.ret.indexOf(subhistory.begin));
  const steps = [
    subhistory.overwrite !== undefined && windowStart === undefined
      ? sentence`${citeRow(subhistory.overwrite.row)} overwrites the effect of all operations before it`
      : describeStart(subhistory, windowStart, shown(statesOf(subhistory.roots))),
  ];
  // Calls are listed as they return. The state need not be the result of a call that took effect before another one.
  const afterReturn = (i: number, comma: Sentence): Sentence => {
    const call = passed[i]!;
    const early = rootsAfter(i).filter(({ done }) => done.includes(calls.indexOf(call)));
    if (early.length === 0) return sentence`after ${name(call)}${comma}`;
    const perhaps = early.length === rootsAfter(i).length ? sentence`` : sentence`perhaps `;
    return sentence`when ${name(call)} returns, ${perhaps}having taken effect earlier,`;
  };
  for (const i of passed.keys())
    steps.push(sentence`${afterReturn(i, sentence`,`)} the state is ${shown(statesOf(rootsAfter(i + 1)))}`);
  steps.push(
    sentence`${name(failing)} is impossible in ${states.length === 1 ? sentence`that state` : sentence`each of these states`}`,
  );
  const allowsFailing = (after: number): boolean =>
    rootsAfter(after).some(({ state }) => model.step(state, failing.klass) !== IMPOSSIBLE);
  const refuting = passed.findLast((call, i) => call.ret < failing.call && allowsFailing(i) && !allowsFailing(i + 1));
  const refutedBy = refuting ?? soleOverwrite(subhistory, failing);
  calls.forEach((call, position) => {
    if (call === failing || call.ret < failing.ret || call.call > failing.ret) return;
    if (model.readOnly[call.klass] === true) return;
    const left = statesOf(roots.filter(({ done }) => !done.includes(position)));
    const after = new Set(left.flatMap((state) => model.nextOf(model.step(state, call.klass))));
    const pending = describeOpen(name(call), table.endOf(call.row), failing);
    if (left.length === 0) steps.push(sentence`${pending}, but must already have taken effect`);
    else if (after.size === 0) steps.push(sentence`${pending}, but is impossible here too`);
    else steps.push(sentence`${pending}, and leads to ${shown([...after])}, which does not explain the result either`);
  });
  steps.push(...describeSpent(subhistory, citeRow, table, failing, states));
  const atStart = windowStart === undefined ? describeInitially(subhistory) : sentence`after ${windowStart}`;
  const when = rank === 0 ? atStart : afterReturn(rank - 1, sentence``);
  const kept = keptValues(subhistory);
  const { result } = model.callOfClass(failing.klass);
  const part = Array.isArray(result) ? sentence`it returned ${citeState(result)}, but ` : sentence``;
  const scope =
    kept !== undefined && isCollection(subhistory) ? sentence`considering only ${kept}, ${part}` : sentence``;
  const summary = sentence`${name(failing)} is impossible: ${scope}${when} the state can only be ${shown(states)}, and no pending operation explains the result`;
  return { failing, refutedBy, summary, steps };
}

/** Says which bound a call broke, and what the bound follows from. */
export function describeBound(bound: BrokenBound, citeRow: CiteRow): Sentence {
  const { name, side, limit, failing, anchor, from } = bound;
  const when = anchor === NONE ? sentence`initially` : sentence`after ${citeRow(anchor)}`;
  const change = add(limit, -from);
  const amount = cite.value(change < 0 ? -change : change);
  const [towards, away] = side === 'at least' ? ['fallen', 'risen'] : ['risen', 'fallen'];
  const isAway = side === 'at least' ? change > 0 : change < 0;
  let since = sentence`can have ${towards} by at most ${amount}`;
  if (change === 0) since = sentence`can't have ${towards}`;
  else if (isAway) since = sentence`must have ${away} by at least ${amount}`;
  return sentence`${citeRow(failing)} is impossible: the ${name} must be ${side} ${cite.value(limit)}, because it was ${cite.value(from)} ${when} and ${since} since then`;
}

/**
 * Says why a call may take effect just before the failing one returns.
 *
 * @param ret its recorded return. The counterexample may have dropped it.
 */
function describeOpen(call: Sentence, ret: number, failing: SubhistoryCall): Sentence {
  if (ret === NEVER) return sentence`${call} may take effect at any time`;
  return ret > failing.ret ? sentence`${call} is still pending` : sentence`${call} overlaps the overwrite`;
}

/** The overwriting call at the start of a counterexample, if it alone makes the failing call impossible. */
function soleOverwrite({ overwrite, begin, calls }: Subhistory, failing: SubhistoryCall): SubhistoryCall | undefined {
  if (overwrite === undefined || begin > overwrite.ret) return undefined;
  const isAlone = calls.every(({ row, ret }) => ret === NEVER || row === failing.row || row === overwrite.row);
  return isAlone ? overwrite : undefined;
}

function statesOf(roots: readonly Root[]): readonly number[] {
  return [...new Set(roots.map(({ state }) => state))];
}

function isCollection({ model }: Subhistory): boolean {
  return Array.isArray(model.spec.initial);
}

/**
 * If minimisation removed values from the states, lists the values that remain. Returns undefined if the states are
 * complete.
 */
function keptValues(subhistory: Subhistory): Sentence | undefined {
  const { model, valuesBefore, lacksValues } = subhistory;
  const ids = valuesBefore ?? (lacksValues && isCollection(subhistory) ? valueNumbersIn(subhistory) : []);
  return ids.length === 0 ? undefined : cite.list(ids.map((id) => citeState(model.values.valueOf(id))));
}

function describeInitially({ model }: Subhistory): Sentence {
  return sentence`${model.spec.initialStates?.when ?? 'initially'}`;
}

function describeStart(subhistory: Subhistory, windowStart: Sentence | undefined, states: Sentence): Sentence {
  const kept = keptValues(subhistory);
  const state = kept === undefined ? sentence`the state` : sentence`the state, considering only ${kept},`;
  if (windowStart === undefined) return sentence`${describeInitially(subhistory)} ${state} is ${states}`;
  return sentence`after ${windowStart} and all earlier operations, ${state} can only be ${states}`;
}

/**
 * Describes the pending updates that must have taken effect before the counterexample's window began. Updates that
 * could otherwise have explained the failing call are listed first.
 */
function describeSpent(
  { model, roots }: Subhistory,
  citeRow: CiteRow,
  table: CallTable,
  failing: SubhistoryCall,
  states: readonly number[],
): readonly Sentence[] {
  const classAt = (row: number): number => model.classAt(table, row);
  const [first] = roots;
  // Unlike the configurations of `possibleAfterReturns`, a subhistory's own roots list rows of the table.
  const spent = (first?.done ?? []).filter(
    (row) =>
      model.readOnly[classAt(row)] !== true &&
      table.endOf(row) > failing.ret &&
      roots.every(({ done }) => done.includes(row)),
  );
  const after = (state: number, klass: number): readonly number[] => model.nextOf(model.step(state, klass));
  const helps = (row: number): boolean =>
    states.some((state) => after(state, classAt(row)).some((next) => after(next, failing.klass).length > 0));
  const named = [...spent.filter(helps), ...spent.filter((row) => !helps(row))]
    .slice(0, MAX_NAMED)
    .map((row) => sentence`${citeRow(row)} is still pending, but must already have taken effect`);
  return spent.length <= MAX_NAMED
    ? named
    : [...named, sentence`the same is true of ${cite.count(spent.length - MAX_NAMED, 'other operation')}`];
}

/**
 * A fallback explanation for when there are too many possible states to list. It only identifies the impossible call.
 */
function explainBriefly(subhistory: Subhistory, citeRow: CiteRow): Explanation {
  const { calls, overwrite } = subhistory;
  const failing = calls.reduce((last, call) =>
    call.ret !== NEVER && (last.ret === NEVER || call.ret > last.ret) ? call : last,
  );
  const since = overwrite ? sentence`, which are all that matter since ${citeRow(overwrite.row)}` : sentence``;
  const summary = sentence`${citeRow(failing.row)} is impossible in every order of these ${cite.count(calls.length, 'operation')}${since}`;
  return { failing, refutedBy: soleOverwrite(subhistory, failing), summary, steps: [] };
}
