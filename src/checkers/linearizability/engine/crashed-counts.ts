import type { MemoizedModel } from './memoized-model.ts';
import { TupleTable } from './tables.ts';
import type { CrashedClass } from './timeline.ts';

/** An overwriting crashed call weighs more than other crashed calls, because it is possible in every state. */
const OVERWRITING_WEIGHT = 3;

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
