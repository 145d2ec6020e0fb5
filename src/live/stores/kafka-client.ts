import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as KafkaJs from 'kafkajs';
import type { ClientFunctions } from '../../service/harness/test-definition.ts';
import { importPackage } from '../machine.ts';

export const PORT = 9092;
export const TOPIC = 'records';

const SEND_MILLIS = 1_500;
/** Brokers that have just started can take many seconds to answer. */
const ADMIN_MILLIS = 10_000;

/** Records by partition. */
type Records = Record<string, (readonly [offset: number, value: number])[]>;

/** The next offset to poll, by client and partition. It outlives connections, as a consumer must not move back. */
const positions = new Map<number, ReadonlyMap<number, number>>();

async function kafkaAt(host: string, timeoutMillis: number): Promise<KafkaJs.Kafka> {
  const { default: kafkajs } = await importPackage<{ default: typeof KafkaJs }>('kafkajs');
  return new kafkajs.Kafka({
    brokers: [`${host}:${PORT}`],
    logLevel: kafkajs.logLevel.NOTHING,
    connectionTimeout: timeoutMillis,
    requestTimeout: timeoutMillis,
    // A retry could append a record twice.
    retry: { retries: 0 },
  });
}

/** Calls `work` with a connection of its own. */
export async function administer<T>(host: string, work: (admin: KafkaJs.Admin) => Promise<T>): Promise<T> {
  const admin = (await kafkaAt(host, ADMIN_MILLIS)).admin();
  try {
    await admin.connect();
    return await work(admin);
  } finally {
    await admin.disconnect();
  }
}

/** The functions of the Kafka workload for the client with this number. Each poll reads to the end of every partition. */
export async function kafkaClient(host: string, client: number, acks: number): Promise<ClientFunctions<object>> {
  const producer = (await kafkaAt(host, SEND_MILLIS)).producer({ allowAutoTopicCreation: false });
  await producer.connect();
  const closed = new AbortController();
  return {
    // Every client reads all partitions.
    assign: () => undefined,
    async send([[, partition, value]]: [['send', string, number]]) {
      const messages = [{ partition: Number(partition), value: String(value) }];
      const [reply] = await producer.send({ topic: TOPIC, acks, timeout: SEND_MILLIS, messages });
      return [['send', partition, [Number(reply?.baseOffset), value]]];
    },
    async poll() {
      const offsets = await administer(host, (admin) => admin.fetchTopicOffsets(TOPIC));
      const ends = new Map(offsets.map(({ partition, high }) => [partition, Number(high)]));
      const starts = positions.get(client) ?? new Map<number, number>();
      const records = await consume(host, starts, ends, closed.signal);
      // The records of a poll that has timed out are not in the history.
      closed.signal.throwIfAborted();
      positions.set(client, new Map([...ends].map(([at, end]) => [at, Math.max(end, starts.get(at) ?? 0)])));
      return [['poll', records]];
    },
    close() {
      closed.abort();
      return producer.disconnect();
    },
  };
}

/** Reads the records between two offsets of each partition. kafkajs can only do that in a consumer group. */
async function consume(
  host: string,
  starts: ReadonlyMap<number, number>,
  ends: ReadonlyMap<number, number>,
  signal: AbortSignal,
): Promise<Records> {
  const records: Records = {};
  const nextOf = (partition: number): number => {
    const last = records[partition]?.at(-1);
    return last === undefined ? (starts.get(partition) ?? 0) : last[0] + 1;
  };
  const isDone = (): boolean => [...ends].every(([partition, end]) => nextOf(partition) >= end);
  if (isDone()) return records;
  // A consumer that is disconnected while it recovers from an error would otherwise restart.
  const retry = { retries: 10, restartOnFailure: async () => !isDone() && !signal.aborted };
  const consumer = (await kafkaAt(host, ADMIN_MILLIS)).consumer({ groupId: randomUUID(), maxWaitTimeInMs: 100, retry });
  try {
    await consumer.connect();
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    await consumer.run({
      autoCommit: false,
      async eachBatch({ batch: { partition, messages } }) {
        // A consumer that rejoins its group starts over.
        for (const { offset, value } of messages)
          if (Number(offset) >= nextOf(partition) && Number(offset) < ends.get(partition)!)
            (records[partition] ??= []).push([Number(offset), Number(value?.toString())]);
      },
    });
    while (!isDone()) await sleep(50, undefined, { signal });
    return records;
  } finally {
    await consumer.disconnect();
  }
}
