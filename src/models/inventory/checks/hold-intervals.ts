import { type History, type Invocation, resultOf } from 'capcheck/unstable/checkers';
import { earliestEndNanos, indexAtTime } from './moments.ts';
import type { Booking } from './stock-history.ts';

/** The interval in which a reservation certainly held its units. Bounds are indices in the history. */
export interface HoldInterval {
  readonly booking: Booking;
  /** The first answer that confirmed the reservation. */
  readonly grant: Invocation;
  readonly from: number;
  /** The first operation at which it may have ended. */
  readonly until: number;
}

/**
 * The intervals in which reservations certainly exist: from the answer that grants one until the first request to
 * cancel it or its earliest expiry. A sold reservation never ends.
 */
export function holdIntervals(history: History, bookings: Iterable<Booking>): readonly HoldInterval[] {
  return [...bookings].flatMap((booking) => holdInterval(history, booking) ?? []);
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

/** Calls `visit` at each point with the intervals that contain it, by item. Points must be sorted by index. */
export function sweepIntervals<Point extends { readonly at: number }>(
  intervals: readonly HoldInterval[],
  points: readonly Point[],
  visit: (point: Point, present: ReadonlyMap<string, ReadonlySet<HoldInterval>>) => void,
): void {
  const begins = intervals.toSorted((a, b) => a.from - b.from);
  const ends = intervals.toSorted((a, b) => a.until - b.until);
  const present = new Map<string, Set<HoldInterval>>();
  let begun = 0;
  let over = 0;
  for (const point of points) {
    for (let next = begins[begun]; next !== undefined && next.from <= point.at; next = begins[++begun]) {
      const { item } = next.booking;
      present.set(item, (present.get(item) ?? new Set()).add(next));
    }
    for (let next = ends[over]; next !== undefined && next.until <= point.at; next = ends[++over])
      present.get(next.booking.item)?.delete(next);
    visit(point, present);
  }
}
