import { EdgeList, type Graph } from '../core/graph/graph.ts';

/** An `EdgeList` whose edges are read by number. They are numbered from 0, in the order in which they were added. */
export class Edges extends EdgeList {
  sourceOf(edge: number): number {
    return this.from[edge]!;
  }

  targetOf(edge: number): number {
    return this.to[edge]!;
  }

  labelOf(edge: number): number {
    return this.label[edge]!;
  }
}

/** The edges that leave a node of a graph are `firstEdge .. endEdge - 1`. */
export function firstEdge(graph: Graph, node: number): number {
  return graph.offsets[node]!;
}

export function endEdge(graph: Graph, node: number): number {
  return firstEdge(graph, node + 1);
}

export function edgeTarget(graph: Graph, edge: number): number {
  return graph.targets[edge]!;
}

export function edgeLabel(graph: Graph, edge: number): number {
  return graph.labels[edge]!;
}
