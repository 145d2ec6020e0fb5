import { firstAtLeast } from '../../../support/binary-search.ts';
import type { Graph } from './graph.ts';

/** A budget of visited edges, so that a search stops at the same point on every machine. */
export interface StepBudget {
  stepsLeft: number;
}

/**
 * Limits a path search. Both arrays are indexed by node. `within` holds component ids, and keeps the path in the
 * target's component. `order` holds component numbers that never increase along an edge.
 */
export interface PathBounds {
  readonly within?: Int32Array;
  readonly order?: Int32Array;
}

/** Finds shortest paths in one graph. Repeated searches reuse its arrays without clearing them. */
export class PathFinder {
  readonly #graph: Graph;
  readonly #seen: Int32Array;
  /** The edge by which the search reached each node. */
  readonly #cameFrom: Int32Array;
  readonly #queue: Int32Array;
  #round = 0;

  constructor(graph: Graph) {
    this.#graph = graph;
    this.#seen = new Int32Array(graph.nodeCount);
    this.#cameFrom = new Int32Array(graph.nodeCount);
    this.#queue = new Int32Array(graph.nodeCount);
  }

  /**
   * Breadth-first search over edges that match the mask.
   *
   * @param bounds exclude nodes that can't be on a path
   * @returns the edges (positions in the graph's arrays) of a shortest path; undefined if there is none or the budget
   * ran out
   */
  find(
    from: number,
    to: number,
    mask: number,
    budget: StepBudget,
    { within, order }: PathBounds = {},
  ): number[] | undefined {
    const { offsets, targets, labels } = this.#graph;
    const seen = this.#seen;
    const cameFrom = this.#cameFrom;
    const queue = this.#queue;
    const round = ++this.#round;
    const home = within === undefined ? 0 : within[to]!;
    const lowest = order === undefined ? 0 : order[to]!;
    if (order !== undefined && order[from]! < lowest) return undefined;
    let tail = 0;
    let stepsLeft = budget.stepsLeft;
    let found = false;
    queue[tail++] = from;
    seen[from] = round;
    for (let head = 0; head < tail && stepsLeft > 0 && !found; head++) {
      const v = queue[head]!;
      const end = offsets[v + 1]!;
      stepsLeft -= end - offsets[v]! + 1;
      for (let e = offsets[v]!; e < end; e++) {
        const w = targets[e]!;
        if (seen[w] === round || (labels[e]! & mask) === 0) continue;
        if (within !== undefined && within[w] !== home) continue;
        if (order !== undefined && order[w]! < lowest) continue;
        seen[w] = round;
        cameFrom[w] = e;
        queue[tail++] = w;
        if (w !== to) continue;
        found = true;
        break;
      }
    }
    budget.stepsLeft = stepsLeft;
    return found ? this.#trace(from, to) : undefined;
  }

  #trace(from: number, to: number): number[] {
    const edges: number[] = [];
    for (let v = to; v !== from; v = edgeSource(this.#graph, edges.at(-1)!)) edges.push(this.#cameFrom[v]!);
    return edges.reverse();
  }
}

/** The source node of an edge, by binary search in the offsets. */
export function edgeSource({ offsets, nodeCount }: Graph, edge: number): number {
  return firstAtLeast(offsets, 1, nodeCount, edge + 1) - 1;
}
