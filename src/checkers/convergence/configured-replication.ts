import type { Guarantee } from '../guarantee.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { isFields } from '../../text/values.ts';
import { firstDisruption } from '../cluster/first-disruption.ts';
import { readCore } from '../cluster/core.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import { fieldsOf } from '../values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { readReplicaStates, type ReplicaState } from './replica-states.ts';

export const CONFIGURED_REPLICATION: Guarantee = {
  name: 'configured-replication',
  promise:
    'Data is replicated as it is configured: each key has N owners in different zones, an update is acknowledged by W servers, a copy is deleted only after its owners have taken it, and the ring has the members that its operator wants.',
  anomalies: {
    'too-few-copies': 'An update was acknowledged by fewer than W servers, although nothing had failed yet.',
    'dropped-copy': 'A server deleted a hint or a key before it was handed over to every server that it was meant for.',
    'too-few-owners': 'A key has fewer owners than it should have copies.',
    'owners-in-one-zone': 'Copies of a key are in the same zone, although there are others.',
    'order-ignored': 'A server is in the ring although it was ordered to leave it, or the other way round.',
  },
  check: checkConfiguredReplication,
};

/**
 * Compares the replication settings with their effect: how many servers acknowledged each update before the first
 * fault, how many owners in how many zones each key has after the recovery, and whether the last join or leave order
 * for each server was obeyed; and that no hand-off loses a copy. O(n).
 */
export function checkConfiguredReplication(history: History): Verdict {
  const rings = readRings(history);
  const [ring] = rings;
  if (ring === undefined)
    return { verdict: 'vacuous', exercised: { rings: 0 }, reason: 'no server stated its ring at the end' };
  const updates = findThinUpdates(history, ring);
  const keys = [...readReplicaStates(history)];
  const zones = readZones(history);
  const owners = keys.flatMap(([key, states]) => findMisplaced(key, states, ring, zones) ?? []);
  const orders = findIgnoredOrders(history, rings);
  const drops = findDroppedCopies(history);
  return verdictOf([...updates.anomalies, ...drops.anomalies, ...owners, ...orders.anomalies], {
    rings: rings.length,
    updatesInCalm: updates.checked,
    handOffs: drops.checked,
    keys: keys.length,
    orders: orders.checked,
  });
}

const SHAPE = '{ members, replicas, writeQuorum }';

/** The ring as a server reported it at the end. */
interface Ring {
  readonly server: string;
  readonly members: readonly string[];
  /** N: number of owners of a key. */
  readonly replicas: number;
  /** W: number of servers that must store an update before it is acknowledged. */
  readonly writeQuorum: number;
  readonly index: number;
}

/** The last ring that each server reported. If only a core of the cluster healed, only the rings of its servers. */
function readRings(history: History): readonly Ring[] {
  const core = readCore(history);
  const last = new Map(history.observations('replication').map((statement) => [String(statement.process), statement]));
  return [...last].filter(([server]) => core?.has(server) !== false).map(([server, stated]) => ringOf(server, stated));
}

function ringOf(server: string, statement: Operation): Ring {
  const { members, replicas, writeQuorum } = fieldsOf(statement, SHAPE);
  if (Array.isArray(members) && typeof replicas === 'number' && typeof writeQuorum === 'number')
    return { server, members: members.map(String), replicas, writeQuorum, index: statement.index };
  throw new HistoryError(`${show(statement.value)} is no ring; expected ${SHAPE}`, { operation: statement.index });
}

interface ReplicationAnomalies {
  readonly checked: number;
  readonly anomalies: readonly Anomaly[];
}

function findThinUpdates(history: History, { writeQuorum }: Ring): ReplicationAnomalies {
  const disruptedAt = firstDisruption(history);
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
      message: `${describeInvocation(update)} was acknowledged when ${count} of ${writeQuorum} servers had it, although nothing had failed yet (operation ${update.completion?.index}).`,
      operations: indicesOf(update),
    });
  }
  return { checked, anomalies };
}

const TAKEN_SHAPE = '{ keys: { key: "version version …" } }';
const DROPPED_SHAPE = '{ key, versions: "version version …", owners }';

/**
 * Compares what servers delete after a hand-off (`copy-dropped`) with what its receivers have made durable
 * (`copies-taken`). The final state can't show a copy that was lost on the way, since anti-entropy replaces it.
 */
function findDroppedCopies(history: History): ReplicationAnomalies {
  const firstTaken = new Map<string, number>();
  for (const taken of history.observations('copies-taken').toReversed()) {
    const { keys } = fieldsOf(taken, TAKEN_SHAPE);
    if (!isFields(keys)) throw noHandOff(taken, TAKEN_SHAPE);
    for (const [key, versions] of Object.entries(keys)) {
      if (typeof versions !== 'string') throw noHandOff(taken, TAKEN_SHAPE);
      for (const version of versions.split(' ')) firstTaken.set(`${taken.process} ${version} ${key}`, taken.index);
    }
  }
  const findings = new Findings();
  const drops = history.observations('copy-dropped');
  for (const drop of drops) {
    const { key, versions, owners } = fieldsOf(drop, DROPPED_SHAPE);
    if (typeof key !== 'string' || typeof versions !== 'string' || !Array.isArray(owners))
      throw noHandOff(drop, DROPPED_SHAPE);
    for (const version of versions.split(' ')) {
      const without = owners.filter((owner) => (firstTaken.get(`${owner} ${version} ${key}`) ?? Infinity) > drop.index);
      if (without.length === 0) continue;
      findings.add('dropped-copy', () => ({
        message: `${drop.process} deleted version ${version} of key ${showValue(key)} (observation ${drop.index}) before it was handed over to ${without.join(' and ')}.`,
        operations: [drop.index],
      }));
    }
  }
  return { checked: drops.length, anomalies: findings.all() };
}

function noHandOff({ value, index }: Operation, shape: string): HistoryError {
  return new HistoryError(`${show(value)} is no hand-off; expected ${shape}`, { operation: index });
}

/** The zone of each server, if the topology records it. */
function readZones(history: History): ReadonlyMap<string, string> {
  const topology = history.nemesis().find(({ f }) => f === 'topology');
  const { servers = [] } = (topology?.value ?? {}) as { servers?: readonly { name: string; zone?: string }[] };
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
  for (const { server, ringOwners: owners, index } of states) {
    const what = `key ${showValue(key)} belongs to ${owners.join(', ')} by the word of ${server}`;
    if (owners.length < copies)
      return { kind: 'too-few-owners', message: `${what}: ${copies} are configured.`, operations: [index] };
    if (zonesOf(owners) < spread) {
      const message = `${what}: these are in ${zonesOf(owners)} of ${zonesOf(members)} zones.`;
      return { kind: 'owners-in-one-zone', message, operations: [index] };
    }
  }
  return undefined;
}

/**
 * Compares the rings with the last order to each server. Servers that a membership fault also targeted are ignored, and
 * so are orders to leave a ring that had no spare server then, by the word of the server, or has none at the end. If only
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
  for (const [server, { f, index }] of orders) {
    const other = rings.find(({ members, replicas }) => {
      const isMember = members.includes(server);
      return f === 'join' ? !isMember : isMember && members.length > replicas;
    });
    if (other === undefined) continue;
    const message = `${server} was ordered to ${f} (operation ${index}), but by the word of ${other.server} the ring is ${other.members.join(', ')}.`;
    anomalies.push({ kind: 'order-ignored', message, operations: [index, other.index] });
  }
  return { checked: orders.size, anomalies };
}
