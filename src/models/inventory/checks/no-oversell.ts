import {
  cite,
  Findings,
  type Guarantee,
  type History,
  sentence,
  type Verdict,
  verdictOf,
  withEvidence,
} from 'capcheck/unstable/checkers';
import { type HoldInterval, holdIntervals, sweepIntervals } from './hold-intervals.ts';
import { totalOf } from './readings.ts';
import { readStockHistory } from './stock-history.ts';

export const NO_OVERSELL: Guarantee = {
  name: 'no-oversell',
  promise: 'The reserved and sold units of an item never exceed its stock.',
  evidence: 'black-box',
  anomalies: {
    oversold: 'More units were reserved and sold than were in stock.',
  },
  check: checkNoOversell,
};

/**
 * Checks that an item is never oversold: at each reply that grants units, the units that are certainly reserved or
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
    const max = stock.get(item);
    const taken = [...there].reduce((sum, { booking }) => sum + booking.units, 0);
    if (max !== undefined && taken > max) addOversold(interval, [...there], taken, max, findings);
  });
  for (const { read, reading } of readings) {
    const taken = totalOf(reading.reserved) + totalOf(reading.sold);
    if (taken > reading.stock)
      findings.add(
        'oversold',
        () =>
          sentence`${read} found ${cite.count(taken, 'unit')} of ${cite.key(reading.item)} reserved or sold, with a stock of ${reading.stock}.`,
      );
  }
  const soldOut = [...bookings.values()].filter(({ attempts }) =>
    attempts.some(({ completion }) => completion?.['error'] === 'sold out'),
  ).length;
  const exercised = { items: stock.size, reservations: intervals.length, soldOut, readings: readings.length };
  return verdictOf(
    findings.all(),
    exercised,
    intervals.length === 0 || stock.size === 0 ? 'nothing was reserved, or no request states the stock' : undefined,
  );
}

function addOversold(
  last: HoldInterval,
  present: readonly HoldInterval[],
  taken: number,
  max: number,
  findings: Findings,
): void {
  findings.add('oversold', () => {
    const held = present.map(({ booking }) => sentence`${booking.units} in ${booking.reservation}`);
    return withEvidence(
      sentence`When ${last.grant} completed, ${cite.count(taken, 'unit')} of ${cite.key(last.booking.item)} were reserved or sold, with a stock of ${max}: ${cite.list(held)}.`,
      ...present.map(({ grant }) => grant),
    );
  });
}
