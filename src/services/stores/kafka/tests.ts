import { kafka } from '../../../workloads/catalogue/messaging.ts';
import { contactHost, defineSetting, type SettingClaim, type StoreSetting, withTables } from '../bundled/defaults.ts';
import { administer, kafkaClient, localLogsOf, TOPIC } from './client.ts';
import { kafkaCluster } from './kafka.ts';

const PARTITIONS = 3;

function createTopic(host: string): Promise<void> {
  const topics = [{ topic: TOPIC, numPartitions: PARTITIONS, replicationFactor: 3 }];
  return administer(host, async (admin) => {
    await admin.createTopics({ topics, waitForLeaders: false });
    // Fetching the offsets throws until every partition has a leader.
    await admin.fetchTopicOffsets(TOPIC);
  });
}

const records = kafka({ partitions: PARTITIONS, onlyFinalReads: true });
/** The clients send no transactions, and commit no offsets. */
const UNTESTED = ['atomic-transactions', 'complete-polls', 'committed-offsets'];

function setting(acks: number, claim: SettingClaim): StoreSetting {
  return defineSetting('kafka', 4_000, {
    ...claim,
    nodes: { n: withTables(kafkaCluster(), createTopic) },
    workload: { ...records, guarantees: records.guarantees.filter(({ name }) => !UNTESTED.includes(name)) },
    ...(acks === 1 && { faults: ['partition'] }),
    client: (context) => kafkaClient(contactHost(context), context.index, acks),
    replicas: { n: ({ host }) => ({ state: () => localLogsOf(host) }) },
  });
}

export const acksAll: StoreSetting = setting(-1, {
  description: 'all in-sync replicas, at least two, acknowledge each record',
  expect: 'holds',
});

const acks1: StoreSetting = setting(1, {
  description: 'only the leader acknowledges each record',
  expect: 'violated',
});

export { acks1 as 'acks-1' };

export default acksAll;
