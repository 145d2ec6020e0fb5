// Two rules for specs whose states only grow (see `Monotone`). Both are our own.
//
//     client 0   |─ append a ─|
//     client 1     |─ append b ─|
//     client 2                      |─ get "ba" ─|
//
// `Lookahead` drops the state "a" at once, because no append can turn it into "ba". If client 2 instead put a new value
// before anyone read, `UnreadStates` would treat "ab" and "ba" as one state.
import { NEVER, NONE } from '../call-table.ts';
import type { Cursor } from './configuration.ts';
import type { Problem } from './problem.ts';
import type { ReturnOrder } from './timeline.ts';

/** The number of upcoming reads to consider. */
const READS_AHEAD = 16;

/**
 * Prunes configurations with monotone states as soon as an upcoming read contradicts them. Otherwise all orders of concurrent
 * appends would be kept until that read returns.
 */
export class Lookahead {
  readonly #problem: Problem;
  readonly #timeline: ReturnOrder;
  /** The reads that must be explained, in the order of their returns. */
  readonly #reads: number[] = [];
  /** For each return rank, the index in `#reads` of the first read that returns at or after that rank. */
  readonly #nextRead: Int32Array;
  /** For each return rank, the number of calls invoked before that return. */
  readonly #invoked: Int32Array;

  /** @param ranks the number of returns to consider */
  constructor(problem: Problem, timeline: ReturnOrder, ranks: number) {
    const { returns } = timeline;
    this.#problem = problem;
    this.#timeline = timeline;
    this.#nextRead = new Int32Array(returns.length + 1);
    this.#invoked = new Int32Array(returns.length + 1);
    let invoked = 0;
    for (let rank = 0; rank < returns.length; rank++) {
      const row = timeline.returningAt(rank);
      while (invoked < problem.length && problem.startOf(invoked) < problem.endOf(row)) invoked++;
      this.#invoked[rank] = invoked;
      this.#nextRead[rank] = this.#reads.length;
      if (rank < ranks && problem.isRead(row) && !problem.isSkippable(row)) this.#reads.push(row);
    }
    this.#nextRead[returns.length] = this.#reads.length;
  }

  /** Whether the upcoming reads are still possible. */
  isPossible(cursor: Cursor): boolean {
    const problem = this.#problem;
    let looked = 0;
    for (let i = this.#nextRead[cursor.rank]!; i < this.#reads.length && looked < READS_AHEAD; i++) {
      const read = this.#reads[i]!;
      if (this.#timeline.returnsBefore(read) <= cursor.rank && cursor.isLinearized(read)) continue;
      looked++;
      if (!problem.model.leadsTo(cursor.state, problem.classOf(read)) && !this.#isReset(cursor, read)) return false;
    }
    return true;
  }

  /**
   * Whether a reset may still take effect before `read`. A reset is an update that makes the read possible regardless
   * of the current state.
   */
  #isReset(cursor: Cursor, read: number): boolean {
    const { pendingUpdates, crashedClasses } = this.#timeline;
    const problem = this.#problem;
    const klass = problem.classOf(read);
    for (let i = pendingUpdates.startIndex(cursor.rank), end = pendingUpdates.endIndex(cursor.rank); i < end; i++) {
      const row = pendingUpdates.rowAt(i);
      if (!cursor.isLinearized(row) && problem.model.resets(problem.classOf(row), klass)) return true;
    }
    const deadline = problem.endOf(read);
    for (let row = this.#invoked[cursor.rank]!; row < problem.length && problem.startOf(row) < deadline; row++)
      if (problem.model.resets(problem.classOf(row), klass)) return true;
    return crashedClasses.some((open) => problem.model.resets(open.klass, klass));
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
    const { returns } = timeline;
    this.#problem = problem;
    this.#timeline = timeline;
    this.#representatives = new Int32Array(returns.length).fill(NONE);
    this.#overwrittenAt = new Int32Array(returns.length).fill(NEVER);
    let rank = 0;
    for (const row of returns) {
      if (!problem.overwrites(row) || problem.isSkippable(row)) continue;
      for (; rank < timeline.returnsBefore(row); rank++) this.#overwrittenAt[rank] = problem.endOf(row);
    }
  }

  /** The state itself if a read may observe it after `rank` returns, or else an equivalent one. */
  representativeOf(state: number, rank: number): number {
    const known = this.#representatives[rank]!;
    if (state === known || this.#mayBeRead(state, rank)) return state;
    if (known !== NONE) return known;
    if (this.#latest === NONE || this.#mayBeRead(this.#latest, rank)) this.#latest = state;
    return (this.#representatives[rank] = this.#latest);
  }

  #mayBeRead(state: number, rank: number): boolean {
    const problem = this.#problem;
    const { returns, pendingReads, newReads } = this.#timeline;
    for (let i = pendingReads.startIndex(rank), end = pendingReads.endIndex(rank); i < end; i++)
      if (problem.model.leadsTo(state, problem.classOf(pendingReads.rowAt(i)))) return true;
    const first = newReads.endIndex(rank);
    for (let i = first, end = newReads.startIndex(returns.length); i < end; i++) {
      const read = newReads.rowAt(i);
      // It is safe to stop here. The cut-off is itself a return, so reads invoked between two consecutive returns are
      // all on the same side of it.
      if (problem.startOf(read) > this.#overwrittenAt[rank]!) return false;
      if (i - first === MAX_READS || problem.model.leadsTo(state, problem.classOf(read))) return true;
    }
    return false;
  }
}
