import { inspect } from 'node:util';
import { isPromise } from 'node:util/types';
import type { Guarantee } from '../../../checkers/core/guarantee.ts';
import { type Verdict, verdictOf } from '../../../checkers/core/verdict.ts';
import type { LinearizabilityOptions } from '../../../checkers/linearizability/check-linearizability.ts';
import { linearizable } from '../../../checkers/linearizability/linearizable.ts';
import type { Call, RejectionCondition, Spec } from '../../../checkers/linearizability/spec.ts';
import { areEqual } from '../../../checkers/linearizability/state-equality.ts';
import { SpecError } from '../../../checkers/linearizability/states.ts';
import { announce } from '../../../definition/unused-guarantees.ts';
import { canonicalText } from '../../../history/canonical.ts';
import { declarationsOf } from '../../../history/declarations.ts';
import type { History } from '../../../history/history.ts';
import { clipped } from '../../../history/text/plain-text.ts';
import { InvalidTestError } from '../../../support/module-error.ts';
import { placeInUserCode } from '../../../support/stack-frames.ts';
import { checkOptionNames, UnknownNameError } from '../../../support/unknown-name-error.ts';
import type { UntypedCalls } from '../../../workloads/workload.ts';
import { placeOf } from '../invariants/explain-violation.ts';
import {
  functionNameOf,
  type InputIn,
  type NameIn,
  type OutputIn,
  type TestGuarantee,
  type WorkloadCalls,
} from '../tests/call-types.ts';
import { matches, resolve, unknownOutput } from './placeholders.ts';

/** The argument of `linearizableModel`. */
export interface ModelDefinition<State = unknown, Calls = UntypedCalls, Setup = unknown> {
  /**
   * The initial state: an object, array, `Map` or `Set`, or a function that builds it from the result of the test's
   * `setup`. It may contain dates, but no other class instances.
   */
  readonly initial: State | ((setup: Setup) => State);
  /**
   * One function per operation, which mutates `state` and returns the expected output, or throws `Refused`. The real
   * output may have extra fields. Return a `Set` to match a list in any order, or `undefined` to match any output.
   * State changes made by a `read` are discarded.
   *
   * Take values that the model cannot predict, such as a generated id, from the fields of `output`. If the outcome is
   * unknown, each field is a placeholder that you can store, compare and return until a later output reveals its value.
   */
  readonly operations: {
    readonly [Name in NameIn<Calls>]: (
      state: State,
      input: InputIn<Calls, Name>,
      output: OutputIn<Calls, Name>,
    ) => unknown;
  };
}

type Transitions = Readonly<Record<string, (state: unknown, input: unknown, output: unknown) => unknown>>;

/** The result of a model's function. */
type Step =
  { readonly state: unknown; readonly expected: unknown } | { readonly refusal: string } | { readonly error: string };

/** A model with the declarations of one history. */
interface Model {
  readonly fs: readonly string[];
  readonly reads: readonly string[];
  readonly rejectionsOf: (f: string) => readonly string[];
  readonly apply: (state: unknown, call: Call) => Step;
}

/** The state after the model throws. All other states are objects. */
const BROKEN = 'broken';
const MAX_STATE_LENGTH = 300;
const INVALID_INITIAL =
  'linearizableModel(): "initial" must be an object that operations can change, such as { count: 0 }, or return one.';

/** Step budget for confirming a violation without merging states. */
const CONFIRMATION_STEPS = 200_000;

/**
 * The `linearizable-model` guarantee: the service behaves like a sequential model in which each operation takes effect
 * at one instant between its call and its return. Refusals are checked too, if their reason is listed in the
 * operation's `rejections`.
 *
 * @throws TypeError for an invalid definition, or UnknownNameError for an unknown option
 *
 * @example
 * ```ts
 * import { linearizableModel } from 'capcheck';
 *
 * const model = linearizableModel({
 *   initial: new Map(),
 *   operations: {
 *     create: (notes, { title }, { id }) => void notes.set(id, { id, title }),
 *     list: (notes) => new Set(notes.values()),
 *   },
 * });
 * ```
 */
export function linearizableModel<State extends object, Calls = UntypedCalls, Setup = unknown>(
  definition: ModelDefinition<State, NoInfer<WorkloadCalls<Calls>>, NoInfer<Setup>>,
): TestGuarantee<Calls, Setup> {
  checkOptionNames('linearizableModel()', definition, ['initial', 'operations']);
  const { initial } = definition;
  const operations = Object(definition.operations) as Transitions;
  if (typeof initial !== 'function' && !isState(initial)) throw new TypeError(INVALID_INITIAL);
  const { name, promise, evidence, anomalies } = linearizable({
    spec: { name: 'model', operations: [], initial: null, step: () => [] },
  });
  const guarantee: Guarantee = {
    name,
    promise,
    evidence,
    anomalies,
    fields: ['final?'],
    isPrefixClosed: true,
    isRequired: true,
    property: { name: 'linearizability', of: 'the model' },
    check(history) {
      if (typeof initial !== 'function') return decide(history, initial, operations);
      const setup = history.nemesis().find(({ f }) => f === 'setup');
      if (setup === undefined) return { verdict: 'unknown', exercised: {}, reason: 'the run has no "setup" result' };
      return decide(
        history,
        computeInitial(() => initial(structuredClone(setup.value) as Setup)),
        operations,
      );
    },
  };
  announce(name, placeOf(new Error()));
  return guarantee as TestGuarantee<Calls, Setup>;
}

function isState(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !(value instanceof Promise);
}

function computeInitial(compute: () => unknown): object {
  let state: unknown;
  try {
    state = compute();
  } catch (error) {
    throw new InvalidTestError(`linearizableModel(): "initial" failed: ${String(error)}${placeInUserCode(error)}`);
  }
  if (!isState(state)) throw new InvalidTestError(INVALID_INITIAL);
  return state;
}

/**
 * Checks a history against the model. The search also tries calls in states that never really occurred, so an exception
 * in the model first just counts as an impossible step. It is reported as a test error only if getting past that step
 * could have explained the history.
 */
function decide(history: History, initial: unknown, operations: Transitions): Verdict {
  const errors = new Set<string>();
  const model = modelFor(history, operations);
  const expecting = new Set<string>();
  const apply: Model['apply'] = (state, call) => {
    const step = model.apply(state, call);
    if ('error' in step) errors.add(step.error);
    else if ('refusal' in step || step.expected !== undefined) expecting.add(call.f);
    return step;
  };
  const verdict = checkModel(history, specOf({ ...model, apply }, initial));
  if (verdict.verdict === 'holds' && expecting.size === 0)
    return verdictOf([], verdict.exercised, 'the model never returned an expected output, and never refused');
  const unchecked = model.reads.find((f) => !expecting.has(f) && history.of(f).some(({ outcome }) => outcome === 'ok'));
  if (verdict.verdict === 'holds' && unchecked !== undefined)
    return verdictOf(
      [],
      verdict.exercised,
      `the model returned undefined for each ${unchecked}, so its results were never checked; to accept any result, return the function's third argument`,
    );
  if (verdict.verdict !== 'violated' || errors.size === 0) return verdict;
  const forgiving = (forgiven: readonly string[]): Verdict =>
    checkModel(history, specOf(model, initial, forgiven), false);
  const lenient = forgiving([...errors]);
  if (lenient.verdict === 'violated') return verdict;
  if (lenient.verdict === 'unknown') return lenient;
  const reached = [...errors].find((error) => forgiving([error]).verdict !== 'violated');
  throw invalid(reached ?? [...errors].join('\n'));
}

/**
 * Combines the user's model functions with the history's declarations, which say which operations are reads and which
 * rejections they have.
 */
function modelFor(history: History, operations: Transitions): Model {
  const declarations = declarationsOf(history) ?? {};
  const fs = [...new Set([...Object.keys(declarations), ...history.invocations.map(({ invoke }) => invoke.f)])];
  const names = fs.map(functionNameOf);
  const stray = Object.keys(operations).find((name) => !names.includes(name));
  if (stray !== undefined) throw invalid(new UnknownNameError('operation', stray, names).message);
  const missing = names.find((name) => typeof operations[name] !== 'function');
  if (missing !== undefined) throw invalid(`"operations" has no function ${missing}`);
  const reads = fs.filter((f) => declarations[f]?.access === 'read');
  return {
    fs,
    reads,
    rejectionsOf: (f) => declarations[f]?.rejections ?? [],
    apply(before, { f, argument, result, known }) {
      const draft = structuredClone(before);
      try {
        const output = known ? structuredClone(result) : unknownOutput([f, argument], before);
        const expected = operations[functionNameOf(f)]!(draft, structuredClone(argument), output);
        if (isPromise(expected)) {
          expected.catch(() => undefined);
          return { error: `${f} returned a promise; a model must be synchronous` };
        }
        return { state: reads.includes(f) ? before : resolve(draft), expected };
      } catch (error) {
        if (error instanceof Error && error.name === 'Refused') return { refusal: error.message };
        return { error: `${f} threw ${String(error)}${placeInUserCode(error)}` };
      }
    },
  };
}

/** @param forgiven model errors after which any call is accepted */
function specOf({ fs, reads, rejectionsOf, apply }: Model, initial: unknown, forgiven: readonly string[] = []): Spec {
  const isBroken = (step: Step): boolean => 'error' in step && forgiven.includes(step.error);
  const conditionOf = (reason: string): RejectionCondition => ({
    meaning: 'the model refuses the operation for this reason',
    appliesTo: (f) => rejectionsOf(f).includes(reason),
    holds(state, argument, _initial, f) {
      if (state === BROKEN) return true;
      const step = apply(state, { f, argument, result: undefined, known: false });
      return isBroken(step) || ('refusal' in step && step.refusal === reason);
    },
  });
  const reasons = fs.flatMap(rejectionsOf);
  return {
    name: 'model',
    operations: fs,
    initial: resolve(initial),
    // Reads are not `readOnly`, because a read that resolves a placeholder changes the state.
    readOnly: [],
    overwriting: [],
    describeState: (state) =>
      clipped(inspect(state, { depth: 4, breakLength: Infinity, compact: true }), MAX_STATE_LENGTH),
    step(before, call) {
      if (before === BROKEN) return [BROKEN];
      if (!call.known && reads.includes(call.f)) return [];
      const step = apply(before, call);
      if (!('state' in step)) return isBroken(step) ? [BROKEN] : [];
      if (!call.known || step.expected === undefined) return [step.state];
      return [...matches(step.expected, call.result, new Map())].map((bindings) => resolve(step.state, bindings));
    },
    rejections: Object.fromEntries(reasons.map((reason) => [reason, reason])),
    conditions: Object.fromEntries(reasons.map((reason) => [reason, conditionOf(reason)])),
  };
}

function invalid(problem: string): Error {
  return new InvalidTestError(`linearizableModel(): ${problem}`);
}

/**
 * Checks a history against the spec of a model, whose states keep their order of insertion.
 *
 * Concurrent insertions can leave a Map's entries in many orders, and treating each as a separate state takes
 * exponential time. Most models ignore the order, so these states are merged unless the model turns out to depend on
 * it.
 */
function checkModel(history: History, spec: Spec, explain = true): Verdict {
  // Trusting hints is safe here. Models can't declare hints, and can't compare objects by identity because each step
  // gets a cloned state.
  const check = (options: LinearizabilityOptions): Verdict =>
    linearizable({ ...options, trustHints: true }).check(history);
  let verdict: Verdict;
  try {
    verdict = check({ spec: ignoringOrder(spec), explain });
  } catch (error) {
    if (!(error instanceof SpecError)) throw error;
    return check({ spec, explain });
  }
  // A passing verdict is safe: its linearization was replayed with the entries in their true order.
  if (verdict.verdict !== 'violated') return verdict;
  const exact = check({ spec, explain: false, stepBudget: CONFIRMATION_STEPS });
  return exact.verdict === 'holds' || exact.verdict === 'vacuous' ? exact : verdict;
}

/**
 * Wraps a spec so that states which differ only in entry order are merged. As a safeguard, each step also runs with the
 * entries reversed, and throws a SpecError if the outcome differs.
 */
function ignoringOrder(spec: Spec): Spec {
  return {
    ...spec,
    key: sorted,
    step(state, call) {
      const next = spec.step(state, call);
      const reversed = resolve(state, undefined, (entries) => entries.reverse());
      if (areEqual(sorted(new Set(next)), sorted(new Set(spec.step(reversed, call))))) return next;
      throw new SpecError(spec, 'its outcomes depend on the order of insertion.');
    },
  };
}

function sorted(state: unknown): unknown {
  return resolve(state, undefined, (entries) =>
    entries
      .map((entry) => ({ entry, text: canonicalText(entry) }))
      .sort((a, b) => (a.text < b.text ? -1 : 1))
      .map(({ entry }) => entry),
  );
}
