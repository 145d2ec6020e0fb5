import { partitionPoint } from '../../binary-search.ts';
import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { readCore } from '../cluster/core.ts';
import { finalInvocations } from '../cluster/final-phase.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { findNearbyDrivers } from './reports.ts';
import { answeredAt, readTrips } from './trips.ts';

export const NO_IDLE_DRIVER: Guarantee = {
  name: 'no-idle-driver',
  promise: 'Once the system has recovered, a rider gets a driver if one without a trip is near.',
  anomalies: {
    'idle-driver': 'A rider got no driver, although one who was near had no trip.',
  },
  check: checkNoIdleDriver,
};

/**
 * The trips that a driver may have had, in the order of their first requests. Times are indices of the history; `until`
 * is the latest end of this trip and those before it.
 */
type Holds = readonly { readonly from: number; readonly until: number }[];

/**
 * Checks requests for a driver in the final phase. A request may find none only if every driver who had reported from
 * that cell may have been on a trip: from the first request for it until an answer says that it has ended. O(n log n) in
 * the size of the history and the number of drivers near final requests.
 */
export function checkNoIdleDriver(history: History): Verdict {
  const last = new Set(readCore(history) === undefined ? finalInvocations(history, 'dispatch', 'locate') : []);
  const due = findNearbyDrivers(history, 'dispatch').filter(({ asked, report }) => last.has(asked) && last.has(report));
  const holds = readHolds(history);
  const findings = new Findings();
  const exercised = { requests: new Set(due.map(({ asked }) => asked)).size };
  for (const { asked, driver, report } of due) {
    const { status } = fieldsOf(resultOf(asked), '{ trip, status }');
    if (status !== 'unmatched' || overlaps(asked, holds.get(driver)) || overlaps(asked, holds.get(undefined))) continue;
    findings.add('idle-driver', () => ({
      message: `${describeInvocation(asked)} found no driver, though ${describeInvocation(report)} had been acknowledged, and every trip of ${showValue(driver)} had ended.`,
      operations: indicesOf(report, asked),
    }));
  }
  return verdictOf(
    findings.all(),
    exercised,
    exercised.requests === 0 ? 'nobody asked for a driver near him after the recovery' : undefined,
  );
}

function overlaps(asked: Invocation, holds: Holds = []): boolean {
  const begun = partitionPoint(0, holds.length, (nth) => holds[nth]!.from < answeredAt(asked));
  return (holds[begun - 1]?.until ?? -Infinity) > asked.invoke.index;
}

/** By driver; undefined where no answer names him, so that it may be anyone. Trips that got no driver are left out. */
function readHolds(history: History): ReadonlyMap<unknown, Holds> {
  const trips = readTrips(history);
  const seen = new Set<string>();
  const holds = new Map<unknown, Holds[number][]>();
  for (const { invoke } of history.of('dispatch')) {
    const { trip } = invoke.value as { readonly trip: string };
    if (seen.has(trip)) continue;
    seen.add(trip);
    const statements = trips.get(trip) ?? [];
    if (statements.some(({ status }) => status === 'unmatched')) continue;
    const driver = statements.find((statement) => statement.driver !== null)?.driver ?? undefined;
    const ended = statements.find(({ status }) => status === 'ended');
    const until = ended === undefined ? Infinity : answeredAt(ended.invocation);
    const own = holds.get(driver) ?? [];
    own.push({ from: invoke.index, until: Math.max(until, own.at(-1)?.until ?? until) });
    holds.set(driver, own);
  }
  return holds;
}
