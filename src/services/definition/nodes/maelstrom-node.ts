import { checkOptions, is } from '../../../support/options.ts';
import { defineNode, type NodeDefinition } from './node-definition.ts';

/** @experimental */
export interface MaelstromNodeOptions {
  /** Number of nodes that run the program. Default: 1, or the number of `ids`. */
  readonly count?: number;
  /** The node ids. Default: the role name, numbered from 1 if there are several nodes. */
  readonly ids?: readonly string[];
  readonly args?: readonly string[];
  /** Environment variables. Of the shell's, a program inherits only a few, such as `PATH`. */
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * Nodes that run a program which speaks Maelstrom's protocol. See docs/reference/maelstrom-command.md.
 *
 * @param path an executable, a script, a `.wasm` file or the folder of a Go package, relative to the test file; or a
 *   command on the `PATH`
 * @throws TypeError for an invalid argument; UnknownNameError for an unknown option
 *
 * @experimental
 * @example
 * ```ts
 * import { defineTest, maelstromNode } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { n: maelstromNode('./kv.py', { count: 3 }) },
 *   workload: 'lin-kv',
 *   faults: ['partition'],
 * });
 * ```
 */
export function maelstromNode(path: string, options: MaelstromNodeOptions = {}): NodeDefinition {
  checkOptions('maelstromNode()', options, {
    count: is.positiveInteger,
    ids: is.strings,
    args: is.listOf(is.anything),
    env: is.object,
  });
  const { ids, count = ids?.length ?? 1, args = [], env = {} } = options;
  if (typeof path !== 'string')
    throw new TypeError(`maelstromNode() expects a path, as in maelstromNode('python3', { args: ['node.py'] }).`);
  if (count === 0) throw new TypeError('"ids" of maelstromNode() is empty.');
  if (ids !== undefined && ids.length !== count)
    throw new TypeError(`"count" is ${count}, but there are ${ids.length} ids.`);
  // As under WASI, the disk behaves like ext4.
  return defineNode({ program: { path, args, env }, fileSystem: 'ordered', count, ...(ids && { ids }) });
}
