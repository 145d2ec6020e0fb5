// Keeps the processes of a run away from stores that it did not start, such as a developer's own.
import { existsSync, readFileSync } from 'node:fs';
import { runProgram } from '../support/processes.ts';
import { STORE_PORTS } from '../support/store-variables.ts';
import { canListen, isFree, LOOPBACK } from './proxies/ports.ts';
import { STORE_SOCKET } from './proxies/redirect.ts';

const MOUNT_TRIES = 3;

/** Variables that stop the PostgreSQL and MySQL C clients from finding a server unless they are given a port. */
export function deadDefaults(closedPort: number): Readonly<Record<string, string>> {
  return { PGPORT: String(closedPort), MYSQL_TCP_PORT: String(closedPort), MYSQL_UNIX_PORT: '/nonexistent/mysql.sock' };
}

/** The paths of the stores' Unix sockets in this network namespace. */
export function listStoreSockets(): readonly string[] {
  const table = existsSync('/proc/net/unix') ? readFileSync('/proc/net/unix', 'utf8') : '';
  return [...new Set(table.match(/(?<= )\/.*$/gm))].filter((path) => STORE_SOCKET.test(path));
}

/** Covers sockets within this mount namespace. A network namespace alone does not keep a program from their paths. */
export async function hideSockets(paths: readonly string[]): Promise<void> {
  for (const path of paths) await hideSocket(path, MOUNT_TRIES);
}

/** The socket's server may end or restart at any moment, and its folder may be closed to this user. */
async function hideSocket(path: string, tries: number): Promise<void> {
  try {
    await runProgram(['mount', '--bind', '/dev/null', path]);
  } catch (error) {
    if (!existsSync(path)) return;
    if (tries === 1) throw error;
    await hideSocket(path, tries - 1);
  }
}

/** Describes a store that listens on its default port, where a program may look for it without being told to. */
export function findListeningStore(): string | undefined {
  // On Linux, the wildcard address also conflicts with the hosts of other runs, which have addresses of their own.
  const isTaken = (port: number): boolean => !(process.platform === 'linux' ? canListen(LOOPBACK, port) : isFree(port));
  const port = [...STORE_PORTS.values()].find(isTaken);
  return port === undefined ? undefined : `a server is listening on port ${port}`;
}
