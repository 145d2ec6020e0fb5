import type * as KafkaJs from 'kafkajs';
import type { KafkaCalls, KafkaRecord } from '../../../workloads/catalogue/messaging.ts';
import type { ClientFunctions } from '../../definition/tests/test-definition.ts';
import { importPackage } from '../../support/machine.ts';

export const PORT = 9092;
export const TOPIC = 'records';

const SEND_MILLIS = 1_500;
/** Brokers that have just started can take many seconds to answer. */
const ADMIN_MILLIS = 10_000;
const FETCH_BYTES = 2 ** 20;

interface Fetched {
  readonly highWatermark: string;
  readonly messages: readonly { readonly offset: string; readonly value: Buffer | null }[];
}

/**
 * The next offset to poll for each client and partition. Positions are kept across reconnects, because a consumer must
 * never move backwards. Simulated processes share this module, so each process gets its own map.
 */
const positionsByProcess = new WeakMap<object, Map<string, number>>();

async function kafkaAt(host: string, timeoutMillis: number): Promise<KafkaJs.Kafka> {
  const { Kafka, logLevel } = (await importPackage<{ default: typeof KafkaJs }>('kafkajs')).default;
  return new Kafka({
    brokers: [`${host}:${PORT}`],
    logLevel: logLevel.NOTHING,
    connectionTimeout: timeoutMillis,
    requestTimeout: timeoutMillis,
    // A retry could append a record twice.
    retry: { retries: 0 },
  });
}

/** Calls `work` with a connection of its own. */
export async function administer<T>(host: string, work: (admin: KafkaJs.Admin) => Promise<T>): Promise<T> {
  const admin = (await kafkaAt(host, ADMIN_MILLIS)).admin();
  const result = admin.connect().then(() => work(admin));
  return result.finally((): unknown => admin.disconnect());
}

/** The functions of the Kafka workload for the client with this number. Each poll reads to the end of every partition. */
export async function kafkaClient(host: string, client: number, acks: number): Promise<ClientFunctions<KafkaCalls>> {
  const producer = (await kafkaAt(host, SEND_MILLIS)).producer({ allowAutoTopicCreation: false });
  await producer.connect();
  const positions = positionsByProcess.get(process) ?? new Map<string, number>();
  positionsByProcess.set(process, positions);
  let isClosed = false;
  return {
    // Every client reads all partitions.
    assign: () => undefined,
    async send([[, partition, value]]) {
      const messages = [{ partition: Number(partition), value: String(value) }];
      const [reply] = await producer.send({ topic: TOPIC, acks, timeout: SEND_MILLIS, messages });
      return [['send', partition, [Number(reply?.baseOffset), value]]];
    },
    async poll() {
      const logs = await readLogs(host, (partition) => positions.get(`${client}/${partition}`) ?? 0);
      // Don't advance the positions after a timeout, because the history doesn't contain this poll's records.
      if (isClosed) throw new Error('the client was closed');
      for (const [partition, records] of logs)
        if (records.length > 0) positions.set(`${client}/${partition}`, records.at(-1)![0] + 1);
      return [['poll', Object.fromEntries(logs)]];
    },
    close() {
      isClosed = true;
      return producer.disconnect();
    },
  };
}

/**
 * kafkajs consumers always join a group, which takes seconds. Its broker connections can fetch without a group, but
 * they are exposed only to partition assigners.
 */
async function clusterAt(host: string): Promise<KafkaJs.Cluster> {
  const kafka = await kafkaAt(host, ADMIN_MILLIS);
  return new Promise((resolve) => {
    // The consumer never runs, so it needs no working assigner.
    const assigner: KafkaJs.PartitionAssigner = ({ cluster }) => resolve(cluster) as never;
    kafka.consumer({ groupId: 'unused', partitionAssigners: [assigner] });
  });
}

/** The committed records that the broker on a host such as `n2` stores itself, by partition. */
export async function localLogsOf(host: string): Promise<Readonly<Record<number, readonly KafkaRecord[]>>> {
  return Object.fromEntries(await readLogs(host, () => 0, Number(/\d+$/.exec(host))));
}

/**
 * The records of each partition, from an offset to the end.
 *
 * @param brokerId the replica to read. Default: each partition's leader.
 */
async function readLogs(
  host: string,
  startOf: (partition: number) => number,
  brokerId?: number,
): Promise<ReadonlyMap<number, readonly KafkaRecord[]>> {
  const cluster = await clusterAt(host);
  try {
    await cluster.connect();
    await cluster.addTargetTopic(TOPIC);
    const logs = new Map<number, readonly KafkaRecord[]>();
    for (const { partitionId, leader } of cluster.findTopicPartitionMetadata(TOPIC)) {
      const broker = await cluster.findBroker({ nodeId: String(brokerId ?? leader) });
      logs.set(partitionId, await readLog(broker, partitionId, startOf(partitionId)));
    }
    return logs;
  } finally {
    await cluster.disconnect();
  }
}

async function readLog(broker: KafkaJs.Broker, partition: number, start: number): Promise<readonly KafkaRecord[]> {
  const records: KafkaRecord[] = [];
  for (let next = start; ;) {
    const partitions = [{ partition, fetchOffset: String(next), maxBytes: FETCH_BYTES }];
    const reply = await broker.fetch({ maxWaitTime: 0, topics: [{ topic: TOPIC, partitions }] });
    const { highWatermark, messages }: Fetched = reply.responses[0].partitions[0];
    for (const { offset, value } of messages) records.push([Number(offset), Number(value?.toString())]);
    next = (records.at(-1)?.[0] ?? start - 1) + 1;
    if (next >= Number(highWatermark)) return records;
    if (messages.length === 0) throw new Error(`partition ${partition} ends at ${next}, before its high watermark`);
  }
}
