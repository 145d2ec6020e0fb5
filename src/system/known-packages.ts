// Facts about common packages and stores, for `init` and for error messages.

/** Native add-ons, and the JavaScript packages that have the same API. */
export const PURE_REPLACEMENTS: Readonly<Record<string, string>> = {
  bcrypt: 'bcryptjs',
  '@node-rs/bcrypt': 'bcryptjs',
};

/** Common native add-ons without such a package. */
export const OTHER_ADD_ONS: readonly string[] = ['argon2', '@node-rs/argon2', 'sharp', 'canvas', 're2', 'pg-native'];

export interface MissingStore {
  readonly name: string;
  readonly port?: number;
  /** Its clients. */
  readonly packages: readonly string[];
  /** The function of this package that runs it under `capcheck live`, if any. */
  readonly live?: string;
}

/** Stores that the simulation cannot provide. */
export const MISSING_STORES: readonly MissingStore[] = [
  { name: 'MongoDB', port: 27017, packages: ['mongodb', 'mongoose'], live: 'mongodb' },
  { name: 'MySQL', port: 3306, packages: ['mysql', 'mysql2', 'mariadb', '@prisma/adapter-mariadb'], live: 'mariadb' },
  { name: 'SQLite', packages: ['sqlite3', 'better-sqlite3', '@libsql/client', '@prisma/adapter-better-sqlite3'] },
  { name: 'SQL Server', port: 1433, packages: ['mssql', 'tedious'] },
  {
    name: 'Kafka',
    port: 9092,
    packages: ['kafkajs', 'node-rdkafka', '@confluentinc/kafka-javascript'],
    live: 'kafkaCluster',
  },
  { name: 'RabbitMQ (AMQP)', port: 5672, packages: ['amqplib', 'amqp-connection-manager'] },
  { name: 'NATS', port: 4222, packages: ['nats', '@nats-io/transport-node'], live: 'nats' },
  { name: 'etcd', port: 2379, packages: ['etcd3'], live: 'etcd' },
  { name: 'ZooKeeper', port: 2181, packages: ['zookeeper', 'node-zookeeper-client'], live: 'zookeeper' },
  { name: 'Elasticsearch', port: 9200, packages: ['@elastic/elasticsearch', '@opensearch-project/opensearch'] },
  { name: 'Cassandra', port: 9042, packages: ['cassandra-driver'] },
  { name: 'Memcached', port: 11211, packages: ['memcached', 'memjs'] },
];

/** Two sentences: that the store cannot be simulated, and what to do. */
export function describeMissingStore({ name, port, live }: MissingStore): string {
  const node = port === undefined ? '' : `add a node ${live ?? 'command'}() and `;
  return `${name} cannot be simulated; only PostgreSQL and Redis can. To test with it, ${node}use "capcheck live".`;
}
