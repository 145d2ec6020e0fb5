// Keeps the processes of a run away from stores that it did not start, such as a developer's own.
import { existsSync, readFileSync } from 'node:fs';
import { readEnvFiles } from '../support/env-files.ts';
import { runProgram } from '../support/processes.ts';
import { canListen, isFree, LOOPBACK } from './proxies/ports.ts';
import { STORE_SOCKET } from './proxies/redirect.ts';

/** The default port for each store URL scheme. */
export const STORE_PORTS: ReadonlyMap<string, number> = new Map([
  ...['postgres', 'postgresql', 'postgis', 'pgsql', 'psql'].map((scheme) => [scheme, 5432] as const),
  ...['mysql', 'mariadb', 'trilogy'].map((scheme) => [scheme, 3306] as const),
  ...['redis', 'rediss', 'valkey'].map((scheme) => [scheme, 6379] as const),
  ['mongodb', 27_017],
]);

const STORE = '(DB|DATABASE|DATASOURCE|POSTGRES(QL)?|PG|MYSQL|MARIADB|REDIS|VALKEY|MONGO(DB)?|BROKER|CACHE)';
const LOCATION = '(URL|URI|DSN|HOST|HOSTNAME|SERVER|ADDR|ADDRESS|PORT|SOCKET)';
const STORE_LOCATION = new RegExp(`(^|_)${STORE}_?(\\w+_)?${LOCATION}$`, 'i');
const STORE_VARIABLE = new RegExp(`^PG[A-Z]+$|${STORE_LOCATION.source}`, 'i');
const STORE_ADDRESS = new RegExp(
  `^jdbc:|\\b(${[...STORE_PORTS.keys()].join('|')})[\\w+]*://|@(tcp|unix)\\(|\\b(dbname|database)=`,
  'i',
);
/**
 * Matches proxy variables, which would send requests elsewhere, and `PORT`, which would move a server to a port that
 * the test does not expect.
 */
const ROUTING_VARIABLE = /^((https?|all)_proxy|port)$/i;

const MOUNT_TRIES = 3;

/** Removes the variables that locate a store, so that neither commands nor hooks inherit them. */
export function forgetForeignStores(env: NodeJS.ProcessEnv): void {
  for (const [name, value = ''] of Object.entries(env))
    if (STORE_VARIABLE.test(name) || ROUTING_VARIABLE.test(name) || STORE_ADDRESS.test(value))
      Reflect.deleteProperty(env, name);
}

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

/** Describes a variable in a `.env` file of the folder that locates a store, unless `env` overrides it. */
export function findStoreInEnvFiles(folder: string, env: Readonly<Record<string, unknown>>): string | undefined {
  for (const { path, env: variables } of readEnvFiles(folder))
    for (const [name, value = ''] of Object.entries(variables)) {
      const locatesStore = STORE_LOCATION.test(name) || STORE_ADDRESS.test(value);
      if (locatesStore && env[name] === undefined && !/^(sqlite|file|$)/.test(value)) return `${path} sets ${name}`;
    }
  return undefined;
}
