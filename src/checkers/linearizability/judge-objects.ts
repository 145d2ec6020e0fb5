import { showKey } from '../describe.ts';
import type { Columns } from '../../history/columns.ts';
import { type Component, componentsOf, mergeOrders } from './components.ts';
import { MemoizedModel } from './engine/memoized-model.ts';
import { Search } from './engine/search.ts';
import { briefViolation, type FoundViolation, proveViolation } from './explain/counterexample.ts';
import { problemOf, subhistoryOf } from './explain/subhistory.ts';
import type { FastViolation } from './fast/fast-checker.ts';
import type { Partition } from './partition.ts';
import type { Spec } from './spec.ts';
import { type CallTable, NEVER, ValueNumbers } from './call-table.ts';

/** How to judge the objects of a history. */
interface JudgeOptions {
  readonly initial: unknown;
  /** Skips the polynomial checkers. */
  readonly generic: boolean;
  /** Whether to prove violations, and to continue after the first object that is not linearizable. */
  readonly explain: boolean;
  /** Budget for all searches together. */
  readonly steps: number;
  /** Memory for all searches together. */
  readonly bytes: number;
}

/** The verdicts on all objects of a history. */
interface ObjectVerdicts {
  /** The linearizable objects, each with a linearization: rows of its calls. */
  readonly objects: readonly { readonly partition: Partition; readonly order: ArrayLike<number> }[];
  readonly violations: readonly FoundViolation[];
  /** The reason for each object whose search ended without a verdict. */
  readonly undecided: readonly string[];
  /** Unmet preconditions of the polynomial checker, with the number of objects concerned. */
  readonly fallbacks: ReadonlyMap<string, number>;
  readonly polynomial: number;
  readonly searched: number;
  readonly steps: number;
}

/**
 * Checks each object separately, because linearizability is local (Herlihy and Wing 1990, theorem 1). An object whose
 * state has independent parts is split further. The spec's polynomial checker decides the parts that meet its
 * preconditions; the others are searched.
 */
export function judgeObjects(
  columns: Columns,
  partitions: readonly Partition[],
  spec: Spec,
  options: JudgeOptions,
): ObjectVerdicts {
  const values = new ValueNumbers(columns.values);
  const components = partitions.map((partition): readonly Component[] =>
    spec.footprint === undefined ? [{ partition }] : componentsOf(partition, spec, values),
  );
  const parts = components.flatMap((all) => all.map(({ partition }) => partition));
  const judge = new Judge(columns, spec, values, options);
  const toSearch = judge.decidePolynomially(parts);
  const undecided = judge.search(toSearch);
  return {
    objects: partitions.flatMap((partition, i) => {
      const order = judge.orderOf(partition, components[i]!);
      return order === undefined ? [] : [{ partition, order }];
    }),
    violations: judge.violations,
    undecided,
    fallbacks: judge.fallbacks,
    polynomial: parts.length - toSearch.length,
    searched: toSearch.length,
    steps: judge.steps,
  };
}

/** The search of one object, which takes turns with others. */
interface ObjectSearch {
  readonly partition: Partition;
  readonly model: MemoizedModel;
  readonly search: Search;
  /** Memory in use after its last turn. */
  bytes: number;
}

const FIRST_ROUND_STEPS = 8_192;
const ROUND_FACTOR = 8;
/** Maximum number of steps of a turn after a violation was found. */
const LAST_ROUND_AFTER_VIOLATION = FIRST_ROUND_STEPS * ROUND_FACTOR ** 2;

/**
 * The classes of calls for a search. Calls of unknown outcome about separate values that no answer shows, such as
 * additions that never came back, become reads without an answer: they may as well never have taken effect, and a search
 * would try all sets of them.
 */
function withoutUnseen(model: MemoizedModel, { ret }: CallTable, classes: Int32Array): Int32Array {
  const [f] = model.spec.readOnly ?? [];
  if (f === undefined || model.spec.values === undefined || !ret.includes(NEVER)) return classes;
  const seen = new Set<number>();
  const isUnseen = (klass: number): boolean => model.withoutValues(klass, (value) => !seen.has(value)) === -1;
  // A call that an answer may show can depend on others, as one `cas` does on the value of another.
  for (let before = -1; seen.size > before;) {
    before = seen.size;
    classes.forEach((klass, row) => {
      if (ret[row] !== NEVER || !isUnseen(klass)) for (const value of model.valuesOf(klass)) seen.add(value);
    });
  }
  const inert = model.classOf({ f, argument: null, result: undefined, known: false });
  return classes.map((klass, row) => (ret[row] === NEVER && isUnseen(klass) ? inert : klass));
}

class Judge {
  readonly violations: FoundViolation[] = [];
  readonly fallbacks: Map<string, number> = new Map();
  /** Steps of all searches so far. */
  steps = 0;
  readonly #orders = new Map<Partition, ArrayLike<number>>();
  readonly #columns: Columns;
  readonly #spec: Spec;
  readonly #values: ValueNumbers;
  readonly #options: JudgeOptions;

  constructor(columns: Columns, spec: Spec, values: ValueNumbers, options: JudgeOptions) {
    this.#columns = columns;
    this.#spec = spec;
    this.#values = values;
    this.#options = options;
  }

  /** Applies the spec's polynomial checker, if it has one. Returns the objects that remain to be searched. */
  decidePolynomially(partitions: readonly Partition[]): readonly Partition[] {
    const { generic, initial, bytes } = this.#options;
    const toSearch: Partition[] = [];
    for (const partition of partitions) {
      if (this.#isOver()) break;
      const outcome = generic ? undefined : this.#spec.fast?.(partition.calls, this.#values, initial);
      if (outcome?.kind === 'linearizable') this.#orders.set(partition, outcome.order);
      else if (outcome?.kind === 'violation') this.#report(partition, this.#newModel(), outcome, bytes);
      else toSearch.push(partition);
      if (outcome?.kind === 'inapplicable')
        this.fallbacks.set(outcome.reason, (this.fallbacks.get(outcome.reason) ?? 0) + 1);
    }
    return toSearch;
  }

  /**
   * Searches objects in turns that grow from round to round, so that a hard object does not delay a violation elsewhere.
   * Returns the reasons why objects are undecided when the budgets are spent.
   */
  search(partitions: readonly Partition[]): readonly string[] {
    const { steps, bytes } = this.#options;
    const undecided: string[] = [];
    let objects = this.#isOver() ? [] : partitions.map((partition) => this.#begin(partition));
    let bytesHeld = objects.reduce((sum, object) => sum + object.bytes, 0);
    for (let turn = FIRST_ROUND_STEPS; objects.length > 0 && this.steps < steps; turn *= ROUND_FACTOR) {
      const unfinished: ObjectSearch[] = [];
      for (const object of objects) {
        if (this.#isOver()) break;
        bytesHeld -= object.bytes;
        const isDecided = this.#takeTurn(object, Math.min(turn, steps - this.steps), bytes - bytesHeld);
        if (isDecided) continue;
        object.bytes = object.search.bytes;
        if (object.bytes > bytes - bytesHeld) {
          undecided.push(this.#whyUndecided(object, `memory budget of ${bytes} bytes`));
          continue;
        }
        bytesHeld += object.bytes;
        unfinished.push(object);
      }
      objects = unfinished;
      if (this.#isOver() || (this.violations.length > 0 && turn >= LAST_ROUND_AFTER_VIOLATION)) break;
    }
    return [...undecided, ...objects.map((object) => this.#whyUndecided(object, `budget of ${steps} steps`))];
  }

  /** The linearization of an object, merged from those of its components; `undefined` unless all of them have one. */
  orderOf({ calls }: Partition, components: readonly Component[]): ArrayLike<number> | undefined {
    const orders = components.flatMap((component) => {
      const order = this.#orders.get(component.partition);
      return order === undefined ? [] : [{ component, order }];
    });
    if (orders.length < components.length) return undefined;
    return orders.length === 1 ? orders[0]!.order : mergeOrders(calls, orders);
  }

  #begin(partition: Partition): ObjectSearch {
    const model = this.#newModel();
    const problem = problemOf(subhistoryOf(model, partition.calls));
    const search = new Search({ ...problem, classes: withoutUnseen(model, partition.calls, problem.classes) });
    return { partition, model, search, bytes: search.bytes };
  }

  /** Whether the object is decided now. */
  #takeTurn({ partition, model, search }: ObjectSearch, steps: number, bytes: number): boolean {
    const before = search.steps;
    const state = search.decide(steps, bytes);
    this.steps += search.steps - before;
    if (state === 'linearizable') this.#orders.set(partition, search.order());
    else if (state === 'violation') this.#report(partition, model, search, bytes);
    return state !== 'searching';
  }

  #newModel(): MemoizedModel {
    return new MemoizedModel(this.#spec, this.#values, this.#options.initial);
  }

  #report(partition: Partition, model: MemoizedModel, found: FastViolation | Search, bytes: number): void {
    this.violations.push(
      this.#options.explain
        ? proveViolation(this.#columns, partition, model, found, bytes)
        : briefViolation(this.#columns, partition, found),
    );
  }

  /** Without explanations, the first violation ends the check. */
  #isOver(): boolean {
    return !this.#options.explain && this.violations.length > 0;
  }

  #whyUndecided({ partition: { key, calls }, search }: ObjectSearch, budget: string): string {
    const last = search.timeline.returns[search.furthest - 1];
    const verified =
      last === undefined
        ? 'nothing is verified'
        : `verified up to the return of operation ${this.#columns.index[calls.call[last]!]!}`;
    const object = key < 0 ? '' : `key ${showKey(this.#columns.keys[key])}: `;
    return `${object}the ${budget} ran out; ${verified}, with a frontier of ${search.waiting} configurations`;
  }
}
