// States a level as a question about the order of events: is there an order of begins and commits in which every read
// returns the last value committed before its transaction began? Biswas and Enea (OOPSLA 2019) split transactions in
// the same way, to reduce prefix consistency and snapshot isolation to serializability. For example, write skew:
//
//   T1: read(x) = null, write(y, 1)
//   T2: read(y) = null, write(x, 1)
//
// Each transaction missed the other's write, so it began before the other committed. With separate nodes, the order
// begin 1, begin 2, commit 1, commit 2 respects both edges, and snapshot isolation holds. For serializability, begin
// and commit are one node, and the same two edges form a cycle.

import { buildGraph, type EdgeList, type Graph } from '../../core/graph/graph.ts';
import { IntHeap } from '../../core/int-heap.ts';
import type { RespectedOrder } from '../cycle-search.ts';
import { addRealtimeEdges, addSessionEdges, FAN, RW, WR, WR_BENEATH, WW } from '../dependencies.ts';
import { Edges, edgeTarget, endEdge, firstEdge } from '../edges.ts';
import type { BaseLevel } from '../level.ts';
import { type Accesses, transactionOfMember } from './accesses.ts';

const SEARCHED = ['prefix', 'parallel-snapshot-isolation', 'snapshot-isolation', 'serializable'] as const;

/** Levels that hold if the transactions can be put in a suitable order. */
export type SearchedBase = (typeof SEARCHED)[number];

export function isSearched(base: BaseLevel): base is SearchedBase {
  return (SEARCHED as readonly BaseLevel[]).includes(base);
}

/** The label of the edge from the begin of a transaction to its commit. */
export const WITHIN = 64;

/**
 * The events that the search orders, and the edges that every valid order must respect. Each member (a transaction in
 * the search) reads when it begins and writes when it commits. Begin and commit are separate nodes for snapshot
 * isolation and prefix consistency, and a single node otherwise. Helper nodes for real-time and fan edges are numbered
 * after the members' nodes.
 *
 * For parallel snapshot isolation, an edge from A to B means that B sees A, so the graph has no anti-dependencies.
 */
export class EventGraph {
  readonly accesses: Accesses;
  readonly base: SearchedBase;
  readonly order: RespectedOrder;
  readonly edges: Edges;
  /** `eventCount` counts only the transactions' nodes. `nodeCount` also includes the helper nodes. */
  readonly eventCount: number;
  readonly nodeCount: number;
  /** 1 if begin and commit are separate nodes, otherwise 0. */
  readonly #split: number;

  constructor(accesses: Accesses, base: SearchedBase, order: RespectedOrder) {
    const { dependencies, members } = accesses;
    this.accesses = accesses;
    this.base = base;
    this.order = order;
    this.#split = base === 'snapshot-isolation' || base === 'prefix' ? 1 : 0;
    this.eventCount = members.length << this.#split;
    this.edges = new Edges(dependencies.edges.size + 5 * members.length);
    if (this.#split === 1) for (let t = 0; t < members.length; t++) this.edges.add(2 * t, 2 * t + 1, WITHIN);
    const respected = new Edges(3 * members.length);
    if (order === 'session') addSessionEdges(dependencies, respected);
    const { nodeCount: dataNodes } = dependencies;
    const allNodes = order === 'realtime' ? addRealtimeEdges(dependencies, respected, dataNodes) : dataNodes;
    this.nodeCount = this.#addAll([respected, dependencies.edges], allNodes);
  }

  begin(member: number): number {
    return member << this.#split;
  }

  commit(member: number): number {
    return (member << this.#split) + this.#split;
  }

  /**
   * The node that must come after earlier commits to the keys that `member` writes. That is its begin, except under
   * prefix consistency, which lets writers overlap.
   */
  entry(member: number): number {
    return this.base === 'prefix' ? this.commit(member) : this.begin(member);
  }

  /** The node at which a read happens: the begin of its member. */
  readEvent(read: number): number {
    return this.begin(this.accesses.reads.ownerOf(read));
  }

  /** The node at which a write takes effect: the commit of its member. */
  writeEvent(write: number): number {
    return this.commit(this.accesses.writes.ownerOf(write));
  }

  /** The member that a node belongs to. Not valid for helper nodes. */
  memberOf(node: number): number {
    return node >> this.#split;
  }

  /** The transaction that a node belongs to, or -1 for a helper node. */
  transactionOf(node: number): number {
    return node < this.eventCount ? transactionOfMember(this.accesses, this.memberOf(node)) : -1;
  }

  /** Translates dependencies between transactions into edges between events. Returns the number of nodes. */
  #addAll(lists: readonly Edges[], givenNodes: number): number {
    const { members } = this.accesses;
    const nodeOf = new Int32Array(givenNodes).fill(-1);
    members.forEach((transaction, member) => (nodeOf[transaction] = this.begin(member)));
    let nodeCount = this.eventCount;
    const event = (given: number, isCommit: boolean): number => {
      // An assumed version order may pass through a transaction that is not a member. It acts as a helper node.
      if (nodeOf[given] === -1) nodeOf[given] = nodeCount++;
      const node = nodeOf[given]!;
      return node + (isCommit && node < this.eventCount ? this.#split : 0);
    };
    const skipped = this.base === 'parallel-snapshot-isolation' ? RW | FAN : 0;
    const toCommit = RW | FAN | (this.base === 'prefix' ? WW : 0);
    for (const list of lists)
      for (let e = 0; e < list.size; e++) {
        const from = list.sourceOf(e);
        const to = list.targetOf(e);
        const type = list.labelOf(e) === WR_BENEATH ? WR : list.labelOf(e);
        if (from === to || (type & skipped) !== 0) continue;
        this.edges.add(event(from, type !== RW), event(to, (type & toCommit) !== 0), type);
      }
    return nodeCount;
  }
}

/** The graph with every edge reversed. */
export function reversed(nodeCount: number, edges: EdgeList): Graph {
  return buildGraph(nodeCount, { from: edges.to, to: edges.from, label: edges.label, size: edges.size });
}

/**
 * Sorts the nodes topologically (Kahn, CACM 1962). Returns undefined if the graph has a cycle.
 * @param priority breaks ties between nodes, lowest value first. Default: first in, first out.
 */
export function sortTopologically(graph: Graph, priority?: Float64Array): Int32Array | undefined {
  const { nodeCount } = graph;
  const waiting = new Int32Array(nodeCount);
  for (let e = 0; e < graph.targets.length; e++) waiting[edgeTarget(graph, e)]!++;
  const order = new Int32Array(nodeCount);
  const ready = new IntHeap();
  let size = 0;
  const release = (node: number): void => {
    if (priority === undefined) order[size++] = node;
    else ready.push(node, priority[node]!);
  };
  for (let node = 0; node < nodeCount; node++) if (waiting[node] === 0) release(node);
  for (let done = 0; done < size || ready.size > 0; done++) {
    if (done === size) order[size++] = ready.pop()!;
    const node = order[done]!;
    for (let e = firstEdge(graph, node); e < endEdge(graph, node); e++) {
      const target = edgeTarget(graph, e);
      if (--waiting[target]! === 0) release(target);
    }
  }
  return size === nodeCount ? order : undefined;
}
