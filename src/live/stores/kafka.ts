import { randomBytes } from 'node:crypto';
import { command, defineTest, type HostContext, type LiveHost } from '../../service/index.ts';
import { kafka } from '../../workloads/catalogue/messaging.ts';
import { type Claim, defaults, type Setting } from './defaults.ts';
import { administer, kafkaClient, PORT, TOPIC } from './kafka-client.ts';
import { waitUntil } from './requests.ts';

const CONTROLLER_PORT = 9093;
const PARTITIONS = 3;
const CLUSTER_ID = 'AAAAAAAAQACAAAAAAAAAAA';
const DOWNLOAD = 'download it from https://kafka.apache.org/downloads and add its bin directory to the PATH';

/** For three servers on one machine: little memory, and a fast compiler. */
const JVM: Readonly<Record<string, string>> = {
  KAFKA_HEAP_OPTS: '-Xmx200m',
  KAFKA_JVM_PERFORMANCE_OPTS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
  LOG_DIR: 'logs',
};

/** Configuration of a server that is both broker and controller. */
function configOf({ host, hosts }: HostContext): string {
  const { bind, address } = host;
  const voters = hosts.map((voter) => `${idOf(voter, hosts)}@${voter.address}:${CONTROLLER_PORT}`);
  return [
    'process.roles=broker,controller',
    `node.id=${idOf(host, hosts)}`,
    `controller.quorum.voters=${voters.join()}`,
    `listeners=PLAINTEXT://${bind}:${PORT},CONTROLLER://${bind}:${CONTROLLER_PORT}`,
    `advertised.listeners=PLAINTEXT://${address}:${PORT},CONTROLLER://${address}:${CONTROLLER_PORT}`,
    'controller.listener.names=CONTROLLER',
    'log.dirs=data',
    'default.replication.factor=3',
    'min.insync.replicas=2',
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
function identityOf({ host, hosts }: HostContext): string {
  const directory = randomBytes(16).toString('base64url');
  return `version=1\ncluster.id=${CLUSTER_ID}\nnode.id=${idOf(host, hosts)}\ndirectory.id=${directory}\n`;
}

function idOf({ name }: LiveHost, hosts: readonly LiveHost[]): number {
  return hosts.findIndex((host) => host.name === name) + 1;
}

const server = command(['kafka-server-start.sh', 'server.properties'], {
  count: 3,
  cwd: 'data',
  requires: [
    { program: 'kafka-server-start.sh', install: DOWNLOAD },
    { package: 'kafkajs', install: 'npm install kafkajs' },
  ],
  env: JVM,
  files: (context) => ({ 'server.properties': configOf(context), 'data/meta.properties': identityOf(context) }),
  ready: ({ host, hosts }) =>
    administer(host.name, async (admin) => {
      // This fails while a partition has no leader.
      if ((await admin.listTopics()).includes(TOPIC)) await admin.fetchTopicOffsets(TOPIC);
      return (await admin.describeCluster()).brokers.length === hosts.length;
    }),
  setUp: ({ hosts }) =>
    waitUntil('each partition has a leader', () =>
      administer(hosts[0]!.name, async (admin) => {
        const topics = [{ topic: TOPIC, numPartitions: PARTITIONS, replicationFactor: hosts.length }];
        await admin.createTopics({ topics, waitForLeaders: false });
        await admin.fetchTopicOffsets(TOPIC);
      }),
    ),
  /** The leader of the first partition. */
  async leader({ hosts }) {
    const requests = hosts.map(({ name }) =>
      administer(name, (admin) => admin.fetchTopicMetadata({ topics: [TOPIC] })),
    );
    const { topics } = await Promise.any(requests);
    const id = topics[0]?.partitions.find(({ partitionId }) => partitionId === 0)?.leader ?? 0;
    return hosts[id - 1]?.name;
  },
});

const records = kafka({ partitions: PARTITIONS, onlyFinalReads: true });

const BASE = {
  ...defaults(4_000),
  nodes: { n: server },
  // The clients send no transactions.
  workload: { ...records, guarantees: records.guarantees.filter(({ name }) => name !== 'atomic-transactions') },
};

function setting(acks: number, options: Claim & Partial<Pick<typeof BASE, 'faults'>>): Setting {
  return defineTest({
    ...BASE,
    ...options,
    client({ hosts, index }) {
      const brokers = hosts('n');
      return kafkaClient(brokers[index % brokers.length]!, index, acks);
    },
  });
}

export const acksAll: Setting = setting(-1, {
  description: 'all in-sync replicas, at least two, acknowledge each record',
  expect: 'holds',
});

const acks1: Setting = setting(1, {
  description: 'only the leader acknowledges each record',
  expect: 'violated',
  faults: ['partition'],
});

export { acks1 as 'acks-1' };

export default acksAll;
