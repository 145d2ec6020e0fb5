import {
  cite,
  Findings,
  type Guarantee,
  type History,
  type Invocation,
  resultOf,
  type Sentence,
  sentence,
  type Verdict,
  verdictOf,
  withEvidence,
} from 'capcheck/unstable/checkers';
import { type HoldInterval, holdIntervals, sweepIntervals } from './hold-intervals.ts';
import type { StockReading, Units } from './readings.ts';
import { type Booking, readStockHistory } from './stock-history.ts';

export const NO_LOST_RESERVATION: Guarantee = {
  name: 'no-lost-reservation',
  promise: 'An acknowledged reservation, sale or cancellation is never undone.',
  evidence: 'white-box',
  anomalies: {
    'lost-reservation': 'An acknowledged reservation was lost.',
    'lost-sale': 'An acknowledged sale was lost.',
    'phantom-reservation': 'A reservation exists that was rejected or never requested.',
    'revived-reservation': 'A cancelled or expired reservation reappeared.',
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
  const exercised = { reads: readings.length, expectedReservations: compared };
  return verdictOf(
    findings.all(),
    exercised,
    compared === 0 ? 'no stock was read while a reservation was held' : undefined,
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
    findings.add('lost-sale', () => describeMissing(sale, read, sentence`does not show it as sold`));
  else if (!shown.has(reservation))
    findings.add('lost-reservation', () => describeMissing(grant, read, sentence`does not show the reservation`));
}

function describeMissing(grant: Invocation, read: Invocation, problem: Sentence): Sentence {
  return sentence`${grant} ${cite.outcome(grant)}, but ${read}, which began later, ${problem}.`;
}

/** Checks that a displayed reservation was requested and has not ended. */
function checkShown(booking: Booking | undefined, reservation: string, read: Invocation, findings: Findings): void {
  const completed = resultOf(read).index;
  const requested = booking?.attempts.find(({ outcome, invoke }) => outcome !== 'fail' && invoke.index < completed);
  if (booking === undefined || requested === undefined) {
    findings.add('phantom-reservation', () =>
      withEvidence(
        sentence`${read} shows reservation ${reservation}, which had been rejected or had not been requested.`,
        ...(booking?.attempts ?? []),
      ),
    );
    return;
  }
  const cancelled = booking.cancels.find(
    (cancel) => cancel.outcome === 'ok' && resultOf(cancel).index < read.invoke.index,
  );
  const [expired] = booking.expiries;
  const end = cancelled === undefined ? expired : resultOf(cancelled);
  if (end === undefined || end.index > read.invoke.index) return;
  findings.add(
    'revived-reservation',
    () =>
      sentence`Reservation ${reservation} ${cancelled === undefined ? sentence`expired` : sentence`was cancelled`}${cite.entries(end)}, but ${read}, which began later, still shows it.`,
  );
}
