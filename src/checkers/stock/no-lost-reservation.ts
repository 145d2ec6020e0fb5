import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { describeInvocation, describeOutcome, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import { resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import type { StockReading, Units } from './readings.ts';
import { type HoldInterval, holdIntervals, sweepIntervals } from './hold-intervals.ts';
import { type Booking, readStockHistory } from './stock-history.ts';

export const NO_LOST_RESERVATION: Guarantee = {
  name: 'no-lost-reservation',
  promise: 'A reservation, sale or cancellation that was acknowledged is not undone.',
  anomalies: {
    'lost-reservation': 'A reservation that was acknowledged is gone.',
    'lost-sale': 'A sale that was acknowledged is gone.',
    'phantom-reservation': 'A reservation is there that nobody asked for, or that was refused.',
    'revived-reservation': 'A reservation is there again that had been cancelled or had expired.',
  },
  check: checkNoLostReservation,
};

/**
 * Checks that acknowledged changes of reservations are durable. A stock read must show every reservation that certainly
 * existed throughout the read, as sold if a confirmation was acknowledged. It must not show reservations that were
 * cancelled or expired before it began, were refused, or were never requested. One sweep over the history, and each
 * reservation that a read shows or should show.
 */
export function checkNoLostReservation(history: History): Verdict {
  const { bookings, readings } = history.view(readStockHistory);
  const findings = new Findings();
  const points = readings
    .map(({ read, reading }) => ({ at: read.invoke.index, read, reading }))
    .toSorted((a, b) => a.at - b.at);
  let compared = 0;
  sweepIntervals(holdIntervals(history, bookings.values()), points, ({ read, reading }, present) => {
    const shown = new Set([...reading.reserved, ...reading.sold].map(([reservation]) => reservation));
    const sold = new Set(reading.sold.map(([reservation]) => reservation));
    for (const interval of present.get(reading.item) ?? []) {
      if (interval.until <= resultOf(read).index) continue;
      compared++;
      checkInterval(interval, read, shown, sold, findings);
    }
    for (const [reservation] of shownOf(reading)) checkShown(bookings.get(reservation), reservation, read, findings);
  });
  const exercised = { readings: readings.length, reservationsSought: compared };
  return verdictOf(
    findings.all(),
    exercised,
    compared === 0 ? 'no reading of the stock had a reservation to show' : undefined,
  );
}

function shownOf({ reserved, sold }: StockReading): Units {
  return [...reserved, ...sold];
}

function checkInterval(
  { booking, grant }: HoldInterval,
  read: Invocation,
  shown: ReadonlySet<string>,
  sold: ReadonlySet<string>,
  findings: Findings,
): void {
  const { reservation } = booking;
  const sale = booking.confirms.find(
    (confirm) => confirm.outcome === 'ok' && resultOf(confirm).index < read.invoke.index,
  );
  if (sale !== undefined && !sold.has(reservation))
    findings.add('lost-sale', () => tellMissing(sale, read, 'does not show it as sold'));
  else if (!shown.has(reservation))
    findings.add('lost-reservation', () => tellMissing(grant, read, 'does not show the reservation'));
}

function tellMissing(grant: Invocation, read: Invocation, what: string): { message: string; operations: number[] } {
  return {
    message: `${describeInvocation(grant)} ${describeOutcome(grant)}, but ${describeInvocation(read)}, which began later, ${what}.`,
    operations: [...indicesOf(grant, read)],
  };
}

/** Checks that a displayed reservation was requested and has not ended. */
function checkShown(booking: Booking | undefined, reservation: string, read: Invocation, findings: Findings): void {
  const completed = resultOf(read).index;
  const asked = booking?.attempts.find(({ outcome, invoke }) => outcome !== 'fail' && invoke.index < completed);
  if (booking === undefined || asked === undefined) {
    findings.add('phantom-reservation', () => ({
      message: `${describeInvocation(read)} shows ${reservation}, which nobody had asked for, or which was refused.`,
      operations: [...indicesOf(...(booking?.attempts ?? []), read)],
    }));
    return;
  }
  const cancelled = booking.cancels.find(
    (cancel) => cancel.outcome === 'ok' && resultOf(cancel).index < read.invoke.index,
  );
  const [expired] = booking.expiries;
  const end = cancelled === undefined ? expired?.index : resultOf(cancelled).index;
  if (end === undefined || end > read.invoke.index) return;
  findings.add('revived-reservation', () => ({
    message: `${describeInvocation(read)} shows ${reservation}, which had been over since operation ${end}.`,
    operations: [end, ...indicesOf(read)],
  }));
}
