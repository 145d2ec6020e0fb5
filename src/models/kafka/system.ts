import { PARTITION_2016 } from 'capcheck/unstable/parts';
import { addClients, type DefinedSystem, defineSystem } from 'capcheck/unstable/simulation';
import { Broker } from './servers/broker.ts';
import { CLAIM } from './claim.ts';
import { ORIGINAL } from './original.ts';
import { KafkaClient } from './clients/client.ts';
import { type Config, drawConfig, PARTITIONS, readConfig } from './servers/config.ts';
import { Metadata, type MetadataImage, type PartitionState } from './servers/metadata.ts';
import { SETTING_RANGES, supports } from './supported-clusters.ts';
import { drawTopology, PHASES, WORKLOAD } from './workload.ts';
import { SPLIT_BRAIN_2013 } from './incidents/split-brain-2013.ts';
import { VARIANTS } from './variants.ts';

/** Kafka: the replicated log (Kreps et al., "Kafka", NetDB 2011; KRaft as of KIP-500). */
export const KAFKA: DefinedSystem<Partial<Config>> = defineSystem({
  name: 'kafka',
  title: 'a replicated log with transactions and consumer groups',
  original: ORIGINAL,
  claim: CLAIM,
  variants: VARIANTS,
  tourVariants: ['no-sequence-numbers'],
  incidents: [SPLIT_BRAIN_2013, PARTITION_2016],
  phases: PHASES,
  drawTopology,
  drawSettings: drawConfig,
  settingRanges: SETTING_RANGES,
  supports,
  workload: WORKLOAD,
  build(simulation, plan, mechanisms) {
    const members = plan.topology.servers.map(({ name }) => name);
    const config = { ...readConfig(plan.settings), ...mechanisms };
    for (const server of plan.topology.servers)
      simulation.addNode(server.name, server, 'server', (host) => {
        const metadata = new Metadata(newCluster(members), config.minInsyncReplicas);
        return new Broker({ host, config, members, metadata });
      });
    addClients(simulation, plan, (host, { name, home }) => {
      const isWorker = plan.operations.some(({ client, f }) => client === name && f === 'process');
      return new KafkaClient({ host, config, servers: members.toSorted(), home, isWorker });
    });
  },
});

/**
 * Returns a new cluster's metadata. Every partition has a replica on every broker, and the preferred leaders are spread
 * across brokers. No broker is registered yet.
 */
function newCluster(members: readonly string[]): MetadataImage {
  const partitions = PARTITIONS.map((name, i) => {
    const first = i % members.length;
    const replicas = [...members.slice(first), ...members.slice(0, first)];
    const state: PartitionState = {
      replicas,
      leader: null,
      leaderEpoch: 0,
      version: 0,
      isr: replicas,
      eligible: [],
      uncertain: [],
    };
    return [name, state] as const;
  });
  return { brokers: {}, partitions: Object.fromEntries(partitions) };
}
