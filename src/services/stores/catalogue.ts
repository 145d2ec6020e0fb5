import { fileURLToPath } from 'node:url';
import { entryFile } from '../../support/package-files.ts';
import type { ServerAddress } from '../definition/nodes/live-role.ts';
import type { Gateway } from './gateway/gateway.ts';

/** The bundled stores. Each has a folder of that name, with the test file tests.ts. */
export const STORE_NAMES: readonly string[] = [
  'etcd',
  'zookeeper',
  'redis',
  'redis-cluster',
  'postgres',
  'mariadb',
  'galera',
  'mongodb',
  'kafka',
  'nats',
];

/** Gateways for the stores that can use an existing server through the `url` option. */
export const GATEWAYS: Readonly<Record<string, (address: ServerAddress) => Promise<Gateway>>> = {
  postgres: async (address) => (await import('./postgres/gateway.ts')).openPostgres(address),
  mariadb: async (address) => (await import('./mariadb/gateway.ts')).openMariadb(address),
  redis: async (address) => (await import('./redis/gateway.ts')).openRedis(address),
};

/**
 * Maps simulation names to stores. The Kafka store is called `kafka-cluster`, because `kafka` is taken by a reference
 * system. Live runs accept both names.
 */
export const SIMULATED_STORES: ReadonlyMap<string, string> = new Map(
  STORE_NAMES.map((store) => [store === 'kafka' ? 'kafka-cluster' : store, store]),
);

/** A store's test file as an entry point of the build. */
export function storeEntry(name: string): string {
  return `services/stores/${name}/tests`;
}

/** The absolute path of a store's test file. */
export function storeFile(name: string): string {
  return fileURLToPath(entryFile(storeEntry(name)));
}
