// Answers "must A come before B?" in constant time. The graph is covered with chains, which are paths such as a
// client's session. A node that reaches one node of a chain reaches all later ones too, so one number per chain says
// which of them it reaches, and another says which reach it. These are the vector clocks of Fidge (1988) and Mattern
// (1989), with chains in place of processes. Some nodes are on no chain. If neither A nor B is on one, `reaches`
// returns false even if there is a path.
//
//   chain 0:   A ──▶ B ──▶ C                   before   after
//                    │                     A   [1 0]    [0 1]
//                    ▼                     B   [2 0]    [1 1]
//   chain 1:   D ──▶ E                     C   [3 0]    [2 2]
//                                          D   [0 1]    [3 0]
//                                          E   [2 2]    [3 1]
//
// E's `before` says that the first two nodes of chain 0 reach it. A's `after` says that it reaches chain 1 from place 1
// on, which is E. C's `after` for chain 1 is that chain's length, so it reaches neither D nor E.

import { buildGraph, EdgeList, type Graph } from '../../core/graph/graph.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { inCompletionOrder, PROCESS } from '../dependencies.ts';
import { Edges, edgeTarget, endEdge, firstEdge } from '../edges.ts';
import type { EventGraph } from './event-graph.ts';

export const BYTES_PER_CLOCK_ENTRY = 8;

const ENTRIES_PER_STEP = 8;
const STEPS_PER_EDGE = 3;

/** Paths in the event graph that share no node. Optional members and helper nodes are on no chain. */
class Chains {
  readonly count: number;
  /** The members, sorted by chain and place. Those that aren't on a chain come last. */
  readonly members: Int32Array;
  readonly #chain: Int32Array;
  readonly #place: Int32Array;
  readonly #length: Int32Array;

  /** @param paths the members on each chain, in order */
  constructor(graph: EventGraph, paths: readonly (readonly number[])[]) {
    this.count = paths.length;
    this.#chain = new Int32Array(graph.nodeCount).fill(-1);
    this.#place = new Int32Array(graph.nodeCount);
    this.#length = new Int32Array(paths.length);
    this.members = new Int32Array(graph.accesses.members.length);
    let size = 0;
    paths.forEach((path, chain) => {
      let place = 0;
      for (const member of path) {
        this.members[size++] = member;
        for (let node = graph.begin(member); node <= graph.commit(member); node++) {
          this.#chain[node] = chain;
          this.#place[node] = place++;
        }
      }
      this.#length[chain] = place;
    });
    for (let member = 0; member < this.members.length; member++)
      if (this.chainOf(graph.begin(member)) === -1) this.members[size++] = member;
  }

  /** A node's chain, or -1 if it has none. */
  chainOf(node: number): number {
    return this.#chain[node]!;
  }

  /** A node's zero-based position on its chain. */
  placeOf(node: number): number {
    return this.#place[node]!;
  }

  /** The number of nodes on a chain. */
  lengthOf(chain: number): number {
    return this.#length[chain]!;
  }
}

/**
 * Reachability in an acyclic graph, as two vector clocks for each node, with one entry for each chain. This takes
 * O(nodes × chains) memory instead of O(nodes²), and is exact for every pair with at least one node on a chain.
 */
export class VectorClocks {
  readonly chains: Chains;
  /** A row for each node, and a column for each chain. */
  readonly #before: Int32Array;
  readonly #after: Int32Array;

  constructor(chains: Chains, nodeCount: number) {
    this.chains = chains;
    this.#before = new Int32Array(nodeCount * chains.count);
    this.#after = new Int32Array(this.#before.length);
  }

  /** Counts the nodes on `chain` that reach `node`, including `node` itself. */
  before(node: number, chain: number): number {
    return this.#before[node * this.chains.count + chain]!;
  }

  /** The first position on the chain that the node reaches, or the chain's length if it reaches none. */
  after(node: number, chain: number): number {
    return this.#after[node * this.chains.count + chain]!;
  }

  /** Whether a path is known to lead from one node to another. */
  reaches(from: number, to: number): boolean {
    const { chains } = this;
    if (chains.chainOf(from) !== -1) return this.before(to, chains.chainOf(from)) > chains.placeOf(from);
    return chains.chainOf(to) !== -1 && this.after(from, chains.chainOf(to)) <= chains.placeOf(to);
  }

  /**
   * Recomputes the clocks. Edges may be added between calls, but not removed.
   * @param order a topological order of the nodes
   * @returns the edges, with most of the transitively implied edges removed
   */
  update(order: Int32Array, graph: Graph, budget: StepBudget): EdgeList {
    const { chains } = this;
    const backward = predecessors(order, graph);
    const kept = new Edges(graph.targets.length);
    this.#before.fill(0);
    order.forEach((node) => {
      // Visit the latest predecessor first, because its edge is the most likely to make other edges redundant.
      for (let e = endEdge(backward, node) - 1; e >= firstEdge(backward, node); e--) {
        const source = edgeTarget(backward, e);
        if (chains.chainOf(source) !== -1 && this.reaches(source, node)) continue;
        kept.add(source, node, 0);
        this.#passForward(source, node);
      }
      const row = node * chains.count;
      for (let chain = 0; chain < chains.count; chain++) this.#after[row + chain] = chains.lengthOf(chain);
      const own = chains.chainOf(node);
      if (own === -1) return;
      this.#before[row + own] = chains.placeOf(node) + 1;
      this.#after[row + own] = chains.placeOf(node);
    });
    for (let e = kept.size - 1; e >= 0; e--) this.#passBackward(kept.sourceOf(e), kept.targetOf(e));
    const entries = 2 * chains.count * (kept.size + order.length);
    budget.stepsLeft -= STEPS_PER_EDGE * (graph.targets.length + order.length) + Math.ceil(entries / ENTRIES_PER_STEP);
    return kept;
  }

  /** Whatever reaches the source of an edge also reaches its target. */
  #passForward(source: number, target: number): void {
    const before = this.#before;
    const { count } = this.chains;
    for (let from = source * count, to = target * count, end = to + count; to < end; from++, to++) {
      const entry = before[from]!;
      if (entry > before[to]!) before[to] = entry;
    }
  }

  /** The source of an edge reaches whatever its target reaches. */
  #passBackward(source: number, target: number): void {
    const after = this.#after;
    const { count } = this.chains;
    for (let from = target * count, to = source * count, end = to + count; to < end; from++, to++) {
      const entry = after[from]!;
      if (entry < after[to]!) after[to] = entry;
    }
  }
}

/** The graph with every edge reversed, which lists each node's predecessors, sorted by `order`. */
function predecessors(order: Int32Array, graph: Graph): Graph {
  const backward = new EdgeList(graph.targets.length);
  order.forEach((node) => {
    for (let e = firstEdge(graph, node); e < endEdge(graph, node); e++) backward.add(edgeTarget(graph, e), node, 0);
  });
  return buildGraph(graph.nodeCount, backward);
}

/**
 * Splits the transactions into chains. Transactions are linked by real-time or session order if the level respects it,
 * and otherwise by their reads. Keeps at most `limit` chains, preferring chains that contain a transaction in `focus`,
 * and then longer chains.
 */
export function findChains(graph: EventGraph, limit: number, focus: ReadonlySet<number>): Chains {
  const { members, isOptional } = graph.accesses;
  const next = new Int32Array(members.length).fill(-1);
  const isContinuation = new Uint8Array(members.length);
  eachLink(graph, (from, to) => {
    if (next[from] !== -1 || isContinuation[to] === 1 || isOptional[to] === 1) return;
    next[from] = to;
    isContinuation[to] = 1;
  });
  const candidates: { first: number; weight: number }[] = [];
  for (let first = 0; first < members.length; first++) {
    if (isContinuation[first] === 1 || isOptional[first] === 1) continue;
    let weight = 0;
    for (let t = first; t !== -1; t = next[t]!) weight += focus.has(t) ? members.length : 1;
    candidates.push({ first, weight });
  }
  const kept = candidates.sort((a, b) => b.weight - a.weight).slice(0, limit);
  const paths = kept.map(({ first }) => {
    const path: number[] = [];
    for (let t = first; t !== -1; t = next[t]!) path.push(t);
    return path;
  });
  return new Chains(graph, paths);
}

type Link = (from: number, to: number) => void;

/**
 * Calls `link(from, to)` for pairs of transactions where `from` must commit before `to` begins. The most useful pairs
 * come first.
 */
function eachLink(graph: EventGraph, link: Link): void {
  const { source, reads, writes } = graph.accesses;
  const { edges } = graph;
  if (graph.order === 'realtime') linkInTime(graph, link);
  for (let e = 0; e < edges.size; e++)
    if (edges.labelOf(e) === PROCESS) link(graph.memberOf(edges.sourceOf(e)), graph.memberOf(edges.targetOf(e)));
  // Link transactions that write first. Nobody reads from a read-only transaction, so it would end its chain.
  for (const needsWrites of [true, false])
    for (let read = 0; read < reads.size; read++) {
      const write = source[read]!;
      const reader = reads.ownerOf(read);
      if (write >= 0 && (!needsWrites || writes.countOf(reader) > 0)) link(writes.ownerOf(write), reader);
    }
}

/**
 * Appends each acknowledged transaction to a chain whose last transaction has already completed. The number of chains
 * then equals the peak concurrency.
 */
function linkInTime({ accesses: { members, dependencies } }: EventGraph, link: Link): void {
  const { transactions } = dependencies;
  const memberOf = new Int32Array(transactions.count);
  members.forEach((transaction, t) => (memberOf[transaction] = t));
  const completed = inCompletionOrder(dependencies);
  let next = 0;
  members.forEach((transaction, t) => {
    if (transactions.outcomeOf(transaction) !== 'ok') return;
    const earliest = completed[next]!;
    if (transactions.completedAt(earliest) > transactions.invokedAt(transaction)) return;
    link(memberOf[earliest]!, t);
    next++;
  });
}
