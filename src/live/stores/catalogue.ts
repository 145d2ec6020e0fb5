import { fileURLToPath } from 'node:url';
import { entryFile } from '../../package-files.ts';

/** The bundled stores of `capcheck live`. Each is a test file of that name in this folder. */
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
  return `live/stores/${name}`;
}

/** The absolute path of a store's test file. */
export function storeFile(name: string): string {
  return fileURLToPath(entryFile(storeEntry(name)));
}
