import {
  buildTopology,
  type DrawnOperation,
  type GeneratedOperation,
  mix,
  numericSettings,
  type Phases,
  phasesOf,
  type PlannedOperation,
  type PlannedServer,
  type Random,
  type SystemWorkload,
  type Topology,
} from 'capcheck/unstable/simulation';
import { cellAt } from './servers/cells.ts';
import { CLAIM } from './claim.ts';
import { VOCABULARY } from './operations.ts';
import type { Booking, MapData, Point } from './servers/messages.ts';

/** The argument of `locate`. `cell` is the cell that contains `at`. Both are null when the driver signs off. */
export interface Report {
  readonly driver: string;
  /** Increases with each report of the driver. */
  readonly version: number;
  readonly at: Point | null;
  readonly cell: string | null;
}

/** The argument of `drive`: a position from the phone's GPS receiver. The app decides whether to report it. */
export interface Fix extends Report {
  readonly isOnTrip: boolean;
}

/** Servers by region. Small regions are cut off more often. */
const REGIONS = { west: 3, east: 2, north: 1 } as const;

/** Each zone has one server and one client. */
export function drawTopology(): Topology {
  const servers = Object.entries(REGIONS).flatMap(([region, length]) =>
    Array.from({ length }, (_, i): PlannedServer => {
      const zone = `${region}-${i + 1}`;
      return { name: zone, rack: `${zone}-rack`, zone, region, votes: true, quorum: region };
    }),
  );
  return buildTopology(servers);
}

export const PHASES: Phases = phasesOf({
  loadAfterHealMicros: 4_000_000,
  recoveryMicros: CLAIM.recoveryMicros,
});

/** South-west corner and side length of the drivers' area (about three kilometres), in millionths of a degree. */
const SOUTH_WEST = [37_770_000, -122_430_000] as const;
const SPREAD = 27_000;
const MILLION = 1_000_000;
const DRIVERS_PER_CLIENT = 2;

/** The minimum search radius covers the rider's whole cell. */
const MIN_RADIUS_METERS = 500;
const MAX_RADIUS_METERS = 750;

interface Place {
  readonly at: Point;
  readonly cell: string;
}

/** Number of people in a crowd that sends the same request. */
export const BLOCK = 70;

/**
 * Parameters for `drawRush`: the pause between operations, the driver's maximum distance in millionths of a degree (750
 * m), and the crowd's size.
 */
const RUSH_MICROS = 50_000;
const RUSH_DISTANCE = 6_750;
const RUSH_CROWD = 10;

/**
 * The first client's car, whose positions are sampled. It stays in one cell, out of reach of other searches, so that a
 * search misses it only if its reports are late.
 */
const CAR = { driver: 'car', at: [37.6194, -122.3811], radiusMeters: 100 } as const;

function drawFix(random: Random, version: number): Fix {
  const at = [CAR.at[0] + random.below(500) / MILLION, CAR.at[1]] as const;
  return { driver: CAR.driver, version, at, cell: cellAt(at), isOnTrip: random.percent(40) };
}

/** Moves drivers and riders to the stadium, and turns each search into a search by a whole crowd. */
export function atStadium(operation: PlannedOperation): PlannedOperation {
  const { f, value } = operation;
  const stadium = placeAt(SPREAD >> 1, SPREAD >> 1);
  if (f === 'locate' && (value as Report).at !== null)
    return { ...operation, value: { ...(value as Report), ...stadium } };
  return f === 'nearby'
    ? { ...operation, value: { ...stadium, radiusMeters: MIN_RADIUS_METERS, crowd: BLOCK } }
    : operation;
}

/** Generates location reports from moving drivers, searches, map updates, and trips within and between regions. */
export const WORKLOAD: SystemWorkload = {
  name: 'city',
  ...VOCABULARY,
  guarantees: CLAIM.guarantees,
  generator(random, { topology: { servers, clients }, settings, count }) {
    const { malformedPercent } = numericSettings(['malformedPercent'], settings);
    const paceMicros = Math.floor((PHASES.quietMicros * clients.length) / Math.max(1, count));
    const stands = Array.from({ length: 3 }, () => drawPlace(random));
    const circles = stands.map((stand) => ({
      ...stand,
      radiusMeters: random.between(MIN_RADIUS_METERS, MAX_RADIUS_METERS),
    }));
    const regions = [...new Set(servers.map(({ region }) => region))];
    const otherRegions = (region: string): readonly string[] => regions.filter((other) => other !== region);
    const maps: MapData[] = [];
    const rides: Booking[] = [];
    const blocks = clients.map(() => ({ drivers: [] as string[], queued: [] as DrawnOperation[] }));
    const next = (id: number, client: number): GeneratedOperation => {
      const { region } = clients[client]!;
      const { drivers, queued } = blocks[client]!;
      if (queued.length > 0) return [...queued.shift()!, { thinkMicros: RUSH_MICROS }];
      const trip = `t${id}`;
      const version = id + 1;
      const operation = mix<DrawnOperation>(random, [
        [42, () => ['locate', { driver: drawDriver(random, drivers, id), version, ...drawLocation(random, stands) }]],
        [client === 0 ? 60 : 0, () => ['drive', drawFix(random, version)]],
        [6, () => ['track', CAR]],
        [26, () => ['nearby', random.pick(circles)]],
        [1, () => drawRush(random, random.pick(stands), id, queued)],
        [5, () => ['publish-map', drawOrRepeat(random, maps, drawMap(random, version, malformedPercent))]],
        [6, () => ['ride', drawOrRepeat(random, rides, { trip, from: region, to: region })]],
        [
          regions.length > 1 ? 22 : 0,
          () => ['travel', { trip, from: region, to: drawDestination(random, otherRegions(region)) }],
        ],
        [3, () => ['bookings', null]],
      ]);
      return [...operation, { thinkMicros: random.between(0, 2 * paceMicros) }];
    };
    const final = (client: number): readonly DrawnOperation[] => {
      const { name, region: from } = clients[client]!;
      return [
        ['bookings', null],
        ['track', CAR],
        ...circles.map((circle): DrawnOperation => ['nearby', circle]),
        ['nearby', { ...drawPlace(random), radiusMeters: 2 * MAX_RADIUS_METERS }],
        ...otherRegions(from).map((to): DrawnOperation => ['travel', { trip: `${name}-${to}`, from, to }]),
      ];
    };
    return { next, final };
  },
};

/**
 * Generates a quick sequence: a search, a new driver nearby, a wider search, and then a crowd repeating the first
 * search. The crowd overloads the server while its cache holds answers that are outdated or have a different radius.
 * @param queued receives every operation after the first
 */
function drawRush(random: Random, stand: Place, id: number, queued: DrawnOperation[]): DrawnOperation {
  const narrow = { ...stand, radiusMeters: MIN_RADIUS_METERS };
  const at = [stand.at[0] + random.between(0, RUSH_DISTANCE) / MILLION, stand.at[1]] as const;
  queued.push(
    ['locate', { driver: `d${id}`, version: 1, at, cell: cellAt(at) }],
    ['nearby', { ...stand, radiusMeters: MAX_RADIUS_METERS }],
    ['nearby', { ...narrow, crowd: RUSH_CROWD }],
  );
  return ['nearby', narrow];
}

/** Usually returns `value`, but sometimes repeats an earlier value. */
function drawOrRepeat<T>(random: Random, earlier: T[], value: T): T {
  if (earlier.length > 0 && random.percent(20)) return random.pick(earlier);
  earlier.push(value);
  return value;
}

/** Picks a destination region. Favours the last region in the list, which is usually the smallest. */
function drawDestination(random: Random, others: readonly string[]): string {
  return random.percent(40) ? others.at(-1)! : random.pick(others);
}

/**
 * Picks one of a client's drivers. Drivers are sometimes replaced, because a driver who keeps reporting would repair
 * any lost update.
 */
function drawDriver(random: Random, drivers: string[], id: number): string {
  const slot = random.below(DRIVERS_PER_CLIENT);
  if (random.percent(10)) drivers[slot] = `d${id}`;
  return (drivers[slot] ??= `d${id}`);
}

/**
 * Picks a driver's location. Some drivers wait where riders search, because the checkers can only notice that a driver
 * vanished if a search saw that driver.
 */
function drawLocation(random: Random, stands: readonly Place[]): Pick<Report, 'at' | 'cell'> {
  const place = random.percent(35) ? random.pick(stands) : drawPlace(random);
  if (!random.percent(4)) return random.percent(25) ? { at: null, cell: null } : place;
  const [latitude, longitude] = place.at;
  const sign = random.pick([1, -1]);
  // Edge cases: swapped coordinates, either coordinate just out of range, and both at their limits. H3 accepts all of
  // these.
  const at = random.pick<Point>([
    [longitude, latitude],
    [sign * 90.5, longitude],
    [latitude, sign * 180.5],
    [sign * 90, sign * 180],
  ]);
  return { at, cell: cellAt(at) };
}

function drawMap(random: Random, version: number, malformedPercent: number): MapData {
  const street = `Street ${version}`;
  return { version, streets: random.percent(malformedPercent) ? random.pick([null, street, [street, 0]]) : [street] };
}

function drawPlace(random: Random): Place {
  return placeAt(random.below(SPREAD), random.below(SPREAD));
}

/** A point and its cell, given the distance from the south-west corner in millionths of a degree. */
function placeAt(north: number, east: number): Place {
  const [south, west] = SOUTH_WEST;
  const at = [(south + north) / MILLION, (west + east) / MILLION] as const;
  return { at, cell: cellAt(at) };
}
