import { mix } from './hash.ts';
import { type KeyedRandom, purposeOf } from './keyed-random.ts';
import type { Node } from './node.ts';

const PRIORITY = purposeOf('link priority');
const LEVELS = 8;

/** A time from which a link has the lowest priority. Plain data. */
export interface PriorityChange {
  readonly atMicros: number;
  readonly from: string;
  readonly to: string;
}

/** The link priorities in a run. Plain data. */
export interface PriorityPlan {
  /** Extra delay of a message for each level of lower priority. */
  readonly stepMicros: number;
  readonly changes: readonly PriorityChange[];
}

/**
 * Priorities of links: each link gets a random one, and messages on links of lower priority are slower. This produces
 * event orders that independent message delays hardly ever produce. Each change gives one link the lowest priority.
 * (After Burckhardt, Kothari, Musuvathi and Nagarakatte, "A Randomized Scheduler with Probabilistic Guarantees of
 * Finding Bugs", ASPLOS 2010, with links instead of threads.)
 */
export class LinkPriorities {
  readonly #random: KeyedRandom;
  readonly #plan: PriorityPlan;

  constructor(random: KeyedRandom, plan: PriorityPlan) {
    this.#random = random;
    // Copy the plan's list, since reading a frozen array on every message is slower.
    this.#plan = { stepMicros: plan.stepMicros, changes: [...plan.changes] };
  }

  /** Extra delay of a message that is sent now. */
  delayMicros(from: Node, to: Node, nowMicros: number): number {
    const { stepMicros, changes } = this.#plan;
    let last = changes.length - 1;
    while (last >= 0 && !isInForce(changes[last]!, from, to, nowMicros)) last--;
    const level = last < 0 ? this.#random.below(LEVELS, mix(from.label, to.label), PRIORITY) : LEVELS + last;
    return level * stepMicros;
  }
}

function isInForce(change: PriorityChange, from: Node, to: Node, nowMicros: number): boolean {
  return change.atMicros <= nowMicros && change.from === from.name && change.to === to.name;
}
