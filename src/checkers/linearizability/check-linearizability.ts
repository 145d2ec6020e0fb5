import { FAIL, INVOKE, OK } from '../../history/operation.ts';
import { NEVER } from './call-table.ts';
import type { Core, ObjectOrder } from './certificate.ts';
import { namesIn, type Partition, partitionCalls, withoutDrains, withOwners } from './partition.ts';
import type { FoundViolation } from './explain/counterexample.ts';
import { hintsOn } from './explain/explanation.ts';
import { judgeObjects } from './judge-objects.ts';
import { joinFindings } from './parts.ts';
import type { Spec } from './spec.ts';
import { type SpecName, specOf } from './specs/catalog.ts';
import type { Exercised, Verdict } from '../verdict.ts';
import { type Columns, columnsOf } from '../../history/columns.ts';
import { sameValue } from '../../history/canonical.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { History } from '../../history/history.ts';

/**
 * Checks whether a history is linearizable: whether each operation could have taken effect at one instant between its
 * invocation and its completion, such that the results are those of the sequential spec (Herlihy and Wing,
 * "Linearizability", 1990). An operation of unknown outcome takes effect at any time after its invocation, or never.
 *
 *     partition.ts       the calls on each object
 *     judge-objects.ts   decides each object, by one of:
 *       fast/              polynomial checkers, where the values are unique
 *       engine/            just-in-time linearization, a search
 *     explain/           a minimal counterexample for each object that is not linearizable
 *
 * @param options.independent operations have the value `[key, value]`, and each key is an object of its own
 * @returns `holds` with a linearization and `violated` with a counterexample, as certificates
 * @throws HistoryError for an operation that the spec does not know
 */
export function checkLinearizability(
  history: History,
  options: LinearizabilityOptions & { readonly independent?: boolean },
): Verdict {
  return checkLinearizabilityOfColumns(columnsOf(history, { independent: options.independent ?? false }), options);
}

/** `checkLinearizability` for a history in columns, where keys and values are already separate. */
export function checkLinearizabilityOfColumns(columns: Columns, options: LinearizabilityOptions): Verdict {
  return verdictOn(judgeColumns(columns, options), options);
}

/** How to check a history for linearizability. */
export interface LinearizabilityOptions {
  /** The sequential spec: the name of a built-in one, or a custom one. */
  readonly spec: SpecName | Spec;
  /** The state before the first call, instead of the spec's. */
  readonly initial?: unknown;
  /**
   * Names of the operations to check; others are ignored. Default: all, which makes operations unknown to the spec an
   * error.
   */
  readonly fs?: readonly string[];
  /** Returns `vacuous` for a history without completed reads, or without concurrent calls on one object. */
  readonly requireConcurrency?: boolean;
  /** Skips the polynomial checkers. */
  readonly generic?: boolean;
  /** False: stops at the first object that is not linearizable, without a counterexample. Default: true. */
  readonly explain?: boolean;
  /** Maximum number of calls that all searches together may try. Default: 100 million. */
  readonly stepBudget?: number;
  /** Memory for all searches together. Default: 1 GiB. */
  readonly memoryBytes?: number;
}

const DEFAULT_STEPS = 100_000_000;
const DEFAULT_BYTES = 2 ** 30;

/** The verdicts on the objects of a history, as plain data that can be sent to another thread. */
export interface LinearizabilityResult {
  readonly exercised: Exercised;
  readonly orders: readonly ObjectOrder[];
  readonly violations: readonly FoundViolation[];
  /** Whether any answer could have been wrong (see `Spec.fewestToBreak`). */
  readonly canBreak: boolean;
  /** Names of client operations that `fs` excludes. */
  readonly leftOut: readonly string[];
  /** For a violation, options that the user may have forgotten. */
  readonly hints: readonly string[];
  /** The reason for each undecided object. */
  readonly undecided: readonly string[];
  /** Unmet preconditions of the polynomial checker, with the number of objects concerned. */
  readonly fallbacks: ReadonlyMap<string, number>;
}

/** @throws HistoryError for an operation, a value or an initial state that the spec does not know */
export function judgeColumns(columns: Columns, options: LinearizabilityOptions): LinearizabilityResult {
  const spec = typeof options.spec === 'string' ? specOf(options.spec) : options.spec;
  const apart = withoutDrains(columns, spec);
  return apart === undefined
    ? judgeCalls(columns, spec, options)
    : joinFindings([apart], [judgeCalls(apart.columns, spec, options)]);
}

function judgeCalls(given: Columns, spec: Spec, options: LinearizabilityOptions): LinearizabilityResult {
  const columns = withOwners(given, spec);
  const { partitions, ok, fail, info } = partitionCalls(columns, spec, options.fs);
  const initial = initialOf(spec, options.initial);
  const judgement = judgeObjects(columns, partitions, spec, {
    initial,
    generic: options.generic ?? false,
    explain: options.explain ?? true,
    steps: options.stepBudget ?? DEFAULT_STEPS,
    bytes: options.memoryBytes ?? DEFAULT_BYTES,
  });
  const orders = judgement.objects.map(({ partition, order }): ObjectOrder => {
    const { call } = partition.calls;
    const operations = new Array<number>(order.length);
    for (let i = 0; i < order.length; i++) operations[i] = columns.index[call[order[i]!]!]!;
    return partition.key < 0 ? { operations } : { key: columns.keys[partition.key], operations };
  });
  return {
    exercised: {
      operations: ok + fail + info,
      ok,
      fail,
      info,
      keys: partitions.length,
      ...exerciseOf(columns, spec, options.fs),
      polynomialKeys: judgement.polynomial,
      searchedKeys: judgement.searched,
      ...(judgement.undecided.length === 0 ? {} : { undecidedKeys: judgement.undecided.length }),
      searchSteps: judgement.steps,
    },
    canBreak: canBreak(columns, partitions, spec, initial),
    leftOut: options.fs === undefined ? [] : namesIn(columns).filter((name) => !options.fs!.includes(name)),
    orders,
    violations: judgement.violations,
    hints: judgement.violations.length === 0 ? [] : hintsOn(columns, judgement.violations, initial),
    undecided: judgement.undecided,
    fallbacks: judgement.fallbacks,
  };
}

/** The verdict on the whole history. */
export function verdictOn(findings: LinearizabilityResult, options: LinearizabilityOptions): Verdict {
  const { exercised, orders, violations, undecided, fallbacks, leftOut, hints } = findings;
  const assumed = [
    ...leftOut.map((name) => `${name}, which was left out, changed nothing`),
    ...[...fallbacks].map(([reason, count]) => `${reason} (${count} of ${exercised['keys']} objects searched)`),
  ];
  const searched = assumed.length === 0 ? {} : { assumed };
  const [first, ...others] = violations.map(({ anomaly }) => anomaly);
  if (first !== undefined) {
    const [core, ...cores] = violations.flatMap((violation): Core[] =>
      violation.core === undefined ? [] : [violation.core],
    );
    const certificate = core === undefined ? {} : { certificate: { kind: 'core', cores: [core, ...cores] } as const };
    const hinted = hints.length === 0 ? {} : { hints };
    return { verdict: 'violated', exercised, anomalies: [first, ...others], ...certificate, ...searched, ...hinted };
  }
  const [reason, ...more] = undecided;
  if (reason !== undefined) {
    const rest = more.length === 0 ? '' : `, and ${more.length} other keys are undecided`;
    return { verdict: 'unknown', exercised, reason: `${reason}${rest}` };
  }
  const spec = typeof options.spec === 'string' ? specOf(options.spec) : options.spec;
  const vacuous = whyVacuous(spec, exercised, options, findings.canBreak);
  if (vacuous !== undefined) return { verdict: 'vacuous', exercised, reason: vacuous };
  return { verdict: 'holds', exercised, certificate: { kind: 'linearization', orders }, ...searched };
}

/**
 * The state before the first call: the given one, or by default that of the spec.
 *
 * @throws HistoryError when the spec has no such state
 */
export function initialOf(spec: Spec, given: unknown): unknown {
  if (given === undefined) return spec.initial;
  if (spec.initialStates === undefined) return given;
  const state = spec.initialStates.from(given);
  if (state !== undefined) return state;
  throw new HistoryError(
    `${show(given)} is no initial state of the spec ${spec.name}; expected ${spec.initialStates.expected}`,
  );
}

/** The reason why a history without violations is no evidence; `undefined` when it is. */
export function whyVacuous(
  spec: Spec,
  exercised: Exercised,
  options: Pick<LinearizabilityOptions, 'fs' | 'requireConcurrency'>,
  canBreak: boolean,
): string | undefined {
  if (exercised['operations'] === 0)
    return options.fs === undefined
      ? 'the history has no operation of a client'
      : `the history has no ${options.fs.join(' or ')} of a client`;
  if (exercised['ok'] === 0) return 'no operation completed with ok, so nothing was observed';
  const lacksReads = exercised['reads'] === 0 && spec.readOnly !== undefined && spec.readOnly.length > 0;
  if (lacksReads && (!canBreak || options.requireConcurrency === true))
    return `no ${spec.readOnly.join(' or ')} completed, so nothing was observed`;
  if (!canBreak) return 'no answer could have been wrong, whatever the store did: there is nothing to compare it with';
  if (options.requireConcurrency !== true) return undefined;
  if (exercised['concurrentPairs'] === 0)
    return 'no two operations on one object overlapped in time, so any order was forced';
  return undefined;
}

/** Whether any completed call could have been wrong, given the calls on its object. */
export function canBreak({ values }: Columns, partitions: readonly Partition[], spec: Spec, initial: unknown): boolean {
  const { fewestToBreak } = spec;
  // An initial state other than the spec's counts as a call, because a result can contradict it.
  const before = sameValue(initial, spec.initial) ? 0 : 1;
  return partitions.some(({ calls: { length, f, argument, result, ret } }) => {
    const completed = ret.reduce((sum, time) => sum + (time === NEVER ? 0 : 1), before);
    if (fewestToBreak === undefined) return completed > 0;
    for (let row = 0; row < length; row++) {
      if (ret[row] === NEVER) continue;
      const call = { f: spec.operations[f[row]!]!, argument: values[argument[row]!], result: values[result[row]!] };
      if (fewestToBreak({ ...call, known: true }) <= completed) return true;
    }
    return false;
  });
}

/** Counts that show how thoroughly a history tests linearizability. */
export interface Exercise {
  /** Completed read-only calls. */
  readonly reads: number;
  /**
   * Pairs of a read and an update of one object that overlap in time; if the spec has no reads, pairs of any two calls.
   */
  readonly concurrentPairs: number;
  /** Updates of unknown outcome. */
  readonly unknownWrites: number;
}

/** Counts in one pass over the events. Failed calls are ignored. */
export function exerciseOf(columns: Columns, spec: Spec, only: readonly string[] | undefined): Exercise {
  const READ = 1;
  const UPDATE = 2;
  const kinds = columns.fNames.map((name) => {
    if (!spec.operations.includes(name) || (only !== undefined && !only.includes(name))) return 0;
    return spec.readOnly?.includes(name) === true ? READ : UPDATE;
  });
  const hasReads = spec.readOnly !== undefined && spec.readOnly.length > 0;
  const activeReads = new Int32Array(columns.keys.length + 1);
  const activeUpdates = new Int32Array(columns.keys.length + 1);
  let reads = 0;
  let concurrentPairs = 0;
  let unknownWrites = 0;
  for (let position = 0; position < columns.length; position++) {
    const isInvocation = columns.type[position] === INVOKE;
    const invocation = isInvocation ? position : columns.pair[position]!;
    if (invocation < 0 || columns.process[position]! < 0) continue;
    const kind = kinds[columns.f[invocation]!]!;
    const completion = isInvocation ? columns.pair[position]! : position;
    const outcome = completion < 0 ? INVOKE : columns.type[completion]!;
    if (kind === 0 || outcome === FAIL) continue;
    const object = columns.key[invocation]! + 1;
    const active = kind === READ ? activeReads : activeUpdates;
    if (isInvocation) {
      if (kind === READ || !hasReads) concurrentPairs += activeUpdates[object]!;
      else concurrentPairs += activeReads[object]!;
      if (outcome === OK || kind === UPDATE) active[object]!++;
      if (outcome !== OK && kind === UPDATE) unknownWrites++;
    } else if (outcome === OK) {
      active[object]!--;
      if (kind === READ) reads++;
    }
  }
  return { reads, concurrentPairs, unknownWrites };
}
