import { UnknownNameError } from '../../../support/unknown-name-error.ts';

/** The neighbors of node `i` of `count`, by index. Indices that do not exist are dropped. */
type Layout = (i: number, count: number) => readonly number[];

function tree(branches: number): Layout {
  return (i) => [Math.floor((i - 1) / branches), ...Array.from({ length: branches }, (_, k) => i * branches + k + 1)];
}

const LAYOUTS: Readonly<Record<string, Layout>> = {
  grid(i, count) {
    const side = Math.ceil(Math.sqrt(count));
    return [i + side, i - side, (i + 1) % side === 0 ? -1 : i + 1, i % side === 0 ? -1 : i - 1];
  },
  line: (i) => [i - 1, i + 1],
  total: (i, count) => Array.from({ length: count }, (_, other) => (other === i ? -1 : other)),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
};

/**
 * Returns the function that computes the field `topology` of Maelstrom's message: each node's neighbors, in Maelstrom's order.
 *
 * @throws UnknownNameError
 */
export function neighborsIn(topology: string): (nodes: readonly string[]) => Record<string, readonly string[]> {
  if (!Object.hasOwn(LAYOUTS, topology)) throw new UnknownNameError('topology', topology, Object.keys(LAYOUTS));
  const layout = LAYOUTS[topology]!;
  return (nodes) =>
    Object.fromEntries(nodes.map((node, i) => [node, layout(i, nodes.length).flatMap((other) => nodes[other] ?? [])]));
}
