import { basename, extname } from 'node:path';
import { systemNamed } from '../system/look-up.ts';
import type { System } from '../system/system.ts';
import { importFile, ModuleError, requireFields } from './user-code.ts';

/** Systems, with the modules from which other threads and processes can load them again. */
export interface Catalog {
  readonly systems: readonly System[];
  /** The systems that a command runs if none is named. */
  readonly defaults: readonly System[];
  /** The argument of `loadCatalog`. */
  readonly modules: readonly string[];
}

/** Loads a catalog on demand, since that takes longer than some commands do. */
export type LoadCatalog = () => Promise<Catalog>;

/** The default export of a test file. */
export interface SystemSource {
  /** @param file the path of the file that exports this object */
  toSystem(file: string): System;
}

/** The default name of a test file's system: the words of the file's name. */
export function systemNameOf(file: string): string {
  const words = basename(file, extname(file))
    .toLowerCase()
    .match(/[a-z0-9]+/g);
  return words?.join('-') ?? 'test';
}

const SYSTEM_FIELDS = {
  name: 'string',
  title: 'string',
  claim: 'object',
  variants: 'array',
  phases: 'object',
  drawTopology: 'function',
  drawSettings: 'function',
  drawOperations: 'function',
  build: 'function',
};

/**
 * Loads the export `systems` of each module, or the test that is its default export. A system replaces an earlier one with the same name, and the systems of
 * the last module are the defaults.
 *
 * @param modules paths of JavaScript or TypeScript files, or `file:` URLs of modules that Node can import itself.
 *   If a URL has a query, its module exports `systemsFor(query: URLSearchParams)` instead.
 * @throws ModuleError for a file that cannot be loaded or has no valid systems
 */
export async function loadCatalog(modules: readonly string[]): Promise<Catalog> {
  const lists: (readonly System[])[] = [];
  for (const module of modules) lists.push(await (module.startsWith('file:') ? importUrl(module) : importPath(module)));
  const byName = new Map(lists.flat().map((system) => [system.name, system]));
  const defaults = (lists.at(-1) ?? []).filter(({ runsByDefault }) => runsByDefault !== false);
  return { systems: [...byName.values()], defaults, modules };
}

async function importUrl(url: string): Promise<readonly System[]> {
  const [file = '', query] = url.split('?');
  if (query === undefined) return ((await import(file)) as Pick<Catalog, 'systems'>).systems;
  const { systemsFor } = (await import(file)) as { systemsFor(query: URLSearchParams): readonly System[] };
  return systemsFor(new URLSearchParams(query));
}

async function importPath(path: string): Promise<readonly System[]> {
  const { systems, default: test } = await importFile(path);
  if (isSystemSource(test)) return [test.toSystem(path)];
  if (!Array.isArray(systems) || systems.length === 0)
    throw new ModuleError(
      `${path} exports no systems; expected: export const systems = [defineSystem({ … })]; or export default defineTest({ … });`,
    );
  for (const system of systems) requireFields(path, 'system', system, SYSTEM_FIELDS);
  return systems as readonly System[];
}

function isSystemSource(value: unknown): value is SystemSource {
  return typeof Reflect.get(Object(value), 'toSystem') === 'function';
}

/**
 * The named systems, each once, or the defaults if there are no names. The path of the last module stands for the
 * defaults.
 *
 * @throws UnknownNameError for an unknown system; ModuleError if there are neither names nor defaults
 */
export function selectSystems({ systems, defaults, modules }: Catalog, names: readonly string[]): readonly System[] {
  const select = (name: string): readonly System[] =>
    name === modules.at(-1) ? defaults : [systemNamed(systems, name)];
  if (names.length > 0) return [...new Set(names.flatMap(select))];
  if (defaults.length === 0) throw new ModuleError('no system runs by default; name one, or pass --module FILE.');
  return defaults;
}
