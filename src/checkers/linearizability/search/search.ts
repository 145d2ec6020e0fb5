import { noteSearchSteps } from '../../core/long-search.ts';
import { type Configurations, CrashedCounts, Cursor, type RecordedFrontier } from './configuration.ts';
import { ConfigurationStore } from './configuration-store.ts';
import { IMPOSSIBLE, type MemoizedModel } from './memoized-model.ts';
import { Lookahead, UnreadStates } from './monotone.ts';
import type { Problem } from './problem.ts';
import { EnablingCalls } from './pruning.ts';
import { ReturnOrder } from './timeline.ts';

/** `linearizable` and `violation` are final. */
export type SearchState = 'searching' | 'linearizable' | 'violation';

/**
 * Which configuration to expand next. `deep` (depth-first) picks the configuration that has passed the most returns,
 * and `wide` (breadth-first) picks the one that has passed the fewest.
 */
type Direction = 'deep' | 'wide';

const NONE = -1;
const FIRST_SLICE_STEPS = 4_096;
/**
 * The depth-first search counts as stuck once the step count has grown by this factor without progress. Switching to
 * breadth-first search is costly, because it has to work forward from the start of the history.
 */
const STUCK_FACTOR = 1.25;

/**
 * The number of work units in one budget step. The inner loops count work in units of about one cached model step, and
 * trying a call costs at least a full budget step. This keeps steps roughly proportional to time.
 */
const WORK_PER_STEP = 32;

/**
 * Just-in-time linearization (Lowe, "Testing for linearizability", 2017): searches for an order of the calls that the
 * sequential spec allows and that respects real time.
 *
 * A configuration is the next return that has to be explained, the state of the object, and the pending calls that have
 * already taken effect (are linearized). The search goes from return to return. If the returning call is linearized, the
 * return is passed; if not, some pending call takes effect first:
 *
 *     client 0   |────────── write 1 ──────────|
 *     client 1       |── write 2 ──|
 *     client 2              |───── read 1 ─────|
 *                                  ▲ next return
 *
 * Here write 2 may take effect first, which passes the return in state 2, or write 1 (and with it read 1) and then write 2.
 *
 * Six rules keep the number of configurations small:
 * - a read-only call takes effect as soon as the state allows it, and so does an omittable one that changes nothing;
 * - of identical pending calls, the one that returns first takes effect first;
 * - a configuration that used fewer crashed calls (those that never return) includes those that used more;
 * - a write that was overwritten unobserved need not be placed at all (see `Cursor`);
 * - a call that could wait is tried only if it enables another one (see `pruning.ts`);
 * - growing states that no read can observe are pruned or merged (see `monotone.ts`).
 */
export class LinearizationSearch {
  state: SearchState = 'searching';
  /** The largest number of returns that any configuration has passed. */
  furthest = 0;
  readonly timeline: ReturnOrder;
  readonly #model: MemoizedModel;
  readonly #problem: Problem;
  readonly #crashed: CrashedCounts | undefined;
  readonly #store: ConfigurationStore;
  readonly #cursor: Cursor;
  readonly #frontier: RecordedFrontier | undefined;
  readonly #lookahead: Lookahead | undefined;
  readonly #unread: UnreadStates | undefined;
  readonly #enabling: EnablingCalls;
  /** Configurations at this return or a later one are not expanded. */
  readonly #end: number;
  /** The calls to try next and, for each class, the last expansion that included a call of that class. */
  readonly #candidates: number[] = [];
  readonly #stamps: Int32Array;
  #stamp = 0;
  /** The configuration that explains all returns. */
  #goal = NONE;
  /** Units of work, excluding the work counted by the store and the crashed sets. */
  #work = 0;
  /** The step count when the depth-first search last reached a new return. */
  #stepsAtProgress = 0;

  /**
   * @param frontier if given, records the configurations after each return. The search then visits every configuration
   *   instead of stopping at a linearization, so it always ends in the state `violation`.
   */
  constructor(problem: Problem, timeline: ReturnOrder = new ReturnOrder(problem), frontier?: RecordedFrontier) {
    const { model, classes } = problem;
    const { returns, crashedClasses } = timeline;
    this.timeline = timeline;
    this.#model = model;
    this.#problem = problem;
    this.#crashed = crashedClasses.length === 0 ? undefined : new CrashedCounts(model, crashedClasses);
    const hasOverwriting = classes.some((klass) => model.overwriting[klass] === true);
    this.#store = new ConfigurationStore(timeline, this.#crashed, hasOverwriting, problem.limit);
    this.#cursor = new Cursor(problem, timeline, frontier);
    this.#frontier = frontier;
    this.#lookahead = model.spec.monotone && new Lookahead(problem, timeline, frontier?.first ?? returns.length);
    // Don't merge unread states when recording a frontier, which needs the object's actual states.
    if (model.spec.monotone && hasOverwriting && !frontier) this.#unread = new UnreadStates(problem, timeline);
    this.#enabling = new EnablingCalls(problem, timeline, this.#store);
    this.#end = Math.min(returns.length, frontier?.last ?? Infinity);
    this.#stamps = new Int32Array(model.calls.length);
    for (const root of problem.roots) {
      this.#cursor.start(root, this.#crashed?.numberOf(crashedClasses, root.done) ?? 0);
      this.#cursor.passReturns();
      this.#addConfiguration(NONE, NONE);
    }
  }

  /** Steps so far. */
  get steps(): number {
    return Math.ceil((this.#work + this.#store.work + (this.#crashed?.work ?? 0)) / WORK_PER_STEP);
  }

  /** Memory of the search and its model. */
  get bytes(): number {
    return this.#store.bytes + this.#model.bytes + this.timeline.bytes + (this.#frontier?.bytes ?? 0);
  }

  /** The number of configurations still to be expanded. */
  get waiting(): number {
    return this.#store.waiting;
  }

  /**
   * Runs for about `steps`. Searches depth first, but spends half its steps breadth first when stuck. Depth-first
   * search finds an order quickly if one exists. Breadth-first search frees memory as it advances, and can't get stuck
   * on a bad early choice.
   */
  decide(steps: number, bytes: number): SearchState {
    const end = this.steps + steps;
    for (
      let slice = FIRST_SLICE_STEPS;
      this.state === 'searching' && this.steps < end && this.bytes <= bytes;
      slice *= 2
    ) {
      const reached = this.furthest;
      this.run('deep', Math.min(slice, end - this.steps), bytes / 2);
      if (this.furthest > reached) this.#stepsAtProgress = this.steps;
      else if (this.steps > STUCK_FACTOR * this.#stepsAtProgress || this.bytes > bytes / 2)
        this.run('wide', Math.min(slice, end - this.steps), bytes);
    }
    return this.state;
  }

  /**
   * Continues the search in one direction until the verdict is final, for about `steps`, or until it exceeds `bytes` of
   * memory.
   */
  run(direction: Direction, steps: number, bytes: number): SearchState {
    const store = this.#store;
    for (let now = this.steps, end = now + steps; this.state === 'searching' && now < end && this.bytes <= bytes;) {
      const entry = direction === 'deep' ? store.takeLast() : store.takeFirst();
      // Other searches share the model and its work counter, so charge only for the increase.
      const { work } = this.#model;
      if (entry === NONE) this.state = 'violation';
      else this.#expand(entry);
      this.#work += this.#model.work - work;
      const before = now;
      now = this.steps;
      noteSearchSteps(now - before);
    }
    return this.state;
  }

  /** The linearization that was found: rows of the calls that took effect. */
  order(): number[] {
    const store = this.#store;
    const path: PathEntry[] = [];
    for (let entry = this.#goal; entry !== NONE; entry = store.parentOf(entry))
      path.push({ state: store.stateOf(entry), row: store.rowOf(entry) });
    return linearizationAlong(path.reverse(), this.#cursor);
  }

  /**
   * Maps each update's row to the state after it, in the linearization that was found. Empty if every step was
   * deterministic.
   */
  choices(): ReadonlyMap<number, unknown> {
    const store = this.#store;
    const choices = new Map<number, unknown>();
    if (this.#model.choices.length === 0) return choices;
    for (let entry = this.#goal; entry !== NONE; entry = store.parentOf(entry))
      choices.set(store.rowOf(entry), this.#model.stateOf(store.stateOf(entry)));
    return choices;
  }

  /** The configurations that the frontier recorded right after `returns` returns. */
  configurationsAfter(returns: number): Configurations {
    if (this.#frontier === undefined) return { roots: [], skippable: new Set() };
    const configurations = this.#frontier.configurationsAfter(returns, this.#crashed);
    // Charge for comparing each recorded configuration with the roots that were kept.
    const size = configurations.roots.reduce((sum, { done }) => sum + 1 + (done.length >>> 2), WORK_PER_STEP);
    this.#work += this.#frontier.countAfter(returns) * size;
    return configurations;
  }

  /** Tries each call that may take effect next. */
  #expand(entry: number): void {
    const store = this.#store;
    const rank = store.rankOf(entry);
    if (rank >= this.#end) return;
    const { timeline } = this;
    this.#work += timeline.countPendingAt(rank);
    const instead = this.#beforeCrashedCall(entry);
    this.#enabling.moveTo(entry);
    // The store is LIFO, so add the most promising call last. That is the call that returns soonest.
    this.#tryCrashedCalls(entry, rank, instead);
    if (store.isIncluded(entry)) return;
    const returning = timeline.returningAt(rank);
    if (this.#problem.isSkippable(returning) || store.isOverwritten(entry, timeline.slotOf(returning))) {
      store.load(entry, this.#cursor);
      this.#cursor.skipReturn();
      this.#addConfiguration(entry, NONE);
    }
    const count = this.#collectPending(entry, rank);
    for (let i = count - 1; i >= 0; i--) {
      const row = this.#candidates[i]!;
      this.#tryCall(entry, this.#problem.classOf(row), row, NONE, instead);
    }
  }

  #tryCrashedCalls(entry: number, rank: number, instead: number): void {
    if (this.#crashed === undefined) return;
    const counts = this.#store.crashedOf(entry);
    for (const i of this.#enabling.enablingCrashedClasses()) {
      const { klass, rows } = this.timeline.crashedClasses[i]!;
      const row = rows[this.#crashed.countOf(counts, i)];
      if (row !== undefined && this.timeline.returnsBefore(row) <= rank) this.#tryCall(entry, klass, row, i, instead);
    }
  }

  /**
   * Fills `#candidates` with the pending updates that are worth trying, earliest return first, and returns their count.
   */
  #collectPending(entry: number, rank: number): number {
    const { timeline } = this;
    const { pendingUpdates } = timeline;
    const state = this.#store.stateOf(entry);
    const stamp = ++this.#stamp;
    let count = 0;
    for (let i = pendingUpdates.startIndex(rank), end = pendingUpdates.endIndex(rank); i < end; i++) {
      const row = pendingUpdates.rowAt(i);
      const klass = this.#problem.classOf(row);
      if (this.#store.isLinearized(entry, timeline.slotOf(row))) continue;
      // Any order that has an idle omittable call later stays legal if it is moved here. But a frontier needs both.
      const isIdle = this.#model.omittable[klass] === true && this.#model.step(state, klass) === state;
      if (isIdle && this.#frontier === undefined) {
        this.#candidates[0] = row;
        return 1;
      }
      // Among identical calls that must take effect, the one that returns first goes first.
      if (!this.#problem.isSkippable(row)) {
        if (this.#stamps[klass] === stamp) continue;
        this.#stamps[klass] = stamp;
      }
      const canWait = row !== timeline.returningAt(rank) && this.#model.overwriting[klass] === true;
      if (canWait && !this.#enabling.isEnabling(klass)) continue;
      this.#candidates[count++] = row;
    }
    return count;
  }

  /**
   * If `entry` was reached by a crashed call that no return or read has needed yet, returns its parent. Otherwise
   * returns NONE. A call that produces the same state from the entry and from its parent doesn't need the crashed call,
   * so it is tried only from the parent.
   */
  #beforeCrashedCall(entry: number): number {
    const store = this.#store;
    const row = store.rowOf(entry);
    if (row === NONE || !this.#problem.isCrashed(row)) return NONE;
    if (this.#problem.overwrites(row)) return NONE;
    const before = store.parentOf(entry);
    return store.rankOf(before) === store.rankOf(entry) && store.hasSameLinearized(before, entry) ? before : NONE;
  }

  /** Applies a call after an entry. `crashedClass` is NONE unless the call crashed. */
  #tryCall(entry: number, klass: number, row: number, crashedClass: number, instead: number): void {
    const store = this.#store;
    const next = this.#model.step(store.stateOf(entry), klass);
    this.#work += WORK_PER_STEP;
    if (next === IMPOSSIBLE) return;
    if (next >= 0) {
      if (instead !== NONE && this.#model.step(store.stateOf(instead), klass) === next) return;
      this.#linearize(entry, next, row, crashedClass);
      return;
    }
    for (const choice of this.#model.nextOf(next)) this.#linearize(entry, choice, row, crashedClass);
  }

  #linearize(entry: number, next: number, row: number, crashedClass: number): void {
    // In a search with a width limit, an earlier successor may already have replaced this entry.
    if (this.#store.isIncluded(entry)) return;
    const cursor = this.#cursor;
    this.#store.load(entry, cursor);
    this.#work += this.timeline.countPendingAt(cursor.rank);
    const state = this.#unread?.representativeOf(next, cursor.rank) ?? next;
    cursor.state = state;
    cursor.linearize(row);
    if (crashedClass !== NONE) {
      // A crashed call that changes nothing can take effect later instead.
      if (state === this.#store.stateOf(entry) && !this.#problem.overwrites(row)) return;
      cursor.crashed = this.#crashed!.oneMore(cursor.crashed, crashedClass);
    }
    cursor.passReturns();
    this.#addConfiguration(entry, row);
  }

  /** Adds the cursor's configuration, unless it is known or can't explain the upcoming reads. */
  #addConfiguration(parent: number, row: number): void {
    const { rank } = this.#cursor;
    if (rank > this.furthest) this.furthest = rank;
    if (this.#lookahead?.isPossible(this.#cursor) === false) return;
    const entry = this.#store.add(this.#cursor, parent, row);
    if (entry === NONE) return;
    if (rank === this.timeline.returns.length && this.#frontier === undefined && this.state === 'searching') {
      this.state = 'linearizable';
      this.#goal = entry;
    }
  }
}

/** A configuration on the path to a linearization: its state, and the call that led there, or NONE. */
interface PathEntry {
  readonly state: number;
  readonly row: number;
}

/**
 * Expands a search path into a full linearization. Read-only calls are inserted as soon as the state allows them, and
 * each overwritten call goes right before the call that overwrote it.
 */
function linearizationAlong(path: readonly PathEntry[], cursor: Cursor): number[] {
  const order: number[] = [];
  const overwriterOf = new Map<number, number>();
  const overwrittenBy = new Map<number, number[]>();
  path.forEach(({ state, row }, position) => {
    if (position === 0) cursor.start({ state, done: [] }, 0);
    cursor.state = state;
    if (position > 0 && row === NONE) {
      const returning = cursor.nextRow();
      if (cursor.isOverwritten(returning)) {
        const overwriter = overwriterOf.get(returning)!;
        overwrittenBy.set(overwriter, [...(overwrittenBy.get(overwriter) ?? []), returning]);
      }
      return cursor.skipReturn(order);
    }
    if (row !== NONE) {
      order.push(row);
      for (const overwritten of cursor.linearize(row)) overwriterOf.set(overwritten, row);
    }
    cursor.passReturns(order);
  });
  const all: number[] = [];
  for (const row of order) {
    if (overwrittenBy.has(row)) all.push(...overwrittenBy.get(row)!);
    all.push(row);
  }
  return all;
}
