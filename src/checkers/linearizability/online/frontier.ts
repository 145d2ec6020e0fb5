import { canonicalText, identityOf, sameValue } from '../../../history/canonical.ts';
import type { SeparateValues, Spec } from '../spec.ts';
import { isSameState, keyed, type KeyedState, statesAfter } from '../states.ts';
import { returnOf, type TrackedCall } from './tracked-call.ts';

type Calls = readonly TrackedCall[];

/** One possible linearization of the calls so far. A pending update that is neither `due` nor `spent` is optional. */
interface Configuration {
  readonly state: KeyedState;
  /** The pending calls that must still take effect. */
  readonly due: Calls;
  /** The pending or crashed updates that have taken effect. */
  readonly spent: Calls;
}

const NO_CALLS: Calls = [];

const MAX_STATE_ITEMS = 500;

/** The cost of comparing two configurations, as a fraction of a spec step. */
const COMPARISON_STEPS = 1 / 16;

/** Identical calls of unknown outcome, oldest first. They are interchangeable, so only the first unused one is tried. */
export type CallClass = readonly TrackedCall[];

/**
 * Tracks every configuration that an object's calls can lead to, using breadth-first just-in-time linearization (Lowe,
 * "Testing for linearizability", 2017). Unlike the search in `../search`, it never looks ahead or backtracks.
 *
 * Configuration A dominates B if they have the same state and A's due and spent calls are subsets of B's. A then allows
 * every future that B allows, so B is dropped. Two rules make this pruning effective:
 *
 * - A read takes effect as soon as the state allows it.
 * - An overwriting call makes other pending overwrites optional, since they may have taken effect just before it.
 *
 *     client 0   |──────────── write 1 ────────────|
 *     client 1      |─ write 2 ─|                      |─ read 2 ─|
 *
 * When write 2 returns, the state is 2, and write 1 becomes optional. When write 1 returns, the state is 1 or 2,
 * depending on which took effect last. The read then leaves only 2.
 */
export class Frontier {
  /** Calls that were invoked but haven't returned. Crashed calls are tracked separately, by the caller. */
  pending: Calls = NO_CALLS;
  /** The remaining steps. If it is negative, the frontier is incomplete and must be discarded. */
  budget: number;
  readonly #spec: Spec;
  #configurations: readonly Configuration[];

  constructor(spec: Spec, state: unknown, budget: number) {
    this.#spec = spec;
    this.budget = budget;
    this.#configurations = [{ state: keyed(spec, state), due: NO_CALLS, spent: NO_CALLS }];
  }

  get isEmpty(): boolean {
    return this.#configurations.length === 0;
  }

  /** One of the configurations, which must exist. */
  get #any(): Configuration {
    return this.#configurations[0]!;
  }

  /** One of the possible states. */
  get state(): unknown {
    return this.#any.state.state;
  }

  /** Whether there is only one configuration, in which each pending call either has taken effect or is due. */
  get isDetermined(): boolean {
    if (this.#configurations.length !== 1) return false;
    const { due, spent } = this.#any;
    return this.pending.every((call) => !call.mayUpdate || due.includes(call) || spent.includes(call));
  }

  isDue(call: TrackedCall): boolean {
    return this.#configurations.some(({ due }) => due.includes(call));
  }

  copy(): Frontier {
    const copy = new Frontier(this.#spec, this.state, this.budget);
    copy.pending = this.pending;
    copy.#configurations = this.#configurations;
    return copy;
  }

  /** Handles an invocation. A call without a known result is optional, and never returns. */
  invoke(call: TrackedCall): void {
    this.pending = [...this.pending, call];
    if (!call.known) return;
    this.#configurations = this.#configurations.map((configuration) => {
      const { state, due, spent } = configuration;
      return call.isRead && this.#allows(state, call) ? configuration : { state, due: [...due, call], spent };
    });
  }

  /** Handles a return. Keeps the configurations in which the call took effect, possibly after other calls. */
  complete(returning: TrackedCall, crashed: readonly CallClass[]): void {
    const passed: Configuration[] = [];
    const queue = [...this.#configurations];
    const roots = queue.length;
    for (let i = 0; i < queue.length && this.budget >= 0; i++) {
      const configuration = queue[i]!;
      const { state, due, spent } = configuration;
      const isOptional = !due.includes(returning);
      const isDone = returning.isRead ? isOptional : spent.includes(returning);
      // Once the returning call is optional, the other calls can wait until a later return.
      if (isDone || (isOptional && i < roots)) this.#keep(passed, { state, due, spent: without(spent, returning) });
      if (!isDone) this.#expand(configuration, returning, crashed, queue);
    }
    this.pending = without(this.pending, returning);
    this.#configurations = passed;
  }

  /** Removes and returns the crashed calls that are spent in all configurations. */
  takeSpentCrashed(): Calls {
    const all = this.#configurations;
    if (this.#any.spent.length === 0) return NO_CALLS;
    const taken = this.#any.spent.filter((call) => !call.known && all.every(({ spent }) => spent.includes(call)));
    if (taken.length > 0)
      this.#configurations = all.map((one) => ({ ...one, spent: one.spent.filter((call) => !taken.includes(call)) }));
    return taken;
  }

  #expand(from: Configuration, returning: TrackedCall, crashed: readonly CallClass[], queue: Configuration[]): void {
    const updates = this.pending.filter((call) => !call.isRead && !from.spent.includes(call));
    const waiting = updates.length;
    for (const klass of crashed) {
      const call = klass.find((one) => !from.spent.includes(one));
      if (call !== undefined) updates.push(call);
    }
    for (let i = 0; i < updates.length; i++) {
      const call = updates[i]!;
      if (i < waiting && !call.isOverwriting && updates.some((other) => goesFirst(other, call))) continue;
      this.budget--;
      for (const state of statesAfter(this.#spec, from.state, call)) {
        if (call.isOverwriting && call !== returning && !this.#isObserved(state, from.due, updates)) continue;
        this.#verifyReads(state, from.due);
        const due = from.due.filter((other) =>
          other.isRead ? !this.#allows(state, other) : other !== call && !(call.isOverwriting && other.isOverwriting),
        );
        const next = { state, due, spent: [...from.spent, call] };
        if (!this.#isDominated(next, queue)) queue.push(next);
      }
    }
  }

  /**
   * Whether any pending call could depend on the state left by an overwriting call. If not, the overwrite can be
   * postponed.
   */
  #isObserved(state: KeyedState, due: Calls, updates: Calls): boolean {
    return (
      due.some((call) => call.isRead && this.#allows(state, call)) ||
      updates.some((call) => !call.isOverwriting && this.#allows(state, call))
    );
  }

  #allows(state: KeyedState, call: TrackedCall): boolean {
    this.budget--;
    const next = statesAfter(this.#spec, state, call);
    // Applying reads eagerly is valid only if they don't change the state. If one does, exhaust the budget so that the
    // offline checker takes over.
    if (call.isRead && next.some((one) => one !== state && !isSameState(one, state))) this.budget = -Infinity;
    return next.length > 0;
  }

  /**
   * Checks that pending reads which were already applied wouldn't change this state either, since they could have taken
   * effect here instead.
   */
  #verifyReads(state: KeyedState, due: Calls): void {
    for (const call of this.pending)
      if (call.isRead && call.mayUpdate && !due.includes(call)) this.#allows(state, call);
  }

  #keep(kept: Configuration[], added: Configuration): void {
    if (this.#isDominated(added, kept)) return;
    let length = 0;
    for (const other of kept) if (!dominates(added, other)) kept[length++] = other;
    kept[length] = added;
    kept.length = length + 1;
  }

  #isDominated(configuration: Configuration, others: readonly Configuration[]): boolean {
    this.budget -= others.length * COMPARISON_STEPS;
    return others.some((other) => dominates(other, configuration));
  }
}

/** Each step of a frontier copies the state, so a state with many items is left to the offline checker. */
export function isTooLarge(state: unknown): boolean {
  if (typeof state !== 'object' || state === null) return false;
  const sizeOf = (value: unknown): number =>
    Array.isArray(value) ? value.length : value instanceof Map || value instanceof Set ? value.size : 1;
  const fields: unknown[] = Array.isArray(state) ? [] : Object.values(state);
  return fields.reduce<number>((sum, field) => sum + sizeOf(field), sizeOf(state)) > MAX_STATE_ITEMS;
}

function dominates(a: Configuration, b: Configuration): boolean {
  return isSameState(a.state, b.state) && isSubset(a.due, b.due) && isSubset(a.spent, b.spent);
}

function isSubset(part: Calls, whole: Calls): boolean {
  return part.length <= whole.length && part.every((call) => whole.includes(call));
}

function without(calls: Calls, removed: TrackedCall): Calls {
  return calls.length === 1 && calls[0] === removed ? NO_CALLS : calls.filter((call) => call !== removed);
}

/** If two identical calls must both take effect, the one that returns first can go first. */
function goesFirst(a: TrackedCall, b: TrackedCall): boolean {
  const isEarlier = b.known && returnOf(a) < returnOf(b);
  return isEarlier && a.f === b.f && sameValue(a.argument, b.argument) && sameValue(a.result, b.result);
}

/** The updates of unknown outcome on one object. Each may still take effect, at any time. */
export class CrashedCalls {
  readonly #classes = new Map<string, TrackedCall[]>();
  readonly #byValue = new Map<unknown, Set<CallClass>>();
  readonly #values: SeparateValues | undefined;

  /**
   * @param values set only for registers. A crashed register update can be ignored until a pending call involves its
   *   value, so the cost of a step does not grow with the number of crashed calls.
   */
  constructor(values: SeparateValues | undefined) {
    this.#values = values;
  }

  get isEmpty(): boolean {
    return this.#classes.size === 0;
  }

  add(call: TrackedCall): void {
    const key = keyOf(call);
    const known = this.#classes.get(key);
    if (known !== undefined) return void known.push(call);
    const klass = [call];
    this.#classes.set(key, klass);
    for (const value of this.#valuesOf(call))
      this.#byValue.set(value, (this.#byValue.get(value) ?? new Set()).add(klass));
  }

  /** Removes a call that has taken effect in every linearization. */
  delete(call: TrackedCall): void {
    const key = keyOf(call);
    const klass = this.#classes.get(key)!;
    klass.splice(klass.indexOf(call), 1);
    if (klass.length > 0) return;
    this.#classes.delete(key);
    for (const value of this.#valuesOf(call)) {
      const classes = this.#byValue.get(value);
      if (classes?.delete(klass) === true && classes.size === 0) this.#byValue.delete(value);
    }
  }

  /** The classes that may have to take effect before one of the pending calls returns. */
  neededBy(pending: readonly TrackedCall[]): readonly CallClass[] {
    // A rejection could be caused by any value, so every class is needed while a rejected call is pending.
    if (this.#values === undefined || pending.some(({ invocation }) => invocation.outcome === 'fail'))
      return [...this.#classes.values()];
    const needed = new Set<CallClass>();
    const values = new Set(pending.flatMap((call) => this.#valuesOf(call)));
    for (const value of values)
      for (const klass of this.#byValue.get(value) ?? []) {
        needed.add(klass);
        for (const other of this.#valuesOf(klass[0]!)) values.add(other);
      }
    return [...needed];
  }

  #valuesOf(call: TrackedCall): readonly unknown[] {
    return this.#values?.of(call).map(identityOf) ?? [];
  }
}

function keyOf({ f, argument }: TrackedCall): string {
  return `${f} ${canonicalText(argument)}`;
}
