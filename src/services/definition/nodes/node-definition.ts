import type { NodeImplementation } from './node-implementation.ts';

declare const OPAQUE: unique symbol;
declare const EXPORTS: unique symbol;

/**
 * An entry in a test's `nodes`, created by `node()`, `command()`, `maelstromNode()`, or a store such as `redis()`. Its
 * fields are not part of the API.
 */
export interface NodeDefinition {
  readonly [OPAQUE]: true;
}

/**
 * A node that can carry the type of a `library()`'s exports. Any `NodeDefinition` is assignable to it.
 *
 * @experimental
 */
export interface LibraryNode<Exports> extends NodeDefinition {
  readonly [EXPORTS]?: Exports;
}

/** Hides the content of a node from the compiler. */
export function defineNode(node: NodeImplementation): NodeDefinition {
  return node as unknown as NodeDefinition;
}

/** The reverse of `defineNode`. */
export function implementationOf(node: NodeDefinition): NodeImplementation {
  return node as unknown as NodeImplementation;
}
