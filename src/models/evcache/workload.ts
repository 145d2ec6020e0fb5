import {
  buildTopology,
  type DrawnOperation,
  type GeneratedOperation,
  mix,
  type Phases,
  phasesOf,
  type PlannedOperation,
  type PlannedServer,
  type Random,
  type SystemWorkload,
  type Topology,
} from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { VOCABULARY } from './operations.ts';
import { JOURNAL_COPIES, readConfig } from './servers/config.ts';

const CLIENTS = 6;

/** The cluster shapes, as [regions, zones per region, servers per zone]. */
const SHAPES = [
  [1, 3, 1],
  [1, 4, 1],
  [1, 3, 2],
  [1, 3, 3],
  [2, 2, 1],
  [2, 3, 1],
] as const;

/** Generates one or two regions. Each zone has its own copy of the cache. */
export function drawTopology(random: Random): Topology {
  const [regions, zones, size] = random.pick(SHAPES);
  const servers = ['east', 'west'].slice(0, regions).flatMap((region) =>
    Array.from({ length: zones * size }, (_, i): PlannedServer => {
      const zone = `${region}-${Math.floor(i / size) + 1}`;
      const name = size === 1 ? zone : `${zone}-${(i % size) + 1}`;
      return { name, rack: `${name}-rack`, zone, region, votes: true };
    }),
  );
  return buildTopology(servers, { clients: CLIENTS });
}

/**
 * Returns the servers that faults may target. In the largest clusters, faults are limited to one zone. The claim
 * promises hits only while the other zones survive, which would otherwise be rare.
 */
export function faultyServers({ servers }: Topology): readonly PlannedServer[] {
  const firstZone = servers.filter(({ zone }) => zone === servers[0]?.zone);
  return firstZone.length > 2 ? firstZone : servers;
}

export const PHASES: Phases = phasesOf({
  loadAfterHealMicros: 1_500_000,
  recoveryMicros: CLAIM.recoveryMicros,
  finalOperationsMicros: 40_000_000,
});

const KEYS = ['profile', 'queue', 'rating', 'title', 'token', 'trailer'] as const;

/** Redirects an operation to the hot key. */
export function onHotKey(operation: PlannedOperation): PlannedOperation {
  return { ...operation, value: [KEYS[0], (operation.value as readonly unknown[])[1]] };
}

/** The first operation of some clients writes this key at the same instant, so that versions tie. */
const TIED_KEY = 'launch';

/**
 * Generates mostly reads, as is typical for a cache, and writes with unique values. Updates stop for one key after
 * another, because each update would repair earlier damage. Some extra keys are written only once, or twice in a row.
 * At the end, every client reads some keys and writes one.
 * An undersized cache gets mostly updates, because only updates cause evictions. They stop before the faults end, since
 * later evictions would also remove any incorrect entries.
 */
export const WORKLOAD: SystemWorkload = {
  name: 'cache',
  ...VOCABULARY,
  guarantees: CLAIM.guarantees,
  generator(random, { topology: { servers, clients }, settings, count, paceMicros }) {
    const isTooSmall = readConfig(settings).capacity < KEYS.length;
    const lastUpdate = random.between(count >> 2, (3 * count) >> 2);
    const rareKeys = [TIED_KEY];
    /** For each client, a key that the client has just written and will update once more. */
    const unfinished = new Map<number, string>();
    const next = (id: number, client: number): GeneratedOperation => {
      const isTied = !isTooSmall && id < clients.length && id % 2 === 0;
      const urgent = isTied ? TIED_KEY : unfinished.get(client);
      unfinished.delete(client);
      if (urgent !== undefined) return ['put', [urgent, id], { thinkMicros: 0 }];
      const writeRareKey = (): DrawnOperation => {
        rareKeys.push(`movie-${id}`);
        if (random.percent(60)) unfinished.set(client, `movie-${id}`);
        return ['put', [`movie-${id}`, id]];
      };
      const key = random.pick(KEYS);
      const isSettled = id > (isTooSmall ? lastUpdate : (count * (KEYS.length + 1 - KEYS.indexOf(key))) / KEYS.length);
      const [f, value] = mix<DrawnOperation>(random, [
        [isTooSmall ? 20 : 40, () => ['get', [key, null]]],
        [isSettled ? 0 : 20, () => ['put', [key, id]]],
        [isSettled ? 0 : 8, () => ['delete', [key, null]]],
        [isTooSmall ? 0 : 15, () => ['get', [random.pick(rareKeys), null]]],
        [isTooSmall ? 0 : 17, writeRareKey],
      ]);
      return [f, value, { thinkMicros: random.between(0, 2 * paceMicros) }];
    };
    const final = (i: number): readonly DrawnOperation[] => {
      const { name, region } = clients[i]!;
      const keys = [...KEYS, ...rareKeys.filter((_, j) => j % clients.length === i)];
      const reads = keys.map((key): DrawnOperation => ['get', [key, null]]);
      // Write only if the region has a spare zone. Otherwise, one server that never recovers would make the write fail.
      const zones = new Set(servers.filter((server) => server.region === region).map(({ zone }) => zone));
      return zones.size > JOURNAL_COPIES ? [...reads, ['put', [`last-${name}`, count + i]]] : reads;
    };
    return { next, final };
  },
};
