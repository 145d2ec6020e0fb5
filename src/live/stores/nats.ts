import type * as JetStream from '@nats-io/jetstream';
import type * as Transport from '@nats-io/transport-node';
import { command, defineTest, type HostContext, type NodeDefinition, set } from '../../service/index.ts';
import { importPackage } from '../machine.ts';
import { type Claim, defaults, type Setting } from './defaults.ts';
import { waitUntil } from './requests.ts';

const PORT = 4222;
const ROUTE_PORT = 6222;
const STREAM = 'elements';
const READ_MILLIS = 10_000;

/** Connects without reconnects, since a client must show the behaviour of one server. */
async function connect(host: string) {
  const transport = await importPackage<typeof Transport>('@nats-io/transport-node');
  const { jetstream, jetstreamManager } = await importPackage<typeof JetStream>('@nats-io/jetstream');
  const options = { servers: `${host}:${PORT}`, reconnect: false, ignoreClusterUpdates: true, timeout: 2_000 };
  const connection = await transport.connect(options);
  const { streams } = await jetstreamManager(connection, { checkAPI: false, timeout: 2_000 });
  return { client: jetstream(connection), streams, close: () => connection.close() };
}

async function manage<T>(host: string, work: (streams: JetStream.StreamAPI) => Promise<T>): Promise<T> {
  const { streams, close } = await connect(host);
  try {
    return await work(streams);
  } finally {
    await close();
  }
}

/**
 * The stream according to its leader; undefined if the cluster knows no such stream.
 *
 * @throws Error if it has no leader: the state of a follower may be behind
 */
async function infoOf(streams: JetStream.StreamAPI): Promise<JetStream.StreamInfo | undefined> {
  const info = await streams.info(STREAM).catch((error: Error) => {
    if (error.name !== 'StreamNotFoundError') throw error;
  });
  if (info === undefined) return undefined;
  if (info.cluster?.leader === undefined) throw new Error('the stream has no leader');
  return info;
}

function configOf({ host: { name, bind, address }, hosts }: HostContext, storage: string): string {
  const routes = hosts.map((peer) => `"nats://${peer.address}:${ROUTE_PORT}"`).join(', ');
  return [
    `server_name: ${name}`,
    `listen: "${bind}:${PORT}"`,
    `cluster { name: main, listen: "${bind}:${ROUTE_PORT}", cluster_advertise: "${address}:${ROUTE_PORT}", routes: [${routes}] }`,
    `jetstream { store_dir: jetstream, ${storage} }`,
    '',
  ].join('\n');
}

function servers(storage: string): NodeDefinition {
  return command(['nats-server', '-c', 'nats.conf'], {
    count: 3,
    cwd: 'data',
    requires: [
      { program: 'nats-server', install: 'apt-get install nats-server' },
      { package: '@nats-io/transport-node', install: 'npm install @nats-io/transport-node' },
      { package: '@nats-io/jetstream', install: 'npm install @nats-io/jetstream' },
    ],
    files: (context) => ({ 'nats.conf': configOf(context, storage) }),
    ready: ({ host }) => manage(host.name, infoOf),
    // The cluster refuses the stream until its metadata leader knows all servers.
    setUp: ({ hosts }) =>
      waitUntil('the stream is created', () =>
        manage(hosts[0]!.name, (streams) => streams.add({ name: STREAM, subjects: [STREAM], num_replicas: 3 })),
      ),
    leader: async ({ hosts }) => (await Promise.any(hosts.map(({ name }) => manage(name, infoOf))))?.cluster?.leader,
  });
}

function setting(storage: string, claim: Claim): Setting {
  return defineTest({
    ...defaults(8_000),
    ...claim,
    nodes: { n: servers(storage) },
    workload: set({ onlyFinalReads: true }),
    faults: ['power-loss'],
    async client({ home }) {
      const { client, streams, close } = await connect(home('n'));
      return {
        add: async (element) => void (await client.publish(STREAM, String(element))),
        async read() {
          const count = (await infoOf(streams))?.state.messages ?? 0;
          const elements: number[] = [];
          if (count === 0) return elements;
          const consumer = await client.consumers.get(STREAM);
          for await (const message of await consumer.fetch({ max_messages: count, expires: READ_MILLIS }))
            elements.push(Number(message.string()));
          // A fetch that expires ends without an error, and its result would look like a loss.
          if (elements.length < count) throw new Error(`received only ${elements.length} of ${count} messages`);
          return elements;
        },
        close,
      };
    },
  });
}

export const syncAlways: Setting = setting('sync_interval: always', {
  description: 'each message is synced before it is acknowledged (nats-server 2.10 or later)',
  expect: 'holds',
});

const periodicSync: Setting = setting('', {
  description: 'a stream with three replicas syncs to disk every two minutes',
  expect: 'violated',
});

export default periodicSync;
