import {
  cite,
  Cluster,
  compareCopies,
  type Copy,
  fieldsOf,
  finalObservations,
  Findings,
  type Guarantee,
  type History,
  invalidValue,
  isFields,
  type Operation,
  readCore,
  type Sentence,
  sentence,
  sourceOf,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';

export const RING_AGREEMENT: Guarantee = {
  name: 'ring-agreement',
  property: { name: 'convergence', of: 'membership' },
  promise: 'Once the system has recovered, all nodes form one ring and agree on who owns each key.',
  evidence: 'white-box',
  anomalies: {
    'still-dead': 'A running node was still considered dead after recovery.',
    'kept-though-dead': 'A dead node was still in the ring after recovery, and still owned keys.',
    'diverged-checksum': 'Two nodes with the same ring had different member lists after recovery.',
    'disputed-owner': 'Two nodes with the same ring members disagree on who owns a key.',
  },
  check: checkRingAgreement,
};

const SHAPE = '{ members: [server, …], checksum?, owners: { key: server } }';

/** The ring as one node reported it. */
interface RingReport {
  /** The names of the ring's members, sorted. */
  readonly members: readonly string[];
  /** A checksum of the whole member list, including each member's status and incarnation. */
  readonly checksum: unknown;
  readonly owners: Readonly<Record<string, unknown>>;
  readonly source: Operation;
}

/**
 * Checks that all nodes have the same ring after recovery. Each ring must contain every reporting node, and no node
 * that has been down since the faults ended. All rings must agree on key owners and on the checksum.
 * If some nodes never recover, owners are compared only between recovered nodes with the same members. Checksums are
 * then ignored, because gossip about the failed nodes continues. O(nodes × (nodes + keys)).
 */
export function checkRingAgreement(history: History): Verdict {
  const rings = finalObservations(history, 'ring').map(ringOf);
  const running = rings.map(({ source }) => String(source.process));
  const dead = deadSinceHeal(history);
  const findings = new Findings();
  for (const { members, source } of rings) {
    const node = sentence`${cite.node(source.process)}${cite.entries(source)}`;
    const missing = running.filter((name) => !members.includes(name)).map(cite.node);
    if (missing.length > 0)
      findings.add(
        'still-dead',
        () =>
          sentence`After recovery, the ring of ${node} still lacked ${cite.list(missing)}, although ${missing.length === 1 ? sentence`it was` : sentence`they were`} running.`,
      );
    const kept = dead.filter((name) => members.includes(name)).map(cite.node);
    if (kept.length > 0)
      findings.add(
        'kept-though-dead',
        () =>
          sentence`After recovery, the ring of ${node} still contained ${cite.list(kept)}, which had been down since the heal.`,
      );
  }
  const owners = compareCopies(rings.flatMap(ownerCopies), { kind: 'disputed-owner', describe: describeDispute });
  const checksums = compareCopies(
    readCore(history) === undefined
      ? rings.map(({ members, checksum, source }) => ({ key: members, value: checksum, source }))
      : [],
    { kind: 'diverged-checksum', describe: describeChecksums },
  );
  return verdictOf(
    [...findings.all(), ...owners.anomalies, ...checksums.anomalies],
    { nodes: rings.length, keys: owners.keys, deadNodes: dead.length },
    rings.length < 2 ? 'fewer than two nodes reported their ring' : undefined,
  );
}

/** Servers that were down all the time since the heal. */
function deadSinceHeal(history: History): readonly string[] {
  const cluster = Cluster.of(history);
  const heal = history.nemesis().find(({ f }) => f === 'heal');
  if (cluster === undefined || heal === undefined) return [];
  const since = cluster.states.filter(({ untilNanos }) => untilNanos > heal.time);
  return cluster.topology.servers.filter((_, i) => since.every(({ live }) => live[i] === 0)).map(({ name }) => name);
}

function ringOf(source: Operation): RingReport {
  const { members, checksum, owners } = fieldsOf(source, SHAPE);
  const areNames = (values: object): boolean => Object.values(values).every((name) => typeof name === 'string');
  if (!Array.isArray(members) || !areNames(members) || !isFields(owners) || !areNames(owners))
    throw invalidValue(source, SHAPE);
  return { members: [...new Set<string>(members)].sort(), checksum, owners, source };
}

/** Only rings with the same members must agree, so the members are part of the key. */
function ownerCopies({ members, owners, source }: RingReport): readonly Copy[] {
  return Object.entries(owners).map(([key, value]) => ({ key: [key, members.join(' ')], value, source }));
}

function describeDispute(a: Copy, b: Copy): Sentence {
  const [key] = a.key as readonly string[];
  return sentence`${sourceOf(a)} assigns ${cite.key(key)} to ${cite.node(String(a.value))}, but ${sourceOf(b)}, whose ring has the same members, assigns it to ${cite.node(String(b.value))}.`;
}

function describeChecksums(a: Copy, b: Copy): Sentence {
  return sentence`${sourceOf(a)} and ${sourceOf(b)} have the same members in their rings, but the checksums of their member lists are ${cite.value(a.value)} and ${cite.value(b.value)}.`;
}
