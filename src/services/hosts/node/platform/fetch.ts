// Node's own `fetch` keeps connections and timers in module state, and differs between Node versions. Each process
// loads a pinned undici instead, so that runs are identical on all versions.
import { fileURLToPath } from 'node:url';
import type { ProcessContext } from '../process/context.ts';

/**
 * Expose only the classes that this Node version has, so that a service that would fail for lack of a class also fails
 * in the simulation.
 */
const CLASSES = [
  'Headers',
  'Request',
  'Response',
  'FormData',
  'WebSocket',
  'MessageEvent',
  'CloseEvent',
  'EventSource',
].filter((name) => name in globalThis);

type Undici = Readonly<Record<string, (...args: unknown[]) => unknown>>;

function undiciOf(process: ProcessContext): Undici {
  return process.requireFrom(fileURLToPath(import.meta.url))('undici/index-fetch.js') as Undici;
}

/**
 * Factories for a process's `fetch` and related classes. Many packages merely check that `fetch` exists, so reading it
 * doesn't load undici.
 */
export const FETCH_GLOBALS: Readonly<Record<string, (process: ProcessContext) => unknown>> = {
  ...Object.fromEntries(CLASSES.map((name) => [name, (process: ProcessContext) => undiciOf(process)[name]])),
  fetch: (process) =>
    function fetch(...args: unknown[]) {
      return undiciOf(process)['fetch']!(...args);
    },
};
