import { createHash, randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileC } from '../support/compile-c.ts';
import { packageFile } from '../support/package-files.ts';
import { cacheFolder } from '../support/build-cache.ts';

const SOURCES = 'src/supervisor/c';
const FLAGS = ['-std=gnu11', '-O1'];

/**
 * Compiles the supervisor unless the cache has it, and returns its path.
 *
 * @throws Error if there is no working C compiler, or the cache is not writable
 */
export function buildSupervisor(): string {
  const folder = fileURLToPath(packageFile(SOURCES));
  const names = readdirSync(folder).sort();
  const hash = createHash('sha256').update(FLAGS.join(' '));
  for (const name of names) hash.update(readFileSync(join(folder, name)));
  const path = join(cacheFolder(), `supervisor-${hash.digest('hex').slice(0, 16)}`);
  if (existsSync(path)) return path;

  // Other threads and processes may compile at the same time.
  const partial = `${path}.${randomUUID()}`;
  const sources = names.filter((name) => name.endsWith('.c')).map((name) => `${SOURCES}/${name}`);
  compileC(sources, FLAGS, partial);
  renameSync(partial, path);
  return path;
}
