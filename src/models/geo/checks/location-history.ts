import {
  fieldsOf,
  type History,
  invalidValue,
  type Invocation,
  readTopology,
  resultOf,
} from 'capcheck/unstable/checkers';

const EARTH_RADIUS_METERS = 6_371_007;

export type Point = readonly [latitude: number, longitude: number];

/** A point in metres from the centre of the earth. */
type Place = readonly [x: number, y: number, z: number];

/** A location report that may have taken effect. */
export interface Report {
  readonly invocation: Invocation;
  readonly driver: string;
  readonly version: number;
  /** Undefined for a driver who signs off. */
  readonly place: Place | undefined;
}

const ANSWER_SHAPE = '{ drivers: [[driver, version], …], isStale }';

/** An answer of an index, with the location versions of the drivers in it. */
export interface IndexAnswer {
  readonly invocation: Invocation;
  /** The region whose index answered, derived from the completion's `node` field. */
  readonly index: string | undefined;
  readonly drivers: readonly (readonly [driver: string, version: number])[];
  /** Whether an overloaded server returned this answer from its cache. */
  readonly isStale: boolean;
  /** Whether the server reported that some quarters are missing from the answer (`isDegraded` in the completion). */
  readonly isPartial: boolean;
}

/** The reports that did not fail, by driver, in the order of their invocations and versions. */
export function readReports(history: History): ReadonlyMap<string, readonly Report[]> {
  const possible = history.of('locate').filter(({ outcome }) => outcome !== 'fail');
  const reports = possible.map((invocation): Report => {
    const { driver, version, at } = fieldsOf(invocation.invoke, '{ driver, version, at }');
    const place = at === null ? undefined : placeOf(pointOf(invocation));
    return { invocation, driver: String(driver), version: Number(version), place };
  });
  return Map.groupBy(reports, ({ driver }) => driver);
}

/** The distance of a report from the centre of a search; `Infinity` for a sign-off. */
export function metersFrom(search: Invocation): (report: Report) => number {
  const centre = placeOf(pointOf(search));
  return ({ place }) => (place === undefined ? Infinity : metersBetween(centre, place));
}

export function radiusOf({ invoke }: Invocation): number {
  return Number(fieldsOf(invoke, '{ at, radiusMeters }')['radiusMeters']);
}

export function pointOf({ invoke }: Invocation): Point {
  const { at } = fieldsOf(invoke, '{ at, … }');
  const [latitude, longitude]: readonly unknown[] = Array.isArray(at) ? at : [];
  if (typeof latitude === 'number' && typeof longitude === 'number') return [latitude, longitude];
  throw invalidValue(invoke, '{ at: [latitude, longitude], … }');
}

function placeOf([latitude, longitude]: Point): Place {
  const fromAxis = EARTH_RADIUS_METERS * cosine(latitude);
  return [fromAxis * cosine(longitude), fromAxis * cosine(longitude - 90), EARTH_RADIUS_METERS * cosine(latitude - 90)];
}

/** The chord length, which is within a metre of the great-circle distance up to 90 km. */
function metersBetween(a: Place, b: Place): number {
  const x = a[0] - b[0];
  const y = a[1] - b[1];
  const z = a[2] - b[2];
  return Math.sqrt(x * x + y * y + z * z);
}

/** Cosine of an angle in degrees, by Taylor series, because the last digits of `Math.cos` differ between engines. */
function cosine(degrees: number): number {
  const x = (degrees * Math.PI) / 180;
  let sum = 1;
  for (let n = 32; n > 0; n -= 2) sum = 1 - (sum * x * x) / (n * (n - 1));
  return sum;
}

/** Successful lookups in the order of their invocations. */
export function readLookups(history: History): readonly IndexAnswer[] {
  const regions = new Map<unknown, string | undefined>(
    readTopology(history)?.servers.map(({ name, region }) => [name, region]),
  );
  return history.of('nearby').flatMap((invocation): readonly IndexAnswer[] => {
    if (invocation.outcome !== 'ok') return [];
    const result = resultOf(invocation);
    const { drivers, isStale } = fieldsOf(result, ANSWER_SHAPE);
    const isShown = (entry: unknown): boolean =>
      Array.isArray(entry) && typeof entry[0] === 'string' && typeof entry[1] === 'number';
    if (!Array.isArray(drivers) || !drivers.every(isShown)) throw invalidValue(result, ANSWER_SHAPE);
    const flags = { isStale: isStale === true, isPartial: result['isDegraded'] === true };
    return [{ invocation, index: regions.get(result['node']), drivers: drivers as IndexAnswer['drivers'], ...flags }];
  });
}
