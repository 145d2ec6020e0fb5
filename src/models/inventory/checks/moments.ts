import { type History, partitionPoint } from 'capcheck/unstable/checkers';
import type { Booking } from './stock-history.ts';

const NANOS_PER_MICRO = 1000;

/** Index of the first operation recorded at or after a time; the length of the history if there is none. */
export function indexAtTime({ operations }: History, nanos: number): number {
  return partitionPoint(0, operations.length, (at) => operations[at]!.time < nanos);
}

/** The earliest possible expiry of a reservation. It cannot have been made before the first request for it. */
export function earliestEndNanos({ attempts, lifeMicros }: Booking): number {
  return (attempts[0]?.invoke.time ?? 0) + lifeMicros * NANOS_PER_MICRO;
}

/** Returns the latest time at which a reservation could expire, or undefined if no client saw it granted. */
export function latestEndNanos({ attempts, lifeMicros }: Booking, clockErrorMicros: number): number | undefined {
  const granted = attempts.find(({ outcome }) => outcome === 'ok')?.completion;
  // The clocks that record the grant and the expiry may err in opposite directions.
  return granted === undefined ? undefined : granted.time + (lifeMicros + 2 * clockErrorMicros) * NANOS_PER_MICRO;
}
