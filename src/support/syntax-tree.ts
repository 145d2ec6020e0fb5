import type * as Acorn from 'acorn';
import type { AnyNode } from 'acorn';

type FunctionNode = Extract<AnyNode, Acorn.Function>;

/**
 * Parses the source of a function or a method. Undefined if it has no source, as for a
 * bound function, and in a browser.
 */
export function parseFunction(code: (...args: never[]) => unknown): FunctionNode | undefined {
  if (typeof process === 'undefined') return undefined;
  // Loaded here, since it would add 20 ms to every check.
  const { parse } = process.getBuiltinModule('node:module').createRequire(import.meta.url)('acorn') as typeof Acorn;
  const source = Function.prototype.toString.call(code);
  for (const expression of [`(${source})`, `({${source}})`])
    try {
      return walkTree(parse(expression, { ecmaVersion: 'latest' })).find(isFunction);
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
    }
  return undefined;
}

export function isFunction(node: AnyNode): node is FunctionNode {
  return 'params' in node;
}

/** The nodes of a tree, parents first. A node that `includes` rejects is left out with its children. */
export function walkTree(root: AnyNode, includes: (node: AnyNode) => boolean = () => true): AnyNode[] {
  const nodes: AnyNode[] = [root];
  const add = (value: unknown): void => {
    if (Array.isArray(value)) value.forEach(add);
    else if (typeof value === 'object' && value !== null && 'type' in value && includes(value as AnyNode))
      nodes.push(value as AnyNode);
  };
  for (const node of nodes) add(Object.values(node));
  return nodes;
}
