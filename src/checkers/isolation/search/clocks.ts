import { EdgeList } from '../../core/graph/graph.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { inCompletionOrder, PROCESS } from '../dependencies.ts';
import type { EventGraph } from './event-graph.ts';

export const BYTES_PER_CLOCK_ENTRY = 8;

const ENTRIES_PER_STEP = 8;
const STEPS_PER_EDGE = 3;

/** Paths in the event graph that share no node. Optional members and helper nodes are on no chain. */
interface Chains {
  readonly count: number;
  /**
   * `chain` maps each node to its chain, or to -1 if it has none. `place` is the node's zero-based position on that
   * chain.
   */
  readonly chain: Int32Array;
  readonly place: Int32Array;
  /** The number of nodes on each chain. */
  readonly lengths: Int32Array;
}

/**
 * Reachability in an acyclic graph, as two vector clocks for each node, with one entry for each chain. This takes
 * O(nodes × chains) memory instead of O(nodes²), and is exact for every pair with at least one node on a chain.
 */
export class VectorClocks {
  readonly chains: Chains;
  /** `before[node * chains.count + chain]` counts the nodes on `chain` that reach `node`, including `node` itself. */
  readonly before: Int32Array;
  /**
   * Indexed like `before`. The first position on the chain that the node reaches, or the chain's length if it reaches
   * none.
   */
  readonly after: Int32Array;

  constructor(chains: Chains) {
    this.chains = chains;
    this.before = new Int32Array(chains.chain.length * chains.count);
    this.after = new Int32Array(this.before.length);
  }

  /** Whether a path is known to lead from one node to another. */
  reaches(from: number, to: number): boolean {
    const { chain, place, count } = this.chains;
    if (chain[from] !== -1) return this.before[to * count + chain[from]!]! > place[from]!;
    return chain[to] !== -1 && this.after[from * count + chain[to]!]! <= place[to]!;
  }

  /**
   * Recomputes the clocks. Edges may be added between calls, but not removed.
   * @param order a topological order of the nodes
   * @returns the edges, with most of the transitively implied edges removed
   */
  update(order: Int32Array, edges: EdgeList, budget: StepBudget): EdgeList {
    const { chain, place, count, lengths } = this.chains;
    const { before, after } = this;
    const { start, sources } = predecessors(order, edges);
    const kept = new EdgeList(edges.size);
    before.fill(0);
    for (let i = 0; i < order.length; i++) {
      const node = order[i]!;
      const row = node * count;
      // Visit the latest predecessor first, because its edge is the most likely to make other edges redundant.
      for (let e = start[node + 1]! - 1; e >= start[node]!; e--) {
        const source = sources[e]!;
        if (chain[source] !== -1 && before[row + chain[source]!]! > place[source]!) continue;
        kept.add(source, node, 0);
        for (let a = source * count, b = row, end = row + count; b < end; a++, b++)
          if (before[a]! > before[b]!) before[b] = before[a]!;
      }
      for (let c = 0; c < count; c++) after[row + c] = lengths[c]!;
      if (chain[node] === -1) continue;
      before[row + chain[node]!] = place[node]! + 1;
      after[row + chain[node]!] = place[node]!;
    }
    for (let e = kept.size - 1; e >= 0; e--)
      for (let a = kept.to[e]! * count, b = kept.from[e]! * count, end = b + count; b < end; a++, b++)
        if (after[a]! < after[b]!) after[b] = after[a]!;
    const entries = 2 * count * (kept.size + order.length);
    budget.stepsLeft -= STEPS_PER_EDGE * (edges.size + order.length) + Math.ceil(entries / ENTRIES_PER_STEP);
    return kept;
  }
}

/** Lists each node's predecessors, sorted by `order`. Uses two counting sorts. */
function predecessors(order: Int32Array, { from, to, size }: EdgeList): { start: Int32Array; sources: Int32Array } {
  const next = new Int32Array(order.length);
  const start = new Int32Array(order.length + 1);
  for (let e = 0; e < size; e++) {
    next[from[e]!]!++;
    start[to[e]! + 1]!++;
  }
  for (let i = 0, sum = 0; i < order.length; i++) {
    const degree = next[order[i]!]!;
    next[order[i]!] = sum;
    sum += degree;
    start[i + 1]! += start[i]!;
  }
  const bySource = new Int32Array(size);
  for (let e = 0; e < size; e++) bySource[next[from[e]!]!++] = e;
  next.set(start.subarray(0, order.length));
  const sources = new Int32Array(size);
  for (let i = 0; i < size; i++) sources[next[to[bySource[i]!]!]!++] = from[bySource[i]!]!;
  return { start, sources };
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
  const chain = new Int32Array(graph.nodeCount).fill(-1);
  const place = new Int32Array(graph.nodeCount);
  const lengths = new Int32Array(kept.length);
  kept.forEach(({ first }, c) => {
    for (let t = first; t !== -1; t = next[t]!)
      for (let node = graph.begin(t); node <= graph.commit(t); node++) {
        chain[node] = c;
        place[node] = lengths[c]!++;
      }
  });
  return { count: kept.length, chain, place, lengths };
}

type Link = (from: number, to: number) => void;

/**
 * Calls `link(from, to)` for pairs of transactions where `from` must commit before `to` begins. The most useful pairs
 * come first.
 */
function eachLink(graph: EventGraph, link: Link): void {
  const { source, reader, writer, writeStart } = graph.accesses;
  const { from, to, label, size } = graph.edges;
  if (graph.order === 'realtime') linkInTime(graph, link);
  for (let e = 0; e < size; e++) if (label[e] === PROCESS) link(graph.memberOf(from[e]!), graph.memberOf(to[e]!));
  // Link transactions that write first. Nobody reads from a read-only transaction, so it would end its chain.
  for (const needsWrites of [true, false])
    for (let read = 0; read < source.length; read++) {
      const t = reader[read]!;
      if (source[read]! >= 0 && (!needsWrites || writeStart[t + 1]! > writeStart[t]!)) link(writer[source[read]!]!, t);
    }
}

/**
 * Appends each acknowledged transaction to a chain whose last transaction has already completed. The number of chains
 * then equals the peak concurrency.
 */
function linkInTime({ accesses: { members, dependencies } }: EventGraph, link: Link): void {
  const { invokedAt, completedAt, outcome, count } = dependencies.transactions;
  const memberOf = new Int32Array(count);
  members.forEach((transaction, t) => (memberOf[transaction] = t));
  const completed = inCompletionOrder(dependencies);
  let next = 0;
  members.forEach((transaction, t) => {
    if (outcome[transaction] !== 'ok' || completedAt[completed[next]!]! > invokedAt[transaction]!) return;
    link(memberOf[completed[next++]!]!, t);
  });
}
