import {
  type ConnectionOptions,
  creatingTables,
  type HostChoice,
  hostChoice,
  readingLocally,
} from '../clients/database-client.ts';
import { type RegisterClient, registers } from '../clients/registers.ts';
import { ZooKeeperSession } from './session.ts';

/** @experimental */
export interface ZookeeperClientOptions extends ConnectionOptions {
  /** Whether a client writes before each read, which brings its server up to date. Default: true. */
  readonly writesBeforeRead?: boolean;
}

/**
 * The node that clients write to before each read. `sync` is not enough, because a leader that doesn't yet know it was
 * deposed still acknowledges a `sync`.
 */
const BARRIER = '/barrier';

/**
 * Checks that the nodes `/x`, `/y` and `/z` are linearizable and that the servers agree, over ZooKeeper's protocol.
 *
 * @experimental
 * @example
 * ```ts
 * import { clients, defineTest, zookeeper } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { keeper: zookeeper() },
 *   ...clients.zookeeperRegisters('keeper', { writesBeforeRead: true }),
 * });
 * ```
 */
export function zookeeperRegisters(role: string, options: ZookeeperClientOptions = {}): RegisterClient {
  const hostOf = hostChoice('zookeeperRegisters', role, options, ['writesBeforeRead']);
  const { port, writesBeforeRead = true } = options;
  return {
    setup: creatingTables(role, 'node:net', async (host) => {
      const session = await ZooKeeperSession.open(host, port);
      for (const path of [BARRIER, '/x', '/y', '/z']) await session.create(path, '');
      session.close();
    }),
    ...connecting(hostOf, port, writesBeforeRead),
    replicas: readingLocally(
      role,
      'read',
      connecting(({ home }) => home(role), port, false),
    ),
  };
}

function connecting(hostOf: HostChoice, port: number | undefined, writesBeforeRead: boolean): RegisterClient {
  return registers(async (context) => {
    const session = await ZooKeeperSession.open(await hostOf(context), port);
    return {
      async read(key) {
        if (writesBeforeRead) await session.set(BARRIER, '');
        const data = (await session.get(`/${key}`))?.data ?? '';
        return data === '' ? null : Number(data);
      },
      write: (key, value) => session.set(`/${key}`, String(value)),
      async cas(key, from, to) {
        const node = await session.get(`/${key}`);
        return node?.data === String(from) && session.set(`/${key}`, String(to), node.version);
      },
      close: () => session.close(),
    };
  });
}
