import {
  checkOperationsVerbose,
  type CheckResult,
  LinearizationInfo,
  type Model,
  type Operation,
  toModel,
  visualize,
} from '../../../vendor/porcupine-ts/src/index.ts';
import { type Columns, columnsOf } from '../../history/columns.ts';
import type { History } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { checkOptions } from '../../support/options.ts';
import { withAssumptions } from '../core/assumptions.ts';
import type { StepBudget } from '../core/graph/path.ts';
import { noteSearchSteps } from '../core/long-search.ts';
import { neverSucceeded } from '../core/operations/outcomes-by-kind.ts';
import type { Anomaly, Exercised, Verdict } from '../core/verdict.ts';
import { budgetsOf } from './budgets.ts';
import type { CallTable } from './call-table.ts';
import type { ObjectOrder } from './certificate.ts';
import {
  checkColumns,
  evidenceIn,
  exerciseOf,
  initialOf,
  LINEARIZABILITY_OPTIONS,
  type LinearizabilityOptions,
  whyVacuous,
} from './check-linearizability.ts';
import { processAt, recordedIndexAt } from './events.ts';
import { citeAt, describeCall, describeState, onKey } from './explain/cite-call.ts';
import { callOfRow, type Partition, partitionCalls, withoutDrains, withDefaults } from './partition.ts';
import {
  observeRejections,
  type RejectionOptions,
  rejectionsOf,
  warnOfUnmatched,
  withRejectedCalls,
} from './rejections.ts';
import type { Call, Spec } from './spec.ts';
import { trustsHints, withoutHints } from './spec-hints/without-hints.ts';
import { specOf } from './specs/catalogue.ts';
import { extendFor } from './specs/extra-operations.ts';
import { Fingerprint } from './state-equality.ts';
import { isSameState, keyed, type KeyedState, StateNumbers, statesAfter } from './states.ts';
import { chosenStates, verifyOrder } from './verify-order.ts';

// The step cost of each state that the spec returns, chosen so that the default budget bounds time and memory.
const STEPS_A_STATE = 5;
const CHARACTERS_A_STEP = 16;
/** Porcupine compares all pairs in a set of states. */
const STEPS_A_COMPARISON = 1 / 8;

/** The remaining steps, and whether the model rejected a call because they ran out. */
interface Budget extends StepBudget {
  isExhausted: boolean;
}

/** Options that also apply to Porcupine. */
export type PorcupineOptions = Pick<LinearizabilityOptions, 'spec' | 'initial' | 'fs' | 'stepBudget' | 'trustHints'> &
  RejectionOptions & {
    /** Operations have the value `[key, value]`, and each key is a separate object. */
    readonly independent?: boolean;
  };

/** A verdict with Porcupine's visualization. */
export interface SecondOpinion {
  readonly verdict: Verdict;
  /** Renders an HTML page with the history and its linearization, or its partial ones. */
  page(): string;
}

/**
 * Checks linearizability with Porcupine's algorithm, which shares nothing but the spec with our own checkers. It can
 * take time exponential in the number of operations per object. If the budget runs out, the verdict is `unknown`.
 *
 * @param options.stepBudget the total for all objects. Visiting a call or return costs one step, and each state costs
 *   several, depending on its size. The default is the same as for `checkLinearizability`.
 * @throws HistoryError if an operation or value doesn't match the spec
 */
export function checkWithPorcupine(history: History, options: PorcupineOptions): SecondOpinion {
  checkOptions('checkWithPorcupine()', options, LINEARIZABILITY_OPTIONS);
  const named = typeof options.spec === 'string' ? specOf(options.spec) : options.spec;
  const all = columnsOf(history, { independent: options.independent ?? false });
  const { columns: recorded, spec, fs, asSwaps } = extendFor(all, named, options);
  const columns = withDefaults(withoutDrains(recorded, spec)?.columns ?? recorded, spec);
  const initial = initialOf(spec, options.initial);
  const { partitions, ok, fail, info } = partitionCalls(columns, spec, fs);
  const rejections = rejectionsOf(spec, initial, options);
  const observed = observeRejections(columns, spec, rejections, fs);
  const extended = withRejectedCalls(trustsHints(options) ? spec : withoutHints(spec, initial), rejections);
  const searched =
    observed.count === 0 ? partitions : partitionCalls(observed.columns, extended, observed.only).partitions;
  const { stepBudget } = budgetsOf(columns, options);
  const budget = { stepsLeft: stepBudget, isExhausted: false };
  const model = modelOf(extended, initial, budget);
  const objects = searched.map((partition): CheckedObject => {
    const operations = operationsOf(observed.columns, partition, extended);
    const key = partition.key < 0 ? undefined : columns.keys[partition.key];
    if (budget.stepsLeft <= 0) return { key, calls: partition.calls, operations, result: 'Unknown', longestFirst: [] };
    const report = checkOperationsVerbose(model, operations, { stepBudget: budget.stepsLeft });
    budget.stepsLeft = Math.floor(budget.stepsLeft - report.steps);
    const result = budget.isExhausted ? 'Unknown' : report.result;
    return { key, calls: partition.calls, operations, result, longestFirst: report.info.partialLinearizations[0]! };
  });
  const exercised = {
    operations: ok + fail + info,
    ok,
    fail,
    info,
    keys: partitions.length,
    ...exerciseOf(columns, spec, fs),
    searchSteps: stepBudget - budget.stepsLeft,
    ...(observed.count > 0 && { rejections: observed.count }),
  };
  const orders = new LinearizationInfo(
    objects.map(({ operations }) => operations),
    objects.map(({ longestFirst }) => longestFirst),
  );
  const evidence = evidenceIn(columns, partitions, spec, initial, fs);
  // What the history has tested, and whether it has another reading, is no matter of opinion.
  const needsOwn = asSwaps !== undefined || neverSucceeded(evidence.kinds).length > 0;
  const { kinds, doubt } = needsOwn ? checkColumns(all, options) : { ...evidence, doubt: undefined };
  const vacuous = whyVacuous(spec, exercised, options, { ...evidence, kinds });
  const opinion = opinionOn(observed.columns, objects, exercised, extended, initial, vacuous);
  const verdict = opinion.verdict === 'holds' && doubt !== undefined ? withAssumptions(opinion, [doubt]) : opinion;
  const warned = verdict.verdict === 'holds' && warnOfUnmatched(options, observed.errors, observed.otherErrors);
  return {
    verdict: { ...verdict, ...warned },
    page: () => visualize(modelOf(extended, initial, { stepsLeft: Infinity, isExhausted: false }), orders),
  };
}

/** Porcupine's result for one object. */
interface CheckedObject {
  /** `undefined` in a history of one object. */
  readonly key: unknown;
  readonly calls: CallTable;
  readonly operations: readonly PorcupineOperation[];
  readonly result: CheckResult;
  /**
   * Partial linearizations, as positions in `operations`. If the result is `Ok`, the first one contains all of them.
   */
  readonly longestFirst: readonly (readonly number[])[];
}

/**
 * Combines the results for all objects.
 *
 * @param vacuous the reason why the history is vacuous, if it is
 */
function opinionOn(
  columns: Columns,
  objects: readonly CheckedObject[],
  exercised: Exercised,
  spec: Spec,
  initial: unknown,
  vacuous: string | undefined,
): Verdict {
  const [first, ...others] = objects
    .filter(({ result }) => result === 'Illegal')
    .map((object) => anomalyOf(columns, spec, object));
  if (first !== undefined) return { verdict: 'violated', exercised, anomalies: [first, ...others] };
  const undecided = objects.filter(({ result }) => result === 'Unknown').length;
  if (undecided > 0)
    return {
      verdict: 'unknown',
      exercised,
      reason: `Porcupine's step budget was exhausted on ${undecided} of ${objects.length} objects. Raise --steps (\`stepBudget\`), or use the built-in checker`,
    };
  if (vacuous !== undefined) return { verdict: 'vacuous', exercised, reason: vacuous };
  const orders = objects.map((object) => orderOf(object, spec, initial, columns.values));
  return { verdict: 'holds', exercised, certificate: { kind: 'linearization', orders } };
}

/**
 * Describes a violation. It cites the earliest return among the operations missing from the longest partial
 * linearization.
 */
function anomalyOf(columns: Columns, spec: Spec, { key, operations, longestFirst }: CheckedObject): Anomaly {
  const placed = new Set(longestFirst[0]);
  const left = operations.filter((_, position) => !placed.has(position));
  const failing = left.reduce((soonest, other) => (other.return < soonest.return ? other : soonest));
  const operation = citeAt(columns, Number(failing.call), describeCall(spec, failing.input));
  const summary = sentence`${operation} is impossible: the longest valid order has ${placed.size} of ${cite.count(operations.length, 'operation')}, and cannot include it`;
  return { kind: 'non-linearizable', ...onKey(key, summary) };
}

/** The verified linearization of an object. */
function orderOf(
  { key, calls, operations, longestFirst }: CheckedObject,
  spec: Spec,
  initial: unknown,
  values: readonly unknown[],
): ObjectOrder {
  const found = longestFirst[0]!;
  const effective = effectiveOrder(
    spec,
    initial,
    found.map((row) => operations[row]!.input),
  );
  const choices = new Map(effective.map(({ position, state }) => [found[position]!, state]));
  const rows = [...choices.keys()];
  verifyOrder(spec, initial, calls, values, {
    rows,
    choose: (row, states) => chosenStates(spec, choices, row, states),
  });
  const indices = rows.map((row) => operations[row]!.metadata!);
  return key === undefined ? { operations: indices } : { key, operations: indices };
}

/** A state, with the position of the call that led to it and the path before that call. */
interface Path extends KeyedState {
  readonly position: number;
  readonly before: Path | undefined;
}

/**
 * Reduces a linearization to the calls that must have taken effect, and returns the state after each. A call with an
 * unknown outcome is kept only if later calls depend on it.
 *
 * @param order a sequence that is legal if calls with unknown outcomes may be skipped
 */
export function effectiveOrder(
  spec: Spec,
  initial: unknown,
  order: readonly Call[],
): readonly Pick<Path, 'position' | 'state'>[] {
  let paths: readonly Path[] = [{ ...keyed(spec, initial), position: -1, before: undefined }];
  for (const [position, call] of order.entries()) {
    const numbers = new StateNumbers();
    paths = paths
      .flatMap((before) => [
        ...(call.known ? [] : [before]),
        ...statesAfter(spec, before, call).map((state) => ({ ...state, position, before })),
      ])
      .filter((path) => numbers.states[numbers.idOf(path)] === path);
  }
  const steps: Path[] = [];
  for (let path = paths[0]; path?.before !== undefined; path = path.before) steps.push(path);
  return steps.reverse();
}

/** A spec as Porcupine's model, whose states are sets of the spec's states. */
type PorcupineModel = Model<readonly KeyedState[], Call, undefined, number>;

/** A call as Porcupine's operation. The input includes the result, and the metadata is the index of the invocation. */
type PorcupineOperation = Operation<Call, undefined, number>;

/**
 * Converts a spec into a Porcupine model in which calls with unknown outcomes are optional.
 *
 * A single Porcupine step can apply the spec to any number of states, so the model tracks the budget itself. Once the
 * budget is spent, the model rejects every call, which ends the search.
 */
function modelOf(spec: Spec, initial: unknown, budget: Budget): PorcupineModel {
  return toModel<KeyedState, Call, undefined, number>({
    init: () => [keyed(spec, initial)],
    step(before, call) {
      budget.isExhausted ||= budget.stepsLeft <= 0;
      if (budget.isExhausted) return [];
      noteSearchSteps(1);
      const next = statesAfter(spec, before, call);
      budget.stepsLeft--;
      for (const { length } of next) budget.stepsLeft -= STEPS_A_STATE + Math.floor(length / CHARACTERS_A_STEP);
      return call.known ? next : [before, ...next];
    },
    equal(one, other) {
      budget.stepsLeft -= STEPS_A_COMPARISON;
      return isSameState(one, other);
    },
    hash: ({ hash }) => new Fingerprint(hash).hash,
    describeOperation: (call) => describeCall(spec, call),
    describeState: ({ state }) => describeState(spec, state),
    describeOperationMetadata: (index) => `operation ${index}`,
  });
}

/** The calls on one object. Calls that never returned end after all others. */
function operationsOf(columns: Columns, { calls }: Partition, spec: Spec): readonly PorcupineOperation[] {
  return Array.from({ length: calls.length }, (_, row) => {
    const position = calls.startOf(row);
    return {
      clientId: processAt(columns, position),
      input: callOfRow(calls, row, spec, columns.values),
      call: position,
      output: undefined,
      return: calls.hasReturned(row) ? calls.endOf(row) : columns.length,
      metadata: recordedIndexAt(columns, position),
    };
  });
}
