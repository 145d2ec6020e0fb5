import { existsSync } from 'node:fs';
import { UsageError } from '../../support/errors.ts';
import { readText } from '../../support/read-text.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import { OTHER_ADD_ONS, PURE_REPLACEMENTS } from '../definition/nodes/known-packages.ts';
import type { NodeDefinition } from '../definition/nodes/node-definition.ts';
import { kafkaCluster } from '../stores/kafka/kafka.ts';
import { mariadb } from '../stores/mariadb/mariadb.ts';
import { mongodb } from '../stores/mongodb/mongodb.ts';
import { nats } from '../stores/nats/nats.ts';
import { postgres } from '../stores/postgres/postgres.ts';
import { redis } from '../stores/redis/redis.ts';

/** The user's answers to `init` about the service in the current folder. */
export interface Service {
  readonly start: StartCommand;
  readonly port: number;
  /** The URL path for the health check. */
  readonly path: string;
  readonly stores: readonly InitStore[];
  readonly schema: string | undefined;
  readonly migrate: readonly (readonly string[])[];
  readonly env: Readonly<Record<string, string>>;
}

/** For `node()`, `argv` begins with the entry file. For `command()`, it begins with the program. */
export interface StartCommand {
  readonly factory: 'node' | 'command';
  readonly argv: readonly string[];
}

/** A store that `init` can add to a test. */
export interface InitStore {
  /** The store's name in `--stores`, which is also its role in the test. */
  readonly name: string;
  readonly define: () => NodeDefinition;
  /** The name under which capcheck exports `define`, if it differs from `name`. */
  readonly factory?: string;
  /** The source text of the argument to `define`. */
  readonly options?: string;
  /** The environment variable in which services usually expect `url`. */
  readonly variable: string;
  readonly url: string;
}

interface Manifest {
  readonly scripts?: { readonly start?: string; readonly prestart?: string };
  readonly dependencies?: object;
}

const STORES: readonly InitStore[] = [
  { name: 'postgres', define: postgres, variable: 'DATABASE_URL', url: 'postgresql://postgres@postgres:5432/app' },
  { name: 'mariadb', define: mariadb, variable: 'DATABASE_URL', url: 'mysql://root@mariadb:3306/test' },
  {
    name: 'mongodb',
    define: mongodb,
    options: '{ count: 1 }',
    variable: 'MONGODB_URI',
    url: 'mongodb://mongodb:27017/app',
  },
  { name: 'redis', define: redis, variable: 'REDIS_URL', url: 'redis://redis:6379' },
  { name: 'nats', define: nats, variable: 'NATS_URL', url: 'nats://nats1:4222' },
  {
    name: 'kafka',
    define: kafkaCluster,
    factory: 'kafkaCluster',
    variable: 'KAFKA_BROKERS',
    url: 'kafka1:9092,kafka2:9092,kafka3:9092',
  },
];

export const INIT_STORE_NAMES: readonly string[] = STORES.map(({ name }) => name);

/** Prefers `node()`, which is faster and needs no Linux, but supports neither Node's flags nor native add-ons. */
export function parseStart(line: string): StartCommand {
  const { scripts = {}, dependencies = {} } = readManifest();
  const isStartScript = /^(npm|pnpm|yarn)( run)? start$/.test(line) && scripts.prestart === undefined;
  const [program, entry = '', ...args] = toArgv(isStartScript ? (scripts.start ?? line) : line);
  const runsOneFile = ['node', 'tsx', 'ts-node'].includes(program!) && /^[^-].*\.[cm]?[jt]s$/.test(entry);
  return runsOneFile && !hasAddOn(Object.keys(dependencies))
    ? { factory: 'node', argv: [entry, ...args] }
    : { factory: 'command', argv: toArgv(line) };
}

/** Splits a command line into words. If it has quotes, variables or other shell syntax, `sh` will interpret it. */
export function toArgv(line: string): readonly string[] {
  const command = line.trim();
  if (command === '') throw new UsageError('the command is empty; expected a command line such as "node server.js".');
  const needsShell = /[^\w ./:@,+=-]|^\w+=|^exec /.test(command);
  return needsShell ? ['sh', '-c', command] : command.split(/ +/);
}

function hasAddOn(dependencies: readonly string[]): boolean {
  const addOns = [...OTHER_ADD_ONS, ...Object.keys(PURE_REPLACEMENTS)];
  // Without a driver adapter, Prisma uses its native query engine.
  if (!dependencies.some((name) => name.startsWith('@prisma/adapter-'))) addOns.push('@prisma/client');
  return dependencies.some((name) => addOns.includes(name));
}

function readManifest(): Manifest {
  if (!existsSync('package.json')) return {};
  try {
    return JSON.parse(readText('package.json')) as Manifest;
  } catch (error) {
    throw new UsageError(`cannot read package.json: ${(error as Error).message}`);
  }
}

/** Parses a list such as `postgres,redis`, or the word `none`. @throws UnknownNameError */
export function parseStores(list: string): readonly InitStore[] {
  if (list === 'none') return [];
  const names = list.split(/[,\s]+/).map((name) => parseName('store', name, INIT_STORE_NAMES));
  return STORES.filter(({ name }) => names.includes(name));
}

export function isSql({ name }: InitStore): boolean {
  return name === 'postgres' || name === 'mariadb';
}
