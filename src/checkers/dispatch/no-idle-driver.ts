import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { readCore } from '../cluster/core.ts';
import { finalInvocations } from '../cluster/final-phase.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { Findings } from '../findings.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { findNearbyDrivers } from './reports.ts';
import { answeredAt, readTrips, type TripReport } from './trips.ts';

export const NO_IDLE_DRIVER: Guarantee = {
  name: 'no-idle-driver',
  promise: 'Once the system has recovered, a rider gets a driver if one without a trip is near.',
  anomalies: {
    'idle-driver': 'A rider got no driver, although one who was near had no trip.',
  },
  check: checkNoIdleDriver,
};

/** The time in which a trip may have had a driver, as indices of the history. */
interface Hold {
  /** Undefined if no answer names him: it may be anyone. */
  readonly driver: string | undefined;
  readonly from: number;
  readonly until: number;
}

/**
 * Checks requests for a driver in the final phase. A request may find none only if every driver who had reported from
 * that cell may have been on a trip: from the first request for it until an answer says that it has ended. O(requests
 * and reports + final requests * trips).
 */
export function checkNoIdleDriver(history: History): Verdict {
  const last = new Set(readCore(history) === undefined ? finalInvocations(history, 'dispatch', 'locate') : []);
  const due = findNearbyDrivers(history, 'dispatch').filter(({ asked, report }) => last.has(asked) && last.has(report));
  const trips = readTrips(history);
  const holds = readHolds(history, trips);
  const findings = new Findings();
  const exercised = { requests: new Set(due.map(({ asked }) => asked)).size };
  for (const { asked, driver, report } of due) {
    const { trip, status } = fieldsOf(resultOf(asked), '{ trip, status }');
    const isBusy = [...holds].some(
      ([other, hold]) =>
        other !== trip &&
        (hold.driver ?? driver) === driver &&
        hold.from < answeredAt(asked) &&
        hold.until > asked.invoke.index,
    );
    if (status !== 'unmatched' || isBusy) continue;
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

/** By trip. Trips that got no driver are left out. */
function readHolds(history: History, trips: ReadonlyMap<string, readonly TripReport[]>): ReadonlyMap<unknown, Hold> {
  const holds = new Map<unknown, Hold>();
  for (const { invoke } of history.of('dispatch')) {
    const { trip } = invoke.value as { readonly trip: string };
    const statements = trips.get(trip) ?? [];
    if (holds.has(trip) || statements.some(({ status }) => status === 'unmatched')) continue;
    const driver = statements.find((statement) => statement.driver !== null)?.driver ?? undefined;
    const ended = statements.find(({ status }) => status === 'ended');
    holds.set(trip, {
      driver,
      from: invoke.index,
      until: ended === undefined ? Infinity : answeredAt(ended.invocation),
    });
  }
  return holds;
}
