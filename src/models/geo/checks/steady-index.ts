import {
  fieldsOf,
  Findings,
  groupBy,
  type Guarantee,
  type History,
  type Invocation,
  partitionPoint,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/checkers';
import { type IndexAnswer, readLookups } from './index-answers.ts';

export const STEADY_INDEX: Guarantee = {
  name: 'steady-index',
  promise: 'An index lists each driver once, keeps drivers who have not moved, and never reverts to an older location.',
  evidence: 'black-box',
  anomalies: {
    'doubled-driver': 'A response lists a driver twice.',
    'vanished-driver': 'A driver disappeared from a cell without sending another report.',
    'older-location': 'An index returned an older location for a driver than it had returned before.',
  },
  check: checkSteadyIndex,
};

/** A version of a driver's location, and the latest lookup that returned it. */
interface Shown {
  readonly version: number;
  readonly lookup: Invocation;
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
  const lookups = history.view(readLookups).filter(({ isStale }) => !isStale);
  const reports = groupBy(readReports(history), ({ driver }) => driver);
  const findings = new Findings();
  const shown = new Map(lookups.map(({ index }): [string, Known] => [index, { latest: new Map(), byArea: new Map() }]));
  const completed = lookups.toSorted((a, b) => answeredAt(a.invocation) - answeredAt(b.invocation));
  let next = 0;
  let compared = 0;
  for (const lookup of lookups) {
    for (let earlier = completed[next]; earlier !== undefined; earlier = completed[++next]) {
      if (answeredAt(earlier.invocation) > lookup.invocation.invoke.index) break;
      remember(shown.get(earlier.index)!, earlier);
    }
    compared += compare(lookup, shown.get(lookup.index)!, reports, findings);
  }
  const exercised = { lookups: lookups.length, driversShownBefore: compared };
  return verdictOf(
    findings.all(),
    exercised,
    compared === 0 ? 'no index returned a driver and was queried again' : undefined,
  );
}

function compare(
  { invocation, area, drivers }: IndexAnswer,
  { latest, byArea }: Known,
  reports: ReadonlyMap<unknown, readonly Report[]>,
  findings: Findings,
): number {
  const present = new Map(drivers);
  if (present.size < drivers.length)
    findings.add('doubled-driver', () => {
      const [driver] = drivers.find(([name], i) => drivers.findIndex(([other]) => other === name) < i)!;
      return sentence`${invocation} returned driver ${driver} twice.`;
    });
  let compared = 0;
  for (const [driver, version] of present) {
    const known = latest.get(driver);
    if (known === undefined) continue;
    compared++;
    if (version < known.version)
      findings.add(
        'older-location',
        () =>
          sentence`${invocation} returned driver ${driver} at version ${version}, although the same index had returned version ${known.version} to ${known.lookup}.`,
      );
  }
  const there = byArea.get(area) ?? new Map<string, Shown>();
  for (const [driver, { version, lookup }] of there) {
    const isLatest = latest.get(driver)?.version === version;
    if (!isLatest || sentBefore(invocation.invoke.index, reports.get(driver)) > version) there.delete(driver);
    if (!isLatest || present.has(driver)) continue;
    compared++;
    if (sentBefore(answeredAt(invocation), reports.get(driver)) <= version)
      findings.add(
        'vanished-driver',
        () =>
          sentence`${invocation} did not return driver ${driver}, although ${lookup} had found the driver there at version ${version}, and no newer report was sent.`,
      );
  }
  return compared;
}

function remember({ latest, byArea }: Known, { invocation: lookup, area, drivers }: IndexAnswer): void {
  const there = byArea.get(area) ?? new Map<string, Shown>();
  byArea.set(area, there);
  for (const [driver, version] of drivers) {
    if (version < (latest.get(driver)?.version ?? -Infinity)) continue;
    latest.set(driver, { version, lookup });
    there.set(driver, { version, lookup });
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
  const later = partitionPoint(0, reports.length, (i) => (reports[i]?.from ?? end) < end);
  return reports[later - 1]?.version ?? -Infinity;
}

function answeredAt({ invoke, completion }: Invocation): number {
  return completion?.index ?? invoke.index;
}
