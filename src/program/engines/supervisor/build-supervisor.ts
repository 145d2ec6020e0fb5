import { spawnSync } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packageFile } from '../../../package-files.ts';
import { cacheFolder } from '../build-cache.ts';
import { ProgramFailure } from '../engine.ts';

const SOURCES = 'src/program/engines/supervisor/c';
const FLAGS = ['-std=gnu11', '-O1'];

/**
 * Compiles the supervisor unless the cache has it, and returns its path.
 *
 * @throws ProgramFailure if there is no working C compiler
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
  const args = [...FLAGS, '-o', partial, ...names.filter((name) => name.endsWith('.c'))];
  const { error, status, stderr } = spawnSync('cc', args, { cwd: folder, encoding: 'utf8' });
  if (error !== undefined)
    throw new ProgramFailure('the C compiler cc is not installed (on Debian: apt-get install gcc libc6-dev)');
  if (status !== 0)
    throw new ProgramFailure(`cc cannot compile the supervisor: ${/^.*error.*$/m.exec(stderr)?.[0] ?? stderr.trim()}`);
  renameSync(partial, path);
  return path;
}
