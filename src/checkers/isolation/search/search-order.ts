import type { RespectedOrder } from '../cycle-search.ts';
import type { LevelBudget } from '../level-placement.ts';
import type { Accesses } from './accesses.ts';
import { EventGraph, type SearchedBase } from './event-graph.ts';
import { Pruning } from './pruning.ts';
import { Replay } from './replay.ts';
import { Solver } from './solver.ts';

export interface OrderSearch {
  readonly accesses: Accesses;
  readonly base: SearchedBase;
  readonly order: RespectedOrder;
  /** The size of the vector clocks. With 0, nothing is pruned by reachability. */
  readonly maxChains?: number;
}

/**
 * The reads and transactions that are directly involved in a violation. Others may contribute indirectly, through edges
 * that pruning derived.
 */
export interface ViolationCore {
  readonly reads: readonly number[];
  readonly members: ReadonlySet<number>;
}

export type OrderSearchResult =
  /** `commitOrder` lists the transactions that took effect. For serializable levels, it explains every read. */
  | { readonly verdict: 'holds'; readonly commitOrder: Int32Array }
  /** The core is empty if pruning has closed a cycle. */
  | { readonly verdict: 'violated'; readonly core: ViolationCore }
  | { readonly verdict: 'unknown'; readonly exhausted: 'steps' | 'memory' };

export const MAX_CHAINS = 128;

/**
 * The chain limit for levels without session or real-time order. Their chains are built from reads alone and are short,
 * so additional chains would cost more time than they save.
 */
const MAX_CHAINS_OF_READS = 16;

/** A pruning round visits every node, so it pays off only if it derives one edge per this many nodes. */
const NODES_PER_DERIVED_EDGE = 200;

/**
 * Searches for a transaction order that satisfies a level, and for the sources of any undecided reads. Pruning first
 * derives the edges that follow from reachability, and the solver then resolves the remaining conflicts. The search is
 * exhaustive unless the budget runs out.
 */
export function searchOrder({ accesses, base, order, maxChains }: OrderSearch, budget: LevelBudget): OrderSearchResult {
  const { steps } = budget;
  if (steps.stepsLeft <= 0) return { verdict: 'unknown', exhausted: 'steps' };
  const graph = new EventGraph(accesses, base, order);
  const pruning = new Pruning(graph, budget, {
    maxChains: maxChains ?? (order === 'none' ? MAX_CHAINS_OF_READS : MAX_CHAINS),
  });
  if (!pruning.run(Math.ceil((graph.nodeCount + 1) / NODES_PER_DERIVED_EDGE), steps.stepsLeft / 4))
    return refutedBy(pruning.impossibleRead === undefined ? [] : [pruning.impossibleRead], []);
  const solver = new Solver(budget);
  const replay = new Replay(pruning, solver, steps);
  const result = solver.solve(replay);
  if (result.verdict === 'unknown') return result;
  if (result.verdict === 'holds') return { verdict: 'holds', commitOrder: replay.commitOrder() };
  return refutedBy(
    result.core.flatMap(({ read }) => read ?? []),
    result.core.flatMap((clause) => replay.membersOf(clause)),
  );

  function refutedBy(reads: readonly number[], members: readonly number[]): OrderSearchResult {
    const readers = reads.map((read) => accesses.reads.ownerOf(read));
    const core = { reads: [...new Set(reads)].sort((a, b) => a - b), members: new Set([...readers, ...members]) };
    return { verdict: 'violated', core };
  }
}
