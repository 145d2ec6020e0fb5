import {
  cite,
  fieldsOf,
  finalPhaseStart,
  Findings,
  type Guarantee,
  type History,
  invalidValue,
  type Invocation,
  readCore,
  resultOf,
  type Sentence,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/checkers';
import { readLookups } from './index-answers.ts';

/** @param parameters the distance from the edge of a search within which a driver may be on either side */
export function exactGeometry(parameters: { readonly toleranceMeters: number }): Guarantee {
  return {
    name: 'exact-geometry',
    promise:
      'Only valid coordinates are accepted. A search returns no driver beyond its radius and, after the recovery, every driver within it.',
    evidence: 'black-box',
    parameters,
    anomalies: {
      'impossible-location': 'A report with invalid coordinates was accepted.',
      'refused-location': 'A report with valid coordinates was rejected as invalid.',
      'distant-driver': 'A search returned a driver beyond its radius.',
      'overlooked-driver': 'A search missed a driver who had long been within its radius.',
    },
    check: (history) => check(history, parameters.toleranceMeters),
  };
}

const EARTH_RADIUS_METERS = 6_371_007;

type Point = readonly [latitude: number, longitude: number];

/** A point in metres from the centre of the earth. */
type Place = readonly [x: number, y: number, z: number];

interface Report {
  readonly invocation: Invocation;
  readonly version: number;
  /** Undefined for a driver who goes offline. */
  readonly place: Place | undefined;
}

/**
 * Measures the distance of each shown driver, at the version that is shown. Searches after a recovery of all servers
 * must show every driver within their radius whose newest report was acknowledged before the recovery.
 * O(reports + shown drivers + final searches × drivers).
 */
function check(history: History, toleranceMeters: number): Verdict {
  const findings = new Findings();
  const reports = new Map<string, Report>();
  const newest = new Map<string, Report>();
  for (const invocation of history.of('locate')) {
    const { driver, version, at } = fieldsOf(invocation.invoke, '{ driver, version, at }');
    const point = at === null ? undefined : pointOf(invocation);
    if (point !== undefined) checkValidation(history, invocation, point, findings);
    if (invocation.outcome === 'fail') continue;
    const report = { invocation, version: Number(version), place: point && placeOf(point) };
    reports.set(`${String(driver)} ${report.version}`, report);
    if (report.version > (newest.get(String(driver))?.version ?? -Infinity)) newest.set(String(driver), report);
  }
  const recovery = (readCore(history) === undefined ? finalPhaseStart(history) : undefined) ?? Infinity;
  const settled = [...newest].filter(
    ([, { invocation }]) => invocation.outcome === 'ok' && resultOf(invocation).index < recovery,
  );
  const exercised = { shown: 0, expected: 0 };
  for (const { invocation, drivers, isStale } of history.view(readLookups)) {
    const centre = placeOf(pointOf(invocation));
    const radius = Number(fieldsOf(invocation.invoke, '{ at, radiusMeters }')['radiusMeters']);
    const flag = (kind: string, verb: Sentence, report: Report, meters: number): void =>
      findings.add(
        kind,
        () =>
          sentence`${invocation} has a radius of ${radius} m, but ${verb} the driver of ${report.invocation}, ${Math.round(meters)} m away.`,
      );
    for (const [driver, version] of drivers) {
      const report = reports.get(`${driver} ${version}`);
      if (report?.place === undefined) continue;
      exercised.shown++;
      const meters = metersBetween(centre, report.place);
      if (meters > radius + toleranceMeters) flag('distant-driver', sentence`returned`, report, meters);
    }
    if (isStale || invocation.invoke.index < recovery) continue;
    const present = new Map(drivers);
    for (const [driver, report] of settled) {
      const meters = report.place === undefined ? Infinity : metersBetween(centre, report.place);
      if (!(meters < radius - toleranceMeters)) continue;
      exercised.expected++;
      if (!present.has(driver)) flag('overlooked-driver', sentence`missed`, report, meters);
    }
  }
  return verdictOf(
    findings.all(),
    exercised,
    exercised.shown + exercised.expected === 0 ? 'no driver was near a search' : undefined,
  );
}

function checkValidation(history: History, report: Invocation, [latitude, longitude]: Point, findings: Findings): void {
  const exists = Math.abs(latitude) <= 90 && Math.abs(longitude) <= 180;
  if (exists ? resultOf(report)['error'] !== 'invalid coordinates' : report.outcome !== 'ok') return;
  findings.add(exists ? 'refused-location' : 'impossible-location', () => {
    const { driver, version } = fieldsOf(report.invoke, '{ driver, version, at }');
    const kept = history.observations('locations').find((observation) => {
      const { indexed } = fieldsOf(observation, '{ stored, indexed }') as {
        indexed?: Record<string, readonly unknown[]>;
      };
      return indexed?.[String(driver)]?.[0] === version;
    });
    const effect =
      kept === undefined
        ? sentence``
        : sentence`; the index of ${cite.node(kept.process)} has driver ${String(driver)} there${cite.entries(kept)}`;
    return sentence`${report} was ${exists ? sentence`rejected` : sentence`accepted`} with latitude ${latitude} and longitude ${longitude}${effect}.`;
  });
}

function pointOf({ invoke }: Invocation): Point {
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
  const [x, y, z] = [a[0] - b[0], a[1] - b[1], a[2] - b[2]];
  return Math.sqrt(x * x + y * y + z * z);
}

/** Cosine of an angle in degrees, by Taylor series, because the last digits of `Math.cos` differ between engines. */
function cosine(degrees: number): number {
  const x = (degrees * Math.PI) / 180;
  let sum = 1;
  for (let n = 32; n > 0; n -= 2) sum = 1 - (sum * x * x) / (n * (n - 1));
  return sum;
}
