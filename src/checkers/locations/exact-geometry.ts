import { HistoryError, show } from '../../history/history-error.ts';
import type { History, Invocation } from '../../history/history.ts';
import { readCore } from '../cluster/core.ts';
import { finalPhaseStart } from '../cluster/final-phase.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readLooks } from './index-answers.ts';

export const EXACT_GEOMETRY: Guarantee = {
  name: 'exact-geometry',
  promise:
    'Drivers are on the earth. A search shows nobody beyond its radius and, once the system has recovered, everybody within it.',
  anomalies: {
    'impossible-location': 'A report was accepted whose coordinates do not exist.',
    'refused-location': 'A report was refused for its coordinates, although they exist.',
    'distant-driver': 'A search showed a driver who was beyond its radius.',
    'overlooked-driver': 'A search did not show a driver who had long been within its radius.',
  },
  check: checkExactGeometry,
};

const EARTH_RADIUS_METERS = 6_371_007;
/** A driver who is so near to the border of a circle may be on either side. */
const TOLERANCE_METERS = 1;

type Point = readonly [latitude: number, longitude: number];

/** A point in metres from the centre of the earth. */
type Place = readonly [x: number, y: number, z: number];

interface Report {
  readonly invocation: Invocation;
  readonly version: number;
  /** Undefined for a driver who goes home. */
  readonly place: Place | undefined;
}

/**
 * Measures the distance of each shown driver, at the version that is shown. Searches after a recovery of all servers
 * must show every driver within their radius whose newest report was acknowledged before the recovery.
 * O(reports + shown drivers + final searches × drivers).
 */
export function checkExactGeometry(history: History): Verdict {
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
  const exercised = { shown: 0, owed: 0 };
  for (const { invocation, drivers, isStale } of history.view(readLooks)) {
    const centre = placeOf(pointOf(invocation));
    const radius = Number(fieldsOf(invocation.invoke, '{ at, radiusMeters }')['radiusMeters']);
    const tell = (kind: string, verb: string, report: Report, meters: number): void =>
      findings.add(kind, () => ({
        message: `${describeInvocation(invocation)} has a radius of ${radius} m, and ${verb} ${describeInvocation(report.invocation)}, ${Math.round(meters)} m away.`,
        operations: indicesOf(report.invocation, invocation),
      }));
    for (const [driver, version] of drivers) {
      const report = reports.get(`${driver} ${version}`);
      if (report?.place === undefined) continue;
      exercised.shown++;
      const meters = metersBetween(centre, report.place);
      if (meters > radius + TOLERANCE_METERS) tell('distant-driver', 'shows', report, meters);
    }
    if (isStale || invocation.invoke.index < recovery) continue;
    const present = new Map(drivers);
    for (const [driver, report] of settled) {
      const meters = report.place === undefined ? Infinity : metersBetween(centre, report.place);
      if (!(meters < radius - TOLERANCE_METERS)) continue;
      exercised.owed++;
      if (!present.has(driver)) tell('overlooked-driver', 'misses', report, meters);
    }
  }
  return verdictOf(
    findings.all(),
    exercised,
    exercised.shown + exercised.owed === 0 ? 'no driver was near a search' : undefined,
  );
}

function checkValidation(history: History, report: Invocation, [latitude, longitude]: Point, findings: Findings): void {
  const exists = Math.abs(latitude) <= 90 && Math.abs(longitude) <= 180;
  if (exists ? resultOf(report)['error'] !== 'no such place' : report.outcome !== 'ok') return;
  findings.add(exists ? 'refused-location' : 'impossible-location', () => {
    const { driver, version } = fieldsOf(report.invoke, '{ driver, version, at }');
    const kept = history.observations('locations').find((stated) => {
      const { indexed } = fieldsOf(stated, '{ stored, indexed }') as { indexed?: Record<string, readonly unknown[]> };
      return indexed?.[String(driver)]?.[0] === version;
    });
    const outcome = kept === undefined ? '' : `; the index of ${kept.process} has driver ${String(driver)} there`;
    return {
      message: `${describeInvocation(report)} was ${exists ? 'refused' : 'accepted'} with the latitude ${latitude} and the longitude ${longitude}${outcome}.`,
      operations: [...indicesOf(report), ...(kept === undefined ? [] : [kept.index])],
    };
  });
}

function pointOf({ invoke }: Invocation): Point {
  const { at } = fieldsOf(invoke, '{ at, … }');
  const [latitude, longitude]: readonly unknown[] = Array.isArray(at) ? at : [];
  if (typeof latitude === 'number' && typeof longitude === 'number') return [latitude, longitude];
  throw new HistoryError(`${show(invoke.value)} names no point; expected { at: [latitude, longitude], … }`, {
    operation: invoke.index,
    field: 'value',
  });
}

function placeOf([latitude, longitude]: Point): Place {
  const fromAxis = EARTH_RADIUS_METERS * cosine(latitude);
  return [fromAxis * cosine(longitude), fromAxis * cosine(longitude - 90), EARTH_RADIUS_METERS * cosine(latitude - 90)];
}

/** The straight line, which is less than a metre shorter than the way over the surface up to 90 km. */
function metersBetween(a: Place, b: Place): number {
  const [x, y, z] = [a[0] - b[0], a[1] - b[1], a[2] - b[2]];
  return Math.sqrt(x * x + y * y + z * z);
}

/** Of an angle in degrees, by Taylor's series: the last digits of `Math.cos` differ between engines. */
function cosine(degrees: number): number {
  const x = (degrees * Math.PI) / 180;
  let sum = 1;
  for (let n = 32; n > 0; n -= 2) sum = 1 - (sum * x * x) / (n * (n - 1));
  return sum;
}
