import type { Plan } from '../../definition/plan.ts';
import type { ShrinkFacts } from './probe.ts';

/** The smallest failing plan so far, with data of its run. */
export interface Best extends Omit<ShrinkFacts, 'plan'> {
  readonly plan: Plan;
}

/**
 * A plan to try, with callbacks that return the next proposal. `onSuccess` is called if the plan still shows the
 * anomaly, and `onFailure` if it doesn't.
 */
export interface Proposal {
  readonly candidate: Plan;
  readonly onSuccess: (best: Best) => Proposal | undefined;
  readonly onFailure: () => Proposal | undefined;
}

/** One method of making plans smaller. `begin` returns its first proposal, or undefined if it doesn't apply. */
export interface Pass {
  readonly name: string;
  readonly begin: (best: Best) => Proposal | undefined;
}

/** Items that can be removed from a plan. */
export interface Droppable<Item> {
  itemsOf(best: Best): readonly Item[];
  without(best: Best, dropped: ReadonlySet<Item>): Plan;
}

/**
 * Drops items in chunks of half, a quarter, an eighth … of them, from the last to the first, since later items usually
 * depend on earlier ones. (Delta debugging after Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing
 * Input", IEEE TSE 28(2), 2002, without its tests of complements, which seldom succeed.)
 */
export function dropInChunks<Item>(droppable: Droppable<Item>): Pass['begin'] {
  const at = (best: Best, size: number, end: number): Proposal | undefined => {
    const items = droppable.itemsOf(best);
    if (items.length === 0) return undefined;
    if (end <= 0) return size === 1 ? undefined : at(best, Math.ceil(size / 2), items.length);
    const from = Math.max(0, end - size);
    return {
      candidate: droppable.without(best, new Set(items.slice(from, end))),
      onSuccess: (smaller) => at(smaller, Math.min(size, Math.max(1, droppable.itemsOf(smaller).length)), from),
      onFailure: () => at(best, size, from),
    };
  };
  return (best) => {
    const { length } = droppable.itemsOf(best);
    return at(best, Math.max(1, Math.ceil(length / 2)), length);
  };
}

/** Tries guesses one by one, until one of them fails. */
export function tryUntilFailing(guessesOf: (best: Best) => readonly Plan[]): Pass['begin'] {
  return (best) =>
    guessesOf(best).reduceRight<Proposal | undefined>(
      (next, candidate) => ({ candidate, onSuccess: () => undefined, onFailure: () => next }),
      undefined,
    );
}

/** Tries simpler plans one by one. After a success, continues at the same index of the new plan's list. */
export function tryEach(simplerThan: (best: Best) => readonly Plan[]): Pass['begin'] {
  const at = (plans: readonly Plan[], i: number): Proposal | undefined => {
    const candidate = plans[i];
    if (candidate === undefined) return undefined;
    return {
      candidate,
      onSuccess: (simpler) => at(simplerThan(simpler), i),
      onFailure: () => at(plans, i + 1),
    };
  };
  return (best) => at(simplerThan(best), 0);
}
