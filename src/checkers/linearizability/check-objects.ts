import { canonicalText } from '../../history/canonical.ts';
import type { Columns } from '../../history/columns.ts';
import { showKey } from '../core/describe.ts';
import { findBrokenBound } from './bounds.ts';
import type { BudgetOptions, BudgetShare } from './budgets.ts';
import { type CallTable, NEVER, ValueNumbers } from './call-table.ts';
import { type CallComponent, componentsOf, mergeOrders } from './components.ts';
import { recordedIndexAt } from './events.ts';
import { briefViolation, type Disproof, type FoundViolation, proveViolation } from './explain/counterexample.ts';
import { problemOf, subhistoryOf } from './explain/subhistory.ts';
import type { Partition } from './partition.ts';
import { Decision, type Refutation } from './search/decision.ts';
import { MemoizedModel } from './search/memoized-model.ts';
import { hasReorderedStates, ignoringOrder, suggestDeclarations } from './search/missing-declarations.ts';
import type { Problem } from './search/problem.ts';
import type { Call, Spec } from './spec.ts';
import { specNames, specOf } from './specs/catalogue.ts';
import { IncomparableError } from './state-equality.ts';
import { SpecError } from './states.ts';
import { chosenStates, type ProposedOrder, verifyOrder } from './verify-order.ts';

/** How to check the objects of a history. */
export interface ObjectCheckOptions extends Required<BudgetOptions> {
  readonly initial: unknown;
  /** Skips the polynomial checkers. */
  readonly generic: boolean;
  /** Whether to prove violations, and to continue after the first object that is not linearizable. */
  readonly explain: boolean;
  /**
   * Whether the spec's `footprint` and `replay` can be trusted. If not, each object's full linearization is replayed
   * through `step`.
   */
  readonly trustsHints: boolean;
  readonly share: BudgetShare;
  /** Gets each violation that a search of `steps` has found, while the model still remembers that search's steps. */
  readonly onRefuted?: (violation: ObjectViolation, model: MemoizedModel, calls: CallTable, steps: number) => void;
}

/** A violation and its extent: the calls on object `key` up to history position `end` are not linearizable. */
export interface ObjectViolation extends FoundViolation {
  readonly key: number;
  readonly end: number;
}

/** The verdicts on all objects of a history. */
export interface ObjectVerdicts {
  /** The linearizable objects. `order` lists the row numbers of an object's calls in linearization order. */
  readonly objects: readonly { readonly partition: Partition; readonly order: ArrayLike<number> }[];
  readonly violations: readonly ObjectViolation[];
  /** One message per undecided object, saying why its search gave up. */
  readonly undecided: readonly string[];
  /** Reasons why the polynomial checker couldn't be used. */
  readonly fallbacks: ReadonlySet<string>;
  readonly polynomial: number;
  readonly searched: number;
  readonly steps: number;
  /** Set if the spec's hints had to be ignored. */
  readonly warning?: string;
}

/**
 * Checks each object separately, because linearizability is local (Herlihy and Wing 1990, theorem 1). An object whose
 * state has independent parts is split further. The spec's polynomial checker decides the parts that meet its
 * preconditions; the others are searched.
 */
export function checkObjects(
  columns: Columns,
  partitions: readonly Partition[],
  spec: Spec,
  options: ObjectCheckOptions,
): ObjectVerdicts {
  const values = new ValueNumbers(columns.values);
  const objects = partitions.map((partition) => ({
    partition,
    components: spec.footprint === undefined ? [{ partition }] : componentsOf(partition, spec, values),
  }));
  const parts = objects.flatMap(({ components }) => components.map(({ partition }) => partition));
  const check = new ObjectChecker(columns, spec, values, options);
  const toSearch = check.decidePolynomially(parts);
  const undecided = check.search(toSearch);
  return {
    objects: objects.flatMap(({ partition, components }) => {
      const order = check.orderOf(partition, components);
      return order === undefined ? [] : [{ partition, order }];
    }),
    violations: check.violations,
    undecided,
    fallbacks: check.fallbacks,
    polynomial: parts.length - toSearch.length,
    searched: toSearch.length,
    steps: check.steps,
  };
}

/** The state of one object's search. The searches of different objects take turns. */
interface ObjectSearch {
  readonly partition: Partition;
  /** Set only between the first and last turn, so that objects decided in one turn can reuse the same memory. */
  running?: { readonly model: MemoizedModel; readonly decision: Decision } | undefined;
  /**
   * The status of the approximate search, which ignores the order of entries within a state. Undefined if it hasn't
   * been tried.
   */
  approximation?: 'running' | 'failed';
  /** Memory in use after its last turn. */
  bytes: number;
}

const FIRST_ROUND_STEPS = 8_192;
const ROUND_FACTOR = 8;
/** Maximum number of steps per turn once a violation has been found. */
const LAST_ROUND_AFTER_VIOLATION = FIRST_ROUND_STEPS * ROUND_FACTOR ** 2;

/** Extra steps for building counterexamples, on top of whatever the searches leave unused. */
const EXPLANATION_STEPS = 10_000_000;

/**
 * Turns calls with an unknown outcome into no-ops if their value is never observed, such as an add that no read
 * returns. We can safely assume that these calls had no effect, which saves the search from trying every subset of
 * them.
 */
function withoutUnseen(problem: Problem): Problem {
  const { model, classes } = problem;
  const { values } = model.spec;
  if (values === undefined) return problem;
  const crashed = new Set(classes.filter((_, row) => problem.isCrashed(row)));
  if (crashed.size === 0) return problem;
  // Values are compared as texts, because numbering them would build a table of all values in the history.
  const valuesOf = (klass: number): readonly unknown[] => values.of(model.callOfClass(klass));
  const unseen = new Set([...crashed].flatMap(valuesOf).map((value) => canonicalText(value)));
  const see = (seen: readonly unknown[]): void => seen.forEach((value) => unseen.delete(canonicalText(value)));
  see(values.initialValues?.(model.stateOf(model.initial)) ?? []);
  for (const klass of new Set(classes.filter((_, row) => !problem.isCrashed(row)))) see(valuesOf(klass));
  const isUnseen = (klass: number): boolean => {
    let rest: Call | undefined = model.callOfClass(klass);
    for (const value of valuesOf(klass))
      if (rest && unseen.has(canonicalText(value))) rest = values.without(rest, value);
    return rest === undefined;
  };
  // Iterate to a fixed point: if the new value of a `cas` is observed, its expected value counts as observed too.
  for (let before = Infinity; unseen.size < before;) {
    before = unseen.size;
    for (const klass of crashed) if (!isUnseen(klass)) see(valuesOf(klass));
  }
  // The search ignores any read that crashed.
  const [f] = model.spec.readOnly ?? [];
  const inert =
    f === undefined
      ? classes.find((klass) => model.readOnly[klass] === true)
      : model.classOf({ f, argument: null, result: undefined, known: false });
  return problem.withCrashedAs((klass) => (inert !== undefined && isUnseen(klass) ? inert : klass));
}

class ObjectChecker {
  readonly violations: ObjectViolation[] = [];
  readonly fallbacks: Set<string> = new Set();
  /** Steps of all searches so far. */
  steps = 0;
  readonly #orders = new Map<Partition, ArrayLike<number>>();
  /**
   * For calls where `step` returned several states, the index of the state that the search chose. Keyed by invocation
   * position.
   */
  readonly #choices = new Map<number, number>();
  /** The remaining search budget. Becomes negative once counterexamples use their extra steps. */
  #stepsLeft: number;
  readonly #bytes: number;
  readonly #columns: Columns;
  readonly #spec: Spec;
  readonly #values: ValueNumbers;
  readonly #options: ObjectCheckOptions;

  constructor(columns: Columns, spec: Spec, values: ValueNumbers, options: ObjectCheckOptions) {
    this.#columns = columns;
    this.#spec = spec;
    this.#values = values;
    this.#options = options;
    this.#stepsLeft = Math.floor(options.stepBudget * options.share.steps);
    this.#bytes = options.memoryBytes * options.share.bytes;
  }

  /** Applies the spec's bounds and its polynomial checker, if it has any. Returns the objects that remain to be searched. */
  decidePolynomially(partitions: readonly Partition[]): readonly Partition[] {
    const { generic, initial, trustsHints } = this.#options;
    const replay = trustsHints ? this.#spec.replay : undefined;
    const toSearch: Partition[] = [];
    for (const partition of partitions) {
      if (this.#isOver()) break;
      const bound = generic ? undefined : findBrokenBound(this.#spec, initial, partition.calls, this.#columns.values);
      // Half of the steps are kept for the search, in case the checker gives up. After a broken bound the checker is
      // still asked, because it can name the anomaly, but it gets no steps to search with.
      const offered = bound === undefined ? Math.floor(this.#stepsLeft / 2) : 0;
      const budget = { stepsLeft: offered, bytes: this.#bytes };
      const outcome = generic ? undefined : this.#spec.fast?.(partition.calls, this.#values, initial, budget);
      this.steps += offered - budget.stepsLeft;
      this.#stepsLeft -= offered - budget.stepsLeft;
      if (outcome?.kind === 'linearizable') this.#accept(partition, { rows: outcome.order, replay });
      else if (outcome?.kind === 'violation') this.#report(partition, this.#newModel(), outcome, this.#bytes);
      else if (bound !== undefined) this.#report(partition, this.#newModel(), bound, this.#bytes);
      else {
        toSearch.push(partition);
        if (outcome !== undefined) this.fallbacks.add(outcome.reason);
      }
    }
    return toSearch;
  }

  /**
   * Searches the objects round-robin with growing step limits, so that a hard object can't delay finding a violation in
   * another. Returns a message for each object that is still undecided when the budget runs out.
   */
  search(partitions: readonly Partition[]): readonly string[] {
    const { stepBudget, memoryBytes } = this.#options;
    const bytes = this.#bytes;
    const undecided: string[] = [];
    let objects = this.#isOver() ? [] : partitions.map((partition): ObjectSearch => ({ partition, bytes: 0 }));
    let bytesHeld = 0;
    for (let turn = FIRST_ROUND_STEPS; objects.length > 0 && this.#stepsLeft > 0; turn *= ROUND_FACTOR) {
      const unfinished: ObjectSearch[] = [];
      for (const object of objects) {
        if (this.#isOver()) break;
        bytesHeld -= object.bytes;
        const isDecided =
          this.#stepsLeft > 0 && this.#takeTurn(object, Math.min(turn, this.#stepsLeft), bytes - bytesHeld);
        if (isDecided) continue;
        if (object.bytes > bytes - bytesHeld) {
          undecided.push(
            this.#whyUndecided(object, `memory budget of ${memoryBytes} bytes`, '--memory (`memoryBytes`)'),
          );
          object.running = undefined;
          continue;
        }
        bytesHeld += object.bytes;
        unfinished.push(object);
      }
      objects = unfinished;
      if (this.#isOver() || (this.violations.length > 0 && turn >= LAST_ROUND_AFTER_VIOLATION)) break;
    }
    return [
      ...undecided,
      ...objects.map((object) => this.#whyUndecided(object, `budget of ${stepBudget} steps`, '--steps (`stepBudget`)')),
    ];
  }

  /** An object's linearization, merged from its components' linearizations. Undefined if any is missing. */
  orderOf(object: Partition, components: readonly CallComponent[]): ArrayLike<number> | undefined {
    const orders = components.flatMap((component) => {
      const order = this.#orders.get(component.partition);
      return order === undefined ? [] : [{ component, order }];
    });
    if (orders.length < components.length) return undefined;
    if (orders.length === 1) return orders[0]?.order;
    const rows = mergeOrders(object.calls, orders);
    // Repeat the search's choices by index. The chosen states belong to a component, so they can't be compared with the
    // whole object's states.
    const choose: ProposedOrder['choose'] = (row, states) => {
      const index = this.#choices.get(object.calls.startOf(row)) ?? 0;
      return states.slice(index, index + 1);
    };
    if (!this.#options.trustsHints) this.#accept(object, { rows, choose });
    return rows;
  }

  /** Verifies and records a linearization. This is the only way for an object to pass. */
  #accept(partition: Partition, found: ProposedOrder): void {
    verifyOrder(this.#spec, this.#options.initial, partition.calls, this.#columns.values, found);
    this.#orders.set(partition, found.rows);
  }

  #begin({ calls }: Partition, spec = this.#spec): NonNullable<ObjectSearch['running']> {
    const model = this.#newModel(spec);
    const problem = problemOf(subhistoryOf(model, calls));
    return { model, decision: new Decision(withoutUnseen(problem)) };
  }

  /** Runs one turn. Returns whether the object is now decided. */
  #takeTurn(object: ObjectSearch, steps: number, bytes: number): boolean {
    if (object.approximation === undefined && object.running && hasReorderedStates(object.running.model)) {
      object.approximation = 'running';
      object.running = this.#begin(object.partition, ignoringOrder(this.#spec));
    }
    if (object.approximation === 'running') return this.#approximate(object, steps, bytes);
    const { model } = (object.running ??= this.#begin(object.partition));
    const refutation = this.#advance(object, steps, bytes);
    // The searches are released by now, so the counterexample can use their memory.
    if (refutation !== undefined) this.#report(object.partition, model, refutation, bytes);
    return object.running === undefined;
  }

  /** Runs one turn of the approximation. If that ends without a verified linearization, the exact search begins again. */
  #approximate(object: ObjectSearch, steps: number, bytes: number): boolean {
    try {
      if (this.#advance(object, steps, bytes) === undefined) return object.running === undefined;
    } catch (error) {
      if (!(error instanceof SpecError || error instanceof IncomparableError)) throw error;
    }
    object.approximation = 'failed';
    object.running = undefined;
    return false;
  }

  /** Continues the search of an object, and releases it once it is decided. */
  #advance(object: ObjectSearch, steps: number, bytes: number): Refutation | undefined {
    const { decision } = object.running!;
    const before = decision.steps;
    const state = decision.decide(steps, bytes);
    this.steps += decision.steps - before;
    this.#stepsLeft -= decision.steps - before;
    object.bytes = decision.bytes;
    if (state === 'linearizable') {
      const choices = decision.choices();
      const choose: ProposedOrder['choose'] = (row, states) => {
        const chosen = chosenStates(this.#spec, choices, row, states);
        this.#choices.set(object.partition.calls.startOf(row), states.indexOf(chosen[0]));
        return chosen;
      };
      this.#accept(object.partition, { rows: decision.order(), choose });
    }
    if (state !== 'searching') object.running = undefined;
    return decision.refutation;
  }

  #newModel(spec = this.#spec): MemoizedModel {
    return new MemoizedModel(spec, this.#values, this.#options.initial);
  }

  #report(partition: Partition, model: MemoizedModel, found: Disproof, bytes: number): void {
    const additional = EXPLANATION_STEPS * this.#options.share.steps;
    const budget = { stepsLeft: this.#stepsLeft + additional };
    const violation = this.#options.explain
      ? proveViolation(this.#columns, partition, model, found, budget, bytes)
      : briefViolation(this.#columns, partition, found);
    const lastReturn = violation.core?.operations.reduce((last, { ret = 0 }) => Math.max(last, ret), 0);
    this.violations.push({ ...violation, key: partition.key, end: lastReturn ?? ('end' in found ? found.end : NEVER) });
    this.#stepsLeft = budget.stepsLeft - additional;
    if ('steps' in found) this.#options.onRefuted?.(this.violations.at(-1)!, model, partition.calls, found.steps);
  }

  /** Without explanations, the first violation ends the check. */
  #isOver(): boolean {
    return !this.#options.explain && this.violations.length > 0;
  }

  #whyUndecided({ partition: { key, calls }, running }: ObjectSearch, budget: string, option: string): string {
    const search = running?.decision.search;
    const last = search?.timeline.returns[search.furthest - 1];
    const verified =
      last === undefined
        ? 'nothing was verified'
        : `verified up to the return of operation ${recordedIndexAt(this.#columns, calls.startOf(last))}`;
    const frontier = search === undefined ? '' : `, with a frontier of ${search.waiting} configurations`;
    const object = key < 0 ? '' : `key ${showKey(this.#columns.keys[key])}: `;
    const unknown = calls.ret.filter((time) => time === NEVER).length;
    const easier = [
      ...(this.#spec.fast === undefined || this.#options.generic ? [] : ['unique values']),
      ...(unknown === 0 ? [] : [`fewer operations of unknown outcome (now ${unknown})`]),
      'fewer concurrent clients per key',
    ];
    const isBuiltIn = specNames.some((name) => name === this.#spec.name || specOf(name).step === this.#spec.step);
    return [
      `${object}the ${budget} was exhausted; ${verified}${frontier}.`,
      ...(running === undefined || isBuiltIn ? [] : suggestDeclarations(running.model)),
      `Raise ${option}, or record a history with ${easier.join(' or ')}`,
    ].join(' ');
  }
}
