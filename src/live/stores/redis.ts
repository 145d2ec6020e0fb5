import type * as Ioredis from 'ioredis';
import { Refused } from '../client-errors.ts';
import { importPackage } from '../machine.ts';
import { defineStore, type LiveNode, type MicroOperation, type Store } from '../store.ts';

const PORT = 6379;
const SENTINEL_PORT = 26_379;
const GROUP = 'main';

/** Connects without retries, since a retried command could take effect twice. */
async function connect(host: string, port: number): Promise<Ioredis.Redis> {
  const { Redis } = await importPackage<typeof Ioredis>('ioredis');
  const client = new Redis(port, host, {
    lazyConnect: true,
    connectTimeout: 500,
    maxRetriesPerRequest: 0,
    autoResendUnfulfilledCommands: false,
    retryStrategy: () => null,
  });
  client.on('error', () => undefined);
  await client.connect();
  return client;
}

/** Address of the master, according to the sentinel of a node. */
async function masterOf({ address }: LiveNode): Promise<string> {
  const sentinel = await connect(address, SENTINEL_PORT);
  try {
    const found = (await sentinel.call('SENTINEL', 'get-master-addr-by-name', GROUP)) as readonly string[] | null;
    if (found?.[0] === undefined) throw new Refused('the sentinel knows no master');
    return found[0];
  } finally {
    sentinel.disconnect();
  }
}

export const REDIS: Store = defineStore({
  name: 'redis',
  electionMillis: 3_000,
  requires: [
    { program: 'redis-server', install: 'apt-get install redis-server' },
    { package: 'ioredis', install: 'npm install ioredis' },
  ],
  settings: {
    default: { description: 'the master acknowledges writes before they are replicated', expect: 'violated' },
    'min-replicas': {
      description:
        'a master with no reachable replica rejects writes after a second, which narrows the window but does not close it',
      expect: 'violated',
    },
  },
  command(node, nodes, setting) {
    const [first, ...replicas] = nodes;
    const sentinel = [
      `port ${SENTINEL_PORT}`,
      `bind ${node.bind}`,
      'protected-mode no',
      `sentinel announce-ip ${node.address}`,
      `sentinel monitor ${GROUP} ${first?.address} ${PORT} ${Math.floor(nodes.length / 2) + 1}`,
      `sentinel down-after-milliseconds ${GROUP} 1000`,
      `sentinel failover-timeout ${GROUP} 3000`,
      // Otherwise the sentinel learns them only from its next query, ten seconds later.
      ...replicas.map(({ address }) => `sentinel known-replica ${GROUP} ${address} ${PORT}`),
    ];
    return [
      {
        run: 'redis-server',
        args: [
          ...['--port', PORT, '--bind', node.bind, '--protected-mode', 'no', '--replica-announce-ip', node.address],
          ...['--save', '', '--appendonly', 'yes', '--repl-diskless-sync-delay', 0],
          ...(setting === 'min-replicas' ? ['--min-replicas-to-write', 1, '--min-replicas-max-lag', 1] : []),
          ...(node === first ? [] : ['--replicaof', `${first?.address} ${PORT}`]),
        ],
      },
      {
        run: 'redis-server',
        args: ['sentinel.conf', '--sentinel'],
        files: { 'sentinel.conf': `${sentinel.join('\n')}\n` },
      },
    ];
  },
  /** Waits until each sentinel knows the others and both replicas, which a failover requires. */
  async setUp(nodes) {
    for (const { address } of nodes) {
      const sentinel = await connect(address, SENTINEL_PORT);
      try {
        for (;;) {
          const masters = (await sentinel.call('SENTINEL', 'masters')) as readonly (readonly string[])[];
          const fields = masters[0] ?? [];
          const countOf = (name: string): number => Number(fields[fields.indexOf(name) + 1]);
          if (countOf('num-slaves') >= nodes.length - 1 && countOf('num-other-sentinels') >= nodes.length - 1) break;
          await new Promise((resolve) => setTimeout(resolve, 100));
        }
      } finally {
        sentinel.disconnect();
      }
    }
  },
  async leader(nodes) {
    for (const node of nodes) {
      const master = await masterOf(node).catch(() => undefined);
      if (master !== undefined) return nodes.find(({ address }) => address === master)?.name;
    }
    return undefined;
  },
  async connect(node) {
    const client = await connect(await masterOf(node), PORT);
    return {
      async transact(operations) {
        const transaction = client.multi();
        for (const [f, key, value] of operations)
          if (f === 'append') transaction.rpush(key, value);
          else transaction.lrange(key, 0, -1);
        const answers = (await transaction.exec()) ?? [];
        return operations.map((operation, i): MicroOperation => {
          const [error, answer] = answers[i] ?? [new Error('no answer')];
          if (error !== null) throw error;
          return operation[0] === 'append' ? operation : ['r', operation[1], (answer as readonly string[]).map(Number)];
        });
      },
      close: () => client.disconnect(),
    };
  },
});
