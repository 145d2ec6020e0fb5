import {
  type Anomaly,
  arrayOf,
  cite,
  faultsWith,
  fieldsOf,
  finalObservations,
  Findings,
  type Guarantee,
  type History,
  invalidValue,
  isFields,
  type Operation,
  plannedSetting,
  readCore,
  readFields,
  readTopology,
  resultOf,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { readReplicaStates, type ReplicaState } from 'capcheck/unstable/parts';
import { faultFreePeriods } from './fault-free.ts';

export const CONFIGURED_REPLICATION: Guarantee = {
  name: 'configured-replication',
  promise:
    'Data is replicated as configured: each key has N owners in different zones, R servers answer each read and W ' +
    "acknowledge each update, a copy is deleted only after its owners have received it, and the ring follows the operator's " +
    'join and leave commands.',
  evidence: 'white-box',
  anomalies: {
    'too-few-copies': 'An update was acknowledged by fewer than W servers, although no fault was active.',
    'too-few-answers': 'A read was answered by fewer than R servers, although no fault was active.',
    'dropped-copy': 'A server deleted a hint or a key before handing it off to every intended server.',
    'too-few-owners': 'A key has fewer owners than the replication factor.',
    'owners-in-one-zone': 'Copies of a key are in the same zone, although other zones are available.',
    'order-ignored': 'The ring does not reflect a join or leave command.',
  },
  check: checkConfiguredReplication,
};

/**
 * Checks in O(n) that the cluster follows the plan's replication settings:
 * - Enough servers handle each request before the first fault and after recovery.
 * - After recovery, each key has enough owners in enough zones.
 * - Each server obeys its last join or leave command.
 * - No handoff loses a copy.
 */
export function checkConfiguredReplication(history: History): Verdict {
  const rings = finalObservations(history, 'replication').map((source): Ring => {
    const { members } = readFields(source, { members: 'array' });
    return { members: members.map(String), replicas: plannedSetting(history, 'replicas', 3), source };
  });
  const [ring] = rings;
  if (ring === undefined)
    return { verdict: 'vacuous', exercised: { rings: 0 }, reason: 'no server reported its ring at the end' };
  const updates = findThinQuorums(history, 'writeQuorum');
  const reads = findThinQuorums(history, 'readQuorum');
  const keys = [...Map.groupBy(readReplicaStates(history, 'replica-state'), ({ key }) => key)];
  const zones = readZones(history);
  const owners = keys.flatMap(([key, states]) => findMisplaced(key, states, ring, zones) ?? []);
  const orders = findIgnoredOrders(history, rings);
  const drops = findDroppedCopies(history);
  return verdictOf([...updates.anomalies, ...reads.anomalies, ...drops.anomalies, ...owners, ...orders.anomalies], {
    rings: rings.length,
    faultFreeUpdates: updates.checked,
    faultFreeReads: reads.checked,
    handOffs: drops.checked,
    keys: keys.length,
    orders: orders.checked,
  });
}

/** The ring as a server reported it at the end. */
interface Ring {
  readonly members: readonly string[];
  /** N: the planned number of owners of a key. */
  readonly replicas: number;
  readonly source: Operation;
}

interface ReplicationAnomalies {
  readonly checked: number;
  readonly anomalies: readonly Anomaly[];
}

/**
 * Maps each quorum setting to the operations that it governs, the reply field that lists the servers involved, and the
 * anomaly to report.
 */
const QUORUMS = {
  writeQuorum: { fs: ['add', 'remove', 'put', 'delete'], field: 'durableOn', kind: 'too-few-copies' },
  readQuorum: { fs: ['get', 'cart'], field: 'readFrom', kind: 'too-few-answers' },
} as const;

function findThinQuorums(history: History, setting: keyof typeof QUORUMS): ReplicationAnomalies {
  const { fs, field, kind } = QUORUMS[setting];
  const quorum = plannedSetting(history, setting, 2);
  const periodOf = faultFreePeriods(history);
  // Skip reads that hit the replica timeout, which can happen even on a healthy network. After that timeout a write
  // tries fallback servers, but a read returns with fewer than R answers.
  const timeoutNanos =
    setting === 'readQuorum' ? 1_000 * plannedSetting(history, 'replicaTimeoutMicros', Infinity) : Infinity;
  const anomalies: Anomaly[] = [];
  let checked = 0;
  for (const request of history.of(...fs)) {
    const servers = request.completion?.[field];
    if (request.outcome !== 'ok' || !Array.isArray(servers) || periodOf(request) === undefined) continue;
    if (resultOf(request).time - request.invoke.time >= timeoutNanos) continue;
    checked++;
    const count = new Set(servers).size;
    if (count >= quorum) continue;
    anomalies.push({
      kind,
      ...sentence`${request} succeeded on ${cite.count(count, 'server')} instead of ${quorum}, although no fault was active.`,
    });
  }
  return { checked, anomalies };
}

const TAKEN_SHAPE = '{ keys: { key: "version version …" } }';

/**
 * Checks that a server deletes a copy (`copy-dropped`) only after the receivers have stored it durably
 * (`copies-taken`). Checking the final state would not be enough, because anti-entropy restores a copy that was lost in
 * a handoff.
 */
function findDroppedCopies(history: History): ReplicationAnomalies {
  const firstTaken = new Map<string, number>();
  for (const taken of history.observations('copies-taken').toReversed()) {
    const { keys } = fieldsOf(taken, TAKEN_SHAPE);
    if (!isFields(keys)) throw invalidValue(taken, TAKEN_SHAPE);
    for (const [key, versions] of Object.entries(keys)) {
      if (typeof versions !== 'string') throw invalidValue(taken, TAKEN_SHAPE);
      for (const version of versions.split(' ')) firstTaken.set(`${taken.process} ${version} ${key}`, taken.index);
    }
  }
  const findings = new Findings();
  const drops = history.observations('copy-dropped');
  for (const drop of drops) {
    const { key, versions, owners } = readFields(drop, {
      key: 'string',
      versions: 'string',
      owners: arrayOf('string'),
    });
    for (const version of versions.split(' ')) {
      const without = owners.filter((owner) => (firstTaken.get(`${owner} ${version} ${key}`) ?? Infinity) > drop.index);
      if (without.length === 0) continue;
      findings.add(
        'dropped-copy',
        () =>
          sentence`${cite.node(drop.process)} deleted version ${version} of key ${cite.key(key)}${cite.entries(drop)} before handing it off to ${cite.list(without.map(cite.node))}.`,
      );
    }
  }
  return { checked: drops.length, anomalies: findings.all() };
}

/** The zone of each server, if the topology records it. */
function readZones(history: History): ReadonlyMap<string, string> {
  const servers = readTopology(history)?.servers ?? [];
  return new Map(servers.flatMap(({ name, zone }) => (zone === undefined ? [] : [[name, zone] as const])));
}

function findMisplaced(
  key: string,
  states: readonly ReplicaState[],
  { members, replicas }: Ring,
  zones: ReadonlyMap<string, string>,
): Anomaly | undefined {
  const zonesOf = (servers: readonly string[]): number => new Set(servers.map((server) => zones.get(server))).size;
  const copies = Math.min(replicas, members.length);
  const spread = Math.min(copies, zonesOf(members));
  for (const { owners, source } of states) {
    if (owners.length >= copies && zonesOf(owners) >= spread) continue;
    const placement = sentence`${cite.node(source.process)} assigns key ${cite.key(key)} to ${cite.list(owners.map(cite.node))}${cite.entries(source)}`;
    return owners.length < copies
      ? { kind: 'too-few-owners', ...sentence`${placement}, but it needs ${cite.count(copies, 'owner')}.` }
      : {
          kind: 'owners-in-one-zone',
          ...sentence`${placement}, which span only ${zonesOf(owners)} of ${cite.count(zonesOf(members), 'zone')}.`,
        };
  }
  return undefined;
}

/**
 * Checks that the final rings reflect the last join or leave command sent to each server. These commands are skipped:
 * - commands to a server that a membership fault also targeted
 * - leave commands if the ring had no spare server, either at the time (as the server saw it) or at the end
 * - commands to servers that never recovered
 * - all join commands if any server never recovered, because a joining server waits for data from every member
 */
function findIgnoredOrders(history: History, rings: readonly Ring[]): ReplicationAnomalies {
  const orders = new Map<string, Operation>();
  for (const order of [...history.observations('join'), ...history.observations('leave')]) {
    const before = orders.get(String(order.value));
    if (before === undefined || before.index < order.index) orders.set(String(order.value), order);
  }
  for (const { process, value, index } of history.observations('leave-refused')) {
    const { members }: { members?: readonly string[] } = value ?? {};
    const order = orders.get(String(process));
    const hadNoSpare = members !== undefined && members.length <= (rings[0]?.replicas ?? 0);
    if (hadNoSpare && order?.f === 'leave' && order.index < index) orders.delete(String(process));
  }
  for (const target of faultsWith(history, 'removed').flatMap(({ targets = [] }) => targets)) orders.delete(target);
  const core = readCore(history);
  for (const [server, { f }] of orders)
    if (core !== undefined && (f === 'join' || !core.has(server))) orders.delete(server);
  const anomalies: Anomaly[] = [];
  for (const [server, order] of orders) {
    const other = rings.find(({ members, replicas }) => {
      const isMember = members.includes(server);
      return order.f === 'join' ? !isMember : isMember && members.length > replicas;
    });
    if (other === undefined) continue;
    anomalies.push({
      kind: 'order-ignored',
      ...sentence`${cite.node(server)} was ordered to ${order.f}${cite.entries(order)}, but the ring of ${cite.node(other.source.process)} consists of ${cite.list(other.members.map(cite.node))}${cite.entries(other.source)}.`,
    });
  }
  return { checked: orders.size, anomalies };
}
