import { command, defineTest, type RoleContext, set } from '../../service/index.ts';
import { type Claim, defaults, requireNamespaces, type Setting } from './defaults.ts';
import { call, connect, isInSync, PORT, REQUIREMENTS, serverArgv } from './redis-connection.ts';
import { classified, waitUntil } from './requests.ts';

const SHARDS = 3;
const SLOTS = 16_384;
/** The only key. It belongs to the first shard; the other masters vote in its failovers. */
const KEY = 'numbers';
const WAIT_MILLIS = 1_000;

type SlotRange = readonly [first: number, last: number, master: readonly [address: string], ...replicas: unknown[]];

/** Address of the key's master, according to a host. */
async function masterOf(host: string): Promise<string> {
  const slot = await call<number>(host, PORT, 'CLUSTER', 'KEYSLOT', KEY);
  const ranges = await call<SlotRange[]>(host, PORT, 'CLUSTER', 'SLOTS');
  const range = ranges.find(([first, last]) => first <= slot && slot <= last);
  if (range === undefined) throw new Error(`${host} knows no master of slot ${slot}`);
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
    const [first, end] = [Math.round((i * SLOTS) / SHARDS), Math.round(((i + 1) * SLOTS) / SHARDS)];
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

const server = command(
  ({ host }) => [
    ...serverArgv(host),
    ...['--appendfsync', 'always', '--cluster-enabled', 'yes', '--cluster-node-timeout', 1_000],
    ...['--cluster-announce-ip', host.address, '--cluster-allow-replica-migration', 'no'],
  ],
  {
    count: 2 * SHARDS,
    cwd: 'data',
    requires: REQUIREMENTS,
    prepare: requireNamespaces,
    async ready({ host: { name } }) {
      const isAlone = /cluster_known_nodes:1\s/.test(await call(name, PORT, 'CLUSTER', 'INFO'));
      return isAlone || isHealthy(name);
    },
    setUp: formCluster,
    async leader({ hosts }) {
      const master = await Promise.any(hosts.map(({ name }) => masterOf(name)));
      return hosts.find(({ address }) => address === master)?.name;
    },
  },
);

function setting(waits: boolean, claim: Claim): Setting {
  return defineTest({
    ...defaults(3_000),
    ...claim,
    nodes: { n: server },
    // Even with WAIT, an earlier read could return an element that is never acknowledged, and then lost.
    workload: set({ onlyFinalReads: true }),
    async client({ hosts, index }) {
      const nodes = hosts('n');
      const client = await connect(await masterOf(nodes[index % nodes.length]!));
      return {
        async add(element) {
          await classified(client.sadd(KEY, element));
          if (waits && (await client.wait(1, WAIT_MILLIS)) < 1) throw new Error('the replica did not confirm in time');
        },
        read: async () => (await client.smembers(KEY)).map(Number),
        close: () => client.disconnect(),
      };
    },
  });
}

export const wait: Setting = setting(true, {
  description: 'a write counts only when `WAIT` confirms that the only replica has it',
  expect: 'holds',
});

const asynchronous: Setting = setting(false, {
  description: 'a master acknowledges writes before its replica has them',
  expect: 'violated',
});

export default asynchronous;
