import { fieldsOf, groupBy, type History, invalidValue, type Invocation } from 'capcheck/unstable/checkers';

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

/** The reports that did not fail, by driver, in the order of their invocations and versions. */
export function readReports(history: History): ReadonlyMap<string, readonly Report[]> {
  const possible = history.of('locate').filter(({ outcome }) => outcome !== 'fail');
  const reports = possible.map((invocation): Report => {
    const { driver, version, at } = fieldsOf(invocation.invoke, '{ driver, version, at }');
    const place = at === null ? undefined : placeOf(pointOf(invocation));
    return { invocation, driver: String(driver), version: Number(version), place };
  });
  return groupBy(reports, ({ driver }) => driver);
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
