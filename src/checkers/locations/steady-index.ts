import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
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

const SHAPE = '{ cell, drivers: [[driver, version], …], index, isStale }';

/** An answer of an index, with the location versions of the drivers in it. */
interface IndexAnswer {
  readonly invocation: Invocation;
  readonly index: string;
  readonly cell: string;
  readonly drivers: readonly (readonly [driver: string, version: number])[];
}

/**
 * The latest location of a driver that an index returned: its version, the latest lookup with it, and one lookup for
 * each cell.
 */
interface Shown {
  readonly version: number;
  look: Invocation;
  readonly byCell: Map<string, Invocation>;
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
 * O(answers × drivers).
 */
export function checkSteadyIndex(history: History): Verdict {
  const looks = readLooks(history);
  const reports = groupBy(readReports(history), ({ driver }) => driver);
  const findings = new Findings();
  const shown = new Map<string, Map<string, Shown>>();
  const told = looks.toSorted((a, b) => answeredAt(a.invocation) - answeredAt(b.invocation));
  let next = 0;
  let compared = 0;
  for (const look of looks) {
    for (let earlier = told[next]; earlier !== undefined; earlier = told[++next]) {
      if (answeredAt(earlier.invocation) > look.invocation.invoke.index) break;
      remember(shown, earlier);
    }
    compared += compare(look, shown.get(look.index) ?? new Map(), reports, findings);
  }
  const exercised = { looks: looks.length, driversShownBefore: compared };
  return verdictOf(findings.all(), exercised, compared === 0 ? 'no index was asked twice about a driver' : undefined);
}

function compare(
  { invocation, cell, drivers }: IndexAnswer,
  before: ReadonlyMap<string, Shown>,
  reports: ReadonlyMap<unknown, readonly Report[]>,
  findings: Findings,
): number {
  const present = new Map(drivers);
  const asked = describeInvocation(invocation);
  if (present.size < drivers.length)
    findings.add('doubled-driver', () => ({
      message: `${asked} was shown a driver twice: ${drivers.map(([driver]) => driver).join(', ')}.`,
      operations: indicesOf(invocation),
    }));
  let compared = 0;
  for (const [driver, known] of before) {
    const version = present.get(driver);
    const there = known.byCell.get(cell);
    if (version !== undefined || there !== undefined) compared++;
    if (version !== undefined && version < known.version)
      findings.add('older-location', () => ({
        message: `${asked} was shown driver ${driver} at version ${version}; ${describeInvocation(known.look)} had been shown version ${known.version} by the same index.`,
        operations: indicesOf(known.look, invocation),
      }));
    if (version === undefined && there !== undefined && sentBefore(invocation, reports.get(driver)) <= known.version)
      findings.add('vanished-driver', () => ({
        message: `${asked} was not shown driver ${driver}; ${describeInvocation(there)} had been shown him there at version ${known.version}, and he sent no other report.`,
        operations: indicesOf(there, invocation),
      }));
  }
  return compared;
}

function remember(shown: Map<string, Map<string, Shown>>, { invocation, index, cell, drivers }: IndexAnswer): void {
  const known = shown.get(index) ?? new Map<string, Shown>();
  shown.set(index, known);
  for (const [driver, version] of drivers) {
    const latest = known.get(driver);
    if (latest === undefined || version > latest.version)
      known.set(driver, { version, look: invocation, byCell: new Map([[cell, invocation]]) });
    else if (version === latest.version) {
      latest.look = invocation;
      latest.byCell.set(cell, invocation);
    }
  }
}

/** Successful lookups in the order of their invocations, without stale answers. */
function readLooks(history: History): readonly IndexAnswer[] {
  return history.of('nearby').flatMap((invocation): readonly IndexAnswer[] => {
    if (invocation.outcome !== 'ok') return [];
    const result = resultOf(invocation);
    const { cell, drivers, index, isStale } = fieldsOf(result, SHAPE);
    const isShown = (entry: unknown): boolean =>
      Array.isArray(entry) && typeof entry[0] === 'string' && typeof entry[1] === 'number';
    if (typeof cell !== 'string' || typeof index !== 'string' || !Array.isArray(drivers) || !drivers.every(isShown))
      throw new HistoryError(`${show(result.value)} is no look at an index; expected ${SHAPE}`, {
        operation: result.index,
        field: 'value',
      });
    return isStale === true ? [] : [{ invocation, index, cell, drivers: drivers as IndexAnswer['drivers'] }];
  });
}

function readReports(history: History): readonly Report[] {
  return history.of('locate').map(({ invoke }) => {
    const { driver, version } = fieldsOf(invoke, '{ driver, version }');
    return { driver, version: Number(version), from: invoke.index };
  });
}

/** The latest version that a driver can have sent before an answer arrived. */
function sentBefore(look: Invocation, reports: readonly Report[] = []): number {
  const end = answeredAt(look);
  const later = partitionPoint(0, reports.length, (nth) => (reports[nth]?.from ?? end) < end);
  return reports[later - 1]?.version ?? -Infinity;
}

function answeredAt({ invoke, completion }: Invocation): number {
  return completion?.index ?? invoke.index;
}
