import type { RoleContext } from '../../definition/nodes/live-role.ts';
import type { NodeDefinition } from '../../definition/nodes/node-definition.ts';
import { commandStore, requireNamespaces, type StoreOptions } from '../command-store.ts';
import { call, findMaster, IOREDIS, isInSync, PORT, REDIS_SERVER } from '../redis/connection.ts';
import { configure, SERVER_ARGV } from '../redis/live.ts';
import { waitUntil } from '../requests.ts';
import { redisProtocol } from '../redis/protocol.ts';

const SHARDS = 3;
const SLOTS = 16_384;
const SETTINGS = {
  appendonly: 'yes',
  appendfsync: 'always',
  'cluster-enabled': 'yes',
  'cluster-node-timeout': 1_000,
  'cluster-allow-replica-migration': 'no',
};

type SlotRange = readonly [first: number, last: number, master: readonly [address: string], ...replicas: unknown[]];

/** The address of the first shard's master, according to a host. */
export async function findFirstMaster(host: string): Promise<string> {
  const range = (await call<SlotRange[]>(host, PORT, 'CLUSTER', 'SLOTS')).find(([first]) => first === 0);
  if (range === undefined) throw new Error(`${host} knows no master of slot 0`);
  return range[2][0];
}

/** Whether a host sees three masters with a replica each, and none of them as failed. */
async function isHealthy(host: string): Promise<boolean> {
  const nodes = await call(host, PORT, 'CLUSTER', 'NODES');
  const isComplete = nodes.match(/\bslave\b/g)?.length === SHARDS && !/\bfail\b/.test(nodes);
  return isComplete && (await call(host, PORT, 'CLUSTER', 'INFO')).includes('cluster_state:ok') && isInSync(host);
}

/** The first three hosts become masters, and the others their replicas. */
async function formCluster({ hosts }: RoleContext): Promise<void> {
  for (const [i, { name }] of hosts.entries()) {
    await call(name, PORT, 'CLUSTER', 'SET-CONFIG-EPOCH', i + 1);
    const first = Math.round((i * SLOTS) / SHARDS);
    const end = Math.round(((i + 1) * SLOTS) / SHARDS);
    if (i < SHARDS) await call(name, PORT, 'CLUSTER', 'ADDSLOTSRANGE', first, end - 1);
  }
  for (const [i, { name }] of hosts.entries())
    await waitUntil(`${name} knows all nodes`, async () => {
      // A handshake is abandoned after the node timeout, so it may have to be repeated.
      for (const { address } of hosts.slice(0, i)) await call(name, PORT, 'CLUSTER', 'MEET', address, PORT);
      if (i < SHARDS) return;
      await call(name, PORT, 'CLUSTER', 'REPLICATE', await call(hosts[i - SHARDS]!.name, PORT, 'CLUSTER', 'MYID'));
    });
  for (const { name } of hosts) await waitUntil(`${name} sees a healthy cluster`, () => isHealthy(name));
}

/**
 * A Redis Cluster on port 6379. Live runs require network namespaces. The first three of its six hosts are masters,
 * with one replica each. `settings` go to redis.conf.
 *
 * @experimental
 * @example
 * ```ts
 * import { redisCluster } from 'capcheck';
 *
 * const nodes = { cache: redisCluster({ settings: { 'cluster-node-timeout': 2000 } }) };
 * ```
 */
export function redisCluster(options: Omit<StoreOptions, 'count'> = {}): NodeDefinition {
  return commandStore('redisCluster', options, {
    argv: SERVER_ARGV,
    count: 2 * SHARDS,
    protocol: redisProtocol,
    fileSystem: 'safe-append',
    requires: [REDIS_SERVER, IOREDIS],
    prepare(context) {
      requireNamespaces(context);
      for (const host of context.hosts)
        configure(host, { ...SETTINGS, 'cluster-announce-ip': host.address, ...options.settings });
    },
    async ready({ host: { name } }) {
      const isAlone = /cluster_known_nodes:1\s/.test(await call(name, PORT, 'CLUSTER', 'INFO'));
      return isAlone || isHealthy(name);
    },
    afterReady: formCluster,
    leader: ({ hosts }) => findMaster(hosts, findFirstMaster),
  });
}
