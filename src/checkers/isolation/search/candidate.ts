import type { Graph } from '../../core/graph/graph.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import type { EventGraph } from './event-graph.ts';
import type { Literals } from './literals.ts';
import type { Pruning } from './pruning.ts';
import type { Solver } from './solver.ts';
import type { Store } from './store.ts';

/** An event order being replayed, with the data needed to explain why it fails. */
export interface Candidate {
  readonly graph: EventGraph;
  readonly pruning: Pruning;
  /** The pruned graph with reversed edges. */
  readonly backward: Graph;
  /** Each node's position in the current order (`rank`) and in the order that the search started with (`firstRank`). */
  readonly rank: Int32Array;
  readonly firstRank: Int32Array;
  /**
   * 1 for each transaction that takes effect. An optional transaction takes effect only if the solver chooses to
   * include it.
   */
  readonly isActive: Uint8Array;
  /** The state of the store just before the event that is being replayed. */
  readonly store: Store;
  readonly literals: Literals;
  readonly solver: Solver;
  readonly budget: StepBudget;
}
