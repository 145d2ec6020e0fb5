import { type History, type Invocation, partitionPoint, resultOf } from 'capcheck/unstable/checkers';
import { type Booking, readStockHistory } from './stock-history.ts';

/** The interval in which a reservation certainly held its units. Bounds are indices in the history. */
export interface HoldInterval {
  readonly booking: Booking;
  /** The first answer that confirmed the reservation. */
  readonly grant: Invocation;
  readonly from: number;
  /** The first history index at which the reservation may have ended. */
  readonly until: number;
}

const NANOS_PER_MICRO = 1000;

/**
 * Returns the intervals in which reservations definitely held their units, grouped by item. An interval starts with the
 * reply that grants the reservation, and ends at the first cancel request or the earliest possible expiry. A sold
 * reservation never ends.
 */
export function holdIntervals(history: History): ReadonlyMap<string, readonly HoldInterval[]> {
  const { bookings } = history.view(readStockHistory);
  const intervals = [...bookings.values()].flatMap((booking) => holdInterval(history, booking) ?? []);
  intervals.sort((a, b) => a.from - b.from);
  return Map.groupBy(intervals, ({ booking }) => booking.item);
}

function holdInterval(history: History, booking: Booking): HoldInterval | undefined {
  const isOk = ({ outcome }: Invocation): boolean => outcome === 'ok';
  const isSold = booking.confirms.some(isOk);
  const [grant] = [...booking.attempts.filter(isOk), ...booking.confirms.filter(isOk)].toSorted(
    (a, b) => resultOf(a).index - resultOf(b).index,
  );
  if (grant === undefined) return undefined;
  const from = resultOf(grant).index;
  const cancel = booking.cancels.find(({ outcome }) => outcome !== 'fail');
  const over = indexAtTime(history, earliestEndNanos(booking));
  const until = isSold ? Infinity : Math.min(cancel?.invoke.index ?? Infinity, over);
  return from < until ? { booking, grant, from, until } : undefined;
}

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
