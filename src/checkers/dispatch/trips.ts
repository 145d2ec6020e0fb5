import type { History, Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { fieldsOf } from '../values.ts';

const SHAPE = '{ trip, driver, status: "unknown" | "unmatched" | "under-way" | "ended" }';
const STATUSES: readonly unknown[] = ['unknown', 'unmatched', 'under-way', 'ended'];

/** The state of a trip, as a successful operation returned it. */
export interface TripReport {
  readonly invocation: Invocation;
  readonly trip: string;
  /** Null if no driver is assigned. */
  readonly driver: string | null;
  /** `unknown` if the store has no record of the trip. */
  readonly status: 'unknown' | 'unmatched' | 'under-way' | 'ended';
}

/** All returned states of trips, by trip, in the order of the completions. */
export function readTrips(history: History): ReadonlyMap<string, readonly TripReport[]> {
  const trips = new Map<string, TripReport[]>();
  const told = history.of('dispatch', 'end-trip', 'trip').filter(({ outcome }) => outcome === 'ok');
  for (const invocation of told.toSorted((a, b) => answeredAt(a) - answeredAt(b))) {
    const statement = statementOf(invocation);
    const known = trips.get(statement.trip);
    if (known === undefined) trips.set(statement.trip, [statement]);
    else known.push(statement);
  }
  return trips;
}

function statementOf(invocation: Invocation): TripReport {
  const told = invocation.completion ?? invocation.invoke;
  const { trip, driver, status } = fieldsOf(told, SHAPE);
  if (typeof trip === 'string' && (typeof driver === 'string' || driver === null) && STATUSES.includes(status))
    return { invocation, trip, driver, status: status as TripReport['status'] };
  throw new HistoryError(`${show(told.value)} is no trip; expected ${SHAPE}`, {
    operation: told.index,
    field: 'value',
  });
}

/** Index of the completion; of the invocation if there is none. */
export function answeredAt({ invoke, completion }: Invocation): number {
  return completion?.index ?? invoke.index;
}
