import { execFileSync } from 'node:child_process';
import { existsSync, realpathSync, statSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { optionalCacheFolder } from '../../../support/build-cache.ts';
import { cached, cacheEntryAt } from '../../../support/disk-cache.ts';
import { findProgram, SEARCH_PATH, versionedPrograms } from '../../../support/find-program.ts';
import { readImage, writeImage } from '../../support/folder-image.ts';
import { spawnAsNobody } from '../../support/machine.ts';

/** Where Debian, Red Hat and Postgres.app install their PostgreSQL versions. */
const INSTALLATIONS = ['/usr/lib/postgresql', '/usr', '/Applications/Postgres.app/Contents/Versions'];
const INITDB_FLAGS = ['-A', 'trust', '-U', 'postgres', '--no-sync', '-E', 'UTF8', '--locale=C', '--wal-segsize=1'];

/**
 * Path of a PostgreSQL program: beside the `postgres` on the PATH, or in the folder of the newest installed server. Just its
 * name if there is no server.
 */
export function programPath(program: string): string {
  const installed = INSTALLATIONS.flatMap((folder) => versionedPrograms(folder, /^(pgsql-)?\d/));
  const server = findProgram('postgres', [SEARCH_PATH, ...installed].join(delimiter));
  return server === undefined ? program : join(dirname(realpathSync(server)), program);
}

/**
 * Creates a database cluster whose superuser `postgres` needs no password. Under root, it belongs to `nobody`.
 *
 * @param prefix the start of the command line
 */
export function initdb(data: string, prefix: readonly string[] = []): void {
  const { argv, ...user } = spawnAsNobody([...prefix, programPath('initdb'), '-D', data, ...INITDB_FLAGS]);
  execFileSync(argv[0]!, argv.slice(1), { ...user, cwd: dirname(data), stdio: ['ignore', 'ignore', 'pipe'] });
}

/** Like `initdb`, but copies an earlier result of the same server if there is one. The copy belongs to the current user. */
export function initdbFromCache(data: string, prefix: readonly string[] = []): void {
  const folder = optionalCacheFolder('initdb');
  if (folder === undefined) return initdb(data, prefix);
  const server = programPath('postgres');
  const { size, mtimeMs } = statSync(server);
  const image = cached(cacheEntryAt(join(folder, 'cluster'), [server, `${size} ${mtimeMs}`, ...INITDB_FLAGS]), () => {
    initdb(data, prefix);
    return readImage(data);
  });
  if (!existsSync(data)) writeImage(data, image);
}
