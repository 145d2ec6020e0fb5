import { noteSearchSteps } from '../../long-search.ts';
import { ConfigurationStore } from './configuration-store.ts';
import { type Configurations, Cursor, type Frontier } from './configuration.ts';
import { IMPOSSIBLE, type MemoizedModel } from './memoized-model.ts';
import { EnablingCalls, Lookahead } from './pruning.ts';
import { CrashedCounts, type Problem, type Timeline, timelineOf } from './timeline.ts';

/** `linearizable` and `violation` are final. */
type SearchState = 'searching' | 'linearizable' | 'violation';

/** Depth first: the configuration that explains the most returns. Breadth first: the one that explains the fewest. */
type Direction = 'deep' | 'wide';

const NONE = -1;
const NO_CLASSES: readonly number[] = [];
const FIRST_SLICE_STEPS = 4_096;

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
 * Five rules keep the number of configurations small:
 * - a read-only call takes effect as soon as the state allows it, since it changes nothing;
 * - of identical pending calls, the one that returns first takes effect first;
 * - a configuration that used fewer crashed calls (those that never return) includes those that used more;
 * - a write that was overwritten unobserved need not be placed at all (see `Cursor`);
 * - a call that could wait is tried only if it enables another one (see `pruning.ts`).
 */
export class Search {
  state: SearchState = 'searching';
  /** Calls tried so far. */
  steps = 0;
  /** The number of returns that can be explained together. */
  furthest = 0;
  readonly timeline: Timeline;
  readonly #model: MemoizedModel;
  readonly #classes: Int32Array;
  readonly #skippable: Uint8Array | undefined;
  readonly #crashed: CrashedCounts | undefined;
  readonly #store: ConfigurationStore;
  readonly #cursor: Cursor;
  readonly #frontier: Frontier | undefined;
  readonly #lookahead: Lookahead | undefined;
  readonly #enabling: EnablingCalls;
  /** Configurations at this return or a later one are not expanded. */
  readonly #end: number;
  /** The calls to try next, and by class the last expansion that had one of that class. */
  readonly #candidates: number[] = [];
  readonly #stamps: Int32Array;
  #stamp = 0;
  /** The configuration that explains all returns. */
  #goal = NONE;

  /** @param frontier records the configurations after each return; the search then visits all, and ends as `violation` */
  constructor(problem: Problem, timeline: Timeline = timelineOf(problem), frontier?: Frontier) {
    const { model, classes } = problem;
    const { returns, crashedClasses } = timeline;
    this.timeline = timeline;
    this.#model = model;
    this.#classes = classes;
    this.#skippable = problem.skippable;
    this.#crashed = crashedClasses.length === 0 ? undefined : new CrashedCounts(crashedClasses.length);
    const hasOverwriting = classes.some((klass) => model.overwriting[klass] === true);
    this.#store = new ConfigurationStore(timeline.words, returns.length, this.#crashed, hasOverwriting);
    this.#cursor = new Cursor(problem, timeline, frontier);
    this.#frontier = frontier;
    this.#lookahead = model.spec.monotone && new Lookahead(problem, timeline, frontier?.first ?? returns.length);
    this.#enabling = new EnablingCalls(problem, timeline, this.#store);
    this.#end = Math.min(returns.length, frontier?.last ?? Infinity);
    this.#stamps = new Int32Array(model.calls.length);
    for (const root of problem.roots) {
      this.#cursor.start(root, this.#crashed?.numberOf(crashedClasses, root.done) ?? 0);
      this.#cursor.passReturns();
      this.#addConfiguration(NONE, NONE);
    }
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
   * Searches on for at most about `steps`, half of them deep and half wide. Going deep soon finds an order if there is one;
   * going wide forgets as it goes, and is not misled by a bad choice made early.
   */
  decide(steps: number, bytes: number): SearchState {
    const end = this.steps + steps;
    for (
      let slice = FIRST_SLICE_STEPS;
      this.state === 'searching' && this.steps < end && this.bytes <= bytes;
      slice *= 2
    ) {
      this.run('deep', Math.min(slice, end - this.steps), bytes / 2);
      this.run('wide', Math.min(slice, end - this.steps), bytes);
    }
    return this.state;
  }

  /**
   * Continues the search in one direction until the verdict is final, for about `steps`, or until it exceeds `bytes` of
   * memory.
   */
  run(direction: Direction, steps: number, bytes: number): SearchState {
    const end = this.steps + steps;
    const store = this.#store;
    while (this.state === 'searching' && this.steps < end && this.bytes <= bytes) {
      const entry = direction === 'deep' ? store.takeLast() : store.takeFirst();
      const before = this.steps;
      if (entry === NONE) this.state = 'violation';
      else this.#expand(entry);
      noteSearchSteps(this.steps - before);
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

  /** The configurations that the frontier recorded right after `returns` returns. */
  configurationsAfter(returns: number): Configurations {
    return this.#frontier?.configurationsAfter(returns, this.#crashed) ?? { roots: [], skippable: new Set() };
  }

  /** Tries each call that may take effect next. */
  #expand(entry: number): void {
    const store = this.#store;
    const rank = store.rankOf(entry);
    if (rank >= this.#end) return;
    const { returns, slots } = this.timeline;
    const instead = this.#beforeCrashedCall(entry);
    this.#enabling.moveTo(entry);
    // The store takes the configuration that was added last first, so the call that returns soonest is tried last.
    this.#tryCrashedCalls(entry, rank, instead);
    const returning = returns[rank]!;
    if (this.#skippable?.[returning] === 1 || store.isOverwritten(entry, slots[returning]!)) {
      store.load(entry, this.#cursor);
      this.#cursor.skipReturn();
      this.#addConfiguration(entry, NONE);
    }
    const count = this.#collectPending(entry, rank);
    for (let i = count - 1; i >= 0; i--) {
      const row = this.#candidates[i]!;
      this.#tryCall(entry, this.#classes[row]!, row, NONE, instead);
    }
  }

  #tryCrashedCalls(entry: number, rank: number, instead: number): void {
    const { crashedClasses, enters } = this.timeline;
    const counts = this.#store.crashedOf(entry);
    for (const i of crashedClasses.length === 0 ? NO_CLASSES : this.#enabling.enablingCrashedClasses()) {
      const { klass, rows } = crashedClasses[i]!;
      const row = rows[this.#crashed!.countOf(counts, i)];
      if (row !== undefined && enters[row]! <= rank) this.#tryCall(entry, klass, row, i, instead);
    }
  }

  /** Puts the pending updates that are worth trying into the candidates, the soonest return first. Returns their number. */
  #collectPending(entry: number, rank: number): number {
    const { returns, pendingUpdates, slots } = this.timeline;
    const stamp = ++this.#stamp;
    let count = 0;
    for (let i = pendingUpdates.starts[rank]!; i < pendingUpdates.starts[rank + 1]!; i++) {
      const row = pendingUpdates.rows[i]!;
      const klass = this.#classes[row]!;
      if (this.#store.isLinearized(entry, slots[row]!)) continue;
      // Of identical calls that must take effect, the one that returns first goes first.
      if (this.#skippable?.[row] !== 1) {
        if (this.#stamps[klass] === stamp) continue;
        this.#stamps[klass] = stamp;
      }
      const canWait = row !== returns[rank] && this.#model.overwriting[klass] === true;
      if (canWait && !this.#enabling.isEnabling(klass)) continue;
      this.#candidates[count++] = row;
    }
    return count;
  }

  /**
   * If the last call on the way to an entry is a crashed one that no return or read needed yet: the entry before it. A call that
   * leads from both entries to the same state doesn't need the crashed call, and is tried from the earlier entry only.
   */
  #beforeCrashedCall(entry: number): number {
    const store = this.#store;
    const row = store.rowOf(entry);
    if (row === NONE || this.timeline.slots[row] !== NONE) return NONE;
    if (this.#model.overwriting[this.#classes[row]!] === true) return NONE;
    const before = store.parentOf(entry);
    return store.rankOf(before) === store.rankOf(entry) && store.hasSameLinearized(before, entry) ? before : NONE;
  }

  /** Lets a call take effect after an entry. `crashedClass` is that of a crashed call, NONE for others. */
  #tryCall(entry: number, klass: number, row: number, crashedClass: number, instead: number): void {
    const store = this.#store;
    const next = this.#model.step(store.stateOf(entry), klass);
    this.steps++;
    if (next === IMPOSSIBLE) return;
    if (next >= 0) {
      if (instead !== NONE && this.#model.step(store.stateOf(instead), klass) === next) return;
      this.#linearize(entry, next, row, crashedClass);
      return;
    }
    for (const choice of this.#model.nextOf(next)) this.#linearize(entry, choice, row, crashedClass);
  }

  #linearize(entry: number, state: number, row: number, crashedClass: number): void {
    const cursor = this.#cursor;
    this.#store.load(entry, cursor);
    cursor.state = state;
    cursor.linearize(row);
    if (crashedClass !== NONE) {
      // A crashed call that changes nothing can take effect later instead.
      if (state === this.#store.stateOf(entry) && this.#model.overwriting[this.#classes[row]!] !== true) return;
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
 * The linearization that a path stands for: its calls, the read-only ones in between as soon as they are possible, and each
 * overwritten one right before the call that overwrote it.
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
  return order.flatMap((row) => [...(overwrittenBy.get(row) ?? []), row]);
}
