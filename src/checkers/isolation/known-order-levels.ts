// If the version order is known, each level forbids certain cycles, and needs no search for an order (Adya, 1999;
// Cerone and Gotsman, PODC 2016):
//
//   read uncommitted             cycles of ww edges
//   read committed               cycles of ww and wr edges
//   parallel snapshot isolation  cycles with at most one rw edge
//   prefix                       cycles in which every rw edge follows a wr edge
//   snapshot isolation           cycles without two rw edges in a row
//   serializable                 all cycles
//
// For example, write skew is the cycle T1 -rw-> T2 -rw-> T1, which only the last of these levels forbids:
//
//   T1: read(x) = [], append(y, 1)
//   T2: read(y) = [], append(x, 1)

import type { Graph } from '../core/graph/graph.ts';
import { edgeSource, PathFinder, type StepBudget } from '../core/graph/path.ts';
import {
  buildStarGraph,
  type Cycle,
  cycleOf,
  cycleOfTwins,
  type CycleSearch,
  orderMasks,
  passCost,
  type RespectedOrder,
} from './cycle-search.ts';
import { FAN, RW, WR, WR_BENEATH, WW } from './dependencies.ts';
import { edgeLabel, edgeTarget } from './edges.ts';

/** The verdict on a level; `cycle` is the witness of a violation. */
export interface KnownDecision {
  readonly verdict: 'holds' | 'violated' | 'unknown';
  readonly cycle?: Cycle;
}

/**
 * The levels that are defined by conditions on the dependency graph. The remaining levels are checked by looking at
 * which writes each transaction sees.
 */
export type GraphLevel =
  | 'read-uncommitted'
  | 'read-committed'
  | 'prefix'
  | 'parallel-snapshot-isolation'
  | 'snapshot-isolation'
  | 'serializable';

const HOLDS: KnownDecision = { verdict: 'holds' };
const UNKNOWN: KnownDecision = { verdict: 'unknown' };

/**
 * Decides levels on the cyclic part of a dependency graph with known version orders. The conditions are Adya's for read
 * uncommitted, read committed and serializable, and those of Cerone and Gotsman (PODC 2016, PODC 2017) for the levels
 * between them.
 */
export class KnownOrderLevels {
  readonly #search: CycleSearch;
  readonly #graph: Graph;
  readonly #finder: PathFinder;

  constructor(search: CycleSearch) {
    this.#search = search;
    this.#graph = search.part.graph;
    this.#finder = new PathFinder(this.#graph);
  }

  decide(base: GraphLevel, order: RespectedOrder, budget: StepBudget): KnownDecision {
    const decision = this.#decide(base, orderMasks[order], budget);
    budget.stepsLeft -= passCost(this.#graph);
    return decision;
  }

  #decide(base: GraphLevel, mask: number, budget: StepBudget): KnownDecision {
    switch (base) {
      case 'read-uncommitted':
        return this.#acyclic(WW | mask);
      case 'read-committed':
        return this.#acyclic(WW | WR | mask);
      case 'serializable':
        return this.#acyclic(WW | WR | RW | FAN | mask);
      case 'snapshot-isolation':
        return this.#noStarCycle(WW | WR | mask, WW | WR | mask);
      case 'prefix':
        return this.#noStarCycle(WW | WR | WR_BENEATH | mask, WR | WR_BENEATH | mask);
      case 'parallel-snapshot-isolation':
        return firstRefusal(this.#acyclic(WW | WR | mask), () => this.#noSingle(WW | WR | mask, budget));
    }
  }

  #acyclic(mask: number): KnownDecision {
    const { of, cyclicCount } = this.#search.components(mask);
    if (cyclicCount === 0) return HOLDS;
    return { verdict: 'violated', cycle: this.#anyCycle(mask, of) };
  }

  /** A shortest cycle through the first edge within a component. */
  #anyCycle(mask: number, component: Int32Array): Cycle {
    const graph = this.#graph;
    for (let edge = 0; edge < graph.targets.length; edge++) {
      const from = edgeSource(graph, edge);
      const to = edgeTarget(graph, edge);
      if ((edgeLabel(graph, edge) & mask) === 0 || component[from] !== component[to]) continue;
      const path = this.#finder.find(to, from, mask, { stepsLeft: Infinity }, { within: component });
      if (path !== undefined) return this.#cycle([edge, ...path]);
    }
    throw new Error('a component of several nodes has no cycle');
  }

  #noStarCycle(dependencies: number, visible: number): KnownDecision {
    const { graph, components, original } = buildStarGraph(this.#graph, dependencies, visible);
    if (components.cyclicCount === 0) return HOLDS;
    const finder = new PathFinder(graph);
    for (let edge = 0; edge < graph.targets.length; edge++) {
      const from = edgeSource(graph, edge);
      const to = edgeTarget(graph, edge);
      if (components.of[from] !== components.of[to]) continue;
      const path = finder.find(to, from, 0xff, { stepsLeft: Infinity }, { within: components.of });
      if (path !== undefined)
        return { verdict: 'violated', cycle: this.#cycleOfTwins([edge, ...path].map((e) => original[e]!)) };
    }
    throw new Error('a component of several nodes has no cycle');
  }

  /**
   * Checks that no cycle consists of one anti-dependency plus edges in `mask`. The edges in `mask` must not form a
   * cycle on their own.
   */
  #noSingle(mask: number, budget: StepBudget): KnownDecision {
    const graph = this.#graph;
    const { of: within } = this.#search.components(mask | RW | FAN);
    const { of: order } = this.#search.components(mask | FAN);
    for (let edge = 0; edge < graph.targets.length; edge++) {
      if (edgeLabel(graph, edge) !== RW) continue;
      const from = edgeSource(graph, edge);
      const to = edgeTarget(graph, edge);
      if (within[from] !== within[to]) continue;
      const path = this.#finder.find(to, from, mask | FAN, budget, { within, order });
      if (path !== undefined) return { verdict: 'violated', cycle: this.#cycle([edge, ...path]) };
      if (budget.stepsLeft <= 0) return UNKNOWN;
    }
    return HOLDS;
  }

  #cycle(edges: readonly number[]): Cycle {
    return cycleOf(this.#search.part, edges, this.#search.transactionCount);
  }

  #cycleOfTwins(edges: readonly number[]): Cycle {
    return cycleOfTwins(this.#search.part, edges, this.#search.transactionCount);
  }
}

function firstRefusal(first: KnownDecision, second: () => KnownDecision): KnownDecision {
  return first.verdict === 'holds' ? second() : first;
}
