import { fileURLToPath } from 'node:url';
import { entryFile } from '../support/package-files.ts';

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

/** A store's test file as an entry point of the build. */
export function storeEntry(name: string): string {
  return `stores/${name}/tests`;
}

/** The absolute path of a store's test file. */
export function storeFile(name: string): string {
  return fileURLToPath(entryFile(storeEntry(name)));
}
