import { HOUR_MICROS, MINUTE_MICROS } from './config.ts';
import type { Awaited, WorkflowCode } from './replay.ts';

/** Maximum times for the driver's arrival, the trip, and the rating. */
const ARRIVAL_MICROS: number = 30 * MINUTE_MICROS;
const TRIP_MICROS: number = 8 * HOUR_MICROS;
const RATING_MICROS: number = 15 * MINUTE_MICROS;

interface Input {
  /** Overrides all three time limits, so that timers can become due during the fault phase. */
  readonly timeoutMicros?: number;
}

/**
 * A trip: a driver is found, arrives and drives; the rider pays and may rate. The rider can cancel until the driver
 * arrives.
 */
export const trip: WorkflowCode = function* trip(context, input) {
  const { timeoutMicros } = input as Input;
  const driver: Awaited = yield [context.activity('find-driver', input)];
  const arrival = context.signal('driver-arrived');
  const met = yield [arrival, context.timer(timeoutMicros ?? ARRIVAL_MICROS), context.cancellation];
  if (met !== arrival) return met === context.cancellation ? 'cancelled' : 'nobody came';
  yield [context.signal('trip-completed'), context.timer(timeoutMicros ?? TRIP_MICROS)];
  yield [context.activity('charge', driver.value)];
  const rating = context.signal('rated');
  return (yield [rating, context.timer(timeoutMicros ?? RATING_MICROS)]) === rating ? 'rated' : 'not rated';
};
