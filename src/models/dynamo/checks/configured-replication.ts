import {
  type Anomaly,
  cite,
  fieldsOf,
  finalObservations,
  Findings,
  firstDisruption,
  groupBy,
  type Guarantee,
  type History,
  invalidValue,
  isFields,
  type Operation,
  readCore,
  readTopology,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/checkers';
import { readReplicaStates, type ReplicaState } from 'capcheck/parts';

export const CONFIGURED_REPLICATION: Guarantee = {
  name: 'configured-replication',
  promise:
    'Data is replicated as configured: each key has N owners in different zones, W servers acknowledge each ' +
    "update, a copy is deleted only after its owners have received it, and the ring follows the operator's " +
    'join and leave commands.',
  evidence: 'white-box',
  anomalies: {
    'too-few-copies': 'An update was acknowledged by fewer than W servers, although nothing had failed yet.',
    'dropped-copy': 'A server deleted a hint or a key before handing it off to every intended server.',
    'too-few-owners': 'A key has fewer owners than the replication factor.',
    'owners-in-one-zone': 'Copies of a key are in the same zone, although other zones are available.',
    'order-ignored': 'The ring does not reflect a join or leave command.',
  },
  check: checkConfiguredReplication,
};

/**
 * Compares the replication settings with their effect: how many servers acknowledged each update before the first
 * fault, how many owners in how many zones each key has after the recovery, and whether the last join or leave order
 * for each server was obeyed; and that no handoff loses a copy. O(n).
 */
export function checkConfiguredReplication(history: History): Verdict {
  const rings = finalObservations(history, 'replication').map(ringOf);
  const [ring] = rings;
  if (ring === undefined)
    return { verdict: 'vacuous', exercised: { rings: 0 }, reason: 'no server reported its ring at the end' };
  const updates = findThinUpdates(history, ring);
  const keys = [...groupBy(readReplicaStates(history, 'replica-state'), ({ key }) => key)];
  const zones = readZones(history);
  const owners = keys.flatMap(([key, states]) => findMisplaced(key, states, ring, zones) ?? []);
  const orders = findIgnoredOrders(history, rings);
  const drops = findDroppedCopies(history);
  return verdictOf([...updates.anomalies, ...drops.anomalies, ...owners, ...orders.anomalies], {
    rings: rings.length,
    faultFreeUpdates: updates.checked,
    handOffs: drops.checked,
    keys: keys.length,
    orders: orders.checked,
  });
}

const SHAPE = '{ members, replicas, writeQuorum }';

/** The ring as a server reported it at the end. */
interface Ring {
  readonly members: readonly string[];
  /** N: number of owners of a key. */
  readonly replicas: number;
  /** W: number of servers that must store an update before it is acknowledged. */
  readonly writeQuorum: number;
  readonly source: Operation;
}

function ringOf(source: Operation): Ring {
  const { members, replicas, writeQuorum } = fieldsOf(source, SHAPE);
  if (Array.isArray(members) && typeof replicas === 'number' && typeof writeQuorum === 'number')
    return { members: members.map(String), replicas, writeQuorum, source };
  throw invalidValue(source, SHAPE);
}

interface ReplicationAnomalies {
  readonly checked: number;
  readonly anomalies: readonly Anomaly[];
}

function findThinUpdates(history: History, { writeQuorum }: Ring): ReplicationAnomalies {
  const disruptedAt = firstDisruption(history, 'join', 'leave');
  const anomalies: Anomaly[] = [];
  let checked = 0;
  for (const update of history.of('add', 'remove', 'put', 'delete')) {
    const holders = update.completion?.['durableOn'];
    if (update.outcome !== 'ok' || !Array.isArray(holders) || (update.completion?.index ?? Infinity) > disruptedAt)
      continue;
    checked++;
    const count = new Set(holders).size;
    if (count >= writeQuorum) continue;
    anomalies.push({
      kind: 'too-few-copies',
      ...sentence`${update} was acknowledged with ${cite.count(count, 'copy')} instead of ${writeQuorum}, although nothing had failed yet.`,
    });
  }
  return { checked, anomalies };
}

const TAKEN_SHAPE = '{ keys: { key: "version version …" } }';
const DROPPED_SHAPE = '{ key, versions: "version version …", owners }';

/**
 * Compares what servers delete after a handoff (`copy-dropped`) with what its receivers have made durable
 * (`copies-taken`). The final state can't show a copy that was lost on the way, since anti-entropy replaces it.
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
    const { key, versions, owners } = fieldsOf(drop, DROPPED_SHAPE);
    if (typeof key !== 'string' || typeof versions !== 'string' || !Array.isArray(owners))
      throw invalidValue(drop, DROPPED_SHAPE);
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
 * Compares the rings with the last order to each server. Servers that a membership fault also targeted are ignored, and
 * so are orders to leave a ring that had no spare server then, according to the server, or has none at the end. If only
 * a core of the cluster healed, only orders to leave count, and only those to its servers: a joining server copies data
 * from all others, so it may wait for one that never recovers.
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
  for (const { f, value } of history.nemesis())
    if (f === 'start-membership-change')
      for (const target of (value as { targets?: readonly string[] }).targets ?? []) orders.delete(target);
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
