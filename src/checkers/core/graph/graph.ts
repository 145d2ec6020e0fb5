import { doubled } from '../../../history/value-column.ts';

/** Labelled edges in insertion order, in typed arrays that grow. Labels are bits, so that masks can select them. */
export class EdgeList {
  from: Int32Array;
  to: Int32Array;
  label: Uint8Array;
  size = 0;

  constructor(expectedSize = 1024) {
    const capacity = Math.max(expectedSize, 1);
    this.from = new Int32Array(capacity);
    this.to = new Int32Array(capacity);
    this.label = new Uint8Array(capacity);
  }

  add(from: number, to: number, label: number): void {
    if (this.size === this.from.length) this.#grow();
    this.from[this.size] = from;
    this.to[this.size] = to;
    this.label[this.size] = label;
    this.size++;
  }

  #grow(): void {
    this.from = doubled(this.from);
    this.to = doubled(this.to);
    this.label = doubled(this.label);
  }
}

/**
 * A directed graph with labelled edges in compressed sparse row format: the edges of node v are at `offsets[v] ..
 * offsets[v + 1] - 1`.
 */
export interface Graph {
  readonly nodeCount: number;
  readonly offsets: Int32Array;
  readonly targets: Int32Array;
  readonly labels: Uint8Array;
}

/** Builds a graph by a stable counting sort of the edges by source. Omits self-loops. */
export function buildGraph(
  nodeCount: number,
  { from, to, label, size }: Pick<EdgeList, 'from' | 'to' | 'label' | 'size'>,
): Graph {
  const offsets = new Int32Array(nodeCount + 1);
  for (let e = 0; e < size; e++) if (from[e] !== to[e]) offsets[from[e]! + 1]!++;
  for (let v = 0; v < nodeCount; v++) offsets[v + 1]! += offsets[v]!;
  const targets = new Int32Array(offsets[nodeCount]!);
  const labels = new Uint8Array(offsets[nodeCount]!);
  const next = offsets.slice();
  for (let e = 0; e < size; e++) {
    const source = from[e]!;
    if (source === to[e]) continue;
    const at = next[source]!++;
    targets[at] = to[e]!;
    labels[at] = label[e]!;
  }
  return { nodeCount, offsets, targets, labels };
}

export interface Components {
  /** Component of each node, in reverse topological order: an edge never leads to a higher number. */
  readonly of: Int32Array;
  readonly count: number;
  /** Number of components with more than one node. Each of them contains a cycle. */
  readonly cyclicCount: number;
}

/**
 * Finds strongly connected components with Tarjan's algorithm (SIAM J. Comput. 1972) on an explicit stack. Considers
 * only edges whose label shares a bit with the mask. O(nodes + edges).
 */
export function findComponents({ nodeCount, offsets, targets, labels }: Graph, mask = 0xff): Components {
  const of = new Int32Array(nodeCount).fill(-1);
  const entered = new Int32Array(nodeCount);
  const low = new Int32Array(nodeCount);
  const nextEdge = offsets.slice(0, nodeCount);
  const open = new Int32Array(nodeCount);
  const path = new Int32Array(nodeCount);
  let openSize = 0;
  let visited = 0;
  let count = 0;
  let cyclicCount = 0;
  for (let root = 0; root < nodeCount; root++) {
    if (entered[root] !== 0) continue;
    let depth = 0;
    path[0] = root;
    open[openSize++] = root;
    entered[root] = low[root] = ++visited;
    while (depth >= 0) {
      const v = path[depth]!;
      const end = offsets[v + 1]!;
      let child = -1;
      let lowest = low[v]!;
      let e = nextEdge[v]!;
      while (e < end && child === -1) {
        const w = targets[e]!;
        if ((labels[e++]! & mask) === 0 || of[w] !== -1) continue;
        if (entered[w] === 0) child = w;
        else if (low[w]! < lowest) lowest = low[w]!;
      }
      nextEdge[v] = e;
      low[v] = lowest;
      if (child !== -1) {
        path[++depth] = child;
        open[openSize++] = child;
        entered[child] = low[child] = ++visited;
        continue;
      }
      depth--;
      if (depth >= 0 && lowest < low[path[depth]!]!) low[path[depth]!] = lowest;
      if (lowest !== entered[v]) continue;
      const top = openSize;
      do of[open[--openSize]!] = count;
      while (open[openSize] !== v);
      if (top - openSize > 1) cyclicCount++;
      count++;
    }
  }
  return { of, count, cyclicCount };
}

/** A subset of a graph's edges, in their original order. */
export interface PartialGraph {
  readonly graph: Graph;
  /** Index of each edge in the whole graph. */
  readonly original: Int32Array;
}

/**
 * Restricts a graph to edges within one component whose label shares a bit with the mask, so that repeated searches
 * skip the others. O(nodes + edges).
 */
export function restrictGraph(
  { nodeCount, offsets, targets, labels }: Graph,
  mask: number,
  component: Int32Array,
): PartialGraph {
  const rows = new Int32Array(nodeCount + 1);
  const original = new Int32Array(targets.length);
  const ends = new Int32Array(targets.length);
  const kinds = new Uint8Array(targets.length);
  let size = 0;
  for (let v = 0; v < nodeCount; v++) {
    const home = component[v]!;
    for (let e = offsets[v]!; e < offsets[v + 1]!; e++) {
      if ((labels[e]! & mask) === 0 || component[targets[e]!] !== home) continue;
      original[size] = e;
      ends[size] = targets[e]!;
      kinds[size++] = labels[e]!;
    }
    rows[v + 1] = size;
  }
  const graph = { nodeCount, offsets: rows, targets: ends.subarray(0, size), labels: kinds.subarray(0, size) };
  return { graph, original: original.subarray(0, size) };
}
