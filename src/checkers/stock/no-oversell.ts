import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { totalOf } from './readings.ts';
import { type HoldInterval, holdIntervals, sweepIntervals } from './hold-intervals.ts';
import { readStockHistory } from './stock-history.ts';

export const NO_OVERSELL: Guarantee = {
  name: 'no-oversell',
  promise: 'There are never more units of an item reserved and sold than are in stock.',
  anomalies: {
    oversold: 'More units were reserved and sold than there are.',
  },
  check: checkNoOversell,
};

/**
 * Checks that an item is never oversold: at each answer that grants units, the units that are certainly reserved or
 * sold must not exceed the stock. The same holds for the numbers that stock reads return. O(n log n).
 */
export function checkNoOversell(history: History): Verdict {
  const { stock, bookings, readings } = history.view(readStockHistory);
  const findings = new Findings();
  const intervals = holdIntervals(history, bookings.values());
  const grants = intervals.map((interval) => ({ at: interval.from, interval })).toSorted((a, b) => a.at - b.at);
  sweepIntervals(intervals, grants, ({ interval }, present) => {
    const { item } = interval.booking;
    const there = present.get(item) ?? new Set();
    const most = stock.get(item);
    const taken = [...there].reduce((sum, { booking }) => sum + booking.units, 0);
    if (most !== undefined && taken > most) addOversold(interval, [...there], taken, most, findings);
  });
  for (const { read, reading } of readings) {
    const taken = totalOf(reading.reserved) + totalOf(reading.sold);
    if (taken > reading.stock)
      findings.add('oversold', () => ({
        message: `${describeInvocation(read)} found ${taken} units reserved and sold, of ${reading.stock}.`,
        operations: indicesOf(read),
      }));
  }
  const soldOut = [...bookings.values()].filter(({ attempts }) =>
    attempts.some(({ completion }) => completion?.['error'] === 'sold out'),
  ).length;
  const exercised = { items: stock.size, reservations: intervals.length, soldOut, readings: readings.length };
  return verdictOf(
    findings.all(),
    exercised,
    findings.all().length === 0 && (intervals.length === 0 || stock.size === 0)
      ? 'nothing was reserved, or no server stated its stock'
      : undefined,
  );
}

function addOversold(
  last: HoldInterval,
  present: readonly HoldInterval[],
  taken: number,
  most: number,
  findings: Findings,
): void {
  const held = present.map(({ booking }) => `${booking.reservation} (${booking.units})`).join(', ');
  findings.add('oversold', () => ({
    message: `When ${describeInvocation(last.grant)} was answered, ${taken} units of ${last.booking.item} were reserved or sold, of ${most}: ${held}.`,
    operations: present.flatMap(({ grant }) => indicesOf(grant)),
  }));
}
