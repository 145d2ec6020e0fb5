import { readEnvFiles } from '../../support/env-files.ts';
// Recognizes the variables that locate a store, such as a developer's own.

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

/** Removes the variables that locate a store, so that the hooks and clients of a live run don't see them. */
export function forgetForeignStores(env: NodeJS.ProcessEnv): void {
  for (const [name, value = ''] of Object.entries(env))
    if (STORE_VARIABLE.test(name) || ROUTING_VARIABLE.test(name) || STORE_ADDRESS.test(value))
      Reflect.deleteProperty(env, name);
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
