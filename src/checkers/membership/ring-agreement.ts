import type { Guarantee } from '../guarantee.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { Cluster } from '../cluster/cluster.ts';
import { readCore } from '../cluster/core.ts';
import { showValue } from '../describe.ts';
import { fieldsOf } from '../values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';

export const RING_AGREEMENT: Guarantee = {
  name: 'ring-agreement',
  promise:
    'Once faults are over and the system has had time to recover, all nodes are in one ring and agree on who owns a key.',
  anomalies: {
    'dead-for-ever': 'A node that runs is held for dead, long after all faults were over.',
    'kept-though-dead': 'A node that has long been dead is still in the ring, and still owns keys.',
    'diverged-checksum': 'Two nodes with the same ring have different member lists, long after all faults were over.',
    'disputed-owner': 'Two nodes that know the same members name different owners of a key.',
  },
  check: checkRingAgreement,
};

const SHAPE = '{ members: [server, …], checksum?, owners: { key: server } }';

/** The ring as one node reported it. */
interface RingReport {
  readonly server: string;
  readonly members: readonly string[];
  /** Of the whole member list, with the status and incarnation of each member. */
  readonly checksum: unknown;
  readonly owners: Readonly<Record<string, string>>;
  readonly index: number;
}

/**
 * Checks that all nodes have the same ring after the recovery. The ring of each node must contain every other reporting
 * node, no node that has been down since the heal, and the same owner of each key and checksum as the other rings. If
 * only a core of the cluster healed, only its nodes are checked, and owners are compared between nodes with the same
 * members; checksums are not, since rumours about the others go on. O(nodes × (nodes + keys)).
 */
export function checkRingAgreement(history: History): Verdict {
  const core = readCore(history);
  const statements = readRings(history).filter(({ server }) => core?.has(server) !== false);
  const names = statements.map(({ server }) => server);
  const dead = deadSinceHeal(history);
  const anomalies: Anomaly[] = [];
  const rings = new Map<string, RingReport>();
  for (const statement of statements) {
    const members = new Set(statement.members);
    const missing = names.filter((name) => !members.has(name));
    if (missing.length > 0) anomalies.push(describeMissing(statement, missing));
    const kept = dead.filter((name) => members.has(name));
    if (kept.length > 0) anomalies.push(describeKept(statement, kept));
    const ring = [...members].sort().join(' ');
    const first = rings.get(ring);
    if (first === undefined) rings.set(ring, statement);
    else
      anomalies.push(...findDispute(first, statement), ...(core === undefined ? findDivergence(first, statement) : []));
  }
  const keys = Object.keys(statements[0]?.owners ?? {}).length;
  const exercised = { nodes: names.length, keys, deadNodes: dead.length };
  return verdictOf(anomalies, exercised, names.length < 2 ? 'fewer than two nodes stated their ring' : undefined);
}

/** Servers that were down all the time since the heal. */
function deadSinceHeal(history: History): readonly string[] {
  const cluster = Cluster.of(history);
  const heal = history.nemesis().find(({ f }) => f === 'heal');
  if (cluster === undefined || heal === undefined) return [];
  const since = cluster.states.filter(({ untilNanos }) => untilNanos > heal.time);
  return cluster.topology.servers
    .filter((_, nth) => since.every(({ live }) => live[nth] === 0))
    .map(({ name }) => name);
}

/** The last reported ring of each node. */
function readRings(history: History): readonly RingReport[] {
  const latest = new Map(history.observations('ring').map((statement) => [String(statement.process), statement]));
  return [...latest].map(([server, statement]) => ({ server, ...ringOf(statement), index: statement.index }));
}

function ringOf(statement: Operation): Pick<RingReport, 'members' | 'checksum' | 'owners'> {
  const { members, checksum, owners } = fieldsOf(statement, SHAPE);
  const areNames = (values: unknown): boolean =>
    typeof values === 'object' && values !== null && Object.values(values).every((name) => typeof name === 'string');
  if (Array.isArray(members) && areNames(members) && areNames(owners))
    return { members: members as string[], checksum, owners: owners as Record<string, string> };
  throw new HistoryError(`${show(statement.value)} is no ring; expected ${SHAPE}`, {
    operation: statement.index,
    field: 'value',
  });
}

function describeMissing({ server, index }: RingReport, missing: readonly string[]): Anomaly {
  return {
    kind: 'dead-for-ever',
    message: `${server} holds ${missing.join(' and ')} for dead when the time to recover was over, although ${missing.length === 1 ? 'it runs' : 'they run'}.`,
    operations: [index],
  };
}

function describeKept({ server, index }: RingReport, kept: readonly string[]): Anomaly {
  return {
    kind: 'kept-though-dead',
    message: `${server} still has ${kept.join(' and ')} in its ring when the time to recover was over, although ${kept.length === 1 ? 'it has' : 'they have'} not run since the heal.`,
    operations: [index],
  };
}

function findDispute(a: RingReport, b: RingReport): readonly Anomaly[] {
  const key = Object.keys(a.owners).find((each) => a.owners[each] !== b.owners[each]);
  if (key === undefined) return [];
  return [
    {
      kind: 'disputed-owner',
      message: `${a.server} says that ${showValue(key)} belongs to ${a.owners[key]}; ${b.server}, with the same members in its ring, says to ${b.owners[key]}.`,
      operations: [a.index, b.index],
    },
  ];
}

function findDivergence(a: RingReport, b: RingReport): readonly Anomaly[] {
  if (a.checksum === b.checksum) return [];
  return [
    {
      kind: 'diverged-checksum',
      message: `The member list of ${a.server} has the checksum ${showValue(a.checksum)}; that of ${b.server}, with the same members in its ring, has ${showValue(b.checksum)}.`,
      operations: [a.index, b.index],
    },
  ];
}
