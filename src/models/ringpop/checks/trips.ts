import { type History, type Invocation, oneOf, readFields, resultOf } from 'capcheck/unstable/checkers';

const SHAPE = {
  trip: 'string',
  driver: (driver: unknown): driver is string | null => typeof driver === 'string' || driver === null,
  status: oneOf('unknown', 'unmatched', 'under-way', 'ended'),
} as const;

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
  const successes = history.of('dispatch', 'end-trip', 'trip').filter(({ outcome }) => outcome === 'ok');
  const reports = successes
    .toSorted((a, b) => answeredAt(a) - answeredAt(b))
    .map((invocation) => {
      const { trip, driver, status } = readFields(resultOf(invocation), SHAPE);
      return { invocation, trip, driver, status };
    });
  return Map.groupBy(reports, ({ trip }) => trip);
}

/** Returns the history index of an operation's completion, or of its invocation if it never completed. */
export function answeredAt({ invoke, completion }: Invocation): number {
  return completion?.index ?? invoke.index;
}
