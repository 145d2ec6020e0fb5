import {
  checkOperationsVerbose,
  type CheckResult,
  hashText,
  LinearizationInfo,
  type Model,
  type Operation,
  toModel,
  visualize,
} from '../../../vendor/porcupine-ts/src/index.ts';
import { canonicalText } from '../../history/canonical.ts';
import { type Columns, columnsOf } from '../../history/columns.ts';
import type { History } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import type { StepBudget } from '../core/graph/path.ts';
import { noteSearchSteps } from '../core/long-search.ts';
import type { Anomaly, Exercised, Verdict } from '../core/verdict.ts';
import { budgetsOf } from './budgets.ts';
import { NEVER, UNKNOWN } from './call-table.ts';
import type { ObjectOrder } from './certificate.ts';
import { evidenceIn, exerciseOf, initialOf, type LinearizabilityOptions, whyVacuous } from './check-linearizability.ts';
import { citeAt, describeCall, onKey } from './explain/cite-call.ts';
import { type Partition, partitionCalls, withoutDrains, withDefaults } from './partition.ts';
import {
  observeRejections,
  type RejectionOptions,
  rejectionsOf,
  warnOfUnmatched,
  withRejectedCalls,
} from './rejections.ts';
import type { Call, Spec } from './spec.ts';
import { specOf } from './specs/catalog.ts';

// The steps for a state that the spec returns, such that the default budget bounds both time and memory.
const STEPS_A_STATE = 5;
const CHARACTERS_A_STEP = 16;
/** Porcupine compares all pairs in a set of states. */
const STEPS_A_COMPARISON = 1 / 8;

/** The steps that are left, and whether the model has rejected a call for lack of them. */
interface Budget extends StepBudget {
  isExhausted: boolean;
}

/** Options that also apply to Porcupine. */
export type PorcupineOptions = Pick<LinearizabilityOptions, 'spec' | 'initial' | 'fs' | 'stepBudget'> &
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
 * Checks linearizability by Porcupine's algorithm, which shares only the spec with the other checkers. It may take
 * exponential time in the number of operations on an object; when the steps run out, the verdict is `unknown`.
 *
 * @param options.stepBudget for all objects together: each call or return that the search visits is a step, and each
 * state of the spec several, depending on its size. The default is that of `checkLinearizability`.
 * @throws HistoryError for an operation that the spec does not know, or values that do not fit it
 */
export function checkWithPorcupine(history: History, options: PorcupineOptions): SecondOpinion {
  const spec = typeof options.spec === 'string' ? specOf(options.spec) : options.spec;
  const recorded = columnsOf(history, { independent: options.independent ?? false });
  const columns = withDefaults(withoutDrains(recorded, spec)?.columns ?? recorded, spec);
  const initial = initialOf(spec, options.initial);
  const { partitions, ok, fail, info } = partitionCalls(columns, spec, options.fs);
  const rejections = rejectionsOf(spec, initial, options);
  const observed = observeRejections(columns, spec, rejections, options.fs);
  const extended = withRejectedCalls(spec, rejections);
  const searched =
    observed.count === 0 ? partitions : partitionCalls(observed.columns, extended, observed.only).partitions;
  const { stepBudget } = budgetsOf(columns, options);
  const budget = { stepsLeft: stepBudget, isExhausted: false };
  const model = modelOf(extended, initial, budget);
  const objects = searched.map((partition): CheckedObject => {
    const operations = operationsOf(observed.columns, partition, extended);
    const key = partition.key < 0 ? undefined : columns.keys[partition.key];
    if (budget.stepsLeft <= 0) return { key, operations, result: 'Unknown', longestFirst: [] };
    const report = checkOperationsVerbose(model, operations, { stepBudget: budget.stepsLeft });
    budget.stepsLeft = Math.floor(budget.stepsLeft - report.steps);
    const result = budget.isExhausted ? 'Unknown' : report.result;
    return { key, operations, result, longestFirst: report.info.partialLinearizations[0]! };
  });
  const exercised = {
    operations: ok + fail + info,
    ok,
    fail,
    info,
    keys: partitions.length,
    ...exerciseOf(columns, spec, options.fs),
    searchSteps: stepBudget - budget.stepsLeft,
    ...(observed.count > 0 && { rejections: observed.count }),
  };
  const orders = new LinearizationInfo(
    objects.map(({ operations }) => operations),
    objects.map(({ longestFirst }) => longestFirst),
  );
  const vacuous = whyVacuous(spec, exercised, options, evidenceIn(columns, partitions, spec, initial));
  const verdict = opinionOn(columns, objects, exercised, extended, initial, vacuous);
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
      reason: `Porcupine's step budget was exhausted on ${undecided} of ${objects.length} objects. Raise --steps (\`stepBudget\`), or use the built-in engine`,
    };
  if (vacuous !== undefined) return { verdict: 'vacuous', exercised, reason: vacuous };
  const orders = objects.map((object) => orderOf(object, spec, initial));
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

function orderOf({ key, operations, longestFirst }: CheckedObject, spec: Spec, initial: unknown): ObjectOrder {
  const order = longestFirst[0]!.map((position) => operations[position]!);
  const effective = effectiveOrder(
    spec,
    initial,
    order.map(({ input }) => input),
  );
  const indices = effective.map((position) => order[position]!.metadata!);
  return key === undefined ? { operations: indices } : { key, operations: indices };
}

/** A path to a state: the previous state, and whether the call in between took effect. */
interface PathNode {
  readonly state: unknown;
  readonly before: PathNode | undefined;
  readonly tookEffect: boolean;
}

/**
 * Positions of the calls in a linearization that must take effect: all calls of known outcome, and those of unknown
 * outcome that later calls depend on.
 *
 * @param order a possible sequence of calls, if those of unknown outcome may be omitted
 */
export function effectiveOrder(spec: Spec, initial: unknown, order: readonly Call[]): readonly number[] {
  let paths: readonly PathNode[] = [{ state: initial, before: undefined, tookEffect: false }];
  for (const call of order) {
    const next = new Map<string, PathNode>();
    for (const before of paths) {
      const without = call.known ? [] : [{ state: before.state, before, tookEffect: false }];
      const after = spec.step(before.state, call).map((state) => ({ state, before, tookEffect: true }));
      for (const path of [...without, ...after]) {
        const key = canonicalText(path.state);
        if (!next.has(key)) next.set(key, path);
      }
    }
    paths = [...next.values()];
  }
  const positions: number[] = [];
  let path = paths[0];
  for (let position = order.length - 1; position >= 0; position--) {
    if (path?.tookEffect === true) positions.push(position);
    path = path?.before;
  }
  return positions.reverse();
}

/** A state of a spec with the key that identifies it. */
interface KeyedState {
  readonly state: unknown;
  readonly key: string;
}

/** A spec as Porcupine's model, whose states are sets of the spec's states. */
type PorcupineModel = Model<readonly KeyedState[], Call, undefined, number>;

/** A call as Porcupine's operation. The input includes the result, and the metadata is the index of the invocation. */
type PorcupineOperation = Operation<Call, undefined, number>;

/**
 * Converts a spec into a Porcupine model in which a call of unknown outcome may or may not take effect. One step of
 * Porcupine applies the spec to a set of states, which can be of any size. So the model charges the budget itself, and
 * rejects every call once that is spent, which ends the search.
 */
function modelOf(spec: Spec, initial: unknown, budget: Budget): PorcupineModel {
  const keyed = (state: unknown): KeyedState => ({ state, key: keyOf(spec, state) });
  return toModel<KeyedState, Call, undefined, number>({
    init: () => [keyed(initial)],
    step(before, call) {
      budget.isExhausted ||= budget.stepsLeft <= 0;
      if (budget.isExhausted) return [];
      noteSearchSteps(1);
      const next = spec.step(before.state, call).map(keyed);
      budget.stepsLeft--;
      for (const { key } of next) budget.stepsLeft -= STEPS_A_STATE + Math.floor(key.length / CHARACTERS_A_STEP);
      return call.known ? next : [before, ...next];
    },
    equal(one, other) {
      budget.stepsLeft -= STEPS_A_COMPARISON;
      return one.key === other.key;
    },
    hash: ({ key }) => hashText(key),
    describeOperation: (call) => describeCall(spec, call),
    describeState: ({ state }) => canonicalText(state),
    describeOperationMetadata: (index) => `operation ${index}`,
  });
}

/** The calls on one object. Calls that never returned end after all others. */
function operationsOf(columns: Columns, { calls }: Partition, spec: Spec): readonly PorcupineOperation[] {
  return Array.from({ length: calls.length }, (_, row) => {
    const position = calls.call[row]!;
    const known = calls.result[row] !== UNKNOWN;
    const call: Call = {
      f: spec.operations[calls.f[row]!]!,
      argument: columns.values[calls.argument[row]!],
      result: known ? columns.values[calls.result[row]!] : undefined,
      known,
    };
    return {
      clientId: columns.process[position]!,
      input: call,
      call: position,
      output: undefined,
      return: calls.ret[row] === NEVER ? columns.length : calls.ret[row]!,
      metadata: columns.index[position]!,
    };
  });
}

function keyOf(spec: Spec, state: unknown): string {
  return spec.key === undefined ? canonicalText(state) : String(spec.key(state));
}
