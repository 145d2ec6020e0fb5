import { set } from '../../../workloads/catalogue/objects.ts';
import { contactHost, defineSetting, type SettingClaim, type StoreSetting } from '../bundled/defaults.ts';
import { connect } from '../redis/connection.ts';
import { classified } from '../requests.ts';
import { findFirstMaster, redisCluster } from './redis-cluster.ts';

/** The only key. Its slot, 2964, belongs to the first shard; the other masters vote in its failovers. */
const KEY = 'set';
const FIRST_SHARD: readonly string[] = ['n1', 'n4'];
const WAIT_MILLIS = 1_000;

async function openReplica(host: string) {
  const client = await connect(host);
  // Without READONLY, a replica redirects reads to its master.
  const read = () => client.readonly().then(async () => (await client.smembers(KEY)).map(Number));
  return { read, close: () => client.disconnect() };
}

function setting(waits: boolean, claim: SettingClaim): StoreSetting {
  return defineSetting('redis-cluster', 3_000, {
    ...claim,
    nodes: { n: redisCluster() },
    // A slot has only two copies, so overlapping faults could take out both.
    faultLimits: { overlap: false },
    // Even with WAIT, an earlier read could return an element that is never acknowledged, and then lost.
    workload: set({ onlyFinalReads: true }),
    async client(context) {
      const client = await connect(await findFirstMaster(contactHost(context)));
      return {
        async add(element) {
          await classified(client.sadd(KEY, element));
          if (waits && (await client.wait(1, WAIT_MILLIS)) < 1) throw new Error('the replica did not confirm in time');
        },
        read: async () => (await client.smembers(KEY)).map(Number),
        close: () => client.disconnect(),
      };
    },
    replicas: { n: ({ host }) => (FIRST_SHARD.includes(host) ? openReplica(host) : null) },
  });
}

export const wait: StoreSetting = setting(true, {
  description: 'a write counts only when `WAIT` confirms that the only replica has it',
  expect: 'holds',
});

const asynchronous: StoreSetting = setting(false, {
  description: 'a master acknowledges writes before its replica has them',
  expect: 'violated',
});

export default asynchronous;
