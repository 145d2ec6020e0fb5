import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder } from '../../../support/build-cache.ts';
import { cacheEntryAt, hashOf } from '../../../support/disk-cache.ts';
import { packageFile } from '../../../support/package-files.ts';
import { compileC, compilerInputs } from '../../support/compile-c.ts';

const SOURCES = 'src/services/hosts/linux';
const LIBRARY_FLAGS = ['-std=gnu23', '-O2', '-shared', '-fPIC'];

/**
 * Compiles the supervisor unless the cache has it, and returns its path.
 *
 * @throws Error if there is no working C compiler, or the cache is not writable
 */
export function buildSupervisor(): string {
  const files = readdirSync(packageFile(`${SOURCES}/c`)).map((name) => `${SOURCES}/c/${name}`);
  return build('supervisor', files.sort(), ['-std=gnu23', '-D_GNU_SOURCE', '-Og']);
}

/** Like `buildSupervisor`, for `preload/mutex.c`. It links no C library, so that it works with the program's own. */
export function buildPreload(): string {
  return build('preload', [`${SOURCES}/preload/mutex.c`, `${SOURCES}/c/shared.h`], [...LIBRARY_FLAGS, '-nostdlib']);
}

/** Like `buildSupervisor`, for a store's C extension. `source` is relative to the package root. */
export function buildExtension(source: string): string {
  return build(
    'extension',
    [source, `${SOURCES}/preload/extension.c`, 'src/services/hosts/extension.h'],
    LIBRARY_FLAGS,
  );
}

function build(name: string, sources: readonly string[], flags: readonly string[]): string {
  const hash = hashOf(compilerInputs(sources, flags));
  const path = join(cacheFolder(), `${name}-${hash.slice(0, 16)}`);
  // Only an entry of the cache notices damage, but it cannot be executed.
  const copy = cacheEntryAt(`${path}.copy`, [hash]);
  if (existsSync(path) && copy.read()?.equals(readFileSync(path)) === true) return path;

  // Compile to a temporary file and rename it, since other threads or processes may be compiling too.
  const partial = `${path}.${randomUUID()}`;
  // As one unit, so that the compiler starts and reads the system's headers only once.
  const units = sources.filter((source) => source.endsWith('.c'));
  compileC(units.slice(-1), [...flags, ...units.slice(0, -1).flatMap((unit) => ['-include', unit])], partial);
  copy.write(readFileSync(partial));
  renameSync(partial, path);
  return path;
}
