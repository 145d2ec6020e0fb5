import { showKey } from '../../core/describe.ts';
import type { Verdict, Violated } from '../../core/verdict.ts';
import { budgetsOf } from '../budgets.ts';
import { keyed, statesAfter } from '../states.ts';
import { checkSuffix, unexplainedViolation } from './check-suffix.ts';
import { type CallClass, CrashedCalls } from './crashed-calls.ts';
import { Frontier } from './frontier.ts';
import type { ObjectRules } from './object-rules.ts';
import type { RecentCalls } from './recent-calls.ts';
import { type Cut, isInert, returnOf, type TrackedCall } from './tracked-call.ts';

/** The steps that a frontier earns with each call, and the most that it can save up. */
const STEPS_PER_CALL = 400;
const MAX_SAVED_STEPS = 200_000;
const INITIAL_STEPS = 20_000;

/** Each step copies the state, so larger ones are left to the offline checker. */
const MAX_STATE_ITEMS = 500;

/** The budget for each call of an offline check before the end of the history. */
const INTERIM_STEPS_PER_CALL = 1_000;

/** A backlog of this size is checked automatically, and again each time that it has doubled. */
const MIN_BACKLOG = 64;

/** An object that takes this many calls without a cut is reported. */
const MAX_CALLS_WITHOUT_CUT = 10_000;

const NO_CLASSES: readonly CallClass[] = [];

interface Event {
  readonly call: TrackedCall;
  readonly isReturn: boolean;
}

/** All that remains of an object while its state is certain and none of its calls can still take effect. */
export interface QuietObject extends Cut {
  readonly unknownWrites: number;
}

/** The data that all objects of a history share. */
interface SharedData {
  readonly rules: ObjectRules;
  readonly recent: RecentCalls;
  /** See `Exercise`. */
  readonly counts: { concurrentPairs: number };
}

/**
 * Checks one object of a history while its calls arrive.
 *
 * The frontier takes an event only when the outcomes of all earlier invocations are known, so it never has to revise a
 * step. `check` lets a copy of it run ahead, with the open calls as calls of unknown outcome. Whenever the frontier is
 * determined, that is a cut, and the calls before it can be released.
 *
 * The offline checker explains violations, from the calls since a cut. It also takes over from a frontier that exceeds
 * its budget; the object then keeps all calls since its last cut.
 */
export class ObjectMonitor {
  violation: Violated | undefined;
  readonly #rules: ObjectRules;
  readonly #shared: SharedData;
  readonly #key: unknown;
  #frontier: Frontier | undefined;
  #crashed: CrashedCalls | undefined;
  /** The calls that matter after the cut `#base`, in the order of their invocations. */
  #calls: TrackedCall[] = [];
  /** The events from the earliest open invocation on. */
  readonly #events: Event[] = [];
  #base: Cut;
  #latest: Cut;
  #callsSinceCut = 0;
  /** The backlog that is checked automatically, and the number of calls at which some are released. */
  #nextCheck = MIN_BACKLOG;
  #nextRelease = 0;
  #activeReads = 0;
  #activeUpdates: number;

  constructor(shared: SharedData, key: unknown, quiet: QuietObject) {
    this.#rules = shared.rules;
    this.#shared = shared;
    this.#key = key;
    this.#base = this.#latest = quiet;
    this.#activeUpdates = quiet.unknownWrites;
    if (!isLarge(quiet.state)) this.#frontier = new Frontier(shared.rules.observingSpec, quiet.state, INITIAL_STEPS);
  }

  /** The number of events that the frontier has not checked. */
  get backlog(): number {
    return this.#frontier === undefined ? this.#calls.length : this.#events.length;
  }

  /** The object in its smallest form; undefined while it keeps any call. */
  quiet(): QuietObject | undefined {
    if (this.#calls.length > 0) return undefined;
    const { index, state } = this.#latest;
    return { index, state, unknownWrites: this.#activeUpdates };
  }

  invoke(call: TrackedCall): void {
    this.#calls.push(call);
    this.#callsSinceCut++;
    this.#events.push({ call, isReturn: false });
    // The offline checker splits such a call into several.
    if (!this.#rules.spec.operations.includes(call.f)) this.#frontier = undefined;
  }

  /** Takes a call that is no longer open. */
  complete(call: TrackedCall): void {
    if (call.known) this.#events.push({ call, isReturn: true });
    this.#settle();
    if (this.violation !== undefined) return;
    // Crashed calls stay, so with them a release takes longer.
    if (this.#calls.length >= this.#nextRelease || (this.#base !== this.#latest && this.#crashed === undefined))
      this.#release();
    const { backlog } = this;
    if (backlog < MIN_BACKLOG) this.#nextCheck = MIN_BACKLOG;
    else if (backlog >= this.#nextCheck) {
      this.#nextCheck = 2 * backlog;
      this.check();
    }
  }

  /** Looks for a violation in the backlog. */
  check(): void {
    if (this.violation !== undefined) return;
    // A return after this index may be explained by the result of a call that is still open.
    const unpredictable = this.#events.find(({ call }) => call.status === 'open' && !this.#rules.isPredictable(call));
    const horizon = unpredictable?.call.invocation.invoke.index ?? Infinity;
    if (this.#frontier !== undefined && this.#runAhead(this.#frontier.copy(), horizon)) return;
    const steps = Math.min(this.#stepBudget, INITIAL_STEPS + INTERIM_STEPS_PER_CALL * this.#calls.length);
    const verdict = this.#checkFrom(this.#latest, steps);
    if (verdict.verdict === 'violated' && (verdict.anomalies[0].occurrences?.[0] ?? Number.MAX_VALUE) < horizon)
      this.violation = this.#explained(verdict);
  }

  /** The calls that have not completed. */
  openCalls(): readonly TrackedCall[] {
    return this.#events.flatMap(({ call }) => (call.status === 'open' ? [call] : []));
  }

  /** Decides the backlog once no call is open. Returns undefined if there is none. */
  end(steps: number): Verdict | undefined {
    if (this.violation !== undefined || this.backlog === 0) return this.violation;
    const verdict = this.#checkFrom(this.#latest, steps);
    return verdict.verdict === 'violated' ? this.#explained(verdict) : verdict;
  }

  /** The reason why the object cannot release its calls; undefined if it usually can. */
  whyGrowing(): string | undefined {
    if (this.#frontier !== undefined && this.#callsSinceCut < MAX_CALLS_WITHOUT_CUT) return undefined;
    const reason =
      this.#frontier === undefined
        ? 'they have too many possible orders, or too large a state, to be summarized'
        : this.#events.length >= MAX_CALLS_WITHOUT_CUT
          ? `operation ${this.#events[0]!.call.invocation.invoke.index} has not completed`
          : this.#rules.canStartIn(this.#frontier.state)
            ? 'no state since then is certain'
            : 'the object has not returned to its initial state';
    const object = this.#key === undefined ? '' : ` on key ${showKey(this.#key)}`;
    return `all operations${object} from operation ${this.#latest.index + 1} on stay in memory, because ${reason}`;
  }

  get #stepBudget(): number {
    return budgetsOf({ length: 2 * this.#calls.length }, this.#rules.options).stepBudget;
  }

  #release(): void {
    const kept: TrackedCall[] = [];
    for (const call of this.#calls)
      if (call.until <= this.#latest.index || (call.until < Infinity && isInert(call)))
        this.#shared.recent.add(call, this.#base);
      else kept.push(call);
    this.#calls = kept;
    this.#base = this.#latest;
    this.#nextRelease = 2 * kept.length;
  }

  #settle(): void {
    const events = this.#events;
    let count = 0;
    for (; count < events.length && this.violation === undefined; count++) {
      const { call, isReturn } = events[count]!;
      if (call.status === 'open') break;
      this.#countOverlaps(call, isReturn);
      if (isReturn) this.#takeReturn(call);
      else this.#takeInvocation(call);
    }
    if (count === events.length) events.length = 0;
    else if (count > 0) events.splice(0, count);
  }

  #countOverlaps({ invocation: { outcome }, isRead }: TrackedCall, isReturn: boolean): void {
    if (outcome === 'fail') return;
    const isUpdateAmongReads = !isRead && (this.#rules.spec.readOnly?.length ?? 0) > 0;
    if (!isReturn) this.#shared.counts.concurrentPairs += isUpdateAmongReads ? this.#activeReads : this.#activeUpdates;
    if (!isRead) this.#activeUpdates += isReturn ? -1 : 1;
    else if (outcome === 'ok') this.#activeReads += isReturn ? -1 : 1;
  }

  #takeInvocation(call: TrackedCall): void {
    const frontier = this.#frontier;
    if (frontier === undefined) return;
    frontier.budget = Math.min(frontier.budget + STEPS_PER_CALL, MAX_SAVED_STEPS);
    if (call.known) frontier.invoke(call);
    else if (isInert(call)) call.until = call.invocation.invoke.index;
    else (this.#crashed ??= new CrashedCalls(this.#rules.registerValues)).add(call);
  }

  #takeReturn(call: TrackedCall): void {
    const frontier = this.#frontier;
    if (frontier === undefined) return;
    frontier.complete(call, this.#crashed?.neededBy(frontier.pending) ?? NO_CLASSES);
    if (frontier.budget >= 0 && frontier.isEmpty) return this.#report(call);
    if (frontier.budget < 0 || isLarge(frontier.state)) {
      this.#frontier = this.#crashed = undefined;
      return;
    }
    const index = returnOf(call);
    call.until = Math.min(call.until, index);
    for (const spent of frontier.takeSpentCrashed()) {
      spent.until = index;
      this.#crashed!.delete(spent);
    }
    if (this.#crashed?.isEmpty === true) this.#crashed = undefined;
    if (!frontier.isDetermined || !this.#rules.canStartIn(frontier.state)) return;
    this.#latest = { index, state: frontier.state };
    this.#callsSinceCut = 0;
    for (const pending of frontier.pending)
      if (!frontier.isDue(pending)) pending.until = Math.min(pending.until, index);
  }

  /** Checks the events before an index with a copy of the frontier. Returns false if its budget does not suffice. */
  #runAhead(frontier: Frontier, horizon: number): boolean {
    for (const { call, isReturn } of this.#events) {
      if (!isReturn) {
        if (call.invocation.invoke.index >= horizon) break;
        frontier.budget += STEPS_PER_CALL;
        if (call.known || (!isInert(call) && this.#isWellFormed(call))) frontier.invoke(call);
        continue;
      }
      frontier.complete(call, this.#crashed?.neededBy(frontier.pending) ?? NO_CLASSES);
      if (frontier.budget < 0) return false;
      if (!frontier.isEmpty) continue;
      this.#report(call);
      break;
    }
    return true;
  }

  /** A malformed call can only fail; any other outcome is an error in the history. */
  #isWellFormed({ f, argument }: TrackedCall): boolean {
    return this.#rules.spec.shapes?.[f]?.argument?.fits(argument) !== false;
  }

  #report(call: TrackedCall): void {
    this.violation = this.#explained(undefined) ?? unexplainedViolation(this.#key, call, this.#rules.observingSpec);
  }

  /** The best explanation of a violation, which is the one with the most calls. */
  #explained<Known extends Violated | undefined>(known: Known): Violated | Known {
    const { cut = this.#base, calls } = this.#shared.recent.on(this.#calls[0]!.object);
    if (known !== undefined && cut === this.#latest) return known;
    const verdict = this.#checkFrom(cut, this.#stepBudget, calls);
    if (verdict.verdict === 'violated') return verdict;
    if (verdict.verdict === 'unknown') return known;
    throw new Error(`the online and offline checks of linearizability disagree on key ${showKey(this.#key)}`);
  }

  #checkFrom(cut: Cut, steps: number, released: readonly TrackedCall[] = []): Verdict {
    const calls = this.#calls.filter((call) => call.status !== 'open' || this.#isWellFormed(call));
    return checkSuffix(this.#rules, this.#key, cut, [...released, ...calls], steps);
  }
}

/**
 * The object after a completed call that overlapped no other one, as most calls in a history with many keys do.
 * Undefined unless the call leaves it quiet.
 */
export function afterLoneCall(rules: ObjectRules, object: QuietObject, call: TrackedCall): QuietObject | undefined {
  if (isInert(call)) return object;
  const spec = rules.observingSpec;
  if (!call.known || !spec.operations.includes(call.f)) return undefined;
  const next = statesAfter(spec, keyed(spec, object.state), call).map(({ state }) => state);
  if (next.length !== 1 || !rules.canStartIn(next[0]) || isLarge(next[0])) return undefined;
  call.until = returnOf(call);
  return { index: call.until, state: next[0], unknownWrites: object.unknownWrites };
}

/** Whether a state has many items, counting those of its fields. */
function isLarge(state: unknown): boolean {
  if (typeof state !== 'object' || state === null) return false;
  const sizeOf = (value: unknown): number =>
    Array.isArray(value) ? value.length : value instanceof Map || value instanceof Set ? value.size : 1;
  const fields: unknown[] = Array.isArray(state) ? [] : Object.values(state);
  return fields.reduce<number>((sum, field) => sum + sizeOf(field), sizeOf(state)) > MAX_STATE_ITEMS;
}
