import { DAY_MICROS, HOUR_MICROS, MINUTE_MICROS } from './config.ts';
import { type Awaited, ContinueAsNew, type WorkflowCode } from './replay.ts';

/** Maximum times for the driver's arrival, the trip, and the rating. */
const ARRIVAL_MICROS: number = 30 * MINUTE_MICROS;
const TRIP_MICROS: number = 8 * HOUR_MICROS;
const RATING_MICROS: number = 15 * MINUTE_MICROS;

interface TripInput {
  /** Overrides all three time limits, so that timers can become due during the fault phase. */
  readonly timeoutMicros?: number;
}

/**
 * A trip: a driver is found, arrives and drives; the rider pays and may rate. The rider can cancel until the driver
 * arrives.
 */
export const trip: WorkflowCode = function* trip(context, input) {
  const { timeoutMicros } = input as TripInput;
  const driver: Awaited = yield [context.activity('find-driver', input)];
  const arrival = context.signal('driver-arrived');
  const met = yield [arrival, context.timer(timeoutMicros ?? ARRIVAL_MICROS), context.cancellation];
  if (met !== arrival) return met === context.cancellation ? 'cancelled' : 'nobody came';
  yield [context.signal('trip-completed'), context.timer(timeoutMicros ?? TRIP_MICROS)];
  yield [context.activity('charge', driver.value)];
  const rating = context.signal('rated');
  return (yield [rating, context.timer(timeoutMicros ?? RATING_MICROS)]) === rating ? 'rated' : 'not rated';
};

const VALID_MICROS: number = 30 * DAY_MICROS;
const RIDES_PER_RUN = 2;

interface PassInput {
  readonly rider: string;
  /** Overrides the default validity of one month, so that passes can expire within a test run. */
  readonly validMicros?: number;
  /** Start time, and number of rides in earlier runs; undefined in the first run. */
  readonly since?: number;
  readonly rides?: number;
}

/**
 * A pass for a month of rides. Rides are counted over as many runs as necessary, and paid at the end or when the rider
 * cancels.
 */
export const pass: WorkflowCode = function* pass(context, input) {
  const { rider, validMicros = VALID_MICROS, since = context.now, rides: before = 0 } = input as PassInput;
  const end = context.timer(Math.max(0, since + validMicros - context.now));
  for (let rides = before; ; rides++) {
    const ride = context.signal('ride');
    const awaited = [ride, end, context.cancellation];
    // Continue as a new run only when no signal is pending, because unhandled signals do not carry over.
    const isQuiet = awaited.every(({ endedBy }) => endedBy === undefined);
    if (isQuiet && rides - before >= RIDES_PER_RUN) return new ContinueAsNew({ rider, validMicros, since, rides });
    if ((yield awaited) === ride) continue;
    yield [context.activity('charge', rider)];
    return `${rides} rides`;
  }
};
