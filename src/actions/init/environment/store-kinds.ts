/** A store that `init` can add to a test. */
export interface StoreKind {
  /** The function that defines its node. */
  readonly factory: string;
  readonly options?: string;
  readonly role: string;
  readonly port: number;
  readonly isCluster?: true;
  /** Matches its images, the schemes of its URLs, and the names of its drivers. */
  readonly pattern: RegExp;
  /** Matches the names of the variables that concern only this kind. */
  readonly variables: RegExp;
  /** Matches its clients in a list of dependencies. */
  readonly clients: RegExp;
  readonly scheme?: string;
  /** The usual variable for its address. */
  readonly urlVariable: string;
  /** Set if an application may use it as its main database. */
  readonly database?: string;
  /** Set if it accepts any password. Other stores reject all. */
  readonly user?: string;
}

export const POSTGRES: StoreKind = {
  factory: 'postgres',
  role: 'db',
  port: 5432,
  scheme: 'postgresql',
  database: 'app',
  user: 'postgres',
  pattern: /\b(postgres(ql)?(_\w+)?|postgis|pgvector|pgautoupgrade|timescaledb|pgsql|psql|pgx?)$/i,
  variables: /(^|_)(PG|POSTGRES|PSQL)/,
  clients: /psycopg|asyncpg|pg8000|\bpostgres(ql)?\b|\bpgx?\b|lib\/pq\b/i,
  urlVariable: 'DATABASE_URL',
};

export const MARIADB: StoreKind = {
  factory: 'mariadb',
  role: 'mysql',
  port: 3306,
  scheme: 'mysql',
  database: 'test',
  user: 'root',
  pattern: /\b(mysql(2|-server)?|mariadb|percona|trilogy)$/i,
  variables: /MYSQL|MARIA/,
  clients: /mysql|mariadb|\btrilogy\b|asyncmy/i,
  urlVariable: 'DATABASE_URL',
};

const MONGODB: StoreKind = {
  factory: 'mongodb',
  options: 'count: 1',
  role: 'mongo',
  port: 27017,
  scheme: 'mongodb',
  database: 'app',
  pattern: /\bmongo(db(-community-server)?)?$/i,
  variables: /MONGO/,
  clients: /mongo|\bmotor\b|beanie/i,
  urlVariable: 'MONGODB_URI',
};

export const REDIS: StoreKind = {
  factory: 'redis',
  role: 'redis',
  port: 6379,
  scheme: 'redis',
  pattern: /\b(redis(s|cache|-stack(-server)?)?|valkey|keydb|dragonfly)$/i,
  variables: /REDIS|VALKEY/,
  clients: /redis|\b(bull(mq)?|sidekiq|resque|rq)\b/i,
  urlVariable: 'REDIS_URL',
};

const KAFKA: StoreKind = {
  factory: 'kafkaCluster',
  role: 'kafka',
  port: 9092,
  isCluster: true,
  pattern: /\b(kafka|redpanda)$/i,
  variables: /KAFKA/,
  clients: /kafka|sarama/i,
  urlVariable: 'KAFKA_BROKERS',
};

const NATS: StoreKind = {
  factory: 'nats',
  role: 'nats',
  port: 4222,
  scheme: 'nats',
  isCluster: true,
  pattern: /\bnats$/i,
  variables: /NATS/,
  clients: /\bnats\b/i,
  urlVariable: 'NATS_URL',
};

/** In the order of preference, for an application that supports several databases. */
export const STORE_KINDS: readonly StoreKind[] = [POSTGRES, MARIADB, MONGODB, REDIS, NATS, KAFKA];

export function storeNamed(name: string): StoreKind | undefined {
  return STORE_KINDS.find(({ pattern }) => pattern.test(name));
}

/** Also knows the connection strings of libpq and of Go's driver for MySQL. */
export function storeOfUrl(value: string): StoreKind | undefined {
  if (value.includes('@tcp(')) return MARIADB;
  if (/\bhost=/.test(value) && /(^| )dbname=/.test(value)) return POSTGRES;
  return /^([\w+:]+):\/\/./.exec(value)?.[1]!.split(/[+:]/).map(storeNamed).find(Boolean);
}
