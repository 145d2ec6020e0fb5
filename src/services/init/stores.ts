import { parseName } from '../../support/unknown-name-error.ts';
import type { NodeDefinition } from '../definition/nodes/node-definition.ts';
import { kafkaCluster } from '../stores/kafka/kafka.ts';
import { mariadb } from '../stores/mariadb/mariadb.ts';
import { mongodb } from '../stores/mongodb/mongodb.ts';
import { nats } from '../stores/nats/nats.ts';
import { postgres } from '../stores/postgres/postgres.ts';
import { redis } from '../stores/redis/redis.ts';

/** A store that `init` can add to a test. */
export interface Store {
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

const STORES: readonly Store[] = [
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

export const STORE_NAMES: readonly string[] = STORES.map(({ name }) => name);

/** Parses a list such as `postgres,redis`, or the word `none`. @throws UnknownNameError */
export function parseStores(list: string): readonly Store[] {
  if (list === 'none') return [];
  const names = list.split(/[,\s]+/).map((name) => parseName('store', name, STORE_NAMES));
  return STORES.filter(({ name }) => names.includes(name));
}

export function isSql({ name }: Store): boolean {
  return name === 'postgres' || name === 'mariadb';
}
