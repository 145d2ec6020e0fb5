import {
  cite,
  compareCopies,
  type Copy,
  fieldsOf,
  finalObservations,
  Findings,
  type Guarantee,
  type History,
  invalidValue,
  type Invocation,
  isFields,
  type Operation,
  reachesCore,
  readCore,
  type Sentence,
  sentence,
  sourceOf,
  type Verdict,
  verdictOf,
} from 'capcheck/checkers';

export const LOCATION_AGREEMENT: Guarantee = {
  name: 'location-agreement',
  promise: "Once the system has recovered, every index has each driver's latest location.",
  evidence: 'white-box',
  anomalies: {
    'lost-location': 'A location that a server had acknowledged is missing from all stores.',
    'missing-driver': 'A driver whose location is stored is missing from an index.',
    'stale-location': 'An index has an older location for a driver than the stores.',
    'phantom-driver': 'An index has a location that no store has.',
  },
  check: checkLocationAgreement,
};

const SHAPE = '{ stored: { driver: [version, cell or null] }, indexed: { driver: [version, cell or null] } }';

/** The last location of a driver. The cell is null if the driver went offline. */
type Last = readonly [version: number, cell: string | null];
type Location = Copy & { readonly key: string; readonly value: Last };

/**
 * Compares the newest stored location of each driver with the last acknowledged report, and with the index of each
 * server. If only a core of the cluster healed, only reports that reached the core count, and an index may be ahead of
 * the stores. O(operations + servers × drivers).
 */
export function checkLocationAgreement(history: History): Verdict {
  const reports = finalObservations(history, 'locations');
  const newest = new Map<string, Location>();
  for (const stored of reports.flatMap((report) => locationsIn(report, 'stored')))
    if (stored.value[0] > versionOf(newest.get(stored.key))) newest.set(stored.key, stored);
  const acknowledged = lastAcknowledged(history);
  const findings = new Findings();
  for (const [driver, [version, report]] of acknowledged) {
    const stored = versionOf(newest.get(driver));
    if (stored >= version) continue;
    const instead = stored === -Infinity ? sentence`no location` : sentence`only version ${stored}`;
    findings.add(
      'lost-location',
      () =>
        sentence`${report} was acknowledged, but the stores have ${instead} for driver ${driver}${cite.entries(...reports)}.`,
    );
  }
  const mayBeAhead = readCore(history) !== undefined;
  const copies = reports.flatMap((source) => {
    const indexed = new Map(locationsIn(source, 'indexed').map((copy) => [copy.key, copy]));
    return [...new Set([...newest.keys(), ...indexed.keys()])].flatMap((key): readonly Copy[] => {
      const [stored, copy] = [newest.get(key), indexed.get(key)];
      const isExempt =
        copy === undefined ? stored?.value[1] === null : mayBeAhead && versionOf(copy) > versionOf(stored);
      const absent = { key, value: undefined, source };
      return isExempt ? [] : [stored ?? absent, copy ?? absent];
    });
  });
  const { anomalies } = compareCopies(copies, { kind, describe });
  const exercised = { indexes: reports.length, drivers: newest.size, acknowledged: acknowledged.size };
  if (reports.length === 0) return verdictOf([], exercised, 'no server reported its locations');
  const isIdle = newest.size + acknowledged.size === 0;
  return verdictOf([...findings.all(), ...anomalies], exercised, isIdle ? 'no location was stored' : undefined);
}

/** The last acknowledged report of each driver, among those that must have reached the healed servers. */
function lastAcknowledged(history: History): ReadonlyMap<string, readonly [version: number, report: Invocation]> {
  const last = new Map<string, readonly [number, Invocation]>();
  const hasReached = reachesCore(history);
  for (const report of history.of('locate')) {
    if (report.outcome !== 'ok' || !hasReached(report)) continue;
    const { driver, version } = fieldsOf(report.invoke, '{ driver, version }');
    if (Number(version) > (last.get(String(driver))?.[0] ?? -Infinity))
      last.set(String(driver), [Number(version), report]);
  }
  return last;
}

function versionOf(copy: Copy | undefined): number {
  return (copy?.value as Last | undefined)?.[0] ?? -Infinity;
}

function kind(stored: Copy, indexed: Copy): string {
  if (indexed.value === undefined) return 'missing-driver';
  return versionOf(indexed) > versionOf(stored) ? 'phantom-driver' : 'stale-location';
}

function describe(stored: Copy, indexed: Copy): Sentence {
  const state = (copy: Copy): Sentence =>
    copy.value === undefined ? sentence`no location` : sentence`version ${versionOf(copy)}`;
  const cell = versionOf(stored) === versionOf(indexed) ? sentence` in a different cell` : sentence``;
  return sentence`The index of ${sourceOf(indexed)} has ${state(indexed)} for driver ${cite.key(indexed.key)}, but the stores have ${state(stored)}${cell}.`;
}

function locationsIn(source: Operation, field: 'stored' | 'indexed'): readonly Location[] {
  const locations = fieldsOf(source, SHAPE)[field];
  if (!isFields(locations)) throw invalidValue(source, SHAPE);
  return Object.entries(locations).map(([key, last]) => {
    const [version, cell]: readonly unknown[] = Array.isArray(last) ? last : [];
    if (typeof version !== 'number' || (typeof cell !== 'string' && cell !== null)) throw invalidValue(source, SHAPE);
    return { key, value: [version, cell], source };
  });
}
