import {
  buildTopology,
  type DrawnOperation,
  mix,
  type Phases,
  phasesOf,
  type PlannedOperation,
  type PlannedServer,
  type Random,
  stagger,
  type Topology,
} from 'capcheck/simulation';
import { CLAIM } from './claim.ts';
import { OBJECTIVE } from './config.ts';
import { GROUPS } from './replicator.ts';

const REGIONS = ['east', 'west'] as const;
const ZONES = 3;

/** Two regions with three zones of one server each, and a client local to every server. */
export function drawTopology(): Topology {
  const servers = REGIONS.flatMap((region) =>
    Array.from({ length: ZONES }, (_, i): PlannedServer => {
      const zone = `${region}-${i + 1}`;
      return {
        name: zone,
        rack: `${zone}-rack`,
        zone,
        region,
        votes: true,
        quorum: region,
      };
    }),
  );
  return buildTopology(servers);
}

export const PHASES: Phases = phasesOf({
  loadAfterHealMicros: OBJECTIVE.recoveryMicros + 1_000_000,
  recoveryMicros: CLAIM.recoveryMicros,
  finalOperationsMicros: 40_000_000,
});

/** Two keys of each partition. */
const KEYS = ['cart', 'door', 'order', 'visit'] as const;

/** Number of recent values from which conditional puts pick the expected one. */
const RECENT = 4;

/** The lists that only transactions of one region use. They are in different partitions. */
function listsOf(region: string): readonly string[] {
  return [`bill-${region}`, `seats-${region}`];
}

/** Redirects an operation to the hot key, if it has a key that others use, too. */
export function onHotKey(operation: PlannedOperation): PlannedOperation {
  if (!['read', 'get', 'write', 'delete', 'cas'].includes(operation.f)) return operation;
  return {
    ...operation,
    value: [KEYS[0], (operation.value as readonly unknown[])[1]],
  };
}

/** A transaction that reads both lists or appends to both. */
function drawTransaction(random: Random, region: string, id: number): DrawnOperation {
  const isReading = random.percent(50);
  return ['txn', listsOf(region).map((key) => (isReading ? ['r', key, null] : ['append', key, id]))];
}

/** Each client has its own session, and renews it before or after it expires. */
function drawSession(random: Random, client: string, id: number): DrawnOperation {
  const session = `session-${client}`;
  if (random.percent(50)) return ['get-session', { session, token: null }];
  return ['put-session', { session, token: `t${id}`, lifeMicros: random.between(100_000, 2_000_000) }];
}

/**
 * Draws reads of all kinds, puts, deletes and conditional puts on few keys. At the end, every client reads every key and queries
 * every group. Values are unique.
 */
export function drawOperations(random: Random, { clients }: Topology, count: number): readonly PlannedOperation[] {
  const paceMicros = Math.floor((PHASES.quietMicros * clients.length) / Math.max(1, count));
  const written = new Map<string, number[]>(KEYS.map((key) => [key, []]));
  const write = (key: string, id: number): number => {
    written.get(key)?.push(id);
    return id;
  };
  const hasTransactions = random.percent(40);
  const hasSessions = random.percent(25);
  const hasDeletes = !hasTransactions && random.percent(50);
  const chaos = Array.from({ length: count }, (_, id): PlannedOperation => {
    const { name: client = '', region = '' } = clients[id % clients.length] ?? {};
    const thinkMicros = stagger(random, {
      burstPercent: 40,
      burstMicros: 2_000,
      spreadMicros: 4 * paceMicros,
    });
    const key = random.pick(KEYS);
    const [f, value] = mix<DrawnOperation>(random, [
      [hasTransactions ? 60 : 0, () => drawTransaction(random, region, id)],
      [hasSessions ? 50 : 0, () => drawSession(random, client, id)],
      [hasDeletes ? 20 : 0, () => ['delete', [key, null]]],
      [25, () => ['read', [key, null]]],
      [hasDeletes ? 60 : 20, () => ['get', [key, null]]],
      [5, () => ['query', { group: random.between(0, GROUPS - 1), groups: GROUPS, items: null }]],
      [25, () => ['write', [key, write(key, id)]]],
      [
        25,
        () => {
          const old = random.pick([null, ...(written.get(key) ?? []).slice(-RECENT)]);
          return ['cas', [key, [old, write(key, id)]]];
        },
      ],
    ]);
    return { id, client, phase: 'chaos', thinkMicros, f, value };
  });
  const reads = [
    ...KEYS.flatMap((key) => ['get', 'read'].map((f) => ({ f, value: [key, null] }))),
    ...Array.from({ length: GROUPS }, (_, group) => ({ f: 'query', value: { group, groups: GROUPS, items: null } })),
  ];
  const finalReads = clients.flatMap(({ name: client, region }) => {
    const lists = { f: 'txn', value: listsOf(region).map((key) => ['r', key, null]) };
    const session = { f: 'get-session', value: { session: `session-${client}`, token: null } };
    const all = [...reads, ...(hasTransactions ? [lists] : []), ...(hasSessions ? [session] : [])];
    return all.map((read) => ({ client, ...read }));
  });
  const final = finalReads.map((read, i): PlannedOperation => {
    return { id: count + i, phase: 'final', thinkMicros: 1_000, ...read };
  });
  return [...chaos, ...final];
}
