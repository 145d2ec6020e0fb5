// Points an application's variables to the stores of the test, and away from all others.
import { fact, type Fact, guess, type Variables } from '../fact.ts';
import { databaseOf, hostOf, SQLITE, type Store } from './choose-stores.ts';
import { MARIADB, POSTGRES, REDIS, STORE_KINDS, storeOfUrl } from './store-kinds.ts';

export const REDIRECTED = 'the declarations, with the addresses of this test';
const PASSWORD = 'capcheck';
export const NOWHERE = 'unused.invalid';

const GENERAL = /(^|_)(DB|DATABASE|DATASOURCE|SQL|RDS|TYPEORM)|^(APP_)?(DSN|CONNECTION_STRING)$/;
const FOREIGN = /AMQP|RABBIT|ELASTIC|OPENSEARCH|CLICKHOUSE|CASSANDRA|MEMCACHE|MSSQL|ORACLE|INFLUX|NEO4J/;
const FOREIGN_URL =
  /^(jdbc:)?(amqps?|sqlserver|mssql|oracle|clickhouse|cassandra|memcached?|neo4j|bolt|libsql|cockroachdb)\b.*:@?\/\//;
/** Setting one of these would turn a feature on. */
const OPTIONAL =
  /TEST|REPLICA|SENTINEL|CLUSTER|READ|SHADOW|ROOT|SOCKET|BACKUP|TLS|SSL_|CLOUD|HEROKU|GEO|MAXMIND|SQLITE|FILE/;

const PARTS = {
  url: /(UR[LI]|DSN|SOURCE|CONN(ECTION)?_?STR(ING)?)$/,
  host: /(HOST|HOSTNAME|(?<=(?:DB|DATABASE|POSTGRES|SQL|REDIS|MONGO)_)SERVER)$/,
  address: /(ADDR|ADDRESS|BROKERS?|SERVERS)$/,
  port: /PORT$/,
  user: /USER(_?NAME)?$/,
  password: /(PASS|PASSWORD|PASSWD|PWD)$/,
  database: /((DB|DATABASE|POSTGRES|MYSQL)_?NAME|.DATABASE|_DB)$/,
  sslMode: /SSL_?MODE$/,
  ssl: /(SSL|TLS)(_ENABLED|_REQUIRED?)?$/,
};
type Part = keyof typeof PARTS;

/** The variables that must be added or changed. */
export function redirectStores(stores: readonly Store[], env: Variables): Variables {
  const changed: Record<string, Fact> = {};
  for (const [name, { value, isBlank }] of Object.entries(env)) {
    const upper = name.toUpperCase();
    const part = storeOfUrl(value) ? 'url' : (Object.keys(PARTS) as Part[]).find((key) => PARTS[key].test(upper));
    const store = storeOf(stores, upper, value, part);
    if (store === undefined) {
      const concernsStore = [GENERAL, FOREIGN, ...STORE_KINDS.map(({ variables }) => variables)].some((one) =>
        one.test(upper),
      );
      const isAddress =
        storeOfUrl(value) !== undefined ||
        FOREIGN_URL.test(value) ||
        (concernsStore && /url|host|address/.test(part ?? ''));
      if (isAddress && value !== '' && !SQLITE.test(value))
        changed[name] = guess(disconnect(value), 'the service works without these stores, which the test lacks');
      continue;
    }
    if (part === undefined || (value === '' && OPTIONAL.test(upper))) continue;
    // A flag is not the name of a database.
    if (part === 'database' && /^(\d+|true|false)$/i.test(value)) continue;
    const text = valueFor(store, part, value);
    if (text === undefined || (text === '' && value === '' && isBlank !== true)) continue;
    changed[name] = fact(text, REDIRECTED);
    // With proxies, a host is only replaced together with its port.
    if (part === 'host' && text === hostOf(store) && name === upper)
      changed[name.replace(PARTS.host, 'PORT')] = fact(String(store.value.port), REDIRECTED);
  }
  return changed;
}

function storeOf(stores: readonly Store[], name: string, value: string, part: Part | undefined): Store | undefined {
  if (FOREIGN.test(name) || FOREIGN_URL.test(value) || /^https?:\/\/(?!localhost$)/.test(value)) return undefined;
  const kind = storeOfUrl(value) ?? STORE_KINDS.find(({ variables }) => variables.test(name));
  if (kind !== undefined) return stores.find((store) => store.value === kind);
  const named = stores.find(({ service }) => service?.name === value.replace(/:\d+$/, ''));
  if (named !== undefined && /url|host|address/.test(part ?? '')) return named;
  if (name.endsWith('BROKER_URL') || value.endsWith(String(REDIS.port)))
    return stores.find((store) => store.value === REDIS);
  return GENERAL.test(name) ? databaseOf(stores) : undefined;
}

function valueFor(store: Store, part: Part, value: string): string | undefined {
  const { port, user = '', database } = store.value;
  const address = `${hostOf(store)}:${port}`;
  const hasPort = /^[\w.-]+:\d+$/.test(value);
  const values = {
    url: hasPort ? address : urlOf(store, value),
    host: hasPort ? address : hostOf(store),
    address,
    port: String(port),
    user,
    password: user && PASSWORD,
    database,
    sslMode: store.value === POSTGRES ? 'disable' : undefined,
    ssl: { true: 'false', True: 'False', 1: '0', require: 'disable' }[value],
  };
  return values[part];
}

/** The URL of a store, in the syntax of an example if that is for the same kind. */
export function urlOf(store: Store, example: string = ''): string {
  const { port, user, database, scheme: usual } = store.value;
  const address = `${hostOf(store)}:${port}`;
  if (usual === undefined) return address;
  const model = storeOfUrl(example) === store.value ? example : `${usual}://host`;
  const [, scheme, path = ''] = /^([\w+:]+):\/\/(?:.*@)?[^/?]*(\/\d+)?/.exec(model) ?? [];
  const parameters = (model.split('?')[1]?.split('&') ?? [])
    .filter(
      (pair) =>
        !/^(host|port|user|password|auth\w+|replicaSet|channel_binding|\w*socket|tls|ssl(?!mode)\w*)=/i.test(pair),
    )
    .map((pair) => pair.replace(/^sslmode=.*/, 'sslmode=disable').replace(/^useSSL=.*/, 'useSSL=false'));
  const rest = `${database === undefined ? path : `/${database}`}${parameters.length > 0 ? `?${parameters.join('&')}` : ''}`;
  const login = user === undefined || scheme?.startsWith('jdbc') ? '' : `${user}:${PASSWORD}@`;
  if (model.includes('@tcp('))
    return `${scheme === undefined ? '' : `${MARIADB.scheme}://`}${login}tcp(${address})${rest}`;
  if (scheme === undefined) return `host=${hostOf(store)} port=${port} user=${user} dbname=${database} sslmode=disable`;
  return `${scheme.replace('rediss', 'redis').replace('+srv', '')}://${login}${address}${rest}`;
}

function disconnect(address: string): string {
  return `${/^[\w+:]+:\/\//.exec(address)?.[0] ?? ''}${NOWHERE}`;
}

/** Whether some variable or argument has the address of a store. */
export function isLocated(store: Store, env: Variables, argv: readonly string[] = []): boolean {
  const address = new RegExp(`[@/(=]${hostOf(store)}[: ]|^${hostOf(store)}:\\d`);
  return (
    argv.some((word) => address.test(word)) ||
    Object.entries(env).some(
      ([name, { value }]) => address.test(value) || (value === hostOf(store) && PARTS.host.test(name.toUpperCase())),
    )
  );
}
