import { accessSync, constants, mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { ModuleError } from './module-error.ts';

/**
 * The folder for programs that capcheck builds: `capcheck` in `$XDG_CACHE_HOME` or `~/.cache`. Its files are executed,
 * so it must not be in a shared place such as the temporary folder.
 *
 * @throws ModuleError if it is not writable
 */
export function cacheFolder(): string {
  const folder = resolve(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'capcheck');
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    accessSync(folder, constants.W_OK);
  } catch {
    throw new ModuleError(`cannot write to ${folder}. Set XDG_CACHE_HOME to a writable folder.`);
  }
  return folder;
}
