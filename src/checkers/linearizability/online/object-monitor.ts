import { showKey } from '../../core/describe.ts';
import type { Verdict, Violated } from '../../core/verdict.ts';
import type { Spec } from '../spec.ts';
import { keyed, statesAfter } from '../states.ts';
import { CallWindow, type RecentCalls } from './call-window.ts';
import { unexplainedViolation } from './check-suffix.ts';
import { type CallClass, CrashedCalls, Frontier, isTooLarge } from './frontier.ts';
import type { ObjectRules } from './object-rules.ts';
import { type Cut, isInert, returnOf, type TrackedCall } from './tracked-call.ts';

/** The frontier's step budget: the initial amount, the amount added per call, and the maximum. */
const INITIAL_STEPS = 20_000;
const STEPS_PER_CALL = 400;
const MAX_SAVED_STEPS = 200_000;

/** The offline checker's budget per call, while the history is still growing. */
const INTERIM_STEPS_PER_CALL = 1_000;

/** The backlog is checked when it reaches this size, and again whenever it doubles. */
const MIN_BACKLOG = 64;

/** After this many calls without a cut, the user is warned about memory. */
const MAX_CALLS_WITHOUT_CUT = 10_000;

const NO_CLASSES: readonly CallClass[] = [];

/** A call's invocation or return. Only calls with a known result have a return. */
interface Event {
  readonly call: TrackedCall;
  readonly isReturn: boolean;
}

/** The data that all objects in a history share. */
interface SharedData {
  readonly rules: ObjectRules;
  readonly recent: RecentCalls;
  readonly counts: { concurrentPairs: number };
}

/** The minimal record kept for an object whose state is certain and which has no calls that can still take effect. */
export interface QuietObject extends Cut {
  /** The number of crashed updates on the object. `OverlapCounter` treats them as still running. */
  readonly unknownWrites: number;
}

/**
 * Checks one object for linearizability while its calls arrive, and forgets old calls as soon as that is safe.
 *
 * Events pass through a queue into the `Frontier`, which tracks every way to linearize the calls so far. If no way is
 * left, there is a violation. If exactly one is left, the monitor records a `Cut`: the state at that point stands in for
 * all earlier calls, so the `CallWindow` can release them.
 *
 * For example, with a register that starts at 0:
 *
 * | index | event              | what the monitor does                                                       |
 * | ----- | ------------------ | --------------------------------------------------------------------------- |
 * | 0     | A invokes write(1) | Queues it. The write may yet fail, so the frontier can't take it.           |
 * | 1     | B invokes read     | Queues it.                                                                  |
 * | 2     | B returns 1        | Queues it, because A is still open at the head of the queue.                |
 * | 3     | A returns          | Drains the queue. Only "A, then B" fits, so it cuts here and releases both. |
 *
 * Had B returned 7, no outcome of A could explain it. `check` finds such violations without waiting for A.
 *
 * Invariants:
 * 1. The frontier takes events in history order, and takes an invocation only after that call has completed. It
 *    therefore never has to undo a step. `check` speculates about open calls, but only on a copy.
 * 2. A call is released only when its `until` shows that it can't take effect after the latest cut.
 * 3. By invariant 2, the offline checker can always take over from the latest cut. So it is safe to drop a frontier that
 *    becomes too expensive. There are no more cuts after that, and all further calls stay in memory.
 * 4. A violation is final: it is reported only if no outcome of the open calls could explain it.
 */
export class ObjectMonitor {
  violation: Violated | undefined;
  readonly #rules: ObjectRules;
  readonly #counts: SharedData['counts'];
  readonly #key: unknown;
  readonly #window: CallWindow;
  readonly #overlaps: OverlapCounter;
  /** The oldest open invocation, and all events after it. */
  readonly #queue: Event[] = [];
  /** Undefined once the offline checker has taken over. */
  #frontier: Frontier | undefined;
  /** The updates with an unknown outcome that may still take effect; undefined if there are none. */
  #crashed: CrashedCalls | undefined;
  #nextCheckSize = MIN_BACKLOG;

  constructor({ rules, recent, counts }: SharedData, key: unknown, quiet: QuietObject) {
    this.#rules = rules;
    this.#counts = counts;
    this.#key = key;
    this.#window = new CallWindow(rules, recent, key, quiet);
    this.#overlaps = new OverlapCounter(rules.spec, quiet.unknownWrites);
    if (!isTooLarge(quiet.state)) this.#frontier = new Frontier(rules.observingSpec, quiet.state, INITIAL_STEPS);
  }

  /** How much is still unchecked: the queued events or, without a frontier, all calls in the window. */
  get backlog(): number {
    return this.#frontier === undefined ? this.#window.size : this.#queue.length;
  }

  /** Returns a summary that can replace this monitor, or undefined if some calls are still needed. */
  quiet(): QuietObject | undefined {
    if (this.#window.size > 0) return undefined;
    const { index, state } = this.#window.latestCut;
    return { index, state, unknownWrites: this.#overlaps.activeUpdates };
  }

  openCalls(): readonly TrackedCall[] {
    return this.#queue.flatMap(({ call }) => (call.status === 'open' ? [call] : []));
  }

  invoke(call: TrackedCall): void {
    this.#window.add(call);
    this.#queue.push({ call, isReturn: false });
    // This call represents several of the spec's operations, and only the offline checker can split it.
    if (!this.#rules.spec.operations.includes(call.f)) this.#frontier = undefined;
  }

  /** Handles a call that has returned, failed or crashed. The caller has already updated its status. */
  complete(call: TrackedCall): void {
    if (call.known) this.#queue.push({ call, isReturn: true });
    this.#drainQueue();
    if (this.violation !== undefined) return;
    this.#window.releaseIfDue(this.#crashed !== undefined);
    const { backlog } = this;
    if (backlog < MIN_BACKLOG) this.#nextCheckSize = MIN_BACKLOG;
    else if (backlog >= this.#nextCheckSize) {
      this.#nextCheckSize = 2 * backlog;
      this.check();
    }
  }

  /** Looks for a violation in the backlog, assuming that each open call may or may not take effect. */
  check(): void {
    if (this.violation !== undefined) return;
    const horizon = this.#horizon();
    if (this.#frontier !== undefined && this.#speculate(this.#frontier.copy(), horizon) === 'decided') return;
    const window = this.#window;
    const steps = Math.min(window.stepBudget, INITIAL_STEPS + INTERIM_STEPS_PER_CALL * window.size);
    const verdict = window.checkOffline(steps);
    if (verdict.verdict !== 'violated') return;
    // If the checker can't say where the violation is, accept it only when no open call is unpredictable.
    const position = verdict.anomalies[0].occurrences?.[0] ?? Number.MAX_VALUE;
    if (position < horizon) this.violation = window.explainViolation(verdict) ?? verdict;
  }

  /** Returns the final verdict once no call is open, or undefined if the frontier has already accepted every call. */
  end(steps: number): Verdict | undefined {
    if (this.violation !== undefined || this.backlog === 0) return this.violation;
    const verdict = this.#window.checkOffline(steps);
    return verdict.verdict === 'violated' ? (this.#window.explainViolation(verdict) ?? verdict) : verdict;
  }

  /** Returns a warning if this object's calls are piling up in memory. */
  whyGrowing(): string | undefined {
    const { callsSinceCut, latestCut } = this.#window;
    if (this.#frontier !== undefined && callsSinceCut < MAX_CALLS_WITHOUT_CUT) return undefined;
    const object = this.#key === undefined ? '' : ` on key ${showKey(this.#key)}`;
    return `all operations${object} from operation ${latestCut.index + 1} on stay in memory, because ${this.#whyNoCut()}`;
  }

  #whyNoCut(): string {
    if (this.#frontier === undefined)
      return 'they have too many possible orders, or too large a state, to be summarized';
    if (this.#queue.length >= MAX_CALLS_WITHOUT_CUT)
      return `operation ${this.#queue[0]!.call.invocation.invoke.index} has not completed`;
    if (!this.#rules.canStartIn(this.#frontier.state)) return 'the object has not returned to its initial state';
    return 'no state since then is certain';
  }

  /** Processes the queued events up to the first open invocation (invariant 1). */
  #drainQueue(): void {
    let count = 0;
    for (const { call, isReturn } of this.#queue) {
      if (call.status === 'open' || this.violation !== undefined) break;
      if (isReturn) this.#processReturn(call);
      else this.#processInvocation(call);
      count++;
    }
    if (count === this.#queue.length) this.#queue.length = 0;
    else if (count > 0) this.#queue.splice(0, count);
  }

  #processInvocation(call: TrackedCall): void {
    this.#counts.concurrentPairs += this.#overlaps.invoke(call);
    const frontier = this.#frontier;
    if (frontier === undefined) return;
    frontier.budget = Math.min(frontier.budget + STEPS_PER_CALL, MAX_SAVED_STEPS);
    if (call.known) frontier.invoke(call);
    else if (isInert(call)) call.until = call.invocation.invoke.index;
    else {
      this.#crashed ??= new CrashedCalls(this.#rules.registerValues);
      this.#crashed.add(call);
    }
  }

  #processReturn(call: TrackedCall): void {
    this.#overlaps.complete(call);
    const frontier = this.#frontier;
    if (frontier === undefined) return;
    const result = this.#linearize(frontier, call);
    if (result === 'impossible') return this.#reportViolation(call);
    if (result === 'over-budget' || isTooLarge(frontier.state)) {
      // The offline checker takes over (invariant 3).
      this.#frontier = this.#crashed = undefined;
      return;
    }
    const index = returnOf(call);
    call.until = Math.min(call.until, index);
    this.#retireCrashedCalls(frontier, index);
    if (frontier.isDetermined && this.#rules.canStartIn(frontier.state)) this.#cut(frontier, index);
  }

  /** Advances a frontier past a call's return. A frontier that is over budget is incomplete, so it proves nothing. */
  #linearize(frontier: Frontier, call: TrackedCall): 'possible' | 'impossible' | 'over-budget' {
    frontier.complete(call, this.#crashed?.neededBy(frontier.pending) ?? NO_CLASSES);
    if (frontier.budget < 0) return 'over-budget';
    return frontier.isEmpty ? 'impossible' : 'possible';
  }

  /** A crashed call takes effect at most once, so it is finished when every linearization has used it. */
  #retireCrashedCalls(frontier: Frontier, index: number): void {
    for (const call of frontier.takeSpentCrashed()) {
      call.until = index;
      this.#crashed!.delete(call);
    }
    if (this.#crashed?.isEmpty === true) this.#crashed = undefined;
  }

  #cut(frontier: Frontier, index: number): void {
    this.#window.cutAt({ index, state: frontier.state });
    // A call can take effect before the cut and return after it. The offline checker must not apply it a second time.
    for (const call of frontier.pending) if (!frontier.isDue(call)) call.until = Math.min(call.until, index);
  }

  /**
   * The history index at which speculation must stop (invariant 4). Some calls have effects that can't be known without
   * their result: an open `acquire` may yet return the token that makes a later call legal.
   */
  #horizon(): number {
    const unpredictable = this.#queue.find(({ call }) => call.status === 'open' && !this.#rules.isPredictable(call));
    return unpredictable?.call.invocation.invoke.index ?? Infinity;
  }

  /** Feeds the queued events before the horizon to a copy of the frontier, and reports any violation. */
  #speculate(copy: Frontier, horizon: number): 'decided' | 'over-budget' {
    for (const { call, isReturn } of this.#queue) {
      if (isReturn) {
        const result = this.#linearize(copy, call);
        if (result === 'over-budget') return result;
        if (result === 'impossible') {
          this.#reportViolation(call);
          break;
        }
      } else {
        if (call.invocation.invoke.index >= horizon) break;
        copy.budget += STEPS_PER_CALL;
        if (call.known || (!isInert(call) && this.#rules.isWellFormed(call))) copy.invoke(call);
      }
    }
    return 'decided';
  }

  /** The frontier knows only which return was impossible, so the offline checker supplies the explanation. */
  #reportViolation(call: TrackedCall): void {
    this.violation =
      this.#window.explainViolation() ?? unexplainedViolation(this.#key, call, this.#rules.observingSpec);
  }
}

/**
 * Counts how often a read and an update overlap on one object, or two updates if the spec has no reads. The verdict
 * reports the total, because a history without overlaps is a weak test.
 */
class OverlapCounter {
  /** Includes the crashed updates, which never return. */
  activeUpdates: number;
  #activeReads = 0;
  readonly #specHasReads: boolean;

  constructor(spec: Spec, crashedUpdates: number) {
    this.#specHasReads = (spec.readOnly?.length ?? 0) > 0;
    this.activeUpdates = crashedUpdates;
  }

  /** Returns the number of overlaps that begin with this invocation. */
  invoke(call: TrackedCall): number {
    if (call.invocation.outcome === 'fail') return 0;
    const overlaps = !call.isRead && this.#specHasReads ? this.#activeReads : this.activeUpdates;
    this.#changeActive(call, 1);
    return overlaps;
  }

  complete(call: TrackedCall): void {
    if (call.invocation.outcome !== 'fail') this.#changeActive(call, -1);
  }

  #changeActive({ isRead, invocation }: TrackedCall, change: number): void {
    if (!isRead) this.activeUpdates += change;
    else if (invocation.outcome === 'ok') this.#activeReads += change;
  }
}

/**
 * Applies a completed call that overlapped no other. Returns undefined if the object needs a monitor instead, for
 * example because the call's result is wrong or leaves several states possible.
 *
 * A fast path that avoids creating an `ObjectMonitor`. In a history with many keys, most objects are idle and most
 * calls don't overlap.
 */
export function afterLoneCall(rules: ObjectRules, object: QuietObject, call: TrackedCall): QuietObject | undefined {
  if (isInert(call)) return object;
  const spec = rules.observingSpec;
  if (!call.known || !spec.operations.includes(call.f)) return undefined;
  const next = statesAfter(spec, keyed(spec, object.state), call).map(({ state }) => state);
  if (next.length !== 1 || !rules.canStartIn(next[0]) || isTooLarge(next[0])) return undefined;
  call.until = returnOf(call);
  return { index: call.until, state: next[0], unknownWrites: object.unknownWrites };
}
