import { inCompletionOrder, PROCESS } from '../dependencies.ts';
import type { EventGraph } from './event-graph.ts';

/** Paths in the event graph that share no node. Optional members and helper nodes are on no chain. */
export interface Chains {
  readonly count: number;
  /** For each node its chain or -1, and its position there from 0. */
  readonly chain: Int32Array;
  readonly place: Int32Array;
  /** The number of nodes on each chain. */
  readonly lengths: Int32Array;
}

/**
 * Covers the members with chains: by real time or sessions where the level respects them, then by
 * reads. Keeps at most `limit` of them: first those with a member of `focus`, then the longest.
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

/** Calls `link` with pairs of members of which the first commits before the second begins, best pairs first. */
function eachLink(graph: EventGraph, link: Link): void {
  const { source, reader, writer, writeStart } = graph.accesses;
  const { from, to, label, size } = graph.edges;
  if (graph.order === 'realtime') linkInTime(graph, link);
  for (let e = 0; e < size; e++) if (label[e] === PROCESS) link(graph.memberOf(from[e]!), graph.memberOf(to[e]!));
  // A member that writes nothing ends its chain.
  for (const needsWrites of [true, false])
    for (let read = 0; read < source.length; read++) {
      const t = reader[read]!;
      if (source[read]! >= 0 && (!needsWrites || writeStart[t + 1]! > writeStart[t]!)) link(writer[source[read]!]!, t);
    }
}

/** Appends each acknowledged member to a chain that has completed. This needs as many chains as members overlap. */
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
