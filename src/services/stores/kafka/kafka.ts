import { randomBytes } from 'node:crypto';
import type { HostContext } from '../../definition/nodes/live-role.ts';
import type { NodeDefinition } from '../../definition/nodes/node-definition.ts';
import { commandStore, formatConfigFile, type StoreOptions } from '../command-store.ts';
import { administer, PORT } from './client.ts';

const CONTROLLER_PORT = 9093;
const CLUSTER_ID = 'AAAAAAAAQACAAAAAAAAAAA';
const DOWNLOAD = 'download it from https://kafka.apache.org/downloads and add its bin directory to the PATH';

/** Tuned for three servers on one machine: a small heap and a fast compiler. */
const JVM: Readonly<Record<string, string>> = {
  KAFKA_HEAP_OPTS: '-Xmx200m',
  KAFKA_JVM_PERFORMANCE_OPTS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
  LOG_DIR: 'logs',
};

/** The files of a server that is both broker and controller. */
function buildFiles({ host, hosts }: HostContext, { settings }: StoreOptions): Readonly<Record<string, string>> {
  const { bind, address } = host;
  const id = hosts.findIndex(({ name }) => name === host.name) + 1;
  const config = {
    'process.roles': 'broker,controller',
    'node.id': id,
    'controller.quorum.voters': hosts.map((voter, i) => `${i + 1}@${voter.address}:${CONTROLLER_PORT}`).join(),
    listeners: `PLAINTEXT://${bind}:${PORT},CONTROLLER://${bind}:${CONTROLLER_PORT}`,
    'advertised.listeners': `PLAINTEXT://${address}:${PORT},CONTROLLER://${address}:${CONTROLLER_PORT}`,
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': 'data',
    'default.replication.factor': 3,
    'min.insync.replicas': 2,
    // Disable the log cleaner, whose buffer doesn't fit in the small heap.
    'log.cleaner.enable': 'false',
    // Kafka allocates its indexes in advance, by default with ten megabytes each.
    'log.index.size.max.bytes': 65_536,
    'broker.heartbeat.interval.ms': 500,
    'broker.session.timeout.ms': 3_000,
    // A broker that can send but not receive still counts as in sync for this long, and blocks all acknowledgements
    // until then.
    'replica.lag.time.max.ms': 3_000,
    // Otherwise a server may wait up to ten seconds after a partition before it reconnects.
    'socket.connection.setup.timeout.ms': 1_000,
    'socket.connection.setup.timeout.max.ms': 1_000,
  };
  const directory = randomBytes(16).toString('base64url');
  return {
    'server.properties': formatConfigFile({ ...config, ...settings }, '='),
    // `kafka-storage.sh format` would write this file, but takes seconds to start.
    'data/meta.properties': `version=1\ncluster.id=${CLUSTER_ID}\nnode.id=${id}\ndirectory.id=${directory}\n`,
  };
}

/**
 * Kafka brokers in KRaft mode on port 9092. `count` defaults to the minimum, 3. `settings` go in server.properties.
 *
 * @experimental
 * @example
 * ```ts
 * import { kafkaCluster } from 'capcheck';
 *
 * const nodes = { broker: kafkaCluster({ settings: { 'min.insync.replicas': 2 } }) };
 * ```
 */
export function kafkaCluster(options: StoreOptions = {}): NodeDefinition {
  if (Number(options.count) < 3) throw new TypeError(`kafkaCluster(): count must be at least 3, not ${options.count}`);
  return commandStore('kafkaCluster', options, {
    argv: ['kafka-server-start.sh', 'server.properties'],
    requires: [
      { program: 'kafka-server-start.sh', install: DOWNLOAD },
      { package: 'kafkajs', install: 'npm install kafkajs' },
    ],
    tools: ['java'],
    env: JVM,
    files: (context) => buildFiles(context, options),
    ready: ({ host, hosts }) =>
      administer(host.name, async (admin) => {
        // Fetching the offsets throws until every partition has a leader.
        for (const topic of await admin.listTopics()) await admin.fetchTopicOffsets(topic);
        return (await admin.describeCluster()).brokers.length === hosts.length;
      }),
    /** The leader of partition 0 of the first topic that is not internal. */
    async leader({ hosts }) {
      const { topics } = await Promise.any(
        hosts.map(({ name }) => administer(name, (admin) => admin.fetchTopicMetadata())),
      );
      const partitions = topics.find(({ name }) => !name.startsWith('__'))?.partitions;
      return hosts[(partitions?.find(({ partitionId }) => partitionId === 0)?.leader ?? 0) - 1]?.name;
    },
  });
}
