import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { entryFile, publicEntries } from '../package-files.ts';
import { addUserFile } from './stack-frames.ts';

/** A user module cannot be loaded, or lacks a required export. */
export class ModuleError extends Error {
  override readonly name = 'ModuleError';
}

/**
 * The exports of a JavaScript or TypeScript file.
 *
 * @throws ModuleError if it is missing, or fails while it is loaded
 */
export async function importFile(path: string): Promise<Readonly<Record<string, unknown>>> {
  if (!existsSync(path)) throw new ModuleError(`file not found: "${path}".`);
  addUserFile(resolve(path));
  const { createJiti } = await import('jiti');
  // Lets the module import this package without installing it.
  const alias = Object.fromEntries(
    Object.entries(publicEntries()).map(([specifier, entry]) => [specifier, fileURLToPath(entryFile(entry))]),
  );
  try {
    return await createJiti(import.meta.url, { alias, interopDefault: false }).import(resolve(path));
  } catch (error) {
    throw new ModuleError(`cannot load ${path}: ${error instanceof Error ? error.message : String(error)}`);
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
      throw new ModuleError(`${path}: field "${field}" of the ${what} must be of type ${type}, but is ${found}.`);
  }
}
