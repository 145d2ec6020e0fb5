import { groupBy } from '../../group-by.ts';
import { identityOf } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { type Attempt, endOf } from '../exactly-once/effects.ts';

/** Counts the copies of one item that a queue may hold, to notice at once a delivery that none of them explains. */
export class Copies {
  /** The enqueues that have not failed, less the deliveries that consumed a copy. */
  #count = 0;
  /** The open enqueues, oldest first, each with the fewest copies that a delivery left before the next one began. */
  readonly #open: { readonly enqueue: Invocation; spare: number }[] = [];

  invoke(enqueue: Invocation): void {
    this.#count++;
    this.#open.push({ enqueue, spare: Infinity });
  }

  /** Takes the outcome of an enqueue. Returns false if it failed although a delivery needed its copy. */
  complete(enqueue: Invocation): boolean {
    const position = this.#open.findLastIndex((open) => open.enqueue === enqueue);
    const since = this.#open.slice(position);
    if (enqueue.outcome === 'fail') {
      this.#count--;
      for (const open of since) open.spare--;
    }
    this.#open.splice(position, 1);
    const previous = this.#open[position - 1];
    if (previous !== undefined) previous.spare = Math.min(previous.spare, since[0]!.spare);
    return since.every(({ spare }) => spare >= 0);
  }

  /** Takes a delivery. Returns false if there is no copy for it. */
  deliver(mayRepeat: boolean): boolean {
    const spare = this.#count - 1;
    if (!mayRepeat) this.#count--;
    const latest = this.#open.at(-1);
    if (latest !== undefined) latest.spare = Math.min(latest.spare, spare);
    return spare >= 0;
  }
}

/**
 * Gives each copy of an item that was enqueued several times its own id. Call `idOf` in the order of completion: it
 * matches a dequeued item with a remaining copy, preferably an acknowledged one, or else with the last matched copy.
 */
export function matchCopies(enqueues: readonly Invocation[]): {
  readonly attempts: readonly Attempt[];
  readonly idOf: (item: unknown, by: Invocation) => unknown;
} {
  const ids = new Map<Invocation, unknown>();
  /** The remaining copies are two stacks with the oldest on top: the acknowledged ones, and the others. */
  const repeated = new Map<unknown, { readonly remaining: readonly Invocation[][]; last: Invocation }>();
  const possible = enqueues.filter(({ outcome }) => outcome !== 'fail');
  for (const [identity, copies] of groupBy(possible, ({ invoke }) => identityOf(invoke.value))) {
    if (copies.length === 1) continue;
    copies.forEach((copy, i) => ids.set(copy, { value: copy.invoke.value, copy: i + 1 }));
    const remaining = ['ok', 'info'].map((kind) => copies.filter(({ outcome }) => outcome === kind).reverse());
    repeated.set(identity, { remaining, last: copies[0]! });
  }
  return {
    attempts: enqueues.map((operation) => ({ operation, id: ids.get(operation) ?? operation.invoke.value })),
    idOf(item, by) {
      const copies = repeated.get(identityOf(item));
      if (copies === undefined) return item;
      const { remaining, last } = copies;
      const begun = remaining.find((stack) => (stack.at(-1)?.invoke.index ?? Infinity) < endOf(by));
      // A delivery before all enqueues uses up the first copy, so that the next delivery is not called a duplicate.
      copies.last = (begun ?? remaining.find((stack) => stack.at(-1) === last))?.pop() ?? last;
      return ids.get(copies.last);
    },
  };
}
