import { words } from '../../text/plain-text.ts';
import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { readTrips, answeredAt, type TripReport } from './trips.ts';

export const NO_LOST_TRIP: Guarantee = {
  name: 'no-lost-trip',
  promise: 'Once a rider was told who drives, the trip keeps its driver until it ends, and an ended trip stays ended.',
  anomalies: {
    'lost-trip': 'A trip that a rider was told of is not known any more.',
    'other-driver': 'A trip has another driver than the rider was told.',
    'revived-trip': 'A trip that was over is under way again.',
  },
  check: checkNoLostTrip,
};

/**
 * Checks that decisions about trips are durable: an answer must not contradict answers that completed before it was
 * requested. One answer for each driver stands for all, since concurrent answers may name different ones. O(n log n)
 * for a fixed number of drivers.
 */
export function checkNoLostTrip(history: History): Verdict {
  const anomalies: Anomaly[] = [];
  let trips = 0;
  let laterAnswers = 0;
  for (const statements of readTrips(history).values()) {
    trips++;
    let told = 0;
    const known = new Map<string | null, TripReport>();
    for (const later of statements.toSorted((a, b) => a.invocation.invoke.index - b.invocation.invoke.index)) {
      for (; told < statements.length; told++) {
        const statement = statements[told];
        if (statement === undefined || answeredAt(statement.invocation) > later.invocation.invoke.index) break;
        if (statement.status === 'unknown') continue;
        if (!known.has(statement.driver) || statement.status === 'ended') known.set(statement.driver, statement);
      }
      if (known.size === 0) continue;
      laterAnswers++;
      for (const earlier of known.values()) {
        const kind = contradictionOf(earlier, later);
        if (kind === undefined) continue;
        anomalies.push(describeContradiction(kind, earlier, later));
        break;
      }
    }
  }
  const exercised = { trips, laterAnswers };
  return verdictOf(
    anomalies,
    exercised,
    laterAnswers === 0 ? 'nobody asked again for a trip that was decided' : undefined,
  );
}

function contradictionOf(known: TripReport, later: TripReport): string | undefined {
  if (later.status === 'unknown') return 'lost-trip';
  if (known.driver !== later.driver) return 'other-driver';
  return known.status === 'ended' && later.status !== 'ended' ? 'revived-trip' : undefined;
}

function describeContradiction(kind: string, known: TripReport, later: TripReport): Anomaly {
  const show = ({ driver, status }: TripReport): string =>
    `it is ${words(status)}${driver === null ? '' : `, with driver ${driver}`}`;
  return {
    kind,
    message: `${describeInvocation(known.invocation)} said that ${show(known)}; ${describeInvocation(later.invocation)}, which began later, said that ${show(later)}.`,
    operations: indicesOf(known.invocation, later.invocation),
  };
}
