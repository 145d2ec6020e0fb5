import type { Graph } from './graph.ts';
import type { StepBudget } from './path.ts';

/** The permanent edges of an acyclic graph, by source and by target. */
export interface FixedEdges {
  readonly forward: Graph;
  readonly backward: Graph;
}

/**
 * The graph's edges in one direction, forward or backward. Each node's removable edges form a linked list, newest
 * first.
 */
interface Direction {
  readonly fixed: Graph;
  readonly first: Int32Array;
  readonly next: number[];
  /** The other end of each edge. */
  readonly end: number[];
}

const NONE = -1;

/** Shifting a node in the order costs a fraction of visiting an edge. */
const SHIFTS_PER_STEP = 4;

/**
 * A topological order that is maintained while edges are added one by one and removed newest first
 * (Marchetti-Spaccamela, Nanni and Rohnert, IPL 1996). A new edge that contradicts the order moves either its source
 * with the ancestors or its target with the descendants, whichever are fewer. All other nodes keep their relative order.
 */
export class IncrementalOrder {
  /** The node at each position, and the position of each node. */
  readonly nodes: Int32Array;
  readonly rank: Int32Array;
  readonly #forward: Direction;
  readonly #backward: Direction;
  readonly #tags: number[] = [];
  readonly #budget: StepBudget;
  readonly #beforeMove: (position: number) => void;
  /**
   * Search state for each node: the last search that reached it (`#seen`), the node that the search came from
   * (`#parent`), and the removable edge that it followed (`#via`).
   */
  readonly #seen: Int32Array;
  readonly #parent: Int32Array;
  readonly #via: Int32Array;
  #round = 0;

  /**
   * @param nodes a topological order of the fixed edges; it is modified in place
   * @param beforeMove called before the order changes, with the first position that is affected
   */
  constructor(nodes: Int32Array, edges: FixedEdges, budget: StepBudget, beforeMove: (position: number) => void) {
    const count = nodes.length;
    const direction = (fixed: Graph): Direction => ({
      fixed,
      first: new Int32Array(count).fill(NONE),
      next: [],
      end: [],
    });
    this.nodes = nodes;
    this.rank = new Int32Array(count);
    for (let i = 0; i < count; i++) this.rank[nodes[i]!] = i;
    this.#forward = direction(edges.forward);
    this.#backward = direction(edges.backward);
    this.#budget = budget;
    this.#beforeMove = beforeMove;
    this.#seen = new Int32Array(count);
    this.#parent = new Int32Array(count);
    this.#via = new Int32Array(count);
  }

  /**
   * Adds an edge between two different nodes, unless it would close a cycle.
   *
   * @returns undefined if the edge was added; otherwise the tags of the removable edges on a path from `to` to `from`,
   * which are as few as possible
   */
  add(from: number, to: number, tag: number): number[] | undefined {
    const low = this.rank[to]!;
    const high = this.rank[from]!;
    if (low < high) {
      const ancestors = this.#reach(this.#backward, from, to, Infinity);
      if (this.#seen[to] === this.#round) return this.#tagsBetween(to, from);
      const descendants = this.#reach(this.#forward, to, from, ancestors.length);
      this.#beforeMove(low);
      if (descendants.length < ancestors.length) this.#shift(descendants, high, low, -1);
      else this.#shift(ancestors, low, high, 1);
    }
    link(this.#forward, from, to);
    link(this.#backward, to, from);
    this.#tags.push(tag);
    return undefined;
  }

  /** Removes the newest edge. The order stays valid. */
  removeLast(): void {
    this.#tags.pop();
    this.#forward.first[this.#backward.end.pop()!] = this.#forward.next.pop()!;
    this.#backward.first[this.#forward.end.pop()!] = this.#backward.next.pop()!;
  }

  /** The nodes that `start` reaches without passing the position of `goal`. Stops at `goal`, or at `limit` nodes. */
  #reach({ fixed, first, next, end }: Direction, start: number, goal: number, limit: number): number[] {
    const { rank } = this;
    const { offsets, targets } = fixed;
    const low = Math.min(rank[start]!, rank[goal]!);
    const high = Math.max(rank[start]!, rank[goal]!);
    const seen = this.#seen;
    const round = ++this.#round;
    const reached = [start];
    let steps = 0;
    const visit = (parent: number, node: number, via: number): void => {
      steps++;
      if (seen[node] === round || rank[node]! < low || rank[node]! > high) return;
      seen[node] = round;
      this.#parent[node] = parent;
      this.#via[node] = via;
      reached.push(node);
    };
    seen[start] = round;
    // Follow all fixed edges before any removable edge, so that paths use as few removable edges as possible.
    for (let byFixed = 0, byRemovable = 0; byRemovable < reached.length;) {
      if (seen[goal] === round || reached.length >= limit) break;
      if (byFixed < reached.length) {
        const node = reached[byFixed++]!;
        for (let e = offsets[node]!; e < offsets[node + 1]!; e++) visit(node, targets[e]!, NONE);
      } else {
        const node = reached[byRemovable++]!;
        for (let e = first[node]!; e !== NONE; e = next[e]!) visit(node, end[e]!, e);
      }
    }
    this.#budget.stepsLeft -= steps + reached.length;
    return reached;
  }

  #tagsBetween(goal: number, start: number): number[] {
    const tags: number[] = [];
    for (let node = goal; node !== start; node = this.#parent[node]!)
      if (this.#via[node] !== NONE) tags.push(this.#tags[this.#via[node]!]!);
    return tags;
  }

  /** Moves nodes to the `near` end of a range of positions. `step` is the direction from `near` to `far`. */
  #shift(moved: number[], near: number, far: number, step: 1 | -1): void {
    const { nodes, rank } = this;
    moved.sort((a, b) => step * (rank[b]! - rank[a]!));
    let free = far;
    for (let at = far, next = 0; at !== near - step; at -= step) {
      const node = nodes[at]!;
      if (next < moved.length && node === moved[next]) next++;
      else {
        nodes[free] = node;
        rank[node] = free;
        free -= step;
      }
    }
    for (const node of moved) {
      nodes[free] = node;
      rank[node] = free;
      free -= step;
    }
    this.#budget.stepsLeft -= 4 * moved.length + Math.ceil(Math.abs(far - near) / SHIFTS_PER_STEP);
  }
}

function link({ first, next, end }: Direction, node: number, other: number): void {
  next.push(first[node]!);
  first[node] = end.push(other) - 1;
}
