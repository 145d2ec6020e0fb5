import { execFileSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { SEARCH_PATH, spawnAsNobody, versionedPrograms } from '../../support/machine.ts';

/** The folders with the versions of Debian, of Red Hat and of Postgres.app. */
const INSTALLATIONS = ['/usr/lib/postgresql', '/usr', '/Applications/Postgres.app/Contents/Versions'];

/**
 * Path of a PostgreSQL program: beside the `postgres` on the PATH, or in the folder of the newest installed server. Just its
 * name if there is no server.
 */
export function pathOf(program: string): string {
  const folders = [
    ...SEARCH_PATH.split(delimiter).filter((folder) => folder !== ''),
    ...INSTALLATIONS.flatMap((folder) => versionedPrograms(folder, /^(pgsql-)?\d/)),
  ];
  const server = folders.map((folder) => join(folder, 'postgres')).find((path) => existsSync(path));
  return server === undefined ? program : join(dirname(realpathSync(server)), program);
}

/**
 * Creates a database cluster whose superuser `postgres` needs no password. Under root, it belongs to `nobody`.
 *
 * @param prefix the start of the command line
 */
export function initdb(data: string, prefix: readonly string[] = []): void {
  const flags = ['-A', 'trust', '-U', 'postgres', '--no-sync', '-E', 'UTF8', '--locale=C', '--wal-segsize=1'];
  const { argv, ...user } = spawnAsNobody([...prefix, pathOf('initdb'), '-D', data, ...flags]);
  execFileSync(argv[0]!, argv.slice(1), { ...user, cwd: dirname(data), stdio: ['ignore', 'ignore', 'pipe'] });
}
