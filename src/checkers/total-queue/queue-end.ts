import type { Invocation } from '../../history/history.ts';
import { hasFinalMarks, isMarkedFinal } from '../core/operations/final-reads.ts';
import { endOf, startOf } from '../exactly-once/effects.ts';

/** Finds the last removal that showed the queue to be empty: a drain, or a dequeue that returned nothing. */
export class QueueEnd {
  hasMarks = false;
  #marked: Invocation | undefined;
  #drain: Invocation | undefined;
  /**
   * The empty dequeues that `last` may still pick, in completion order. A dequeue is dropped once another one both
   * begins and completes later.
   */
  readonly #empty: Invocation[] = [];
  /** The invocation index of the latest operation that added or removed an item. */
  #lastMove = -1;

  /** Records an enqueue, or a removal that returned an item. */
  addMove(call: Invocation): void {
    this.#lastMove = Math.max(this.#lastMove, startOf(call));
  }

  /** Call this for every dequeue or drain, both at invocation and at completion. */
  readMarks(removal: Invocation): void {
    this.hasMarks ||= hasFinalMarks([removal]);
  }

  /** Records a successful drain or an empty dequeue. Call it in completion order. */
  addEnd(removal: Invocation): void {
    if (isMarkedFinal(removal)) this.#marked = later(this.#marked, removal);
    else if (removal.invoke.f === 'drain') this.#drain = later(this.#drain, removal);
    else {
      while (this.#empty.length > 0 && startOf(this.#empty.at(-1)!) < startOf(removal)) this.#empty.pop();
      this.#empty.push(removal);
    }
  }

  /**
   * Returns the last removal that showed the queue to be empty. A dequeue can come back empty by accident, so an
   * unmarked dequeue counts only if no item is enqueued or dequeued after it.
   */
  last(): Invocation | undefined {
    if (this.hasMarks) return this.#marked;
    const empty = this.#empty.find((dequeue) => endOf(dequeue) > this.#lastMove);
    return empty === undefined ? this.#drain : later(this.#drain, empty);
  }
}

function later(a: Invocation | undefined, b: Invocation): Invocation {
  return a !== undefined && startOf(a) > startOf(b) ? a : b;
}
