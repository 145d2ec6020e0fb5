import {
  arrayOf,
  cite,
  fieldsOf,
  finalInvocations,
  Findings,
  type Guarantee,
  type History,
  type Invocation,
  mayPrecede,
  plannedSetting,
  readCore,
  readFields,
  resultOf,
  sentence,
  type Verdict,
} from 'capcheck/unstable/checkers';
import { findNearbyDrivers } from 'capcheck/unstable/parts';

/** @param parameters the margin around the plan's `forgetMicros`, for clock errors and message delays */
export function currentDrivers(parameters: { readonly marginMicros: number }): Guarantee {
  return {
    name: 'current-drivers',
    property: { name: 'converged-values', of: 'locations' },
    promise:
      'A search lists only drivers who reported from its cell. After recovery, every node finds the drivers who reported recently, and no driver who stopped reporting long ago.',
    evidence: 'black-box',
    parameters,
    anomalies: {
      'phantom-driver': 'A search listed a driver twice, or one who had never reported from its cell.',
      'expired-driver': 'A search listed a driver who should have been forgotten.',
      'missing-driver': 'A search after recovery missed a driver who had recently reported from its cell.',
    },
    check: (history) => check(history, parameters.marginMicros),
  };
}

/** O(listed drivers × their reports in the cell). */
function check(history: History, marginMicros: number): Verdict {
  const forgetMicros = plannedSetting(history, 'forgetMicros');
  const reports = Map.groupBy(history.of('locate', 'resend-location'), ({ invoke }) => {
    const { driver, cell } = readFields(invoke, { driver: 'string', cell: 'string' });
    return `${driver} ${cell}`;
  });
  const final = new Set(readCore(history) === undefined ? finalInvocations(history) : []);
  // A fault may delay a location report until all faults end.
  const heal = history.nemesis().find(({ f }) => f === 'heal')?.time ?? 0;
  const findings = new Findings();
  const exercised = { listed: 0, expected: 0 };
  for (const search of history.of('nearby').filter(({ outcome }) => outcome === 'ok')) {
    const { cell } = fieldsOf(search.invoke, '{ cell }');
    const drivers = driversOf(search);
    for (const [i, driver] of drivers.entries()) {
      exercised.listed++;
      const last = reports.get(`${driver} ${String(cell)}`)?.findLast((report) => mayPrecede(report, search));
      if (last === undefined || drivers.indexOf(driver) < i) {
        const why = last === undefined ? sentence`, who had not reported from there` : sentence` twice`;
        findings.add('phantom-driver', () => sentence`${search} listed ${driver}${why}.`);
        continue;
      }
      const silentMicros = (search.invoke.time - Math.max(heal, last.completion?.time ?? Infinity)) / 1000;
      if (final.has(search) && silentMicros > forgetMicros + marginMicros)
        findings.add(
          'expired-driver',
          () =>
            sentence`${search} listed ${driver} more than ${cite.duration(silentMicros)} after ${last}; the limit is ${cite.duration(forgetMicros)}.`,
        );
    }
  }
  const names = { report: 'locate', lookup: 'nearby' };
  for (const { request, driver, report } of findNearbyDrivers(history, names, forgetMicros - marginMicros)) {
    if (!final.has(request) || !final.has(report)) continue;
    exercised.expected++;
    if (!driversOf(request).includes(String(driver)))
      findings.add(
        'missing-driver',
        () => sentence`${request} missed ${cite.value(driver)}, although ${report} had been acknowledged.`,
      );
  }
  const isIdle = exercised.listed + exercised.expected === 0;
  return findings.verdict(exercised, isIdle ? 'no driver was near a search' : undefined);
}

function driversOf(search: Invocation): readonly string[] {
  return readFields(resultOf(search), { drivers: arrayOf('string') }).drivers;
}
