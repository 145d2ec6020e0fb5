import type { MemoizedModel } from './memoized-model.ts';
import type { Problem, Root } from './problem.ts';
import { TupleTable } from './tables.ts';
import type { CrashedClass, PendingLists, ReturnOrder } from './timeline.ts';

const NO_ROWS: readonly number[] = [];

/** An overwriting crashed call weighs more than other crashed calls, because it is possible in every state. */
const OVERWRITING_WEIGHT = 3;

/**
 * One configuration, which moves forward in time: the next return, the state, and a bit for each pending call that is
 * linearized. A second bit marks pending writes that were overwritten unobserved (dead writes):
 *
 *     client 0   |──────── write 1 ────────|
 *     client 1       |─ write 2 ─|
 *     client 2                        |─ read 2 ─|
 *
 * Once write 2 is linearized, write 1 may have taken effect right before it. No read can observe this, so its return
 * may be passed without trying every place for it.
 *
 * Usage: `start` at a root, or `load` an entry of the `ConfigurationStore`; set `state` and `linearize` a call;
 * `passReturns`.
 */
export class Cursor {
  /** The number of returns passed; the next one is `timeline.returns[rank]`. */
  rank = 0;
  state = 0;
  /** The set of crashed calls that took effect, as an id from `CrashedCounts`. */
  crashed = 0;
  /** A bit for each slot of the timeline. */
  readonly linearized: Int32Array;
  readonly overwritten: Int32Array;
  readonly #model: MemoizedModel;
  readonly #problem: Problem;
  readonly #timeline: ReturnOrder;
  readonly #frontier: RecordedFrontier | undefined;

  /** @param frontier records the configuration at the start and after each return */
  constructor(problem: Problem, timeline: ReturnOrder, frontier?: RecordedFrontier) {
    this.#model = problem.model;
    this.#problem = problem;
    this.#timeline = timeline;
    this.#frontier = frontier;
    this.linearized = new Int32Array(timeline.words);
    this.overwritten = new Int32Array(timeline.words);
  }

  /** Moves to a root, before the first event. */
  start({ state, done }: Root, crashed: number): void {
    this.rank = 0;
    this.state = state;
    this.crashed = crashed;
    this.linearized.fill(0);
    this.overwritten.fill(0);
    for (const row of done) {
      const slot = this.#timeline.slotOf(row);
      if (slot >= 0) setBit(this.linearized, slot);
    }
    this.#frontier?.record(this);
  }

  isLinearized(row: number): boolean {
    return hasBit(this.linearized, 0, this.#timeline.slotOf(row));
  }

  isOverwritten(row: number): boolean {
    return hasBit(this.overwritten, 0, this.#timeline.slotOf(row));
  }

  /** The call that returns next. */
  nextRow(): number {
    return this.#timeline.returningAt(this.rank);
  }

  /** Marks an update as linearized. Returns the pending writes that it overwrites unobserved. */
  linearize(row: number): readonly number[] {
    const slot = this.#timeline.slotOf(row);
    if (slot >= 0) {
      setBit(this.linearized, slot);
      clearBit(this.overwritten, slot);
    }
    return this.#problem.overwrites(row) ? this.#overwritePending() : NO_ROWS;
  }

  #overwritePending(): readonly number[] {
    const { pendingUpdates } = this.#timeline;
    const overwritten: number[] = [];
    for (let i = pendingUpdates.startIndex(this.rank), end = pendingUpdates.endIndex(this.rank); i < end; i++) {
      const row = pendingUpdates.rowAt(i);
      if (this.isLinearized(row) || this.isOverwritten(row) || !this.#problem.overwrites(row)) continue;
      setBit(this.overwritten, this.#timeline.slotOf(row));
      overwritten.push(row);
    }
    return overwritten;
  }

  /** Linearizes all pending reads that the state allows, then passes the returns of linearized calls. */
  passReturns(order?: number[]): void {
    if (this.rank === this.#timeline.returns.length) return;
    this.#linearizeReads(this.#timeline.pendingReads, order);
    while (this.#passReturn()) this.#linearizeNewReads(order);
  }

  /**
   * Advances past the next return without linearizing its call, which must be overwritten or skippable. Then advances
   * past any following returns whose calls are linearized.
   */
  skipReturn(order?: number[]): void {
    clearBit(this.overwritten, this.#timeline.slotOf(this.nextRow()));
    this.rank++;
    this.#frontier?.record(this);
    this.#linearizeNewReads(order);
    while (this.#passReturn()) this.#linearizeNewReads(order);
  }

  #passReturn(): boolean {
    if (this.rank === this.#timeline.returns.length) return false;
    const slot = this.#timeline.slotOf(this.nextRow());
    if (!hasBit(this.linearized, 0, slot)) return false;
    clearBit(this.linearized, slot);
    this.rank++;
    this.#frontier?.record(this);
    return true;
  }

  #linearizeNewReads(order: number[] | undefined): void {
    if (this.rank < this.#timeline.returns.length) this.#linearizeReads(this.#timeline.newReads, order);
  }

  #linearizeReads(reads: PendingLists, order: number[] | undefined): void {
    for (let i = reads.startIndex(this.rank), end = reads.endIndex(this.rank); i < end; i++) {
      const row = reads.rowAt(i);
      if (this.isLinearized(row) || this.#model.step(this.state, this.#problem.classOf(row)) !== this.state) continue;
      setBit(this.linearized, this.#timeline.slotOf(row));
      order?.push(row);
    }
  }
}

/** Whether a slot is in the bit set that starts at `words[base]`. */
export function hasBit(words: Int32Array, base: number, slot: number): boolean {
  return ((words[base + (slot >>> 5)]! >>> (slot & 31)) & 1) === 1;
}

function setBit(words: Int32Array, slot: number): void {
  words[slot >>> 5]! |= 1 << (slot & 31);
}

function clearBit(words: Int32Array, slot: number): void {
  words[slot >>> 5]! &= ~(1 << (slot & 31));
}

// Each record consists of the fields below, a bit set of linearized calls, and a bit set of overwritten calls.
const RANK = 0;
const STATE = 1;
const CRASHED = 2;
const FIELDS = 3;

/** The configurations right after a return. */
export interface Configurations {
  /** Excludes roots that are subsumed by another root. */
  readonly roots: readonly Root[];
  /** Pending rows that were overwritten unobserved in some configuration, and so need not take effect. */
  readonly skippable: ReadonlySet<number>;
}

/** The reachable configurations right after each return, recorded by a search. */
export class RecordedFrontier {
  /** The first rank to record. The search must not prune a configuration because of a later return. */
  readonly first: number;
  /** The last rank to record. The search does not expand configurations at this rank. */
  readonly last: number;
  readonly #problem: Problem;
  readonly #timeline: ReturnOrder;
  readonly #seen: TupleTable;
  readonly #tuple: Int32Array;

  constructor(problem: Problem, timeline: ReturnOrder, first: number, last: number) {
    this.#problem = problem;
    this.#timeline = timeline;
    this.first = first;
    this.last = last;
    this.#tuple = new Int32Array(FIELDS + 2 * timeline.words);
    this.#seen = new TupleTable(this.#tuple.length);
  }

  get bytes(): number {
    return this.#seen.bytes;
  }

  /** Records the configuration of a cursor that has just passed a return. */
  record(cursor: Cursor): void {
    if (cursor.rank < this.first || cursor.rank > this.last) return;
    const { words } = this.#timeline;
    this.#tuple[RANK] = cursor.rank;
    this.#tuple[STATE] = cursor.state;
    this.#tuple[CRASHED] = cursor.crashed;
    this.#tuple.set(cursor.linearized, FIELDS);
    this.#tuple.set(cursor.overwritten, FIELDS + words);
    this.#seen.idOf(this.#tuple);
  }

  /** The number of configurations recorded right after `rank` returns. */
  countAfter(rank: number): number {
    return this.#recordsAfter(rank).length;
  }

  /** The configurations right after `rank` returns, with the pending rows that took effect. */
  configurationsAfter(rank: number, crashed: CrashedCounts | undefined): Configurations {
    const { pendingReads, pendingUpdates, words } = this.#timeline;
    const pending = [...pendingReads.listAt(rank), ...pendingUpdates.listAt(rank)];
    const records = this.#recordsAfter(rank);
    const skippable = new Set(pending.filter((row) => records.some((id) => this.#hasBit(id, FIELDS + words, row))));
    const roots = records.map((id): Root => {
      const done = pending.filter((row) => this.#hasBit(id, FIELDS, row));
      return {
        state: this.#seen.fieldOf(id, STATE),
        done: [...done, ...this.#crashedDone(crashed, this.#seen.fieldOf(id, CRASHED), rank)].sort((a, b) => a - b),
      };
    });
    const isOptional = (row: number): boolean => this.#problem.isCrashed(row) || skippable.has(row);
    return { roots: withoutIncluded(roots, isOptional), skippable };
  }

  #recordsAfter(rank: number): readonly number[] {
    const ids: number[] = [];
    for (let id = 0; id < this.#seen.count; id++) if (this.#seen.fieldOf(id, RANK) === rank) ids.push(id);
    return ids;
  }

  /** Whether a row is in the bit set that starts at a field of a record. */
  #hasBit(id: number, field: number, row: number): boolean {
    return hasBit(this.#seen.arena, id * this.#seen.width + field, this.#timeline.slotOf(row));
  }

  #crashedDone(crashed: CrashedCounts | undefined, id: number, rank: number): readonly number[] {
    if (crashed === undefined) return [];
    return this.#timeline.crashedClasses.flatMap(({ rows }, crashedClass) => {
      const count = crashed.countOf(id, crashedClass);
      const next = rows[count];
      // In a relaxed problem, one class may contain different calls. The count doesn't say which of them took effect,
      // unless all of them did.
      const isUncertain =
        this.#problem.limit !== undefined && next !== undefined && this.#timeline.returnsBefore(next) < rank;
      return isUncertain ? [] : rows.slice(0, count);
    });
  }
}

/**
 * Removes subsumed roots. If two roots have the same state, the one that used fewer optional calls subsumes the other.
 */
function withoutIncluded(roots: readonly Root[], isOptional: (row: number) => boolean): readonly Root[] {
  const byState = new Map<number, Root[]>();
  for (const root of roots) {
    const same = byState.get(root.state) ?? [];
    if (same.some((other) => includes(other, root, isOptional))) continue;
    byState.set(root.state, [...same.filter((other) => !includes(root, other, isOptional)), root]);
  }
  return [...byState.values()].flat();
}

/** Whether `more` has done every call that `fewer` has, plus only optional calls. Both `done` lists must be sorted. */
function includes(fewer: Root, more: Root, isOptional: (row: number) => boolean): boolean {
  let found = 0;
  for (const row of more.done) {
    if (row === fewer.done[found]) found++;
    else if (row > (fewer.done[found] ?? Infinity) || !isOptional(row)) return false;
  }
  return found === fewer.done.length;
}

/**
 * Assigns ids to sets of crashed calls that took effect, with 0 for the empty set. A set is stored as one count per
 * class, since identical calls take effect in invocation order.
 */
export class CrashedCounts {
  /** Units of work so far. */
  work = 0;
  /** The weight of all crashed calls. */
  readonly totalWeight: number;
  readonly #table: TupleTable;
  readonly #width: number;
  readonly #scratch: Int32Array;
  readonly #weights: readonly number[];

  constructor(model: MemoizedModel, crashedClasses: readonly CrashedClass[]) {
    this.#width = crashedClasses.length;
    this.#table = new TupleTable(this.#width);
    this.#scratch = new Int32Array(this.#width);
    const weightOf = ({ klass }: CrashedClass): number => (model.overwriting[klass] === true ? OVERWRITING_WEIGHT : 1);
    this.#weights = crashedClasses.map(weightOf);
    this.totalWeight = crashedClasses.reduce((sum, one) => sum + weightOf(one) * one.rows.length, 0);
    this.#table.idOf(this.#scratch);
  }

  get bytes(): number {
    return this.#table.bytes;
  }

  countOf(crashed: number, crashedClass: number): number {
    return this.#table.fieldOf(crashed, crashedClass);
  }

  /** The id of the set of crashed calls in `done`. */
  numberOf(crashedClasses: readonly CrashedClass[], done: readonly number[]): number {
    const before = new Set(done);
    crashedClasses.forEach(({ rows }, crashedClass) => {
      this.#scratch[crashedClass] = rows.filter((row) => before.has(row)).length;
    });
    return this.#idOfScratch();
  }

  /** Returns the id of the set `crashed` plus one more call of `crashedClass`. */
  oneMore(crashed: number, crashedClass: number): number {
    for (let i = 0; i < this.#width; i++) this.#scratch[i] = this.countOf(crashed, i);
    this.#scratch[crashedClass] = this.countOf(crashed, crashedClass) + 1;
    return this.#idOfScratch();
  }

  /** The intersection of two sets. */
  common(one: number, other: number): number {
    for (let i = 0; i < this.#width; i++) this.#scratch[i] = Math.min(this.countOf(one, i), this.countOf(other, i));
    return this.#idOfScratch();
  }

  weightOf(crashed: number): number {
    return this.distance(0, crashed);
  }

  /** The weight of the calls that are in only one of two sets. */
  distance(one: number, other: number): number {
    let sum = 0;
    for (let i = 0; i < this.#width; i++)
      sum += this.#weights[i]! * Math.abs(this.countOf(one, i) - this.countOf(other, i));
    this.work += this.#width >>> 1;
    return sum;
  }

  #idOfScratch(): number {
    this.work += this.#width;
    return this.#table.idOf(this.#scratch);
  }

  /** Whether the set `fewer` is a subset of the set `more`. */
  includes(fewer: number, more: number): boolean {
    const { arena } = this.#table;
    const a = fewer * this.#width;
    const b = more * this.#width;
    let i = fewer === more ? this.#width : 0;
    const first = i;
    while (i < this.#width && arena[a + i]! <= arena[b + i]!) i++;
    this.work += 1 + ((i - first) >>> 2);
    return i === this.#width;
  }
}
