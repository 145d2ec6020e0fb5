import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { readCore } from '../cluster/core.ts';
import { reachesCore } from '../cluster/in-core.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { fieldsOf } from '../values.ts';

export const LOCATION_AGREEMENT: Guarantee = {
  name: 'location-agreement',
  promise:
    'Once faults are over and the system has had time to recover, every index has the last location of each driver.',
  anomalies: {
    'lost-location': 'A location that a server had acknowledged is in no store.',
    'missing-driver': 'A driver whose location is stored is in no cell of an index.',
    'stale-location': 'An index has an older location of a driver than the stores.',
    'phantom-driver': 'An index has a location that no store has.',
  },
  check: checkLocationAgreement,
};

const SHAPE = '{ stored: { driver: [version, cell or null] }, indexed: { driver: [version, cell or null] } }';

/** The last location of a driver. The cell is null if the driver went home. */
type Last = readonly [version: number, cell: string | null];
type Locations = Readonly<Record<string, Last>>;

interface LocationsReport {
  readonly server: string;
  readonly stored: Locations;
  readonly indexed: Locations;
  readonly index: number;
}

/**
 * Compares the newest stored location of each driver with the last acknowledged report, and with the index of each
 * server. If only a core of the cluster healed, only reports that reached the core count, and an index may be ahead of
 * the stores. O(operations + servers × drivers).
 */
export function checkLocationAgreement(history: History): Verdict {
  const core = readCore(history);
  const statements = readStatements(history).filter(({ server }) => core?.has(server) !== false);
  const newest = new Map<string, Last>();
  for (const { stored } of statements)
    for (const [driver, location] of Object.entries(stored))
      if (location[0] > (newest.get(driver)?.[0] ?? -Infinity)) newest.set(driver, location);
  const acknowledged = lastAcknowledged(history);
  const anomalies = [
    ...findLost(acknowledged, newest, statements),
    ...statements.flatMap((statement) => compare(statement, newest, core === undefined)),
  ];
  const exercised = { indexes: statements.length, drivers: newest.size, acknowledged: acknowledged.size };
  if (statements.length === 0) return { verdict: 'vacuous', exercised, reason: 'no server stated its locations' };
  return verdictOf(anomalies, exercised, newest.size + acknowledged.size === 0 ? 'no location was stored' : undefined);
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

function findLost(
  acknowledged: ReadonlyMap<string, readonly [version: number, report: Invocation]>,
  newest: ReadonlyMap<string, Last>,
  statements: readonly LocationsReport[],
): readonly Anomaly[] {
  return [...acknowledged].flatMap(([driver, [version, report]]) => {
    const stored = newest.get(driver)?.[0];
    if (stored !== undefined && stored >= version) return [];
    const instead = stored === undefined ? 'no location' : `only version ${stored}`;
    return [
      {
        kind: 'lost-location',
        message: `${describeInvocation(report)} was acknowledged, but the stores have ${instead} of driver ${driver}.`,
        operations: [...indicesOf(report), ...statements.map(({ index }) => index)],
      },
    ];
  });
}

function compare(
  { server, indexed, index }: LocationsReport,
  newest: ReadonlyMap<string, Last>,
  isComplete: boolean,
): readonly Anomaly[] {
  const anomalies: Anomaly[] = [];
  const add = (kind: string, message: string): void => void anomalies.push({ kind, message, operations: [index] });
  for (const [driver, [version, cell]] of newest) {
    const known = indexed[driver];
    const stored = `the stores have version ${version}`;
    if (known === undefined && cell === null) continue;
    if (known === undefined) add('missing-driver', `The index of ${server} does not find driver ${driver}; ${stored}.`);
    else if (known[0] < version || (known[0] === version && known[1] !== cell))
      add(
        'stale-location',
        `The index of ${server} has driver ${driver} at version ${known[0]}${known[0] === version ? ', in another cell' : ''}; ${stored}.`,
      );
  }
  for (const [driver, [version]] of Object.entries(indexed))
    if (isComplete && version > (newest.get(driver)?.[0] ?? -Infinity))
      add('phantom-driver', `The index of ${server} has driver ${driver} at version ${version}; no store has that.`);
  return anomalies;
}

/** The last report of each server about its locations. */
function readStatements(history: History): readonly LocationsReport[] {
  const latest = new Map(history.observations('locations').map((statement) => [String(statement.process), statement]));
  return [...latest].map(([server, statement]) => {
    const { stored, indexed } = fieldsOf(statement, SHAPE);
    return {
      server,
      stored: locationsOf(stored, statement),
      indexed: locationsOf(indexed, statement),
      index: statement.index,
    };
  });
}

function locationsOf(value: unknown, statement: Operation): Locations {
  const isLocation = (entry: unknown): boolean =>
    Array.isArray(entry) && typeof entry[0] === 'number' && (typeof entry[1] === 'string' || entry[1] === null);
  if (typeof value === 'object' && value !== null && Object.values(value).every(isLocation)) return value as Locations;
  throw new HistoryError(`${show(statement.value)} states no locations; expected ${SHAPE}`, {
    operation: statement.index,
    field: 'value',
  });
}
