import {
  buildTopology,
  type DrawnOperation,
  mix,
  type Phases,
  phasesOf,
  type PlannedOperation,
  type PlannedServer,
  type Random,
  type Topology,
} from 'capcheck/simulation';
import { CLAIM } from './claim.ts';
import type { Config } from './config.ts';

const CLIENTS = 6;

/** Numbers of regions, zones in each, and servers in each zone. */
const SHAPES = [
  [1, 3, 1],
  [1, 4, 1],
  [1, 3, 2],
  [2, 2, 1],
  [2, 3, 1],
] as const;

/** One or two regions with zones that have a copy of the cache each. */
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

/**
 * Draws mostly reads, as is typical for a cache. Keys stop receiving updates one by one, because each update would
 * repair earlier damage. At the end, every client reads every key. Values are unique.
 *
 * An undersized cache gets mostly updates, because only they evict. They stop for all keys at once, during the faults:
 * later evictions would also remove the incorrect entries.
 */
export function drawOperations(
  random: Random,
  { clients }: Topology,
  { capacity }: Config,
  count: number,
): readonly PlannedOperation[] {
  const paceMicros = Math.floor((PHASES.healMicros * clients.length) / Math.max(1, count));
  const isTooSmall = capacity < KEYS.length;
  const lastUpdate = random.between(count >> 2, (3 * count) >> 2);
  const chaos = Array.from({ length: count }, (_, id): PlannedOperation => {
    const client = clients[id % clients.length]?.name ?? '';
    const key = random.pick(KEYS);
    const isSettled = id > (isTooSmall ? lastUpdate : (count * (KEYS.length + 1 - KEYS.indexOf(key))) / KEYS.length);
    const [f, value] = mix<DrawnOperation>(random, [
      [isTooSmall ? 20 : 60, () => ['get', [key, null]]],
      [isSettled ? 0 : 30, () => ['put', [key, id]]],
      [isSettled ? 0 : 10, () => ['delete', [key, null]]],
    ]);
    return { id, client, phase: 'chaos', thinkMicros: random.between(0, 2 * paceMicros), f, value };
  });
  const reads = clients.flatMap(({ name: client }) => KEYS.map((key) => ({ client, value: [key, null] })));
  const final = reads.map(({ client, value }, i): PlannedOperation => {
    return { id: count + i, client, phase: 'final', thinkMicros: 1_000, f: 'get', value };
  });
  return [...chaos, ...final];
}
