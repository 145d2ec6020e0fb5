// Narrows a dependency graph down to the part that can violate a level. Most histories are strictly serializable, which
// one topological sort proves (Kahn, CACM 1962). If the sort gets stuck, every cycle lies within a strongly connected
// component, so only those components need a closer look, as in Elle (Kingsbury and Alvaro, VLDB 2020).
//
//   T1 ──wr──▶ T2 ──rw──▶ T3 ──ww──▶ T4
//              ▲          │
//              └────rw────┘
//
// If all four overlap in time, the sort removes T1 and gets stuck, because T2 and T3 wait for each other. The cyclic
// part is T2 and T3 with the two edges between them. T1 can be ordered before it, and T4 after it.

import { buildGraph, EdgeList, findComponents, type Graph } from '../core/graph/graph.ts';
import { addRealtimeEdges, addSessionEdges, compact, type Dependencies, inCompletionOrder } from './dependencies.ts';
import { type Edges, edgeTarget, endEdge, firstEdge } from './edges.ts';

/**
 * The strongly connected components of a dependency graph with more than one node, including session and real-time
 * edges. They contain all cycles.
 */
export interface CyclicPart {
  readonly graph: Graph;
  /** Maps each node to its id in the full dependency graph. Ids at or above the transaction count are helper nodes. */
  readonly nodeOf: Int32Array;
}

/** Either an order of all transactions that respects every dependency and real time, or the part with the cycles. */
type CyclicPartOrOrder =
  { readonly order: Int32Array; readonly part: undefined } | { readonly order: undefined; readonly part: CyclicPart };

/**
 * Returns a valid transaction order if one exists, and otherwise the cyclic part of the graph. The order is tried first
 * because most histories have one. Session edges can be left out of the component search, since real-time order implies
 * session order. O(nodes + edges).
 */
export function findCyclicPart(dependencies: Dependencies): CyclicPartOrOrder {
  const order = orderInTime(dependencies);
  if (order !== undefined) return { order, part: undefined };
  const { edges } = dependencies;
  const dataEdges = edges.size;
  const nodeCount = addRealtimeEdges(dependencies, edges, dependencies.nodeCount);
  const { of, count } = findComponents(buildGraph(nodeCount, edges));
  addSessionEdges(dependencies, edges);
  const part = cutPart(edges, of, count);
  edges.size = dataEdges;
  return { order: undefined, part };
}

/**
 * Sorts transactions topologically by their dependencies, and by session order if `sessions` is set. The graph must be
 * acyclic.
 */
export function orderTransactions(dependencies: Dependencies, sessions: boolean): Int32Array {
  const { edges, nodeCount, transactions } = dependencies;
  const dataEdges = edges.size;
  if (sessions) addSessionEdges(dependencies, edges);
  const { of } = findComponents(buildGraph(nodeCount, edges));
  edges.size = dataEdges;
  return invert(of, transactions.count);
}

/** Transactions in topological order, which is the reverse of the component numbers. */
function invert(component: Int32Array, transactionCount: number): Int32Array {
  const at = new Int32Array(component.length).fill(-1);
  for (let t = 0; t < transactionCount; t++) at[component.length - 1 - component[t]!] = t;
  return compact(at, transactionCount);
}

function cutPart(edges: Edges, component: Int32Array, componentCount: number): CyclicPart {
  const size = new Int32Array(componentCount);
  for (let v = 0; v < component.length; v++) size[component[v]!]!++;
  const partOf = new Int32Array(component.length).fill(-1);
  const nodeOf: number[] = [];
  for (let v = 0; v < component.length; v++) {
    if (size[component[v]!] === 1) continue;
    partOf[v] = nodeOf.length;
    nodeOf.push(v);
  }
  const kept = new EdgeList(edges.size >> 2);
  for (let e = 0; e < edges.size; e++) {
    const from = edges.sourceOf(e);
    const to = edges.targetOf(e);
    if (component[from] === component[to] && partOf[from] !== -1)
      kept.add(partOf[from]!, partOf[to]!, edges.labelOf(e));
  }
  return { graph: buildGraph(nodeOf.length, kept), nodeOf: Int32Array.from(nodeOf) };
}

/**
 * Finds an order of the transactions that took effect which respects every dependency and real time; undefined if there
 * is none. Repeatedly removes a transaction without predecessors (Kahn, CACM 1962). Real time needs no edges: a
 * transaction waits until all that completed before its invocation are removed, and these are a prefix of the
 * completions. Transactions are visited roughly in history order, so that large histories stay in the CPU caches.
 * O(nodes + edges).
 */
export function orderInTime(dependencies: Dependencies): Int32Array | undefined {
  const { transactions, present, edges, nodeCount } = dependencies;
  const { count } = transactions;
  const graph = buildGraph(nodeCount, edges);
  // Start at 1, since each transaction also waits for its own invocation.
  const waitsFor = new Int32Array(nodeCount).fill(1, 0, count);
  for (let e = 0; e < graph.targets.length; e++) waitsFor[edgeTarget(graph, e)]!++;
  const completed = inCompletionOrder(dependencies);
  const out = new Uint8Array(count);
  const queue = new Int32Array(nodeCount);
  let tail = 0;
  let completions = 0;
  let invocations = 0;
  let left = nodeCount;
  for (let t = 0; t < count; t++) if (present[t] === 0) left--;
  for (let helper = count; helper < nodeCount; helper++) if (waitsFor[helper] === 0) queue[tail++] = helper;
  invoke();
  for (let head = 0; head < tail; head++) {
    const v = queue[head]!;
    if (v < count) {
      out[v] = 1;
      while (completions < completed.length && out[completed[completions]!] === 1) completions++;
      invoke();
    }
    for (let e = firstEdge(graph, v); e < endEdge(graph, v); e++) endWait(edgeTarget(graph, e));
  }
  return tail === left ? queue.subarray(0, tail).filter((v) => v < count) : undefined;

  /** Releases transactions once everything that completed before their invocation is removed. */
  function invoke(): void {
    const until = completions === completed.length ? Infinity : transactions.completedAt(completed[completions]!);
    for (; invocations < count && transactions.invokedAt(invocations) < until; invocations++)
      if (present[invocations] === 1) endWait(invocations);
  }

  function endWait(node: number): void {
    if (--waitsFor[node]! === 0) queue[tail++] = node;
  }
}
