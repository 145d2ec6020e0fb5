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
import { latLngToCell } from 'h3-js';
import { CELL_RESOLUTION } from './cell-index.ts';
import { CLAIM } from './claim.ts';
import type { MapData, Placed, Point } from './messages.ts';

/**
 * Value of `locate`. The cell is derived from the point, for readers of the history. Both are null when the driver
 * signs off.
 */
export interface Report {
  readonly driver: string;
  /** Increases with each report of the driver. */
  readonly version: number;
  readonly at: Point | null;
  readonly cell: string | null;
}

const REGIONS = ['west', 'east'] as const;
const SERVERS_PER_REGION = 3;

/** Two regions with three zones each. Each zone has one server and one client. */
export function drawTopology(): Topology {
  const servers = REGIONS.flatMap((region) =>
    Array.from({ length: SERVERS_PER_REGION }, (_, i): PlannedServer => {
      const zone = `${region}-${i + 1}`;
      return { name: zone, rack: `${zone}-rack`, zone, region, votes: true, quorum: region };
    }),
  );
  return buildTopology(servers);
}

const SECOND_MICROS = 1_000_000;

export const PHASES: Phases = phasesOf({
  loadAfterHealMicros: 4 * SECOND_MICROS,
  recoveryMicros: CLAIM.recoveryMicros,
});

/** South-west corner and side length of the drivers' area (about two kilometres), in millionths of a degree. */
const SOUTH_WEST = [37_770_000, -122_430_000] as const;
const SPREAD = 18_000;
const MILLION = 1_000_000;
const DRIVERS_PER_CLIENT = 2;

/** The minimum search radius covers the rider's whole cell. */
const MIN_RADIUS_METERS = 500;
const MAX_RADIUS_METERS = 750;

type Place = Pick<Placed, 'at' | 'cell'>;

/** Number of people in a crowd that sends the same request. */
export const BLOCK = 50;

/** Moves drivers and riders to the stadium. Each lookup becomes that of a crowd. */
export function atStadium(operation: PlannedOperation): PlannedOperation {
  const { f, value } = operation;
  const stadium = placeAt(SPREAD >> 1, SPREAD >> 1);
  if (f === 'locate' && (value as Report).at !== null)
    return { ...operation, value: { ...(value as Report), ...stadium } };
  return f === 'nearby'
    ? { ...operation, value: { ...stadium, radiusMeters: MIN_RADIUS_METERS, crowd: BLOCK } }
    : operation;
}

/** Draws reports of moving drivers, lookups, map updates, and trips within and between regions. */
export function drawOperations(
  random: Random,
  { clients }: Topology,
  malformedPercent: number,
  count: number,
): readonly PlannedOperation[] {
  const paceMicros = Math.floor((PHASES.quietMicros * clients.length) / Math.max(1, count));
  const stands = Array.from({ length: 3 }, () => drawPlace(random));
  const circles = stands.map((stand) => ({
    ...stand,
    radiusMeters: random.between(MIN_RADIUS_METERS, MAX_RADIUS_METERS),
  }));
  const chaos = Array.from({ length: count }, (_, id): PlannedOperation => {
    const i = id % clients.length;
    const { name: client = '', region = '' } = clients[i] ?? {};
    const [f, value] = mix<DrawnOperation>(random, [
      [43, () => ['locate', drawReport(random, i, id + 1, stands)]],
      [33, () => ['nearby', random.pick(circles)]],
      [4, () => ['publish-map', drawMap(random, id + 1, malformedPercent)]],
      [10, () => ['ride', { trip: `t${id}`, from: region, to: region }]],
      [10, () => ['travel', { trip: `t${id}`, from: region, to: otherRegion(region) }]],
    ]);
    return { id, client, phase: 'chaos', thinkMicros: random.between(0, 2 * paceMicros), f, value };
  });
  const final = clients.flatMap(({ name, region }, i) => [
    ...circles.map((value) => ({ client: name, f: 'nearby', value })),
    { client: name, f: 'travel', value: { trip: `final-${i + 1}`, from: region, to: otherRegion(region) } },
  ]);
  return [
    ...chaos,
    ...final.map((operation, i): PlannedOperation => {
      return { id: count + i, phase: 'final', thinkMicros: 1_000, ...operation };
    }),
  ];
}

function otherRegion(region: string): string {
  return REGIONS.find((other) => other !== region) ?? region;
}

/** Some drivers wait where riders look for them: only a driver who was seen can be missed. */
function drawReport(random: Random, client: number, version: number, stands: readonly Place[]): Report {
  const driver = `d${client + 1}-${1 + random.below(DRIVERS_PER_CLIENT)}`;
  const place = random.percent(25) ? random.pick(stands) : drawPlace(random);
  if (random.percent(3)) return { driver, version, ...exchanged(place) };
  return { driver, version, ...(random.percent(25) ? HOME : place) };
}

function drawMap(random: Random, version: number, malformedPercent: number): MapData {
  return { version, streets: random.percent(malformedPercent) ? null : [`Street ${version}`] };
}

function drawPlace(random: Random): Place {
  return placeAt(random.below(SPREAD), random.below(SPREAD));
}

/** Latitude and longitude swapped, which gives a latitude of −122 degrees. H3 still returns a cell for it. */
function exchanged({ at: [latitude, longitude] }: Place): Place {
  return { at: [longitude, latitude], cell: latLngToCell(longitude, latitude, CELL_RESOLUTION) };
}

const HOME = { at: null, cell: null } as const;

/** A point and its cell, given the distance from the south-west corner in millionths of a degree. */
function placeAt(north: number, east: number): Place {
  const [south, west] = SOUTH_WEST;
  const at = [(south + north) / MILLION, (west + east) / MILLION] as const;
  return { at, cell: latLngToCell(...at, CELL_RESOLUTION) };
}
