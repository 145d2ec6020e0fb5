import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { asNobody } from '../../support/machine.ts';

const DEBIAN_PROGRAMS = '/usr/lib/postgresql';

/**
 * Path of a PostgreSQL program: beside the `postgres` on the PATH, or in the folder of Debian's newest server. Just its
 * name if there is no server.
 */
export function pathOf(program: string): string {
  const versions = existsSync(DEBIAN_PROGRAMS) ? readdirSync(DEBIAN_PROGRAMS) : [];
  const folders = [
    ...(process.env['PATH'] ?? '').split(delimiter).filter((folder) => folder !== ''),
    ...versions.sort((a, b) => Number(b) - Number(a)).map((version) => join(DEBIAN_PROGRAMS, version, 'bin')),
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
  const [program = '', ...args] = [...asNobody(), ...prefix, pathOf('initdb'), '-D', data, ...flags];
  execFileSync(program, args, { cwd: dirname(data), stdio: ['ignore', 'ignore', 'pipe'] });
}
