import { DAY_MICROS } from './config.ts';
import { ContinueAsNew, type WorkflowCode } from './replay.ts';

const VALID_MICROS: number = 30 * DAY_MICROS;
const RIDES_PER_RUN = 2;

interface Input {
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
  const { rider, validMicros = VALID_MICROS, since = context.now, rides: before = 0 } = input as Input;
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
