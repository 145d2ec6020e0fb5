import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { importPackage } from '../machine.ts';
import { defineStore, type LiveNode, type PlacedRecord, type Store } from '../store.ts';

const PORT = 9092;
const CONTROLLER_PORT = 9093;
const TOPIC = 'records';
const PARTITIONS = 3;
const CLUSTER_ID = 'AAAAAAAAQACAAAAAAAAAAA';
const DOWNLOAD = 'download it from https://kafka.apache.org/downloads and add its bin directory to the PATH';

/** For three servers on one machine: little memory, and a fast compiler. */
const JVM: Readonly<Record<string, string>> = {
  KAFKA_HEAP_OPTS: '-Xmx200m',
  KAFKA_JVM_PERFORMANCE_OPTS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
  LOG_DIR: 'logs',
};

/** The subset of the client library's API that is used here. */
interface Connected {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
}
interface Producer extends Connected {
  send(batch: object): Promise<readonly { readonly baseOffset?: string }[]>;
}
interface Consumer extends Connected {
  subscribe(options: object): Promise<void>;
  run(options: { eachMessage(found: Found): Promise<void> }): Promise<void>;
}
interface Found {
  readonly partition: number;
  readonly message: { readonly offset: string; readonly value: Buffer | null };
}
interface Admin extends Connected {
  createTopics(options: object): Promise<boolean>;
  fetchTopicMetadata(options: object): Promise<{
    readonly topics: readonly { readonly partitions: readonly { partitionId: number; leader: number }[] }[];
  }>;
  fetchTopicOffsets(topic: string): Promise<readonly { readonly partition: number; readonly high: string }[]>;
}
interface Kafka {
  producer(options: object): Producer;
  consumer(options: object): Consumer;
  admin(): Admin;
}
interface KafkaJs {
  readonly default: { readonly Kafka: new (options: object) => Kafka };
}

const TIMEOUTS = { connectionTimeout: 800, requestTimeout: 1_500 };
/** Brokers that have just started can take many seconds to create a topic. */
const SETUP_TIMEOUTS = { connectionTimeout: 20_000, requestTimeout: 20_000 };

async function clientOf({ address }: LiveNode, timeouts = TIMEOUTS): Promise<Kafka> {
  const { default: kafkajs } = await importPackage<KafkaJs>('kafkajs');
  return new kafkajs.Kafka({
    brokers: [`${address}:${PORT}`],
    logLevel: 0,
    ...timeouts,
    // A retry could append a record twice.
    retry: { retries: 0 },
  });
}

/** Connects, calls `work`, and always disconnects. */
async function using<C extends Connected, T>(connection: C, work: (connected: C) => Promise<T>): Promise<T> {
  try {
    await connection.connect();
    return await work(connection);
  } finally {
    await connection.disconnect();
  }
}

/** Configuration of a server that is both broker and controller. */
function configOf(node: LiveNode, nodes: readonly LiveNode[]): string {
  const { bind, address } = node;
  const voters = nodes.map((voter) => `${idOf(voter, nodes)}@${voter.address}:${CONTROLLER_PORT}`);
  return [
    'process.roles=broker,controller',
    `node.id=${idOf(node, nodes)}`,
    `controller.quorum.voters=${voters.join()}`,
    `listeners=PLAINTEXT://${bind}:${PORT},CONTROLLER://${bind}:${CONTROLLER_PORT}`,
    `advertised.listeners=PLAINTEXT://${address}:${PORT},CONTROLLER://${address}:${CONTROLLER_PORT}`,
    'controller.listener.names=CONTROLLER',
    'log.dirs=data',
    'default.replication.factor=3',
    'min.insync.replicas=2',
    'offsets.topic.replication.factor=3',
    'offsets.topic.num.partitions=1',
    'group.initial.rebalance.delay.ms=0',
    // The cleaner's buffer is too large for this heap.
    'log.cleaner.enable=false',
    // Kafka allocates its indexes in advance, by default with ten megabytes each.
    'log.index.size.max.bytes=65536',
    'broker.heartbeat.interval.ms=500',
    'broker.session.timeout.ms=3000',
    // A server that can send but not receive stays an in-sync replica for this long, during which no record is
    // acknowledged.
    'replica.lag.time.max.ms=3000',
    // Otherwise a server may wait up to ten seconds after a partition before it reconnects.
    'socket.connection.setup.timeout.ms=1000',
    'socket.connection.setup.timeout.max.ms=1000',
    '',
  ].join('\n');
}

/** The file that `kafka-storage.sh format` would write. Writing it directly avoids a JVM start, which takes seconds. */
function identityOf(node: LiveNode, nodes: readonly LiveNode[]): string {
  const directory = randomBytes(16).toString('base64url');
  return `version=1\ncluster.id=${CLUSTER_ID}\nnode.id=${idOf(node, nodes)}\ndirectory.id=${directory}\n`;
}

function idOf({ name }: LiveNode, nodes: readonly LiveNode[]): number {
  return nodes.findIndex((node) => node.name === name) + 1;
}

export const KAFKA: Store = defineStore({
  name: 'kafka',
  electionMillis: 4_000,
  requires: [
    { program: 'kafka-server-start.sh', install: DOWNLOAD },
    { package: 'kafkajs', install: 'npm install kafkajs' },
  ],
  settings: {
    'acks-all': { description: 'all in-sync replicas (at least two) acknowledge each record', expect: 'holds' },
    'acks-1': {
      description: 'only the leader acknowledges each record',
      expect: 'violated',
      faults: ['partition'],
    },
  },
  command: (node, nodes) => ({
    run: 'kafka-server-start.sh',
    args: ['server.properties'],
    env: JVM,
    files: { 'server.properties': configOf(node, nodes), 'data/meta.properties': identityOf(node, nodes) },
  }),
  async setUp([node]) {
    const kafka = await clientOf(node!, SETUP_TIMEOUTS);
    const topics = [{ topic: TOPIC, numPartitions: PARTITIONS, replicationFactor: 3 }];
    await using(kafka.admin(), (admin) =>
      admin.createTopics({ topics, waitForLeaders: true, timeout: SETUP_TIMEOUTS.requestTimeout }),
    );
  },
  /** The leader of the first partition. */
  async leader(nodes) {
    for (const node of nodes) {
      const kafka = await clientOf(node);
      const known = await using(kafka.admin(), (admin) => admin.fetchTopicMetadata({ topics: [TOPIC] })).catch(
        () => undefined,
      );
      const id = known?.topics[0]?.partitions.find(({ partitionId }) => partitionId === 0)?.leader ?? 0;
      if (id > 0) return nodes[id - 1]?.name;
    }
    return undefined;
  },
  async connect(node, _nodes, setting) {
    const kafka = await clientOf(node);
    const producer = kafka.producer({ allowAutoTopicCreation: false });
    await producer.connect();
    const acks = setting === 'acks-1' ? 1 : -1;
    return {
      partitions: PARTITIONS,
      async append(partition, value) {
        const messages = [{ partition, value: String(value) }];
        const [answer] = await producer.send({ topic: TOPIC, acks, timeout: 1_500, messages });
        return Number(answer?.baseOffset);
      },
      readLogs: () => readLogs(kafka),
      close: () => producer.disconnect(),
    };
  },
});

/** Reads all records of each partition, up to its current end. */
async function readLogs(kafka: Kafka): Promise<readonly (readonly PlacedRecord[])[]> {
  const logs: PlacedRecord[][] = Array.from({ length: PARTITIONS }, () => []);
  const groupId = randomBytes(8).toString('hex');
  let isOver = false;
  // A consumer that is disconnected while it recovers from an error restarts, and would keep reading until this process
  // exits.
  const retry = { retries: 10, restartOnFailure: async () => !isOver };
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 100, retry });
  return using(kafka.admin(), (admin) =>
    using(consumer, async () => {
      await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
      await consumer.run({
        async eachMessage({ partition, message: { offset, value } }) {
          logs[partition]?.push([Number(offset), Number(value?.toString())]);
        },
      });
      try {
        for (;;) {
          const ends = await admin.fetchTopicOffsets(TOPIC);
          if (ends.every(({ partition, high }) => (logs[partition]?.at(-1)?.[0] ?? -1) + 1 >= Number(high)))
            return logs;
          await sleep(50);
        }
      } finally {
        isOver = true;
      }
    }),
  );
}
