import { expect, test } from 'vitest';
import { DURABLE_BOOKINGS } from '../../../../../src/models/geo/checks/durable-bookings.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const [BOOKED, REFUSED, UNKNOWN] = ['t1', 't2', 't3'].map((trip) => ({ trip, from: 'west', to: 'east' }));

function check(
  isFinal: boolean,
  lists: Readonly<Record<string, readonly unknown[]>>,
  core?: readonly string[],
): string {
  const recording = new Recording().perform(0, 'travel', BOOKED, BOOKED, { node: 's1' });
  recording.invoke(0, 'travel', REFUSED).complete(0, 'fail').invoke(0, 'travel', UNKNOWN).complete(0, 'info');
  if (isFinal) recording.heal(core).final();
  for (const [node, bookings] of Object.entries(lists)) recording.perform(1, 'bookings', null, { bookings }, { node });
  return summaryOf(DURABLE_BOOKINGS.check(recording.history()));
}

test.each([
  [false, { s1: [BOOKED, UNKNOWN], s2: [] }, 'holds'],
  [false, { s1: [] }, 'violated lost-booking'],
  [true, { s2: [] }, 'violated lost-booking'],
  [false, { s2: [REFUSED] }, 'violated phantom-booking'],
  [false, { s2: [{ ...BOOKED, to: 'north' }] }, 'violated phantom-booking'],
  [false, { s2: [BOOKED, BOOKED] }, 'violated duplicate-booking'],
  [true, { s1: [BOOKED], s2: [BOOKED] }, 'holds'],
  [true, { s1: [BOOKED], s2: [BOOKED, UNKNOWN] }, 'violated diverged-bookings'],
])('after the recovery: %s, lists %j: %s', (isFinal, lists, expected) => {
  expect(check(isFinal, lists)).toBe(expected);
});

test('a booking may be only on a server that never recovered', () => {
  expect(check(true, { s2: [] }, ['s2', 's3'])).toBe('vacuous');
  expect(check(true, { s2: [] }, ['s1', 's2'])).toBe('violated lost-booking');
});
