import { Refused } from '../client-errors.ts';
import { importPackage } from '../machine.ts';
import { defineStore, type LiveNode, type Store } from '../store.ts';

const PORT = 4222;
const ROUTE_PORT = 6222;
const STREAM = 'elements';
const READ_MILLIS = 10_000;

/** The subset that is used of @nats-io/transport-node and @nats-io/jetstream. */
interface Connection {
  close(): Promise<void>;
}
interface Transport {
  connect(options: object): Promise<Connection>;
}
interface Message {
  string(): string;
}
interface JetStream {
  jetstream(connection: Connection): {
    publish(subject: string, payload: string): Promise<unknown>;
    readonly consumers: {
      get(stream: string): Promise<{ fetch(options: object): Promise<AsyncIterable<Message>> }>;
    };
  };
  jetstreamManager(connection: Connection): Promise<{
    readonly streams: {
      add(config: object): Promise<unknown>;
      info(stream: string): Promise<{
        readonly state: { readonly messages: number };
        readonly cluster?: { readonly leader?: string };
      }>;
    };
  }>;
}

async function open({ address }: LiveNode): Promise<Connection> {
  const { connect } = await importPackage<Transport>('@nats-io/transport-node');
  // Without reconnects, since a client must show the behaviour of one server.
  return connect({ servers: `${address}:${PORT}`, reconnect: false, ignoreClusterUpdates: true, timeout: 1_000 });
}

/** The stream's information at a node; undefined if the stream doesn't exist. */
async function infoOf(connection: Connection) {
  const { jetstreamManager } = await importPackage<JetStream>('@nats-io/jetstream');
  const { streams } = await jetstreamManager(connection);
  try {
    return await streams.info(STREAM);
  } catch (error) {
    if (error instanceof Error && error.name === 'StreamNotFoundError') return undefined;
    throw error;
  }
}

export const NATS: Store = defineStore({
  name: 'nats',
  electionMillis: 8_000,
  requires: [
    { program: 'nats-server', install: 'apt-get install nats-server' },
    { package: '@nats-io/transport-node', install: 'npm install @nats-io/transport-node' },
    { package: '@nats-io/jetstream', install: 'npm install @nats-io/jetstream' },
  ],
  settings: {
    default: {
      description: 'a stream with three replicas that syncs to disk every two minutes, under power loss',
      expect: 'violated',
      faults: ['power-loss'],
    },
    'sync-always': {
      description: 'each message is synced before it is acknowledged (nats-server 2.10 or later), under power loss',
      expect: 'holds',
      faults: ['power-loss'],
    },
  },
  command({ name, bind, address }, nodes, setting) {
    const routes = nodes.map((node) => `"nats://${node.address}:${ROUTE_PORT}"`).join(', ');
    const config = [
      `server_name: ${name}`,
      `listen: "${bind}:${PORT}"`,
      `cluster { name: main, listen: "${bind}:${ROUTE_PORT}", cluster_advertise: "${address}:${ROUTE_PORT}", routes: [${routes}] }`,
      `jetstream { store_dir: jetstream${setting === 'sync-always' ? ', sync_interval: always' : ''} }`,
    ];
    return { run: 'nats-server', args: ['-c', 'nats.conf'], files: { 'nats.conf': `${config.join('\n')}\n` } };
  },
  /** Retries, since the cluster refuses new streams until it has elected a metadata leader. */
  async setUp([node]) {
    const { jetstreamManager } = await importPackage<JetStream>('@nats-io/jetstream');
    const connection = await open(node!);
    for (;;) {
      try {
        const { streams } = await jetstreamManager(connection);
        await streams.add({ name: STREAM, subjects: [STREAM], num_replicas: 3 });
        return await connection.close();
      } catch {
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
    }
  },
  async leader(nodes) {
    for (const node of nodes) {
      const connection = await open(node).catch(() => undefined);
      const info = connection && (await infoOf(connection).catch(() => undefined));
      await connection?.close();
      if (info?.cluster?.leader !== undefined) return info.cluster.leader;
    }
    return undefined;
  },
  async connect(node) {
    const { jetstream } = await importPackage<JetStream>('@nats-io/jetstream');
    const connection = await open(node);
    const client = jetstream(connection);
    try {
      await infoOf(connection);
    } catch (error) {
      await connection.close();
      throw new Refused('JetStream is not ready on this node', { cause: error });
    }
    return {
      add: (value) => client.publish(STREAM, String(value)),
      async readAll() {
        const messages = (await infoOf(connection))?.state.messages ?? 0;
        const elements: number[] = [];
        if (messages === 0) return elements;
        const consumer = await client.consumers.get(STREAM);
        for await (const message of await consumer.fetch({ max_messages: messages, expires: READ_MILLIS }))
          elements.push(Number(message.string()));
        return elements;
      },
      close: () => connection.close(),
    };
  },
});
