// Turns a cycle that pruning has closed into a proof that a person can check. The method is our own. A derived edge
// rests on an order of two writers that the history doesn't show, so the proof first justifies that order, with the
// cycle that the opposite order would close. Among several cycles, it prefers the one with the least to explain.
//
//   T1: write(x, 1), write(y, 1)
//   T2: read(y) = 1, write(x, 2), write(z, 1)
//   T3: read(x) = 1, read(z) = 1
//
//   forced:  T1 wrote x before T2. Otherwise T2 -ww-> T1 -wr-> T2 would be a cycle.
//   cycle:   T3 -rw-> T2 -wr-> T3, because T3 missed T2's write to x, but saw its write to z.

import { buildGraph, findComponents } from '../../core/graph/graph.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { IntHeap } from '../../core/int-heap.ts';
import { FAN, INITIAL, PROCESS, REALTIME, RW, WW } from '../dependencies.ts';
import { transactionOfMember } from './accesses.ts';
import { type EventGraph, WITHIN } from './event-graph.ts';
import { OVERWRITES, type Pruning, SEEN_BY_READER } from './pruning.ts';

/**
 * An edge between two transactions. If the edge relies on an inferred write order, `key` is the key that was written.
 * Otherwise `key` is -1.
 */
export interface ProofEdge {
  readonly from: number;
  readonly to: number;
  readonly label: number;
  readonly key: number;
  /** Set on the ww edge that stands for the opposite of a forced order. */
  readonly isAssumed?: boolean;
}

/** The order of two writers of a key, with the cycle that the opposite order would close. */
export interface WriterOrder {
  readonly before: number;
  readonly after: number;
  readonly key: number;
  readonly otherwise: readonly ProofEdge[];
}

/**
 * A cycle, and the inferred write orders that it relies on. Each inference uses only known dependencies and earlier
 * entries of `forced`.
 */
export interface Proof {
  readonly forced: readonly WriterOrder[];
  readonly cycle: readonly ProofEdge[];
}

/** How many edges per component to try as the start of a cycle. */
const MAX_SEEDS = 16;

/** Edges are weighted by how much text they take to explain. Runs of session or real-time edges are reported as one. */
const WEIGHTS = { order: 1, dependency: 16, derived: 64 };
const ORDER_LABELS = PROCESS | REALTIME | FAN | WITHIN;

const STEPS_PER_NODE = 8;

/**
 * Builds proofs that no valid order exists, one per strongly connected component, until the budget runs out. The pruned
 * graph must have a cycle, and the source of every read must be known.
 */
export function findProofs(pruning: Pruning, budget: StepBudget): Proof[] {
  const { nodeCount, edges } = pruning.graph;
  const { of } = findComponents(buildGraph(nodeCount, edges));
  const paths = new EvidencePaths(pruning, budget);
  const seeds: number[] = [];
  for (let e = edges.size - 1; e >= paths.firstDerived; e--)
    if (of[edges.sourceOf(e)] === of[edges.targetOf(e)]) seeds.push(e);
  const proofs: Proof[] = [];
  for (const component of Map.groupBy(seeds, (e) => of[edges.sourceOf(e)]).values()) {
    if (proofs.length > 0 && budget.stepsLeft <= 0) break;
    const proof = new ProofBuilder(pruning, paths).build(paths.lightestCycle(component.slice(0, MAX_SEEDS), of));
    if (proof !== undefined) proofs.push(proof);
  }
  return proofs.reverse();
}

/** Proofs that need more inferred write orders than this are dropped, because nobody could follow them. */
const MAX_FORCED = 100;

/** Turns a cycle of events into a proof. Cycles and paths are lists of edge numbers. */
class ProofBuilder {
  readonly #pruning: Pruning;
  readonly #paths: EvidencePaths;
  readonly #forced = new Map<string, WriterOrder>();
  readonly #justified = new Set<number>();

  constructor(pruning: Pruning, paths: EvidencePaths) {
    this.#pruning = pruning;
    this.#paths = paths;
  }

  build(events: readonly number[]): Proof | undefined {
    const cycle = this.#mostInformative(events) ?? this.#justifyAll(events);
    return this.#justified.size > MAX_FORCED ? undefined : { forced: [...this.#forced.values()], cycle: joined(cycle) };
  }

  /**
   * Tries to turn the proof around so that it ends with a read that missed a write, which is easier to understand. If a
   * derived ww edge is on a cycle, both orders of its two writers lead to a contradiction. When that cycle is the
   * simpler contradiction, it is used to force the opposite order, and the other contradiction becomes the witness.
   */
  #mostInformative(events: readonly number[]): ProofEdge[] | undefined {
    const { edges } = this.#pruning.graph;
    const edge = events.find((e) => this.#reasonOf(e)?.rule === SEEN_BY_READER);
    if (edge === undefined) return undefined;
    const { before, after, key, opposite, path } = this.#reasonOf(edge)!;
    const antiDependencies = (walk: readonly number[]): number => walk.filter((e) => edges.labelOf(e) === RW).length;
    const sight = path();
    if (antiDependencies(events) > antiDependencies(sight)) return undefined;
    const at = events.indexOf(edge);
    const rest = this.#justifyAll([...events.slice(at + 1), ...events.slice(0, at)]);
    const assumed = { from: before, to: after, label: WW, key, isAssumed: true };
    this.#force({ before: after, after: before, key, otherwise: joined([assumed, ...rest]) });
    return [opposite, ...this.#justifyAll(sight)];
  }

  /**
   * Converts event edges to transaction edges, and records the forced write order behind each derived edge. Helper
   * nodes become -1.
   */
  #justifyAll(events: readonly number[]): ProofEdge[] {
    const { graph } = this.#pruning;
    const { edges } = graph;
    return events
      .filter((e) => edges.labelOf(e) !== WITHIN)
      .map((e) => ({
        from: graph.transactionOf(edges.sourceOf(e)),
        to: graph.transactionOf(edges.targetOf(e)),
        label: edges.labelOf(e),
        key: this.#justify(e),
      }));
  }

  /** @returns the key of a derived edge, or -1 */
  #justify(edge: number): number {
    const reason = this.#reasonOf(edge);
    if (reason === undefined) return -1;
    const { before, after, key, opposite, path } = reason;
    const isKnown = before === INITIAL || this.#forced.has(`${before} ${after}`);
    if (isKnown || this.#justified.add(edge).size > MAX_FORCED) return key;
    this.#force({ before, after, key, otherwise: joined([opposite, ...this.#justifyAll(path())]) });
    return key;
  }

  #force(order: WriterOrder): void {
    const name = `${order.before} ${order.after}`;
    if (!this.#forced.has(name)) this.#forced.set(name, order);
  }

  /**
   * Looks up the write order that a derived edge relies on. Reversing that order would create the edge `opposite`,
   * which forms a cycle with `path`.
   */
  #reasonOf(edge: number) {
    const pruning = this.#pruning;
    const { graph, reasons } = pruning;
    const { reads, writes } = graph.accesses;
    const i = edge - this.#paths.firstDerived;
    if (i < 0) return undefined;
    const rule = reasons.labelOf(i);
    const cause = reasons.sourceOf(i);
    const write = reasons.targetOf(i);
    const key = writes.keyOf(write);
    const writerOf = (version: number): number => transactionOfMember(graph.accesses, writes.ownerOf(version));
    const other = writerOf(write);
    if (rule === SEEN_BY_READER)
      return {
        rule,
        key,
        before: other,
        after: writerOf(pruning.sourceOf(cause)),
        opposite: { from: transactionOfMember(graph.accesses, reads.ownerOf(cause)), to: other, label: RW, key },
        path: () => this.#paths.between(graph.writeEvent(write), graph.readEvent(cause), edge),
      };
    const earlier = rule === OVERWRITES ? pruning.sourceOf(cause) : cause;
    const before = earlier === INITIAL ? INITIAL : writerOf(earlier);
    return {
      rule,
      key,
      before,
      after: other,
      opposite: { from: other, to: before, label: WW, key, isAssumed: true },
      path: () => this.#paths.between(graph.entry(writes.ownerOf(earlier)), graph.writeEvent(write), edge),
    };
  }
}

/** Joins the edges of a cycle that pass through helper nodes, and consecutive edges of a session or of real time. */
function joined(cycle: readonly ProofEdge[]): ProofEdge[] {
  const continues = ({ from, label }: ProofEdge, i: number): boolean =>
    from === -1 || label === FAN || ((label === PROCESS || label === REALTIME) && cycle.at(i - 1)!.label === label);
  const start = cycle.findIndex((edge, i) => !continues(edge, i));
  const edges: ProofEdge[] = [];
  for (let n = 0; n < cycle.length; n++) {
    const i = (start + n) % cycle.length;
    const edge = cycle[i]!;
    edges.push(continues(edge, i) ? { ...edges.pop()!, to: edge.to } : edge);
  }
  return edges;
}

/** Finds the paths of a pruned graph that are easiest to explain (Dijkstra's algorithm), as lists of edge numbers. */
class EvidencePaths {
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
      this.#next[e] = this.#first[edges.sourceOf(e)]!;
      this.#first[edges.sourceOf(e)] = e;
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
    const { edges } = this.#graph;
    let [best, limit]: [number[], number] = [[], Infinity];
    for (const seed of seeds) {
      const from = edges.sourceOf(seed);
      const to = edges.targetOf(seed);
      const path = this.#search(to, from, (edge) => component[edges.targetOf(edge)] === component[to], limit);
      if (path !== undefined) [best, limit] = [[seed, ...path], this.#weightOf(from)];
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
    const { edges } = graph;
    const arrivals = new Map(cycle.map((edge, i) => [edges.targetOf(edge), i]));
    for (const [i, edge] of cycle.entries()) {
      const node = edges.sourceOf(edge);
      const begin = graph.begin(graph.memberOf(node));
      const arrival = arrivals.get(begin);
      if (
        node >= graph.eventCount ||
        node === begin ||
        edges.labelOf(cycle.at(i - 1)!) === WITHIN ||
        arrival === undefined
      )
        continue;
      const length = ((arrival - i + cycle.length) % cycle.length) + 1;
      // A member's begin-to-commit edge has the same number as the member.
      return this.#withoutDetours([...[...cycle, ...cycle].slice(i, i + length), graph.memberOf(node)]);
    }
    return cycle;
  }

  #search(start: number, goal: number, isUsable: (edge: number) => boolean, limit: number): number[] | undefined {
    const { edges } = this.#graph;
    const round = ++this.#round;
    const queue = new IntHeap();
    const reach = (node: number, edge: number, weight: number): void => {
      if (weight >= limit || (this.#seen[node] === round && this.#weightOf(node) <= weight)) return;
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
        const certain = (edges.labelOf(e) & ORDER_LABELS) === 0 ? WEIGHTS.dependency : WEIGHTS.order;
        if (isUsable(e))
          reach(edges.targetOf(e), e, this.#weightOf(node) + (e < this.firstDerived ? certain : WEIGHTS.derived));
      }
    }
    const path: number[] = [];
    for (let node = goal; node !== start;) {
      const edge = this.#via[node]!;
      path.push(edge);
      node = edges.sourceOf(edge);
    }
    return path.reverse();
  }

  /** The weight of the lightest path to a node in the last search. */
  #weightOf(node: number): number {
    return this.#weight[node]!;
  }
}
