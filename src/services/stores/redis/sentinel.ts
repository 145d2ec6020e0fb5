import { Refused } from '../../definition/clients/client-errors.ts';
import type { LiveHost, RoleHooks } from '../../definition/nodes/live-role.ts';
import { waitUntil } from '../requests.ts';
import { call, findMaster, IOREDIS, isInSync, PORT, REDIS_SERVER } from './connection.ts';

const SENTINEL_PORT = 26_379;
const GROUP = 'main';

/** Address of the master, according to the sentinel of a host. */
export async function askSentinel(host: string): Promise<string> {
  const master = await call<string[] | null>(host, SENTINEL_PORT, 'SENTINEL', 'get-master-addr-by-name', GROUP);
  if (master?.[0] === undefined) throw new Refused('the sentinel knows no master');
  return master[0];
}

export function formatSentinelConfig(host: LiveHost, hosts: readonly LiveHost[]): string {
  const [first, ...replicas] = hosts;
  return [
    `port ${SENTINEL_PORT}`,
    `bind ${host.bind}`,
    'protected-mode no',
    `sentinel announce-ip ${host.address}`,
    `sentinel monitor ${GROUP} ${first!.address} ${PORT} ${Math.floor(hosts.length / 2) + 1}`,
    `sentinel down-after-milliseconds ${GROUP} 1000`,
    `sentinel failover-timeout ${GROUP} 3000`,
    // List the replicas up front. Otherwise the sentinel only discovers them on its next poll, ten seconds later.
    ...replicas.map(({ address }) => `sentinel known-replica ${GROUP} ${address} ${PORT}`),
    '',
  ].join('\n');
}

/** The hooks of hosts that each run a server and a sentinel. */
export const SENTINEL_HOOKS: RoleHooks = {
  requires: [REDIS_SERVER, IOREDIS],
  // Wait until all sentinels agree on the master, or a final read could reach an old master.
  async ready({ host, hosts }) {
    await call(host.name, PORT, 'PING');
    return new Set(await Promise.all(hosts.map(({ name }) => askSentinel(name)))).size === 1;
  },
  async afterReady({ hosts }) {
    for (const { name } of hosts)
      await waitUntil(`${name} can take part in a failover`, async () => {
        const others = await call<unknown[]>(name, SENTINEL_PORT, 'SENTINEL', 'sentinels', GROUP);
        return others.length >= hosts.length - 1 && isInSync(name);
      });
  },
  leader: ({ hosts }) => findMaster(hosts, askSentinel),
};
