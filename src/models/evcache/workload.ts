import { CLAIM } from './claim.ts';
import type { Config } from './config.ts';
import type { PlannedClient, PlannedServer, Topology } from '../../simulation/topology.ts';
import { type Phases, phasesOf } from '../../workloads/client-program.ts';
import { mix } from '../../workloads/mix.ts';
import type { DrawnOperation, PlannedOperation } from '../../workloads/planned-operation.ts';
import type { Random } from '../../workloads/random.ts';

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
    Array.from({ length: zones * size }, (_, nth): PlannedServer => {
      const zone = `${region}-${Math.floor(nth / size) + 1}`;
      const name = size === 1 ? zone : `${zone}-${(nth % size) + 1}`;
      return { name, rack: `${name}-rack`, zone, region, votes: true };
    }),
  );
  const clients = Array.from({ length: CLIENTS }, (_, nth): PlannedClient => {
    const { name: home = '', rack = '', zone = '', region = '' } = servers[nth % servers.length] ?? {};
    return { name: `c${nth + 1}`, home, rack, zone, region };
  });
  return { servers, clients };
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
 * Draws mostly reads, as usual for a cache. One key after the other gets no more updates, since each update repairs what
 * went wrong before. At the end, every client reads every key. Values are unique.
 *
 * A cache that is too small gets mostly updates, since only they evict. They end at once for all keys, during the faults:
 * later evictions would remove the wrong entries, too.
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
  const final = reads.map(({ client, value }, nth): PlannedOperation => {
    return { id: count + nth, client, phase: 'final', thinkMicros: 1_000, f: 'get', value };
  });
  return [...chaos, ...final];
}
