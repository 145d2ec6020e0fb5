import { durationText } from '../../text/plain-text.ts';
import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { earliestEndNanos, latestEndNanos } from './moments.ts';
import { type Booking, readStockHistory } from './stock-history.ts';

export const RESERVATION_LIFE_CYCLE: Guarantee = {
  name: 'reservation-life-cycle',
  promise:
    'A reservation ends once: it is confirmed or cancelled, or it expires. It does not expire early, and cannot be confirmed afterwards.',
  anomalies: {
    'two-ends': 'A reservation ended twice: its units were sold and returned, or returned more than once.',
    'phantom-end': 'A reservation ended that was never made.',
    'early-expiry': 'The units of a reservation were given to others before its time was over.',
    'late-confirmation': 'A reservation was confirmed after its time.',
  },
  check: checkReservationLifeCycle,
};

/** One way in which a reservation ended: confirmation, cancellation or expiry. */
interface ReservationOutcome {
  readonly words: string;
  readonly operations: readonly number[];
  /** Index of the operation that reports it. */
  readonly reportedAt: number;
}

/**
 * Checks that a reservation ends once: by one confirm or cancel request, however often that is answered, or by expiry.
 * It must not expire early, and it cannot be confirmed after its expiry. A reservation that was refused or never
 * requested has no end. O(operations).
 */
export function checkReservationLifeCycle(history: History): Verdict {
  const { bookings, clockErrorMicros } = history.view(readStockHistory);
  const findings = new Findings();
  const counts = { reservations: 0, confirmed: 0, cancelled: 0, expired: 0, lateRefused: 0 };
  for (const booking of bookings.values()) {
    const endings = endingsOf(booking);
    checkEndings(booking, endings, findings);
    checkExpiries(booking, findings);
    checkConfirms(booking, clockErrorMicros, findings);
    if (booking.attempts.some(({ outcome }) => outcome === 'ok')) counts.reservations++;
    counts.confirmed += booking.confirms.some(isOk) ? 1 : 0;
    counts.cancelled += booking.cancels.some(isOk) ? 1 : 0;
    counts.expired += booking.expiries.length > 0 ? 1 : 0;
    if (booking.confirms.some((confirm) => isAfterEnd(confirm, booking))) counts.lateRefused++;
  }
  const ended = counts.confirmed + counts.cancelled + counts.expired;
  if (ended === 0 && findings.all().length === 0)
    return { verdict: 'vacuous', exercised: counts, reason: 'no reservation ended' };
  return verdictOf(findings.all(), counts);
}

function isOk({ outcome }: Invocation): boolean {
  return outcome === 'ok';
}

function requestOf({ invoke }: Invocation): unknown {
  return fieldsOf(invoke, '{ request, … }')['request'];
}

/** One ending for each successful request (retries count once), and one for the expiry. */
function endingsOf({ confirms, cancels, expiries }: Booking): readonly ReservationOutcome[] {
  const byRequest = new Map<string, Invocation>();
  for (const end of [...confirms, ...cancels].filter(isOk)) {
    const name = `${end.invoke.f} ${String(requestOf(end))}`;
    if (!byRequest.has(name)) byRequest.set(name, end);
  }
  const endings = [...byRequest.values()].map((end) => {
    return { words: describeInvocation(end), operations: indicesOf(end), reportedAt: resultOf(end).index };
  });
  const [expired] = expiries;
  return expired === undefined ? endings : [...endings, endingByTime(expired)];
}

function endingByTime({ index }: Operation): ReservationOutcome {
  return { words: `the end of its time (observation ${index})`, operations: [index], reportedAt: index };
}

function checkEndings(
  { reservation, attempts }: Booking,
  endings: readonly ReservationOutcome[],
  findings: Findings,
): void {
  const [first, second] = endings;
  if (first === undefined) return;
  if (second !== undefined)
    findings.add('two-ends', () => ({
      message: `Reservation ${reservation} ended more than once: by ${endings.map(({ words }) => words).join(', and by ')}.`,
      operations: endings.flatMap(({ operations }) => operations),
    }));
  const may = attempts.find(({ outcome, invoke }) => outcome !== 'fail' && invoke.index < first.reportedAt);
  if (may === undefined)
    findings.add('phantom-end', () => ({
      message: `Reservation ${reservation} ended by ${first.words}, although every request for it had been refused, or nobody had asked for it.`,
      operations: [...indicesOf(...attempts), ...first.operations].toSorted((a, b) => a - b),
    }));
}

function checkExpiries(booking: Booking, findings: Findings): void {
  const early = booking.expiries.find(({ time }) => time < earliestEndNanos(booking));
  if (early === undefined || booking.attempts.length === 0) return;
  findings.add('early-expiry', () => ({
    message: `The units of reservation ${booking.reservation} had returned (observation ${early.index}) before its time could be over: it lives ${durationText(booking.lifeMicros)}.`,
    operations: [...indicesOf(...booking.attempts.slice(0, 1)), early.index],
  }));
}

/** Reports a successful confirmation whose first attempt began after the reservation had certainly expired. */
function checkConfirms(booking: Booking, clockErrorMicros: number, findings: Findings): void {
  const end = latestEndNanos(booking, clockErrorMicros);
  if (end === undefined) return;
  const begun = new Map<unknown, Invocation>();
  for (const confirm of booking.confirms) if (!begun.has(requestOf(confirm))) begun.set(requestOf(confirm), confirm);
  const late = booking.confirms.find(
    (confirm) => isOk(confirm) && (begun.get(requestOf(confirm))?.invoke.time ?? 0) > end,
  );
  if (late === undefined) return;
  findings.add('late-confirmation', () => ({
    message: `${describeInvocation(late)} succeeded, although the reservation's time was over before that was first asked for.`,
    operations: [...indicesOf(...booking.attempts), ...indicesOf(late)],
  }));
}

function isAfterEnd({ outcome, completion }: Invocation, booking: Booking): boolean {
  return outcome === 'fail' && (completion?.time ?? 0) >= earliestEndNanos(booking);
}
