// Finds the cycles of a dependency graph, and names them after Adya (1999), as Elle does (Kingsbury and Alvaro, VLDB
// 2020). The name depends on the edges:
//
//   G0             only ww
//   G1c            wr, and perhaps ww
//   G-single       exactly one rw
//   G-nonadjacent  several rw, no two of them in a row
//   G2-item        two rw in a row
//
// Each search takes one edge and looks for a way back that uses only the edges which the kind allows. For example:
//
//   T1: append(x, 1), append(y, 1)
//   T2: read(x) = [1], read(y) = []
//
// T2 missed the append to y, so T2 -rw-> T1. The search for G-single starts there, and finds the way back without
// another rw edge: T1 -wr-> T2, because T2 saw the append to x.

import {
  buildGraph,
  type Components,
  findComponents,
  type Graph,
  type PartialGraph,
  restrictGraph,
} from '../core/graph/graph.ts';
import { PathFinder, type StepBudget } from '../core/graph/path.ts';
import type { CyclicPart } from './cyclic-part.ts';
import { FAN, PROCESS, REALTIME, RW, WR, WR_BENEATH, WW } from './dependencies.ts';
import { edgeLabel, Edges, edgeTarget, endEdge, firstEdge } from './edges.ts';

/**
 * The order that an isolation level must respect in addition to data dependencies: none, session order, or real-time
 * order (which includes session order).
 */
export type RespectedOrder = 'none' | 'session' | 'realtime';

/** A cycle of transactions without helper nodes. `labels[i]` is the edge from `transactions[i]` to the next one. */
export interface Cycle {
  readonly kind: CycleKind;
  readonly transactions: readonly number[];
  readonly labels: readonly number[];
}

export type BaseKind = 'G0' | 'G1c' | 'G-single' | 'G-nonadjacent' | 'G2-item';
export type CycleKind = BaseKind | `${BaseKind}-process` | `${BaseKind}-realtime`;

/** The kinds of cycles, from the fewest anti-dependencies to the most. Earlier kinds are forbidden by more levels. */
export const baseKinds: readonly BaseKind[] = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2-item'];

/** Number of cycles of each kind that are reported, shortest first. */
export const REPORTED = 3;

export const orderMasks: Readonly<Record<RespectedOrder, number>> = { none: 0, session: PROCESS, realtime: REALTIME };

export interface CyclesOfKind {
  /** For each cycle, the transaction that began last and so closed it. */
  readonly closedBy: number[];
  readonly shortest: Cycle[];
  earliest: Cycle;
}

/** The cycles that are reported: the shortest ones, and the earliest, which is nearest to the cause. */
export function reported({ shortest, earliest }: CyclesOfKind): readonly Cycle[] {
  return [...new Set([...shortest, earliest])];
}

/**
 * Finds, counts and classifies dependency cycles. Each search starts from the edges of one type (ww for G0, wr for G1c,
 * and rw otherwise), and looks breadth-first for the shortest path back to the edge's source. Edges on a cycle that was
 * already found are skipped, and cycles through the same transactions count once.
 */
export class CycleSearch {
  readonly found: Map<CycleKind, CyclesOfKind> = new Map();
  readonly part: CyclicPart;
  readonly transactionCount: number;
  #budget: StepBudget = { stepsLeft: 0 };
  /** For each kind, hashes of the sets of transactions that were found. */
  readonly #seen = new Map<CycleKind, Set<number>>();
  readonly #components = new Map<number, Components>();
  /**
   * For each edge, the id of the last search that found a cycle through it. A search uses these ids to skip edges that
   * are already on one of its cycles.
   */
  readonly #covered: Int32Array;
  /** Edges with a cycle that needs neither session nor real-time order. */
  readonly #settled: Uint8Array;
  #search = 0;

  constructor(part: CyclicPart, transactionCount: number) {
    this.part = part;
    this.transactionCount = transactionCount;
    this.#covered = new Int32Array(part.graph.targets.length);
    this.#settled = new Uint8Array(part.graph.targets.length);
  }

  /** Runs all searches that can succeed, within the budget. Cycles without session or real-time edges come first. */
  searchAll(budget: StepBudget): void {
    this.#budget = budget;
    const orders = [0, PROCESS, REALTIME];
    // Real-time order is the strictest of the three orders. If it produces no cycle in the star graph, the other two
    // cannot either.
    const hasStarCycles = this.#star(REALTIME).components.cyclicCount > 0;
    for (const order of orders) {
      if (budget.stepsLeft <= 0 || this.isAcyclic(WW | WR | RW | FAN | order)) continue;
      if (hasStarCycles && this.#star(order).components.cyclicCount > 0) {
        this.#searchFrom(WW, WW | order);
        this.#searchFrom(WR, WW | WR | order);
        this.#searchSingles(order);
        this.#searchStar(order);
      }
      this.#searchFrom(RW, WW | WR | RW | FAN | order);
    }
  }

  isAcyclic(mask: number): boolean {
    return this.components(mask).cyclicCount === 0;
  }

  components(mask: number): Components {
    const known = this.#components.get(mask);
    if (known !== undefined) return known;
    const components = findComponents(this.part.graph, mask);
    this.#components.set(mask, components);
    return components;
  }

  #star(order: number): StarGraph {
    this.#budget.stepsLeft -= 2 * passCost(this.part.graph);
    return buildStarGraph(this.part.graph, WW | WR | order, WW | WR | order);
  }

  #searchFrom(seed: number, mask: number): void {
    const { of, cyclicCount } = this.components(mask);
    if (cyclicCount === 0) return;
    const pathBack = this.#pathBack(restrictGraph(this.part.graph, mask, of));
    this.#eachSeed(seed, of, (edge, from, to) => {
      const path = pathBack(to, from);
      if (path !== undefined) this.#record([edge, ...path], edge);
    });
  }

  /** Finds shortest paths in a subgraph, returned as edges of the cyclic part. */
  #pathBack({ graph, original }: PartialGraph, order?: Int32Array): (from: number, to: number) => number[] | undefined {
    const finder = new PathFinder(graph);
    const bounds = order === undefined ? {} : { order };
    return (from, to) => finder.find(from, to, 0xff, this.#budget, bounds)?.map((edge) => original[edge]!);
  }

  /** Cycles with exactly one rw edge. Pruned by the topological order of the other edges. */
  #searchSingles(order: number): void {
    const { of } = this.components(WW | WR | RW | FAN | order);
    const mask = WW | WR | FAN | order;
    const pathBack = this.#pathBack(restrictGraph(this.part.graph, mask, of), this.components(mask).of);
    this.#eachSeed(RW, of, (edge, from, to) => {
      const path = pathBack(to, from);
      if (path !== undefined) this.#record([edge, ...path], edge);
    });
  }

  #searchStar(order: number): void {
    const star = this.#star(order);
    const { of } = star.components;
    const { graph, original } = restrictGraph(star.graph, 0xff, of);
    const pathBack = this.#pathBack({ graph, original: original.map((edge) => star.original[edge]!) });
    const nodes = this.part.graph.nodeCount;
    this.#eachSeed(RW, undefined, (edge, from, to) => {
      if (of[from + nodes] !== of[to]) return;
      const path = pathBack(to, from + nodes);
      if (path !== undefined) this.#record([edge, ...path], edge, cycleOfTwins);
    });
  }

  #eachSeed(
    seed: number,
    within: Int32Array | undefined,
    search: (edge: number, from: number, to: number) => void,
  ): void {
    const { graph } = this.part;
    this.#search++;
    this.#budget.stepsLeft -= passCost(graph);
    for (let from = 0; from < graph.nodeCount && this.#budget.stepsLeft > 0; from++) {
      for (let edge = firstEdge(graph, from); edge < endEdge(graph, from); edge++) {
        if (edgeLabel(graph, edge) !== seed || this.#settled[edge] === 1 || this.#covered[edge] === this.#search)
          continue;
        const to = edgeTarget(graph, edge);
        if (within === undefined || within[from] === within[to]) search(edge, from, to);
      }
    }
  }

  #record(edges: readonly number[], seed: number, read = cycleOf): void {
    for (const edge of edges) this.#covered[edge] = this.#search;
    this.#budget.stepsLeft -= 4 * edges.length;
    const cycle = read(this.part, edges, this.transactionCount);
    if (cycle.kind === 'G2-item') this.#settled[seed] = 1;
    if (!this.#isNew(cycle)) return;
    const known = this.found.get(cycle.kind) ?? { closedBy: [], shortest: [], earliest: cycle };
    this.found.set(cycle.kind, known);
    known.closedBy.push(closingOf(cycle));
    if (closingOf(cycle) < closingOf(known.earliest)) known.earliest = cycle;
    const longest = known.shortest[REPORTED - 1];
    if (longest !== undefined && longest.transactions.length <= cycle.transactions.length) return;
    known.shortest.push(cycle);
    known.shortest.sort((a, b) => a.transactions.length - b.transactions.length);
    if (known.shortest.length > REPORTED) known.shortest.pop();
  }

  #isNew({ kind, transactions }: Cycle): boolean {
    let seen = this.#seen.get(kind);
    if (seen === undefined) this.#seen.set(kind, (seen = new Set()));
    const before = seen.size;
    return seen.add(hashOfSet(transactions)).size > before;
  }
}

/** The cost, in budget steps, of building a subgraph and finding its strongly connected components. */
export function passCost({ nodeCount, targets }: Graph): number {
  return 2 * (nodeCount + targets.length);
}

function closingOf({ transactions }: Cycle): number {
  return transactions.reduce((latest, transaction) => Math.max(latest, transaction), -1);
}

/** A 53-bit hash that does not depend on the order. A collision would only merge two sets in the count. */
function hashOfSet(numbers: readonly number[]): number {
  let low = numbers.length;
  let high = 0;
  for (const number of numbers) {
    let mixed = Math.imul(number + 1, 0x9e3779b1);
    mixed = Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b);
    low = (low + (mixed ^ (mixed >>> 13))) | 0;
    mixed = Math.imul(mixed ^ (mixed >>> 16), 0xc2b2ae35);
    high = (high + (mixed ^ (mixed >>> 14))) | 0;
  }
  return (high & 0x1fffff) * 2 ** 32 + (low >>> 0);
}

/**
 * Converts edges of the cyclic part to a cycle of transactions. Helper nodes are dropped, since a path through them
 * represents a single edge between two transactions.
 */
export function cycleOf(part: CyclicPart, edges: readonly number[], transactionCount: number): Cycle {
  return cycleAlong(walkAlong(part, edges, transactionCount));
}

/**
 * Like `cycleOf`, for a walk in a graph with twin nodes (see `StarGraph`). If the walk visits a transaction twice, each
 * half is a cycle. The half that enters and leaves the shared transaction by dependencies is as strong a witness as the
 * whole walk.
 */
export function cycleOfTwins(part: CyclicPart, edges: readonly number[], transactionCount: number): Cycle {
  return strongestWitness(walkAlong(part, edges, transactionCount));
}

/** Transactions in the order of a walk, each with the label of the edge by which the walk leaves it. */
interface Walk {
  readonly transactions: number[];
  readonly labels: number[];
}

function walkAlong({ graph, nodeOf }: CyclicPart, edges: readonly number[], transactionCount: number): Walk {
  const walk: Walk = { transactions: [], labels: [] };
  // Each edge starts at the target of the previous one.
  let source = edgeTarget(graph, edges.at(-1)!);
  for (const edge of edges) {
    const node = nodeOf[source]!;
    if (node < transactionCount) {
      walk.transactions.push(node);
      walk.labels.push(firstLabel(graph, edge));
    }
    source = edgeTarget(graph, edge);
  }
  return walk;
}

function cycleAlong({ transactions, labels }: Walk): Cycle {
  return { kind: cycleKindOf(labels), transactions, labels };
}

function strongestWitness(walk: Walk): Cycle {
  const firstPlace = new Map<number, number>();
  for (const [i, transaction] of walk.transactions.entries()) {
    const first = firstPlace.get(transaction);
    if (first !== undefined) {
      const halves = [between(walk, first, i), without(walk, first, i)].map(strongestWitness);
      return halves.reduce((best, half) => (strength(half) < strength(best) ? half : best));
    }
    firstPlace.set(transaction, i);
  }
  return cycleAlong(walk);
}

function between({ transactions, labels }: Walk, from: number, to: number): Walk {
  return { transactions: transactions.slice(from, to), labels: labels.slice(from, to) };
}

function without({ transactions, labels }: Walk, from: number, to: number): Walk {
  const rest = (all: readonly number[]): number[] => [...all.slice(0, from), ...all.slice(to)];
  return { transactions: rest(transactions), labels: rest(labels) };
}

function strength({ labels }: Cycle): number {
  return baseKinds.indexOf(baseKindOf(labels));
}

function firstLabel(graph: Graph, edge: number): number {
  const label = edgeLabel(graph, edge);
  if (label === WR_BENEATH) return WR;
  return label === FAN ? RW : label;
}

/** Adya's class of a cycle, by its anti-dependencies (rw), with a suffix if it needs session or real-time order. */
export function cycleKindOf(labels: readonly number[]): CycleKind {
  const base = baseKindOf(labels);
  if (labels.includes(REALTIME)) return `${base}-realtime`;
  if (labels.includes(PROCESS)) return `${base}-process`;
  return base;
}

function baseKindOf(labels: readonly number[]): BaseKind {
  const antiDependencies = labels.filter((label) => label === RW).length;
  if (antiDependencies === 1) return 'G-single';
  if (antiDependencies > 1) {
    const adjacent = labels.some((label, i) => label === RW && labels[(i + 1) % labels.length] === RW);
    return adjacent ? 'G2-item' : 'G-nonadjacent';
  }
  return labels.includes(WR) || !labels.includes(WW) ? 'G1c' : 'G0';
}

/** A graph in which every node v has a twin v + n, entered only by dependencies and left only by anti-dependencies. */
interface StarGraph {
  readonly graph: Graph;
  readonly components: Components;
  /** The corresponding edge of the given graph. */
  readonly original: Int32Array;
}

/**
 * Builds a graph that has only those cycles of `given` in which no two anti-dependencies are adjacent. A history
 * satisfies snapshot isolation if and only if (D ; rw?) is acyclic, where D is the union of the other dependencies
 * (Cerone and Gotsman, Analysing Snapshot Isolation, PODC 2016).
 * @param dependencies the edge labels that make up D
 * @param visible the labels in D that an anti-dependency may follow: all of them for snapshot isolation, and all except
 *   ww for prefix consistency
 */
export function buildStarGraph(given: Graph, dependencies: number, visible: number): StarGraph {
  const { nodeCount } = given;
  const edges = new Edges(given.targets.length * 2);
  const originals: number[] = [];
  for (let v = 0; v < nodeCount; v++) {
    for (let e = firstEdge(given, v); e < endEdge(given, v); e++) {
      const label = edgeLabel(given, e);
      const w = edgeTarget(given, e);
      if (label === RW) {
        edges.add(v + nodeCount, w, label);
        originals.push(e);
      } else if (label === FAN || (label & dependencies) !== 0) {
        edges.add(v, w, label);
        originals.push(e);
        if ((label & visible) === 0) continue;
        edges.add(v, w + nodeCount, label);
        originals.push(e);
      }
    }
  }
  const graph = buildGraph(2 * nodeCount, edges);
  return { graph, components: findComponents(graph), original: sortLike(graph, edges, originals) };
}

/** Sorts the originals as `buildGraph` sorts the edges: by source, stable. */
function sortLike({ offsets, targets }: Graph, edges: Edges, originals: readonly number[]): Int32Array {
  const next = offsets.slice();
  const sorted = new Int32Array(targets.length);
  originals.forEach((original, e) => (sorted[next[edges.sourceOf(e)]!++] = original));
  return sorted;
}
