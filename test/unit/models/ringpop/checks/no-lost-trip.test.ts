import { expect, test } from 'vitest';
import { checkNoLostTrip } from '../../../../../src/models/ringpop/checks/no-lost-trip.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const reported = (driver: string | null, status = 'under-way'): object => ({ trip: 't1', driver, status });
const TRIP = { trip: 't1' };

test('a trip keeps its driver until it ends, and stays ended', () => {
  const history = new Recording()
    .perform(1, 'trip', TRIP, reported(null, 'unknown'))
    .perform(0, 'dispatch', TRIP, reported('d1'))
    .perform(1, 'trip', TRIP, reported('d1'))
    .perform(0, 'end-trip', TRIP, reported('d1', 'ended'))
    .perform(1, 'trip', TRIP, reported('d1', 'ended'))
    .history();
  const verdict = checkNoLostTrip(history);
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ trips: 1, laterAnswers: 3 });
});

test('a trip that is no longer known', () => {
  const history = new Recording()
    .perform(0, 'dispatch', TRIP, reported('d1'))
    .perform(1, 'trip', TRIP, reported(null, 'unknown'));
  const verdict = checkNoLostTrip(history.history());
  expect(summaryOf(verdict)).toBe('violated lost-trip');
  expect(messageOf(verdict)).toMatch(
    /\(operation 1\) returned driver d1 \(under-way\), but .*, which began later, returned no such trip\.$/,
  );
});

test.each([
  ['another driver', reported('d1'), reported('d2'), 'other-driver'],
  ['a driver although none was free', reported(null, 'unmatched'), reported('d1'), 'other-driver'],
  ['an end that is forgotten', reported('d1', 'ended'), reported('d1'), 'revived-trip'],
])('%s', (_, first, later, kind) => {
  const history = new Recording().perform(0, 'trip', TRIP, first).perform(1, 'trip', TRIP, later).history();
  expect(summaryOf(checkNoLostTrip(history))).toBe(`violated ${kind}`);
});

test('a request that began before another completed may return an older state', () => {
  const history = new Recording()
    .invoke(1, 'trip', TRIP)
    .perform(0, 'dispatch', TRIP, reported('d1'))
    .complete(1, 'ok', reported(null, 'unknown'))
    .history();
  expect(summaryOf(checkNoLostTrip(history))).toBe('vacuous');
});
