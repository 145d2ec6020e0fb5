import type { RoleContext } from '../../definition/nodes/live-role.ts';
import type { NodeDefinition } from '../../definition/nodes/node-definition.ts';
import { commandStore, formatFlags, type StoreOptions } from '../command-store.ts';
import { findHost, waitUntil } from '../requests.ts';
import { PORT, runCommand } from './connection.ts';
import { mongodbProtocol } from './protocol.ts';
import { saveCollections } from './snapshot.ts';

/** Flags for atomicity tests: disable compression so that we can parse calls, and enable fail points. */
const SINGLE_HOST_FLAGS = ['--networkMessageCompressors=disabled', '--setParameter=enableTestCommands=1'];

const refuseReplicas = (): Promise<never> =>
  Promise.reject(new Error('an atomicity test does not control replication; use mongodb({ count: 1 }).'));

// Every version supports `isMaster`. Its newer name, `hello`, requires 4.2.10 or later.
const isPrimary = async (host: string): Promise<boolean> =>
  (await runCommand(host, { isMaster: 1 }))['ismaster'] === true;

async function initiate({ hosts }: RoleContext): Promise<void> {
  const members = hosts.map(({ address }, _id) => ({ _id, host: `${address}:${PORT}` }));
  const settings = { electionTimeoutMillis: 2_000, heartbeatIntervalMillis: 500 };
  await runCommand(hosts[0]!.name, { replSetInitiate: { _id: 'rs', members, settings } });
  await waitUntil('a primary is elected and all members replicate', async () => {
    const primary = await findHost(hosts, isPrimary);
    const write = { appendOplogNote: 1, data: { msg: 'initiated' }, writeConcern: { w: hosts.length } };
    return primary !== undefined && runCommand(primary, write);
  });
}

/**
 * The MongoDB replica set `rs` on port 27017. It has three hosts by default. `settings` are server
 * parameters, as for `--setParameter`. An atomicity test needs `count: 1`.
 *
 * @experimental
 * @example
 * ```ts
 * import { mongodb, node } from 'capcheck';
 *
 * const env = { MONGODB_URL: 'mongodb://db1,db2,db3/shop?replicaSet=rs' };
 * const nodes = { db: mongodb(), api: node('./server.js', { env }) };
 * ```
 */
export function mongodb(options: StoreOptions = {}): NodeDefinition {
  const isSingle = options.count === 1;
  return commandStore('mongodb', options, {
    argv: ({ host }) => [
      ...['mongod', '--replSet', 'rs', '--bind_ip', host.bind, '--dbpath', host.data, '--nounixsocket', '--quiet'],
      ...['--wiredTigerCacheSizeGB', 0.25, '--oplogSize', 100],
      ...(isSingle ? SINGLE_HOST_FLAGS : []),
      ...formatFlags({ diagnosticDataCollectionEnabled: 'false', ...options.settings }, '--setParameter='),
    ],
    protocol: mongodbProtocol,
    save: isSingle ? saveCollections : refuseReplicas,
    requires: [
      { program: 'mongod', install: 'micromamba install --channel conda-forge mongodb' },
      { package: 'mongodb', install: 'npm install mongodb' },
    ],
    async ready({ host }) {
      const {
        isreplicaset: isUninitiated,
        primary,
        secondary,
        ismaster,
      } = await runCommand(host.name, { isMaster: 1 });
      return isUninitiated === true || (primary !== undefined && (secondary === true || ismaster === true));
    },
    afterReady: initiate,
    leader: ({ hosts }) => findHost(hosts, isPrimary),
  });
}
