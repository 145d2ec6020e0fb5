import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createJiti } from './jiti.ts';
import { ModuleError } from './module-error.ts';
import { builtFile, publicEntries } from './package-files.ts';
import { addUserFile } from './stack-frames.ts';

/**
 * The exports of a JavaScript or TypeScript file.
 *
 * @throws ModuleError if it is missing, or fails while it is loaded
 */
export async function importFile(path: string): Promise<Readonly<Record<string, unknown>>> {
  if (!existsSync(path)) throw new ModuleError(`file not found: "${path}".`);
  addUserFile(resolve(path));
  // Lets the module import this package without installing it.
  const alias = Object.fromEntries(
    Object.entries(publicEntries()).map(([specifier, entry]) => [specifier, fileURLToPath(builtFile(entry))]),
  );
  try {
    return await createJiti(import.meta.url, { alias, interopDefault: false }).import(resolve(path));
  } catch (error) {
    throw new ModuleError(`cannot load ${path}: ${error instanceof Error ? error.message : String(error)}`);
  }
}
