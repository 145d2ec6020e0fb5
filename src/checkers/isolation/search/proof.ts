import { groupBy } from '../../../support/group-by.ts';
import { buildGraph, findComponents } from '../../core/graph/graph.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { IntHeap } from '../../core/int-heap.ts';
import { FAN, INITIAL, PROCESS, REALTIME, RW, WW } from '../dependencies.ts';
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
  for (let e = edges.size - 1; e >= paths.firstDerived; e--) if (of[edges.from[e]!] === of[edges.to[e]!]) seeds.push(e);
  const proofs: Proof[] = [];
  for (const component of groupBy(seeds, (e) => of[edges.from[e]!]).values()) {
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
    const { label } = this.#pruning.graph.edges;
    const edge = events.find((e) => this.#reasonOf(e)?.rule === SEEN_BY_READER);
    if (edge === undefined) return undefined;
    const { before, after, key, opposite, path } = this.#reasonOf(edge)!;
    const antiDependencies = (edges: readonly number[]): number => edges.filter((e) => label[e] === RW).length;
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
    const { from, to, label } = graph.edges;
    const transactionOf = (node: number): number =>
      node < graph.eventCount ? graph.accesses.members[graph.memberOf(node)]! : -1;
    return events
      .filter((e) => label[e] !== WITHIN)
      .map((e) => ({
        from: transactionOf(from[e]!),
        to: transactionOf(to[e]!),
        label: label[e]!,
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
    const { graph, reasons } = this.#pruning;
    const { members, reader, source, writer, writeKey } = graph.accesses;
    const i = edge - this.#paths.firstDerived;
    if (i < 0) return undefined;
    const rule = reasons.label[i]!;
    const cause = reasons.from[i]!;
    const write = reasons.to[i]!;
    const key = writeKey[write]!;
    const other = writer[write]!;
    if (rule === SEEN_BY_READER)
      return {
        rule,
        key,
        before: members[other]!,
        after: members[writer[source[cause]!]!]!,
        opposite: { from: members[reader[cause]!]!, to: members[other]!, label: RW, key },
        path: () => this.#paths.between(graph.commit(other), graph.begin(reader[cause]!), edge),
      };
    const earlier = rule === OVERWRITES ? source[cause]! : cause;
    const before = earlier === INITIAL ? INITIAL : members[writer[earlier]!]!;
    return {
      rule,
      key,
      before,
      after: members[other]!,
      opposite: { from: members[other]!, to: before, label: WW, key, isAssumed: true },
      path: () => this.#paths.between(graph.entry(writer[earlier]!), graph.commit(other), edge),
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
    edges.push(continues(cycle[i]!, i) ? { ...edges.pop()!, to: cycle[i]!.to } : cycle[i]!);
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
