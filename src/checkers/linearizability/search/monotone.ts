// Two rules for specs whose states only grow (see `Monotone`).
import { NEVER, NONE } from '../call-table.ts';
import type { Cursor } from './configuration.ts';
import type { MemoizedModel } from './memoized-model.ts';
import type { Problem, ReturnOrder } from './timeline.ts';

/** The number of upcoming reads to consider. */
const READS_AHEAD = 16;

/**
 * Prunes configurations with monotone states as soon as an upcoming read contradicts them. Otherwise all orders of concurrent
 * appends would be kept until that read returns.
 */
export class Lookahead {
  readonly #model: MemoizedModel;
  readonly #classes: Int32Array;
  readonly #call: Int32Array;
  readonly #ret: Int32Array;
  readonly #timeline: ReturnOrder;
  /** The reads that must be explained, in the order of their returns. */
  readonly #reads: number[] = [];
  /** For each return rank, the index in `#reads` of the first read that returns at or after that rank. */
  readonly #nextRead: Int32Array;
  /** For each return rank, the number of calls invoked before that return. */
  readonly #invoked: Int32Array;

  /** @param ranks the number of returns to consider */
  constructor({ model, classes, call, ret, skippable }: Problem, timeline: ReturnOrder, ranks: number) {
    const { returns } = timeline;
    this.#model = model;
    this.#classes = classes;
    this.#call = call;
    this.#ret = ret;
    this.#timeline = timeline;
    this.#nextRead = new Int32Array(returns.length + 1);
    this.#invoked = new Int32Array(returns.length + 1);
    let invoked = 0;
    for (let rank = 0; rank < returns.length; rank++) {
      const row = returns[rank]!;
      while (invoked < call.length && call[invoked]! < ret[row]!) invoked++;
      this.#invoked[rank] = invoked;
      this.#nextRead[rank] = this.#reads.length;
      if (rank < ranks && model.readOnly[classes[row]!] === true && skippable?.[row] !== 1) this.#reads.push(row);
    }
    this.#nextRead[returns.length] = this.#reads.length;
  }

  /** Whether the upcoming reads are still possible. */
  isPossible(cursor: Cursor): boolean {
    const { enters } = this.#timeline;
    let looked = 0;
    for (let i = this.#nextRead[cursor.rank]!; i < this.#reads.length && looked < READS_AHEAD; i++) {
      const read = this.#reads[i]!;
      if (enters[read]! <= cursor.rank && cursor.isLinearized(read)) continue;
      looked++;
      if (!this.#model.leadsTo(cursor.state, this.#classes[read]!) && !this.#isReset(cursor, read)) return false;
    }
    return true;
  }

  /**
   * Whether a reset may still take effect before `read`. A reset is an update that makes the read possible regardless
   * of the current state.
   */
  #isReset(cursor: Cursor, read: number): boolean {
    const { pendingUpdates, crashedClasses } = this.#timeline;
    const klass = this.#classes[read]!;
    const start = pendingUpdates.starts[cursor.rank]!;
    const end = pendingUpdates.starts[cursor.rank + 1]!;
    for (let i = start; i < end; i++) {
      const row = pendingUpdates.rows[i]!;
      if (!cursor.isLinearized(row) && this.#model.resets(this.#classes[row]!, klass)) return true;
    }
    for (let row = this.#invoked[cursor.rank]!; row < this.#call.length && this.#call[row]! < this.#ret[read]!; row++)
      if (this.#model.resets(this.#classes[row]!, klass)) return true;
    return crashedClasses.some((open) => this.#model.resets(open.klass, klass));
  }
}

/** With more reads than this before the next certain overwrite, states are not merged. */
const MAX_READS = 256;

/**
 * Merges states that no read can observe before the object is definitely overwritten. These states allow every update
 * and no read, so they are equivalent. `Lookahead` can't prune them while an overwrite, such as a crashed `put`, may
 * still happen, so each order of the pending and crashed appends would otherwise be a separate state.
 */
export class UnreadStates {
  readonly #problem: Problem;
  readonly #timeline: ReturnOrder;
  /**
   * For each return rank, the time by which the state is certainly overwritten. That is the earliest return of any
   * overwriting call invoked after that rank.
   */
  readonly #overwrittenAt: Int32Array;
  /** For each return rank, the state that represents all unobservable states, or NONE. */
  readonly #representatives: Int32Array;
  #latest = NONE;

  constructor(problem: Problem, timeline: ReturnOrder) {
    const { model, classes, ret, skippable } = problem;
    const { returns, enters } = timeline;
    this.#problem = problem;
    this.#timeline = timeline;
    this.#representatives = new Int32Array(returns.length).fill(NONE);
    const times = (this.#overwrittenAt = new Int32Array(returns.length).fill(NEVER));
    for (const row of returns) {
      const rank = enters[row]! - 1;
      if (rank >= 0 && model.overwriting[classes[row]!] === true && skippable?.[row] !== 1)
        times[rank] = Math.min(times[rank]!, ret[row]!);
    }
    for (let rank = times.length - 2; rank >= 0; rank--) times[rank] = Math.min(times[rank]!, times[rank + 1]!);
  }

  /** The state itself if a read may observe it after `rank` returns, or else an equivalent one. */
  representativeOf(state: number, rank: number): number {
    if (state === this.#representatives[rank] || this.#mayBeRead(state, rank)) return state;
    if (this.#representatives[rank] === NONE) {
      if (this.#latest === NONE || this.#mayBeRead(this.#latest, rank)) this.#latest = state;
      this.#representatives[rank] = this.#latest;
    }
    return this.#representatives[rank]!;
  }

  #mayBeRead(state: number, rank: number): boolean {
    const { model, classes, call } = this.#problem;
    const { pendingReads, newReads } = this.#timeline;
    for (let i = pendingReads.starts[rank]!; i < pendingReads.starts[rank + 1]!; i++)
      if (model.leadsTo(state, classes[pendingReads.rows[i]!]!)) return true;
    const first = newReads.starts[rank + 1]!;
    for (let i = first; i < newReads.starts.at(-1)!; i++) {
      const read = newReads.rows[i]!;
      // It is safe to stop here. The cut-off is itself a return, so reads invoked between two consecutive returns are
      // all on the same side of it.
      if (call[read]! > this.#overwrittenAt[rank]!) return false;
      if (i - first === MAX_READS || model.leadsTo(state, classes[read]!)) return true;
    }
    return false;
  }
}
