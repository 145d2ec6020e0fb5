import { showKey } from '../describe.ts';
import { noteSearchSteps } from '../long-search.ts';
import {
  checkOperationsVerbose,
  type CheckResult,
  hashText,
  LinearizationInfo,
  type Model,
  type Operation,
  toModel,
  visualize,
} from 'porcupine-ts';
import { canonicalText } from '../../history/canonical.ts';
import { NEVER, UNKNOWN } from './call-table.ts';
import type { ObjectOrder } from './certificate.ts';
import { canBreak, exerciseOf, initialOf, type LinearizabilityOptions, whyVacuous } from './check-linearizability.ts';
import { type Partition, partitionCalls, withoutDrains, withOwners } from './partition.ts';
import { describeCall } from './explain/explanation.ts';
import type { Call, Spec } from './spec.ts';
import { specOf } from './specs/catalog.ts';
import type { Anomaly, Exercised, Verdict } from '../verdict.ts';
import { type Columns, columnsOf } from '../../history/columns.ts';
import type { History } from '../../history/history.ts';

const DEFAULT_STEPS = 100_000_000;

/** Options that also apply to Porcupine. */
export type PorcupineOptions = Pick<LinearizabilityOptions, 'spec' | 'initial' | 'fs' | 'stepBudget'> & {
  /** Operations have the value `[key, value]`, and each key is an object of its own. */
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
 * @param options.stepBudget maximum number of calls and returns that the search may visit, for all objects together.
 * Default: 100 million.
 * @throws HistoryError for an operation that the spec does not know, or values that do not fit it
 */
export function checkWithPorcupine(history: History, options: PorcupineOptions): SecondOpinion {
  const spec = typeof options.spec === 'string' ? specOf(options.spec) : options.spec;
  const recorded = columnsOf(history, { independent: options.independent ?? false });
  const columns = withOwners(withoutDrains(recorded, spec)?.columns ?? recorded, spec);
  const initial = initialOf(spec, options.initial);
  const { partitions, ok, fail, info } = partitionCalls(columns, spec, options.fs);
  const model = modelOf(spec, initial);
  let stepsLeft = options.stepBudget ?? DEFAULT_STEPS;
  const objects = partitions.map((partition): JudgedObject => {
    const operations = operationsOf(columns, partition, spec);
    const key = partition.key < 0 ? undefined : columns.keys[partition.key];
    if (stepsLeft <= 0) return { key, operations, result: 'Unknown', longestFirst: [] };
    const report = checkOperationsVerbose(model, operations, { stepBudget: stepsLeft });
    stepsLeft -= report.steps;
    return { key, operations, result: report.result, longestFirst: report.info.partialLinearizations[0]! };
  });
  const exercised = {
    operations: ok + fail + info,
    ok,
    fail,
    info,
    keys: partitions.length,
    ...exerciseOf(columns, spec, options.fs),
    searchSteps: (options.stepBudget ?? DEFAULT_STEPS) - stepsLeft,
  };
  const orders = new LinearizationInfo(
    objects.map(({ operations }) => operations),
    objects.map(({ longestFirst }) => longestFirst),
  );
  return {
    verdict: opinionOn(
      objects,
      exercised,
      spec,
      initial,
      whyVacuous(spec, exercised, options, canBreak(columns, partitions, spec, initial)),
    ),
    page: () => visualize(model, orders),
  };
}

/** Porcupine's result for one object. */
interface JudgedObject {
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
 * @param vacuous the reason why the history is no evidence, if there is one
 */
function opinionOn(
  objects: readonly JudgedObject[],
  exercised: Exercised,
  spec: Spec,
  initial: unknown,
  vacuous: string | undefined,
): Verdict {
  const [first, ...others] = objects
    .filter(({ result }) => result === 'Illegal')
    .map((object) => anomalyOf(spec, object));
  if (first !== undefined) return { verdict: 'violated', exercised, anomalies: [first, ...others] };
  const undecided = objects.filter(({ result }) => result === 'Unknown').length;
  if (undecided > 0)
    return {
      verdict: 'unknown',
      exercised,
      reason: `Porcupine's steps ran out on ${undecided} of ${objects.length} objects`,
    };
  if (vacuous !== undefined) return { verdict: 'vacuous', exercised, reason: vacuous };
  const orders = objects.map((object) => orderOf(object, spec, initial));
  return { verdict: 'holds', exercised, certificate: { kind: 'linearization', orders } };
}

/**
 * Describes a violation. It cites the earliest return among the operations missing from the longest partial
 * linearization.
 */
function anomalyOf(spec: Spec, { key, operations, longestFirst }: JudgedObject): Anomaly {
  const placed = new Set(longestFirst[0]);
  const left = operations.filter((_, position) => !placed.has(position));
  const failing = left.reduce((soonest, other) => (other.return < soonest.return ? other : soonest));
  const object = key === undefined ? '' : `key ${showKey(key)}: `;
  const operation = `operation ${failing.metadata} (${describeCall(spec, failing.input)})`;
  return {
    kind: 'non-linearizable',
    message: `${object}${operation} can't be explained: of ${operations.length} operations the longest order that is possible has ${placed.size}, and this one has no place in it`,
    operations: [failing.metadata!],
  };
}

function orderOf({ key, operations, longestFirst }: JudgedObject, spec: Spec, initial: unknown): ObjectOrder {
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
interface Way {
  readonly state: unknown;
  readonly before: Way | undefined;
  readonly tookEffect: boolean;
}

/**
 * Positions of the calls in a linearization that must take effect: all calls of known outcome, and those of unknown
 * outcome that later calls depend on.
 *
 * @param order a possible sequence of calls, if those of unknown outcome may be omitted
 */
export function effectiveOrder(spec: Spec, initial: unknown, order: readonly Call[]): readonly number[] {
  let ways: readonly Way[] = [{ state: initial, before: undefined, tookEffect: false }];
  for (const call of order) {
    const next = new Map<string, Way>();
    for (const before of ways) {
      const without = call.known ? [] : [{ state: before.state, before, tookEffect: false }];
      const after = spec.step(before.state, call).map((state) => ({ state, before, tookEffect: true }));
      for (const way of [...without, ...after]) {
        const key = canonicalText(way.state);
        if (!next.has(key)) next.set(key, way);
      }
    }
    ways = [...next.values()];
  }
  const positions: number[] = [];
  let way = ways[0];
  for (let position = order.length - 1; position >= 0; position--) {
    if (way?.tookEffect === true) positions.push(position);
    way = way?.before;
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

/** Converts a spec into a Porcupine model in which a call of unknown outcome may or may not take effect. */
function modelOf(spec: Spec, initial: unknown): PorcupineModel {
  const keyed = (state: unknown): KeyedState => ({ state, key: keyOf(spec, state) });
  return toModel<KeyedState, Call, undefined, number>({
    init: () => [keyed(initial)],
    step({ state }, call) {
      noteSearchSteps(1);
      const next = spec.step(state, call).map(keyed);
      return call.known ? next : [keyed(state), ...next];
    },
    equal: (one, other) => one.key === other.key,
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
