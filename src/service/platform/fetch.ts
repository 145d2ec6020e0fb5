// Node's own `fetch` keeps its connections and timers in module state, and is another program in each version of Node.
// So each process loads a pinned undici instead, which makes runs equal on all versions.
import { fileURLToPath } from 'node:url';
import type { ProcessContext } from '../process/context.ts';
import { defineLazily } from './patch.ts';

const CLASSES = [
  'Headers',
  'Request',
  'Response',
  'FormData',
  'WebSocket',
  'MessageEvent',
  'CloseEvent',
  'EventSource',
];

/** Adds `fetch` and its classes to the globals of a process. They load at their first use. */
export function defineFetch(process: ProcessContext, globals: Record<PropertyKey, unknown>): void {
  let undici: Record<string, (...args: unknown[]) => unknown> | undefined;
  const load = (name: string): ((...args: unknown[]) => unknown) => {
    undici ??= process.requireFrom(fileURLToPath(import.meta.url))('undici/index-fetch.js') as NonNullable<
      typeof undici
    >;
    return undici[name]!;
  };
  globals['fetch'] = function fetch(...args: unknown[]) {
    return load('fetch')(...args);
  };
  for (const name of CLASSES) defineLazily(globals, name, () => load(name));
}
