import { command, defineTest, type HostContext, type NodeDefinition, Refused } from '../../service/index.ts';
import type { Argv } from '../live-role.ts';
import { type Claim, defaults, type Setting } from './defaults.ts';
import { lists, type Step } from './lists.ts';
import { call, connect, isInSync, PORT, REQUIREMENTS, serverArgv } from './redis-connection.ts';
import { classified, waitUntil } from './requests.ts';

const SENTINEL_PORT = 26_379;
const GROUP = 'main';

/** Address of the master, according to the sentinel of a host. */
async function masterOf(host: string): Promise<string> {
  const master = await call<string[] | null>(host, SENTINEL_PORT, 'SENTINEL', 'get-master-addr-by-name', GROUP);
  if (master?.[0] === undefined) throw new Refused('the sentinel knows no master');
  return master[0];
}

function sentinelConfig({ host, hosts }: HostContext): string {
  const [first, ...replicas] = hosts;
  return [
    `port ${SENTINEL_PORT}`,
    `bind ${host.bind}`,
    'protected-mode no',
    `sentinel announce-ip ${host.address}`,
    `sentinel monitor ${GROUP} ${first!.address} ${PORT} ${Math.floor(hosts.length / 2) + 1}`,
    `sentinel down-after-milliseconds ${GROUP} 1000`,
    `sentinel failover-timeout ${GROUP} 3000`,
    // Otherwise the sentinel learns them only from its next query, ten seconds later.
    ...replicas.map(({ address }) => `sentinel known-replica ${GROUP} ${address} ${PORT}`),
    '',
  ].join('\n');
}

/** Each host runs a server and a sentinel. */
function servers(options: Argv): NodeDefinition {
  return command(
    ({ host, hosts: [first] }) => [
      [...serverArgv(host), ...options, ...(host.name === first!.name ? [] : ['--replicaof', first!.address, PORT])],
      ['redis-server', 'sentinel.conf', '--sentinel'],
    ],
    {
      count: 3,
      cwd: 'data',
      requires: REQUIREMENTS,
      files: (context) => ({ 'sentinel.conf': sentinelConfig(context) }),
      // While sentinels disagree, a final read could reach an old master.
      async ready({ host, hosts }) {
        await call(host.name, PORT, 'PING');
        return new Set(await Promise.all(hosts.map(({ name }) => masterOf(name)))).size === 1;
      },
      async setUp({ hosts }) {
        for (const { name } of hosts)
          await waitUntil(`${name} can take part in a failover`, async () => {
            const others = await call<unknown[]>(name, SENTINEL_PORT, 'SENTINEL', 'sentinels', GROUP);
            return others.length >= hosts.length - 1 && isInSync(name);
          });
      },
      async leader({ hosts }) {
        const master = await Promise.any(hosts.map(({ name }) => masterOf(name)));
        return hosts.find(({ address }) => address === master)?.name;
      },
    },
  );
}

function setting(options: Argv, claim: Claim): Setting {
  return defineTest({
    ...defaults(3_000),
    ...claim,
    ...lists('strict-serializable'),
    nodes: { n: servers(options) },
    async client({ hosts, index }) {
      const sentinels = hosts('n');
      const client = await connect(await masterOf(sentinels[index % sentinels.length]!));
      return {
        async txn(steps: readonly Step[]) {
          const transaction = client.multi();
          for (const [f, key, element] of steps)
            if (f === 'append') transaction.rpush(String(key), element);
            else transaction.lrange(String(key), 0, -1);
          const replies = await classified(transaction.exec());
          return steps.map((step, i): Step => {
            const [error, reply] = replies?.[i] ?? [new Error('no reply')];
            if (error !== null) throw error;
            return step[0] === 'append' ? step : ['r', step[1], (reply as readonly string[]).map(Number)];
          });
        },
        close: () => client.disconnect(),
      };
    },
  });
}

export const minReplicas: Setting = setting(['--min-replicas-to-write', 1, '--min-replicas-max-lag', 1], {
  description: 'a master without a replica rejects writes, but only after a second',
  expect: 'violated',
});

const asynchronous: Setting = setting([], {
  description: 'the master acknowledges writes before they are replicated',
  expect: 'violated',
});

export default asynchronous;
