import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { packRows, ticksOf } from '../../../../../src/report/html/timeline/layout.ts';

const MILLI = 1_000_000;

test('marks stand at round times, and are no more than were asked for', () => {
  const window = { fromNanos: 2991 * MILLI, toNanos: 3227 * MILLI };
  expect(ticksOf(window, 10).map(({ label }) => label)).toEqual([
    '3,000 ms',
    '3,050 ms',
    '3,100 ms',
    '3,150 ms',
    '3,200 ms',
  ]);
});

test('long stretches are marked in seconds, short ones in parts of a millisecond', () => {
  const seconds = { fromNanos: 0, toNanos: 4000 * MILLI };
  expect(ticksOf(seconds, 10).map(({ label }) => label)).toEqual([
    '0.0 s',
    '0.5 s',
    '1.0 s',
    '1.5 s',
    '2.0 s',
    '2.5 s',
    '3.0 s',
    '3.5 s',
    '4.0 s',
  ]);
  const short = { fromNanos: MILLI, toNanos: 1.2 * MILLI };
  expect(ticksOf(short, 4).map(({ label }) => label)).toEqual([
    '1.000 ms',
    '1.050 ms',
    '1.100 ms',
    '1.150 ms',
    '1.200 ms',
  ]);
});

const interval = fc
  .tuple(fc.nat(50), fc.integer({ min: 1, max: 20 }))
  .map(([left, length]) => ({ left, right: left + length }));

test('no interval covers another in its row, and there are no more rows than intervals at one time', async () => {
  await fc.assert(
    fc.property(fc.array(interval, { maxLength: 12 }), (intervals) => {
      const rows = packRows(intervals);
      intervals.forEach((a, i) =>
        intervals.forEach((b, j) => {
          if (i < j && rows[i] === rows[j]) expect(a.right <= b.left || b.right <= a.left).toBe(true);
        }),
      );
      const atOnce = intervals.map(
        ({ left: at }) => intervals.filter(({ left, right }) => left <= at && at < right).length,
      );
      expect(Math.max(-1, ...rows) + 1).toBe(Math.max(0, ...atOnce));
    }),
  );
});
