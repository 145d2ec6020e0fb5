import {
  Cluster,
  groupBy,
  type Guarantee,
  type History,
  type Invocation,
  plannedSetting,
  readFields,
  sentence,
  serversInReach,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { shardOfRow } from '../operations.ts';

/**
 * The CP half of the claim: a minority never commits a write. The generic `minorityRefuses` does not apply, because
 * buffered writes are acknowledged by design.
 */
export const MINORITY_BUFFERS: Guarantee = {
  name: 'minority-buffers',
  promise:
    "If a client cannot reach a majority of the shard's cluster, its write may be buffered but is never committed.",
  evidence: 'black-box',
  anomalies: { 'committed-in-minority': 'A leader committed a cell without a majority of its cluster.' },
  choice: {
    cap: 'CP',
    counter: 'minorityWrites',
    situation: 'on a minority side',
    outcome: 'none committed',
    covers: (_, f) => f === 'write-cell',
  },
  check(history) {
    const cluster = Cluster.of(history);
    const writes = history
      .of('write-cell')
      .filter((write) => cluster !== undefined && isCutOff(history, cluster, write));
    const anomalies = writes
      .filter(({ completion }) => completion?.['acceptedBy'] === 'leader')
      .map((write) => ({
        kind: 'committed-in-minority',
        ...sentence`${write} was committed, although its client could not reach a majority of its shard's cluster.`,
      }));
    const reason = writes.length === 0 ? 'no write was sent on a minority side' : undefined;
    return verdictOf(anomalies, { minorityWrites: writes.length }, reason);
  },
};

/** Whether the client was cut off from a majority in every cluster that may have owned the shard. */
function isCutOff(history: History, cluster: Cluster, write: Invocation): boolean {
  const { topology } = cluster;
  const home = topology.homes[cluster.clientOf(write)]!;
  const reached = serversInReach(topology, cluster.statesDuring(write), home).map((i) => topology.servers[i]!);
  if (reached.length === topology.servers.length) return false;
  // Servers in the same cluster have the same name apart from the last letter.
  const storage = topology.servers.filter(({ votes }) => votes);
  const clusters = [...groupBy(storage, ({ name }) => name.slice(0, -1)).values()];
  return possibleOwners(history, write, clusters.length).every((owner) => {
    const members = clusters[owner] ?? [];
    return 2 * members.filter((server) => reached.includes(server)).length <= members.length;
  });
}

/**
 * Returns the clusters that may have owned the write's shard: its initial cluster, and the target of every move
 * requested before the write ended.
 */
function possibleOwners(history: History, { invoke, completion }: Invocation, clusters: number): readonly number[] {
  const shard = shardOfRow(readFields(invoke, { row: 'string' }).row, plannedSetting(history, 'shards', NaN));
  // Without the number of shards, any cluster may have the row.
  if (Number.isNaN(shard)) return Array.from({ length: clusters }, (_, i) => i);
  const moves = history
    .of('move-shard')
    .filter((move) => move.invoke.index < (completion?.index ?? Infinity))
    .map((move) => readFields(move.invoke, { shard: 'number', to: 'number' }));
  return [shard % clusters, ...moves.filter((move) => move.shard === shard).map(({ to }) => to)];
}
