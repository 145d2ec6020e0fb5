import { fileURLToPath } from 'node:url';
import { entryFile } from '../../package-files.ts';

/** The bundled stores of `capcheck live`. */
export const STORE_NAMES: readonly string[] = ['etcd', 'redis', 'postgres', 'nats', 'zookeeper', 'kafka'];

/** The absolute path of a store's test file. */
export function storeFile(name: string): string {
  return fileURLToPath(entryFile(`live/stores/${name}`));
}
