import type { StepBudget } from '../../core/graph/path.ts';
import { IntHeap } from '../../core/int-heap.ts';
import { FAN, PROCESS, REALTIME } from '../dependencies.ts';
import { type EventGraph, WITHIN } from './event-graph.ts';
import type { Pruning } from './pruning.ts';

/** Edges are weighted by how much text they take to explain. Runs of session or real-time edges are reported as one. */
const WEIGHTS = { order: 1, dependency: 16, derived: 64 };
const ORDER_LABELS = PROCESS | REALTIME | FAN | WITHIN;

const STEPS_PER_NODE = 8;

/** Finds the paths of a pruned graph that are easiest to explain (Dijkstra's algorithm), as lists of edge numbers. */
export class EvidencePaths {
  /** The number of the first edge that pruning derived. */
  readonly firstDerived: number;
  readonly #graph: EventGraph;
  readonly #budget: StepBudget;
  /** The edges that leave each node, as linked lists. */
  readonly #first: Int32Array;
  readonly #next: Int32Array;
  /** For each node: the last search that reached it, by which edge, and with which weight. */
  readonly #seen: Int32Array;
  readonly #via: Int32Array;
  readonly #weight: Int32Array;
  #round = 0;

  constructor({ graph, reasons }: Pruning, budget: StepBudget) {
    const { nodeCount, edges } = graph;
    this.firstDerived = edges.size - reasons.size;
    this.#graph = graph;
    this.#budget = budget;
    this.#first = new Int32Array(nodeCount).fill(-1);
    this.#next = new Int32Array(edges.size);
    for (let e = edges.size - 1; e >= 0; e--) {
      this.#next[e] = this.#first[edges.from[e]!]!;
      this.#first[edges.from[e]!] = e;
    }
    this.#seen = new Int32Array(nodeCount);
    this.#via = new Int32Array(nodeCount);
    this.#weight = new Int32Array(nodeCount);
  }

  /** Finds a path that uses only edges numbered below `limit`. The caller must know that one exists. */
  between(from: number, to: number, limit: number): number[] {
    return this.#search(from, to, (edge) => edge < limit, Infinity)!;
  }

  /** The lightest cycle through any of the `seeds` edges, which are all in one strongly connected component. */
  lightestCycle(seeds: readonly number[], component: Int32Array): number[] {
    const { from, to } = this.#graph.edges;
    let [best, limit]: [number[], number] = [[], Infinity];
    for (const seed of seeds) {
      const path = this.#search(to[seed]!, from[seed]!, (edge) => component[to[edge]!] === component[to[seed]!], limit);
      if (path !== undefined) [best, limit] = [[seed, ...path], this.#weight[from[seed]!]!];
      if (this.#budget.stepsLeft <= 0) break;
    }
    return this.#withoutDetours(best);
  }

  /**
   * Shortens a cycle that visits a transaction's begin and commit at separate points. The stretch from the commit to
   * the begin already forms a cycle with the transaction's own begin-to-commit edge.
   */
  #withoutDetours(cycle: number[]): number[] {
    const graph = this.#graph;
    const { from, to, label } = graph.edges;
    const arrivals = new Map(cycle.map((edge, i) => [to[edge]!, i]));
    for (const [i, edge] of cycle.entries()) {
      const node = from[edge]!;
      const begin = graph.begin(graph.memberOf(node));
      if (node >= graph.eventCount || node === begin || label[cycle.at(i - 1)!] === WITHIN || !arrivals.has(begin))
        continue;
      const length = ((arrivals.get(begin)! - i + cycle.length) % cycle.length) + 1;
      // A member's begin-to-commit edge has the same number as the member.
      return this.#withoutDetours([...[...cycle, ...cycle].slice(i, i + length), graph.memberOf(node)]);
    }
    return cycle;
  }

  #search(start: number, goal: number, isUsable: (edge: number) => boolean, limit: number): number[] | undefined {
    const { from, to, label } = this.#graph.edges;
    const round = ++this.#round;
    const queue = new IntHeap();
    const reach = (node: number, edge: number, weight: number): void => {
      if (weight >= limit || (this.#seen[node] === round && this.#weight[node]! <= weight)) return;
      this.#seen[node] = round;
      this.#via[node] = edge;
      this.#weight[node] = weight;
      queue.push(node, weight);
    };
    reach(start, -1, 0);
    for (let node = queue.pop(); node !== goal; node = queue.pop()) {
      if (node === undefined) return undefined;
      this.#budget.stepsLeft -= STEPS_PER_NODE;
      for (let e = this.#first[node]!; e !== -1; e = this.#next[e]!) {
        this.#budget.stepsLeft--;
        const certain = (label[e]! & ORDER_LABELS) === 0 ? WEIGHTS.dependency : WEIGHTS.order;
        if (isUsable(e)) reach(to[e]!, e, this.#weight[node]! + (e < this.firstDerived ? certain : WEIGHTS.derived));
      }
    }
    const path: number[] = [];
    for (let node = goal; node !== start; node = from[this.#via[node]!]!) path.push(this.#via[node]!);
    return path.reverse();
  }
}
