import { NEVER } from '../call-table.ts';
import type { MemoizedModel } from './memoized-model.ts';
import { TupleTable } from './tables.ts';
import type { CrashedClass, PendingLists, Problem, ReturnOrder, Root } from './timeline.ts';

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
  readonly #classes: Int32Array;
  readonly #timeline: ReturnOrder;
  readonly #frontier: RecordedFrontier | undefined;

  /** @param frontier records the configuration at the start and after each return */
  constructor(problem: Problem, timeline: ReturnOrder, frontier?: RecordedFrontier) {
    this.#model = problem.model;
    this.#classes = problem.classes;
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
      const slot = this.#timeline.slots[row]!;
      if (slot >= 0) this.linearized[slot >>> 5]! |= 1 << (slot & 31);
    }
    this.#frontier?.record(this);
  }

  isLinearized(row: number): boolean {
    const slot = this.#timeline.slots[row]!;
    return ((this.linearized[slot >>> 5]! >>> (slot & 31)) & 1) === 1;
  }

  isOverwritten(row: number): boolean {
    const slot = this.#timeline.slots[row]!;
    return ((this.overwritten[slot >>> 5]! >>> (slot & 31)) & 1) === 1;
  }

  /** The call that returns next. */
  nextRow(): number {
    return this.#timeline.returns[this.rank]!;
  }

  /** Marks an update as linearized. Returns the pending writes that it overwrites unobserved. */
  linearize(row: number): readonly number[] {
    const slot = this.#timeline.slots[row]!;
    if (slot >= 0) {
      this.linearized[slot >>> 5]! |= 1 << (slot & 31);
      this.overwritten[slot >>> 5]! &= ~(1 << (slot & 31));
    }
    return this.#model.overwriting[this.#classes[row]!] === true ? this.#overwritePending() : NO_ROWS;
  }

  #overwritePending(): readonly number[] {
    const { starts, rows } = this.#timeline.pendingUpdates;
    const overwritten: number[] = [];
    for (let i = starts[this.rank]!; i < starts[this.rank + 1]!; i++) {
      const row = rows[i]!;
      const slot = this.#timeline.slots[row]!;
      if (this.isLinearized(row) || this.isOverwritten(row) || this.#model.overwriting[this.#classes[row]!] !== true)
        continue;
      this.overwritten[slot >>> 5]! |= 1 << (slot & 31);
      overwritten.push(row);
    }
    return overwritten;
  }

  /** Linearizes all pending reads that the state allows, then passes the returns of linearized calls. */
  passReturns(order?: number[]): void {
    const { starts, rows } = this.#timeline.pendingReads;
    if (this.rank === this.#timeline.returns.length) return;
    this.#linearizeReads(rows, starts[this.rank]!, starts[this.rank + 1]!, order);
    while (this.#passReturn()) this.#linearizeNewReads(order);
  }

  /**
   * Advances past the next return without linearizing its call, which must be overwritten or skippable. Then advances
   * past any following returns whose calls are linearized.
   */
  skipReturn(order?: number[]): void {
    const slot = this.#timeline.slots[this.nextRow()]!;
    this.overwritten[slot >>> 5]! &= ~(1 << (slot & 31));
    this.rank++;
    this.#frontier?.record(this);
    this.#linearizeNewReads(order);
    while (this.#passReturn()) this.#linearizeNewReads(order);
  }

  #passReturn(): boolean {
    const { returns, slots } = this.#timeline;
    if (this.rank === returns.length) return false;
    const slot = slots[returns[this.rank]!]!;
    const bit = 1 << (slot & 31);
    if ((this.linearized[slot >>> 5]! & bit) === 0) return false;
    this.linearized[slot >>> 5]! &= ~bit;
    this.rank++;
    this.#frontier?.record(this);
    return true;
  }

  #linearizeNewReads(order: number[] | undefined): void {
    const { starts, rows } = this.#timeline.newReads;
    if (this.rank < this.#timeline.returns.length)
      this.#linearizeReads(rows, starts[this.rank]!, starts[this.rank + 1]!, order);
  }

  #linearizeReads(rows: Int32Array, start: number, end: number, order: number[] | undefined): void {
    for (let i = start; i < end; i++) {
      const row = rows[i]!;
      if (this.isLinearized(row) || this.#model.step(this.state, this.#classes[row]!) !== this.state) continue;
      const slot = this.#timeline.slots[row]!;
      this.linearized[slot >>> 5]! |= 1 << (slot & 31);
      order?.push(row);
    }
  }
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
    const pending = [...rowsAt(pendingReads, rank), ...rowsAt(pendingUpdates, rank)];
    const records = this.#recordsAfter(rank);
    const skippable = new Set(
      pending.filter((row) => records.some((base) => this.#hasBit(base + FIELDS + words, row))),
    );
    const roots = records.map((base): Root => {
      const done = pending.filter((row) => this.#hasBit(base + FIELDS, row));
      return {
        state: this.#seen.arena[base + STATE]!,
        done: [...done, ...this.#crashedDone(crashed, this.#seen.arena[base + CRASHED]!, rank)].sort((a, b) => a - b),
      };
    });
    const isOptional = (row: number): boolean => this.#problem.ret[row] === NEVER || skippable.has(row);
    return { roots: withoutIncluded(roots, isOptional), skippable };
  }

  #recordsAfter(rank: number): readonly number[] {
    const { width, arena, count } = this.#seen;
    const bases: number[] = [];
    for (let base = 0; base < count * width; base += width) if (arena[base + RANK] === rank) bases.push(base);
    return bases;
  }

  #hasBit(word: number, row: number): boolean {
    const slot = this.#timeline.slots[row]!;
    return ((this.#seen.arena[word + (slot >>> 5)]! >>> (slot & 31)) & 1) === 1;
  }

  #crashedDone(crashed: CrashedCounts | undefined, id: number, rank: number): readonly number[] {
    const { crashedClasses, enters } = this.#timeline;
    return crashedClasses.flatMap(({ rows }, crashedClass) => {
      const count = crashed!.countOf(id, crashedClass);
      // In a relaxed problem, one class may contain different calls. The count doesn't say which of them took effect,
      // unless all of them did.
      const isUncertain = this.#problem.limit !== undefined && count < rows.length && enters[rows[count]!]! < rank;
      return isUncertain ? [] : rows.slice(0, count);
    });
  }
}

function rowsAt({ starts, rows }: PendingLists, rank: number): readonly number[] {
  return [...rows.subarray(starts[rank], starts[rank + 1])];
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
    this.#weights = crashedClasses.map(({ klass }) => (model.overwriting[klass] === true ? OVERWRITING_WEIGHT : 1));
    this.totalWeight = crashedClasses.reduce((sum, { rows }, i) => sum + this.#weights[i]! * rows.length, 0);
    this.#table.idOf(this.#scratch);
  }

  get bytes(): number {
    return this.#table.bytes;
  }

  countOf(crashed: number, crashedClass: number): number {
    return this.#table.arena[crashed * this.#width + crashedClass]!;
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
    const base = crashed * this.#width;
    for (let i = 0; i < this.#width; i++) this.#scratch[i] = this.#table.arena[base + i]!;
    this.#scratch[crashedClass]!++;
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
