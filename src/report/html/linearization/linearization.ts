import type { Verdict } from '../../../checkers/core/verdict.ts';
import type { Core, CoreOperation, LinearizationCertificate } from '../../../checkers/linearizability/certificate.ts';
import { stateAsData } from '../../../checkers/linearizability/explain/cite-call.ts';
import { linearizableRegisters, REGISTER_SPEC } from '../../../checkers/linearizability/linearizable-registers.ts';
import { invokedName, withRejectedCalls } from '../../../checkers/linearizability/rejections.ts';
import type { Spec } from '../../../checkers/linearizability/spec.ts';
import { type SpecName, specOf } from '../../../checkers/linearizability/specs/catalogue.ts';
import { withExtraOperations } from '../../../checkers/linearizability/specs/extra-operations.ts';
import { keyed, StateNumbers } from '../../../checkers/linearizability/states.ts';
import type { History, Invocation } from '../../../history/history.ts';
import type { CaseView } from '../case/case-view.ts';

/** The largest history for which the report shows linearization points, or a proof that there are none. */
const MAX_LINES = 20_000;

/** Linearization points of a run, or a proof that there are none. */
export interface Linearization {
  /**
   * For a linearizable run, a point for every operation. Otherwise, the points of the core's longest partial
   * linearization.
   */
  readonly points: readonly Point[];
  /** Undefined for a linearizable run. */
  readonly violation: OrderlessCore | undefined;
}

/** A core (a small set of operations that cannot be linearized) and the failed attempts to order it. */
export interface OrderlessCore {
  readonly core: Core;
  readonly exploration: TriedOrders;
  /** Name of the spec. */
  readonly spec: string;
}

/** Returns undefined if linearizability wasn't checked or couldn't be decided. */
export function linearizationOf(view: CaseView): Linearization | undefined {
  const { history, guarantees, spec, endNanos } = view;
  if (history.operations.length > MAX_LINES) return undefined;
  const verdict = spec === undefined ? registerVerdict(view) : guarantees[0]?.verdict;
  const certificate = verdict !== undefined && 'certificate' in verdict ? verdict.certificate : undefined;
  if (certificate === undefined) return undefined;
  if (certificate.kind === 'core') return violationOf(history, certificate.cores[0], spec ?? REGISTER_SPEC, endNanos);
  return certificate.kind === 'linearization'
    ? { points: allPoints(history, certificate, endNanos), violation: undefined }
    : undefined;
}

/** A claim's verdicts have no certificates, so recompute the register verdict. */
function registerVerdict({ history, guarantees, claim }: CaseView): Verdict | undefined {
  // If the claim is unavailable, fall back to a checker that only considers operations with the default names.
  const standard = linearizableRegisters({ ignore: [...new Set(history.invocations.map(({ invoke }) => invoke.f))] });
  const checked = guarantees.find(({ name }) => name === standard.name)?.verdict.verdict;
  if (checked !== 'violated' && checked !== 'holds') return undefined;
  return (claim?.guarantees.find(({ name }) => name === standard.name) ?? standard).check(history);
}

function violationOf(
  history: History,
  core: Core,
  given: SpecName | Spec,
  endNanos: number,
): Linearization | undefined {
  const names = core.operations.map(({ f }) => invokedName(f));
  const spec = withExtraOperations(typeof given === 'string' ? specOf(given) : given, names);
  const exploration = exploreCore(
    core,
    core.rejections === undefined ? spec : withRejectedCalls(spec, core.rejections),
  );
  if (exploration === undefined) return undefined;
  const order = exploration.orders[0]?.steps.flatMap(({ operation }) => core.operations[operation] ?? []) ?? [];
  const spanOf = spanFinder(history);
  const spans = order.flatMap(({ index, ret }) => {
    const span = spanOf(index);
    return span === undefined ? [] : [ret === undefined ? { ...span, toNanos: Infinity } : span];
  });
  const configurations = core.configurations.map(({ state, done }) => ({ state: stateAsData(spec, state), done }));
  return {
    points: pointsOf(spans, endNanos),
    violation: { core: { ...core, configurations }, exploration, spec: spec.name },
  };
}

function allPoints(history: History, { orders }: LinearizationCertificate, endNanos: number): readonly Point[] {
  const spanOf = spanFinder(history);
  return orders.flatMap(({ operations }) =>
    pointsOf(
      operations.flatMap((index) => spanOf(index) ?? []),
      endNanos,
    ),
  );
}

function spanFinder({ invocations }: History): (index: number) => TimedOperation | undefined {
  const byIndex = new Map<number, Invocation>(invocations.map((one) => [one.invoke.index, one]));
  return (index) => {
    const found = byIndex.get(index);
    if (found === undefined) return undefined;
    const { invoke, completion, outcome } = found;
    const toNanos = completion === undefined || outcome === 'info' ? Infinity : completion.time;
    return { index, fromNanos: invoke.time, toNanos };
  };
}

/** An operation of an order, with its interval in nanoseconds. */
interface TimedOperation {
  readonly index: number;
  readonly fromNanos: number;
  /** Infinity for an unknown outcome. */
  readonly toNanos: number;
}

/** A possible linearization point of an operation. */
export interface Point {
  /** Index of the invocation. */
  readonly index: number;
  readonly nanos: number;
}

/**
 * Linearization points for an order of operations, evenly spaced within the limits of real time. The order must agree
 * with real time.
 */
export function pointsOf(order: readonly TimedOperation[], endNanos: number): readonly Point[] {
  const latest = new Float64Array(order.length);
  let min = endNanos;
  for (let i = order.length - 1; i >= 0; i--) {
    min = Math.min(min, order[i]?.toNanos ?? min);
    latest[i] = min;
  }
  let now = 0;
  return order.map(({ index, fromNanos }, i) => {
    now = Math.max(now, fromNanos);
    const until = Math.max(now, latest[i] ?? now);
    // Operations that share a deadline divide the remaining time equally.
    let sharing = 1;
    while (latest[i + sharing] === latest[i] && (order[i + sharing]?.fromNanos ?? Infinity) <= now) sharing++;
    now += (until - now) / (sharing + 1);
    return { index, nanos: Math.round(now) };
  });
}

/** Limits that keep the search fast and its result readable. */
const MAX_OPERATIONS = 12;
const MAX_CONFIGURATIONS = 20_000;
const MAX_ORDERS = 4;

/** A step of an order: an operation that takes effect, and the state after it. */
export interface Transition {
  /** Position in the core. */
  readonly operation: number;
  readonly state: unknown;
}

/** An operation that cannot extend a partial linearization. Operations are identified by their position in the core. */
export interface Blocked {
  readonly operation: number;
  /**
   * The operation that must come first, since it had returned before this one began; undefined if the state forbids
   * this operation.
   */
  readonly waitsFor: number | undefined;
}

/** A partial linearization that cannot be extended in a useful way. */
export interface PartialOrder {
  readonly initial: unknown;
  readonly steps: readonly Transition[];
  readonly blocked: readonly Blocked[];
}

/** The possible states of the object when an operation returns. */
export interface Prefix {
  /** Position of the returned operation in the core. */
  readonly operation: number;
  /** Empty if no order explains the operations up to here. */
  readonly states: readonly unknown[];
}

/** The result of trying every order of a non-linearizable core. */
export interface TriedOrders {
  /** The longest partial linearizations, with different last operations. */
  readonly orders: readonly PartialOrder[];
  /** In the order of the returns, up to the first one without a possible state. */
  readonly prefixes: readonly Prefix[];
}

/** A configuration of the search: a bit for each linearized operation, the state, and the last step. */
interface Configuration {
  readonly done: number;
  readonly state: unknown;
  readonly last: number | undefined;
  readonly before: Configuration | undefined;
  readonly length: number;
}

/** Tries all orders of a core's operations that agree with real time; undefined if there are too many. */
export function exploreCore(core: Core, spec: Spec): TriedOrders | undefined {
  const { operations } = core;
  if (operations.length === 0 || operations.length > MAX_OPERATIONS) return undefined;
  const all = configurationsOf(core, spec);
  if (all === undefined) return undefined;
  return { orders: longestOrders(operations, all, spec), prefixes: prefixesOf(operations, all, spec) };
}

function configurationsOf({ operations, configurations }: Core, spec: Spec): readonly Configuration[] | undefined {
  const known = new Set<string>();
  const numbers = new StateNumbers();
  const all: Configuration[] = [];
  const add = (configuration: Configuration): void => {
    const id = numbers.idOf(keyed(spec, configuration.state));
    const key = `${configuration.done} ${id}`;
    if (known.has(key)) return;
    known.add(key);
    // Intern the state, so that a Set can deduplicate equal states.
    all.push({ ...configuration, state: numbers.states[id]!.state });
  };
  for (const { state, done } of configurations) {
    const before = operations.reduce((bits, { index }, i) => (done.includes(index) ? bits | (1 << i) : bits), 0);
    add({ done: before, state, last: undefined, before: undefined, length: 0 });
  }
  for (let i = 0; i < all.length; i++) {
    if (all.length > MAX_CONFIGURATIONS) return undefined;
    const from = all[i];
    if (from === undefined) continue;
    operations.forEach((call, operation) => {
      if (isDone(from, operation) || isTooLate(operations, from, operation)) return;
      if (waitsFor(operations, from, operation) !== undefined) return;
      for (const state of spec.step(from.state, call))
        add({ done: from.done | (1 << operation), state, last: operation, before: from, length: from.length + 1 });
    });
  }
  return all;
}

function isDone({ done }: Configuration, operation: number): boolean {
  return (done & (1 << operation)) !== 0;
}

/**
 * Whether it is too late to linearize `operation`, because an operation invoked after it returned has already been
 * linearized.
 */
function isTooLate(operations: readonly CoreOperation[], from: Configuration, operation: number): boolean {
  const end = operations[operation]?.ret;
  return end !== undefined && operations.some(({ call }, other) => call > end && isDone(from, other));
}

/** Finds an operation that must be linearized first, because it returned before `operation` was invoked. */
function waitsFor(operations: readonly CoreOperation[], from: Configuration, operation: number): number | undefined {
  const begin = operations[operation]?.call ?? 0;
  const at = operations.findIndex(
    ({ ret, skippable }, other) => ret !== undefined && ret < begin && skippable !== true && !isDone(from, other),
  );
  return at < 0 ? undefined : at;
}

/** Returns the partial linearizations that cover the most completed operations. No two end with the same operation. */
function longestOrders(
  operations: readonly CoreOperation[],
  all: readonly Configuration[],
  spec: Spec,
): readonly PartialOrder[] {
  const gain = (configuration: Configuration): number =>
    operations.filter((one, i) => one.ret !== undefined && isDone(configuration, i)).length;
  const ranked = all
    .filter(({ length }) => length > 0)
    .map((configuration) => ({ configuration, gained: gain(configuration) }))
    .sort((a, b) => b.gained - a.gained || a.configuration.length - b.configuration.length);
  const ends = new Set<number | undefined>();
  const orders: PartialOrder[] = [];
  for (const { configuration } of ranked) {
    if (orders.length === MAX_ORDERS || ends.has(configuration.last)) continue;
    ends.add(configuration.last);
    orders.push(orderOf(operations, configuration, spec));
  }
  return orders;
}

function orderOf(operations: readonly CoreOperation[], end: Configuration, spec: Spec): PartialOrder {
  const steps: Transition[] = [];
  let at: Configuration = end;
  while (at.before !== undefined && at.last !== undefined) {
    steps.push({ operation: at.last, state: stateAsData(spec, at.state) });
    at = at.before;
  }
  const blocked = operations.flatMap((call, operation): readonly Blocked[] => {
    if (isDone(end, operation) || call.ret === undefined) return [];
    const first = waitsFor(operations, end, operation);
    if (first !== undefined) return [{ operation, waitsFor: first }];
    return spec.step(end.state, call).length > 0 ? [] : [{ operation, waitsFor: undefined }];
  });
  return { initial: stateAsData(spec, at.state), steps: steps.reverse(), blocked };
}

/** The possible states at each return: after all returned operations and any subset of the pending ones. */
function prefixesOf(
  operations: readonly CoreOperation[],
  all: readonly Configuration[],
  spec: Spec,
): readonly Prefix[] {
  const returns = operations
    .flatMap(({ ret, skippable }, operation) => (ret === undefined || skippable === true ? [] : [{ ret, operation }]))
    .sort((a, b) => a.ret - b.ret);
  const prefixes: Prefix[] = [];
  for (const { ret, operation } of returns) {
    const states = new Set<unknown>();
    for (const configuration of all) {
      const isAt = operations.every((other, i) => {
        if (isDone(configuration, i)) return other.call < ret;
        return other.ret === undefined || other.skippable === true || other.ret > ret;
      });
      if (isAt) states.add(configuration.state);
    }
    prefixes.push({ operation, states: [...states].map((state) => stateAsData(spec, state)) });
    if (states.size === 0) break;
  }
  return prefixes;
}
