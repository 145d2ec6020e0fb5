import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { buildGraph, EdgeList, findComponents, type Graph } from '../../../../../src/checkers/core/graph/graph.ts';
import { IncrementalOrder } from '../../../../../src/checkers/core/graph/incremental-order.ts';
import { edgeSource, PathFinder } from '../../../../../src/checkers/core/graph/path.ts';

const NODES = 7;
const UNLIMITED = { stepsLeft: Infinity };

type Edge = readonly [from: number, to: number, label: number];

const edge: fc.Arbitrary<Edge> = fc.tuple(fc.nat(NODES - 1), fc.nat(NODES - 1), fc.constantFrom(1, 2));
const edges: fc.Arbitrary<Edge[]> = fc.array(edge, { maxLength: 14 });

function graphOf(list: readonly Edge[]): Graph {
  const collected = new EdgeList(1);
  for (const [from, to, label] of list) collected.add(from, to, label);
  return buildGraph(NODES, collected);
}

/** Lengths of shortest paths, by Floyd and Warshall. */
function distances(list: readonly Edge[], mask: number): number[][] {
  const far = Array.from({ length: NODES }, (_, i) =>
    Array.from({ length: NODES }, (_, j) => (i === j ? 0 : Infinity)),
  );
  for (const [from, to, label] of list) if ((label & mask) !== 0 && from !== to) far[from]![to] = 1;
  for (let k = 0; k < NODES; k++)
    for (let i = 0; i < NODES; i++)
      for (let j = 0; j < NODES; j++) far[i]![j] = Math.min(far[i]![j]!, far[i]![k]! + far[k]![j]!);
  return far;
}

describe('components', () => {
  it('join exactly the nodes that reach each other, and are numbered in reverse topological order', async () => {
    await fc.assert(
      fc.property(edges, fc.constantFrom(1, 2, 3), (list, mask) => {
        const { of, count, cyclicCount } = findComponents(graphOf(list), mask);
        const far = distances(list, mask);
        for (let i = 0; i < NODES; i++)
          for (let j = 0; j < NODES; j++) {
            expect(of[i] === of[j]).toBe(far[i]![j]! < Infinity && far[j]![i]! < Infinity);
            if (far[i]![j]! < Infinity) expect(of[i]! >= of[j]!).toBe(true);
          }
        expect(new Set(of).size).toBe(count);
        const sizes = Array.from({ length: count }, (_, component) => of.filter((one) => one === component).length);
        expect(sizes.filter((size) => size > 1)).toHaveLength(cyclicCount);
      }),
    );
  });

  it('need no stack for a path of a million nodes', () => {
    const chain = new EdgeList();
    for (let v = 0; v + 1 < 1_000_000; v++) chain.add(v, v + 1, 1);
    chain.add(999_999, 0, 1);
    expect(findComponents(buildGraph(1_000_000, chain))).toMatchObject({ count: 1, cyclicCount: 1 });
  });
});

describe('paths', () => {
  it('are shortest, and found whenever one exists', async () => {
    await fc.assert(
      fc.property(edges, fc.nat(NODES - 1), fc.nat(NODES - 1), fc.constantFrom(1, 2, 3), (list, from, to, mask) => {
        fc.pre(from !== to);
        const graph = graphOf(list);
        const path = new PathFinder(graph).find(from, to, mask, UNLIMITED);
        expect(path?.length ?? Infinity).toBe(distances(list, mask)[from]![to]);
        path?.forEach((e, i) => {
          expect(edgeSource(graph, e)).toBe(i === 0 ? from : graph.targets[path[i - 1]!]);
          expect(graph.labels[e]! & mask).not.toBe(0);
        });
        if (path !== undefined) expect(graph.targets[path.at(-1)!]).toBe(to);
      }),
    );
  });

  it('do not leave the bounds', () => {
    const graph = graphOf([
      [0, 1, 1],
      [1, 2, 1],
      [0, 3, 1],
      [3, 4, 1],
      [4, 2, 1],
    ]);
    const within = Int32Array.of(0, 9, 0, 0, 0, 0, 0);
    expect(new PathFinder(graph).find(0, 2, 1, UNLIMITED, { within })).toHaveLength(3);
    const order = Int32Array.of(5, 1, 2, 4, 3, 0, 0);
    expect(new PathFinder(graph).find(0, 2, 1, UNLIMITED, { order })).toHaveLength(3);
  });

  it('stop when the budget is exhausted', () => {
    const graph = graphOf([
      [0, 1, 1],
      [1, 2, 1],
      [2, 3, 1],
    ]);
    expect(new PathFinder(graph).find(0, 3, 1, { stepsLeft: 2 })).toBeUndefined();
    expect(new PathFinder(graph).find(0, 3, 1, { stepsLeft: 20 })).toHaveLength(3);
  });
});

describe('incremental order', () => {
  it('rejects exactly the edges that close a cycle, names the edges on it, and keeps a topological order', async () => {
    const step = fc.oneof(edge, fc.nat(20));
    await fc.assert(
      fc.property(edges, fc.array(step, { maxLength: 40 }), (drawn, steps) => {
        const fixed = drawn.filter(([from, to]) => from < to).slice(0, 5);
        const graphs = { forward: graphOf(fixed), backward: graphOf(fixed.map(([from, to]) => [to, from, 1])) };
        let firstMoved = NODES;
        const nodes = Int32Array.from({ length: NODES }, (_, i) => i);
        const order = new IncrementalOrder(nodes, graphs, { stepsLeft: 0 }, (position) => (firstMoved = position));
        const added: Edge[] = [];
        for (const one of steps) {
          if (typeof one === 'number') {
            for (; added.length > one; added.pop()) order.removeLast();
            continue;
          }
          const [from, to] = one;
          if (from === to) continue;
          const before = nodes.slice();
          firstMoved = NODES;
          const tags = order.add(from, to, added.length);
          expect(tags === undefined).toBe(distances([...fixed, ...added], 3)[to]![from] === Infinity);
          if (tags === undefined) added.push(one);
          else expect(distances([...fixed, ...tags.map((tag) => added[tag]!)], 3)[to]![from]).toBeLessThan(NODES);
          for (const [a, b] of [...fixed, ...added]) expect(order.rank[a]!).toBeLessThan(order.rank[b]!);
          expect([...order.rank].map((position) => nodes[position])).toEqual([...nodes.keys()]);
          expect(nodes.slice(0, firstMoved)).toEqual(before.slice(0, firstMoved));
        }
      }),
    );
  });
});
