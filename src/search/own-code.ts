import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { System } from '../models/system.ts';

/** A file of the user can't be loaded, or doesn't export what it should. */
export class ModuleError extends Error {
  override readonly name = 'ModuleError';
}

/** Entries of this package, for files that import it without an installation. */
const ENTRIES = {
  'capcheck/simulation': fileURLToPath(new URL('../simulation/index.js', import.meta.url)),
  capcheck: fileURLToPath(new URL('../index.js', import.meta.url)),
};

const ownFiles = new Set<string>();

/** A further line for the message of an error that the user's file has thrown, with the position there; otherwise empty. */
export function placeInOwnCode(error: unknown): string {
  const frames = error instanceof Error ? (error.stack ?? '').replace(error.message, '').split('\n') : [];
  const frame = frames.find((line) => [...ownFiles].some((file) => line.includes(file)));
  return frame === undefined ? '' : `\n  ${frame.trim()}`;
}

/**
 * The exports of a JavaScript or TypeScript file.
 *
 * @throws ModuleError if it is missing, or fails while it is loaded
 */
export async function importFile(path: string): Promise<Readonly<Record<string, unknown>>> {
  if (!existsSync(path)) throw new ModuleError(`there is no file "${path}".`);
  ownFiles.add(resolve(path));
  const { createJiti } = await import('jiti');
  try {
    return await createJiti(import.meta.url, { alias: ENTRIES, interopDefault: false }).import(resolve(path));
  } catch (error) {
    throw new ModuleError(`${path} can't be loaded: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/**
 * Checks that an export of a file has these fields.
 *
 * @param types by field: `array`, or a result of `typeof`
 * @throws ModuleError for the first one that is missing or of another type
 */
export function requireFields(
  path: string,
  what: string,
  value: unknown,
  types: Readonly<Record<string, string>>,
): void {
  for (const [field, type] of Object.entries(types)) {
    const given: unknown = Reflect.get(Object(value), field);
    const found = Array.isArray(given) ? 'array' : typeof given;
    if (found !== type)
      throw new ModuleError(`${path}: the field "${field}" of the ${what} should be of type ${type}, and is ${found}.`);
  }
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
 * Defines the systems of the file that `--module` has named. Its path is in the environment, which threads and child
 * processes inherit; each of them calls this before its first run.
 *
 * @throws ModuleError for a file without valid systems
 */
export async function loadOwnSystems(): Promise<void> {
  const path = process.env['CAPCHECK_MODULE'];
  if (!path) return;
  const { systems } = await importFile(path);
  if (!Array.isArray(systems) || systems.length === 0)
    throw new ModuleError(`${path}: there is no system; expected as in: export const systems = [MY_SYSTEM];`);
  for (const system of systems) requireFields(path, 'system', system, SYSTEM_FIELDS);
  const { useSystems } = await import('../models/registry.ts');
  try {
    useSystems(systems as readonly System[]);
  } catch (error) {
    throw new ModuleError(`${path}: ${(error as Error).message}.`);
  }
}
