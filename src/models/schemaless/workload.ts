import {
  buildTopology,
  type DrawnOperation,
  type GeneratedOperation,
  mix,
  type Phases,
  phasesOf,
  type PlannedServer,
  numericSettings,
  type Random,
  type RunOutline,
  serverRow,
  type SystemGenerator,
  type SystemWorkload,
  type Topology,
  zonePlace,
} from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { VOCABULARY } from './operations.ts';

const ZONES = 3;
const CLUSTERS = 3;
const CLIENTS = 6;

/** The server that runs triggers. */
export const TRIGGERS = 'triggers';

/**
 * Three clusters with a leader and two followers each, with the leaders in different zones; one worker in each zone;
 * six clients.
 */
export function drawTopology(random: Random): Topology {
  const isSpread = random.percent(25);
  const storage = Array.from({ length: CLUSTERS * ZONES }, (_, i): PlannedServer => {
    const cluster = Math.floor(i / ZONES);
    const name = `cells-${cluster + 1}${'abc'[i % ZONES]}`;
    return { name, votes: true, quorum: `cells-${cluster + 1}`, ...zonePlace((cluster + i) % ZONES, isSpread) };
  });
  const workers = serverRow('worker-', ZONES, { votes: false, role: 'worker', isSpread });
  const triggers = { name: TRIGGERS, votes: false, ...zonePlace(0) };
  return buildTopology([...storage, ...workers, triggers], { homes: workers, clients: CLIENTS });
}

/** Names of the storage servers by cluster, leaders first. */
export function clustersOf({ servers }: Topology): readonly (readonly string[])[] {
  const storage = servers.filter(({ votes }) => votes);
  return [...Map.groupBy(storage, ({ quorum }) => quorum).values()].map((members) => members.map(({ name }) => name));
}

const SECOND_MICROS = 1_000_000;

export const PHASES: Phases = phasesOf({
  loadAfterHealMicros: 3 * SECOND_MICROS,
  recoveryMicros: CLAIM.recoveryMicros,
});

const DRIVERS = ['ann', 'bo', 'cy'] as const;
const COLUMNS = ['base', 'status'] as const;

/** Number of operations after which new trips replace the old ones. */
const SEASON = 40;
const TRIPS_AT_ONCE = 3;
const ONE_WRITING_ZONE_PERCENT = 35;

/**
 * Picks the ref key (version number) for a write. Keys range from 0 into two digits. Writers sometimes skip a key, go
 * back to a lower key, or reuse a key that is taken.
 */
function drawRef(random: Random, highest: number | undefined): number {
  if (highest === undefined) return random.pick([0, 1, 9]);
  return mix<number>(random, [
    [55, () => highest + random.pick([1, 1, 2])],
    [30, () => highest],
    [15, () => Math.max(0, highest - 1 - random.below(2))],
  ]);
}

export const WORKLOAD: SystemWorkload = { name: 'cells', ...VOCABULARY, guarantees: CLAIM.guarantees, generator };

/**
 * Generates operations from several clients on a few trips, so that some write the same cell. Some operations revisit
 * old trips. Shards move during the run, sometimes often enough to return to a previous cluster.
 */
function generator(random: Random, { topology, settings, paceMicros }: RunOutline): SystemGenerator {
  const { shards } = numericSettings(['shards'], settings);
  const { clients } = topology;
  const clusters = clustersOf(topology).length;
  const written = new Set<string>();
  /** The highest ref key of each column. */
  const refs = new Map<string, number>();
  const moves = random.pick([2, 2, 8]);
  // In some runs, only one zone writes. An isolated leader blocks at its first write, so it can serve stale reads only
  // if its side has no writers.
  const writingZone = random.percent(ONE_WRITING_ZONE_PERCENT) ? random.pick(clients).zone : undefined;
  const next = (id: number, client: number): GeneratedOperation => {
    const writing = writingZone === undefined ? 1 : clients[client]!.zone === writingZone ? ZONES : 0;
    const current = Math.floor(id / SEASON);
    const season = random.percent(10) ? random.below(current + 1) : current;
    const row = `trip-${season}${'abc'[random.below(TRIPS_AT_ONCE)]}`;
    const column = random.pick(COLUMNS);
    const write = (): DrawnOperation => {
      const highest = refs.get(`${row}/${column}`);
      const ref = drawRef(random, highest);
      refs.set(`${row}/${column}`, Math.max(ref, highest ?? 0));
      written.add(row);
      const driver = random.percent(10) ? null : random.pick(DRIVERS);
      return ['write-cell', { row, column, ref, body: [driver, id] }];
    };
    const [f, value] = mix<DrawnOperation>(random, [
      [50 * writing, write],
      [25, () => ['read-row', { row }]],
      [15, () => ['read-latest', { row, column }]],
      [8, () => ['find-cells', { driver: random.pick(DRIVERS) }]],
      [moves * writing, () => ['move-shard', { shard: random.below(shards), to: random.below(clusters) }]],
    ]);
    return [f, value, { thinkMicros: random.below(2 * paceMicros) }];
  };
  /** Every client writes a cell; then all trips are read, and the index is queried for all drivers. */
  const final = (client: number): readonly GeneratedOperation[] =>
    [
      ...clients.map(({ name }) => ['write-cell', { row: 'last', column: name, ref: 1, body: [null, name] }] as const),
      ...[...written].map((row) => ['read-row', { row }] as const),
      ...[...written].slice(-clients.length).map((row) => ['read-latest', { row, column: COLUMNS[0] }] as const),
      ...DRIVERS.map((driver) => ['find-cells', { driver }] as const),
    ].filter((_, i) => i % clients.length === client);
  return { next, final };
}
