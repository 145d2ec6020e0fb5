import { inCompletionOrder, PROCESS } from '../dependencies.ts';
import type { EventGraph } from './event-graph.ts';

/** Paths in the event graph that share no node. Optional members and helper nodes are on no chain. */
export interface Chains {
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
