// Facts about common packages and stores, for `init` and for error messages.

/** The way out for whatever `node()` refuses, as part of a sentence. */
export const USE_COMMAND = "run the service with command(['node', …]) instead of node()";

/** Native add-ons, and the JavaScript packages that have the same API. */
export const PURE_REPLACEMENTS: Readonly<Record<string, string>> = {
  bcrypt: 'bcryptjs',
  '@node-rs/bcrypt': 'bcryptjs',
};

/** Common native add-ons without such a package. */
export const OTHER_ADD_ONS: readonly string[] = ['argon2', '@node-rs/argon2', 'sharp', 'canvas', 're2', 'pg-native'];

export interface OtherStore {
  readonly name: string;
  readonly port?: number;
  /** Its clients. */
  readonly packages: readonly string[];
  /** The function of this package that defines its node, if any. */
  readonly factory?: string;
}

/** Stores besides PostgreSQL and Redis. */
export const OTHER_STORES: readonly OtherStore[] = [
  { name: 'MongoDB', port: 27017, packages: ['mongodb', 'mongoose'], factory: 'mongodb' },
  {
    name: 'MySQL',
    port: 3306,
    packages: ['mysql', 'mysql2', 'mariadb', '@prisma/adapter-mariadb'],
    factory: 'mariadb',
  },
  { name: 'SQLite', packages: ['sqlite3', 'better-sqlite3', '@libsql/client', '@prisma/adapter-better-sqlite3'] },
  { name: 'SQL Server', port: 1433, packages: ['mssql', 'tedious'] },
  {
    name: 'Kafka',
    port: 9092,
    packages: ['kafkajs', 'node-rdkafka', '@confluentinc/kafka-javascript'],
    factory: 'kafkaCluster',
  },
  { name: 'RabbitMQ (AMQP)', port: 5672, packages: ['amqplib', 'amqp-connection-manager'] },
  { name: 'NATS', port: 4222, packages: ['nats', '@nats-io/transport-node'], factory: 'nats' },
  { name: 'etcd', port: 2379, packages: ['etcd3'], factory: 'etcd' },
  { name: 'ZooKeeper', port: 2181, packages: ['zookeeper', 'node-zookeeper-client'], factory: 'zookeeper' },
  { name: 'Elasticsearch', port: 9200, packages: ['@elastic/elasticsearch', '@opensearch-project/opensearch'] },
  { name: 'Cassandra', port: 9042, packages: ['cassandra-driver'] },
  { name: 'Memcached', port: 11211, packages: ['memcached', 'memjs'] },
];

/** A sentence about how a test gets the store. */
export function adviseOnStore({ name, port, factory }: OtherStore): string {
  if (port === undefined) return `${name} needs a native add-on, so ${USE_COMMAND}.`;
  return `${name} needs a node ${factory ?? 'command'}() in the test, and the service needs that node's host name in env.`;
}
