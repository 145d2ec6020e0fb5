import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { isUndisturbed, statedNanos } from '../cluster/first-disruption.ts';
import { Findings } from '../findings.ts';
import { findNearbyDrivers, type NearbyDriver } from '../dispatch/reports.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { type IndexAnswer, readLooks } from './index-answers.ts';
import { partitionPoint } from '../../binary-search.ts';
import { groupBy } from '../../group-by.ts';

export const STEADY_INDEX: Guarantee = {
  name: 'steady-index',
  promise: 'An index shows a driver once, does not lose him while he stays, and never goes back to an older location.',
  anomalies: {
    'doubled-driver': 'One answer shows a driver twice.',
    'vanished-driver':
      'A driver who had been shown in a cell is not shown there any more, although he sent no other report.',
    'older-location': 'An index shows an older location of a driver than it did before.',
  },
  check: checkSteadyIndex,
};

/** A version of a driver's location, and the latest lookup that returned it. */
interface Shown {
  readonly version: number;
  readonly look: Invocation;
}

/** For one index: the latest location of each driver, and for each area the drivers who may still be there. */
interface Known {
  readonly latest: Map<string, Shown>;
  readonly byArea: Map<string, Map<string, Shown>>;
}

/** A driver's location report, from its invocation on. */
interface Report {
  readonly driver: unknown;
  readonly version: number;
  readonly from: number;
}

/**
 * Checks that answers of one index never go back in time: compares each with the answers that completed before its
 * invocation. Answers marked as stale do not count. A driver may have left a cell as soon as the next report began.
 * O(n log n) in the size of the history and the number of anomalies.
 */
export function checkSteadyIndex(history: History): Verdict {
  const looks = history.view(readLooks).filter(({ isStale }) => !isStale);
  const reports = groupBy(readReports(history), ({ driver }) => driver);
  const findings = new Findings();
  const shown = new Map(looks.map(({ index }): [string, Known] => [index, { latest: new Map(), byArea: new Map() }]));
  const told = looks.toSorted((a, b) => answeredAt(a.invocation) - answeredAt(b.invocation));
  let next = 0;
  let compared = 0;
  for (const look of looks) {
    for (let earlier = told[next]; earlier !== undefined; earlier = told[++next]) {
      if (answeredAt(earlier.invocation) > look.invocation.invoke.index) break;
      remember(shown.get(earlier.index)!, earlier);
    }
    compared += compare(look, shown.get(look.index)!, reports, findings);
  }
  const exercised = { looks: looks.length, driversShownBefore: compared };
  return verdictOf(findings.all(), exercised, compared === 0 ? 'no index was asked twice about a driver' : undefined);
}

function compare(
  { invocation, area, drivers }: IndexAnswer,
  { latest, byArea }: Known,
  reports: ReadonlyMap<unknown, readonly Report[]>,
  findings: Findings,
): number {
  const present = new Map(drivers);
  const asked = (): string => describeInvocation(invocation);
  if (present.size < drivers.length)
    findings.add('doubled-driver', () => ({
      message: `${asked()} was shown a driver twice: ${drivers.map(([driver]) => driver).join(', ')}.`,
      operations: indicesOf(invocation),
    }));
  let compared = 0;
  for (const [driver, version] of present) {
    const known = latest.get(driver);
    if (known === undefined) continue;
    compared++;
    if (version < known.version)
      findings.add('older-location', () => ({
        message: `${asked()} was shown driver ${driver} at version ${version}; ${describeInvocation(known.look)} had been shown version ${known.version} by the same index.`,
        operations: indicesOf(known.look, invocation),
      }));
  }
  const there = byArea.get(area) ?? new Map<string, Shown>();
  for (const [driver, { version, look }] of there) {
    const isLatest = latest.get(driver)?.version === version;
    if (!isLatest || sentBefore(invocation.invoke.index, reports.get(driver)) > version) there.delete(driver);
    if (!isLatest || present.has(driver)) continue;
    compared++;
    if (sentBefore(answeredAt(invocation), reports.get(driver)) <= version)
      findings.add('vanished-driver', () => ({
        message: `${asked()} was not shown driver ${driver}; ${describeInvocation(look)} had been shown him there at version ${version}, and he sent no other report.`,
        operations: indicesOf(look, invocation),
      }));
  }
  return compared;
}

function remember({ latest, byArea }: Known, { invocation: look, area, drivers }: IndexAnswer): void {
  const there = byArea.get(area) ?? new Map<string, Shown>();
  byArea.set(area, there);
  for (const [driver, version] of drivers) {
    if (version < (latest.get(driver)?.version ?? -Infinity)) continue;
    latest.set(driver, { version, look });
    there.set(driver, { version, look });
  }
}

function readReports(history: History): readonly Report[] {
  return history
    .of('locate')
    .filter(({ outcome }) => outcome !== 'fail')
    .map(({ invoke }) => {
      const { driver, version } = fieldsOf(invoke, '{ driver, version }');
      return { driver, version: Number(version), from: invoke.index };
    });
}

/** The latest version that a driver can have sent before an index of the history. */
function sentBefore(end: number, reports: readonly Report[] = []): number {
  const later = partitionPoint(0, reports.length, (nth) => (reports[nth]?.from ?? end) < end);
  return reports[later - 1]?.version ?? -Infinity;
}

function answeredAt({ invoke, completion }: Invocation): number {
  return completion?.index ?? invoke.index;
}

export const FRESH_LOCATIONS: Guarantee = {
  name: 'fresh-locations',
  promise: 'While there is no fault, the location of a driver reaches every index within a stated time.',
  anomalies: {
    'late-location': 'An index lacked the report of a driver for longer than the bound, although there was no fault.',
  },
  check: checkFreshLocations,
};

/** Faults that only add requests. The bounds hold under them. */
const LOAD: readonly string[] = ['hot-key', 'retry-storm'];

/**
 * Judges the lookups that began when there had been no fault for `staleMicros`, or `repeatMicros` longer if the answer
 * is marked as stale. Of the reports that were acknowledged before that, they show no older version, and miss no driver
 * who has stayed in their cell. O(n log n + lookups × faults).
 */
function checkFreshLocations(history: History): Verdict {
  const findings = new Findings();
  const looks = history.view(readLooks);
  const bound = statedNanos(history, 'staleMicros');
  const [fresh, stale] = [looks.filter(({ isStale }) => !isStale), looks.filter(({ isStale }) => isStale)];
  const repeated = findLate(history, stale, bound + statedNanos(history, 'repeatMicros'), findings);
  const owed = findLate(history, fresh, bound, findings) + repeated;
  return verdictOf(
    findings.all(),
    { owed, repeated },
    owed === 0 ? 'no lookup was owed a location in a calm time' : undefined,
  );
}

function readStaying(history: History): ReadonlyMap<Invocation, readonly NearbyDriver[]> {
  return groupBy(findNearbyDrivers(history, 'nearby', Infinity), ({ asked }) => asked);
}

/** Returns the number of locations that the lookups were owed. */
function findLate(history: History, looks: readonly IndexAnswer[], bound: number, findings: Findings): number {
  const isCalm = isUndisturbed(history, bound, LOAD);
  const staying = history.view(readStaying);
  const coming = history
    .of('locate')
    .filter(({ outcome }) => outcome === 'ok')
    .sort((a, b) => answeredAt(b) - answeredAt(a));
  const due = new Map<unknown, { readonly version: number; readonly report: Invocation }>();
  let owed = 0;
  for (const { invocation, drivers } of looks.filter((look) => isCalm(look.invocation))) {
    while (coming.length > 0 && resultOf(coming.at(-1)!).time < invocation.invoke.time - bound) {
      const report = coming.pop()!;
      const { driver, version } = fieldsOf(report.invoke, '{ driver, version }');
      if (Number(version) > (due.get(driver)?.version ?? -Infinity))
        due.set(driver, { version: Number(version), report });
    }
    const expected = (staying.get(invocation) ?? []).filter(({ driver, report }) => due.get(driver)?.report === report);
    const shown = new Map<unknown, number>([...expected.map(({ driver }) => [driver, -Infinity] as const), ...drivers]);
    for (const [driver, version] of shown) {
      const known = due.get(driver);
      if (known === undefined) continue;
      owed++;
      if (version < known.version)
        findings.add('late-location', () => ({
          message: `${describeInvocation(invocation)} misses ${describeInvocation(known.report)}, after more than ${bound / 1e9} s without a fault.`,
          operations: indicesOf(known.report, invocation),
        }));
    }
  }
  return owed;
}
