import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { finalInvocations } from '../cluster/final-phase.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import { resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { latestEndNanos, latestEndIfMadeNanos } from './moments.ts';
import { readingOf, unitsOf } from './readings.ts';
import { type Booking, readStockHistory } from './stock-history.ts';

export const NOTHING_STRANDED: Guarantee = {
  name: 'nothing-stranded',
  promise: 'Once faults are over, the units of expired reservations are free again.',
  anomalies: {
    'stranded-units': 'Units are still reserved although the time of their reservation was over.',
  },
  check: checkNothingStranded,
};

/** Time that a server may need, without faults, to notice an expired reservation and return its units. */
const RETURN_NANOS = 2_000_000_000;

/**
 * Checks that expired reservations return their units. Once faults are over, no final stock read may show a reservation
 * that expired before it. O(reads + reservations in them).
 */
export function checkNothingStranded(history: History): Verdict {
  const { bookings, clockErrorMicros } = history.view(readStockHistory);
  const final = finalInvocations(history);
  const [first] = final;
  const findings = new Findings();
  const endOf = (booking: Booking): number =>
    latestEndNanos(booking, clockErrorMicros) ?? latestEndIfMadeNanos(booking, first, clockErrorMicros);
  const ends = new Map([...bookings].map(([reservation, booking]) => [reservation, endOf(booking)]));
  const lapsed = [...bookings.values()].filter(({ expiries }) => expiries.length > 0).length;
  let readings = 0;
  for (const read of final.filter(({ invoke, outcome }) => invoke.f === 'stock' && outcome === 'ok')) {
    const { item, reserved } = readingOf(resultOf(read));
    readings++;
    for (const [reservation, units] of reserved) {
      const end = ends.get(reservation) ?? Infinity;
      if (read.invoke.time <= end + RETURN_NANOS) continue;
      findings.add('stranded-units', () => tellStranded(read, item, reservation, units, bookings.get(reservation)));
    }
  }
  const exercised = { finalReadings: readings, lapsed };
  return verdictOf(
    findings.all(),
    exercised,
    findings.all().length === 0 && (readings === 0 || lapsed === 0)
      ? 'no reservation’s time ended, or no stock was read after that'
      : undefined,
  );
}

function tellStranded(
  read: Invocation,
  item: string,
  reservation: string,
  units: number,
  booking: Booking | undefined,
): { message: string; operations: number[] } {
  return {
    message: `${describeInvocation(read)} still shows ${unitsOf(units, item)} reserved by ${reservation}, whose time was long over.`,
    operations: [...indicesOf(...(booking?.attempts ?? []), read)],
  };
}
