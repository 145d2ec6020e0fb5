import { expect, test } from 'vitest';
import { checkNoDoubleDispatch } from '../../../../../src/models/ringpop/checks/no-double-dispatch.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const reported = (trip: string, driver: string | null, status = 'under-way'): object => ({ trip, driver, status });

test('a driver may have one trip after the other', () => {
  const history = new Recording()
    .perform(0, 'dispatch', { trip: 't1' }, reported('t1', 'd1'))
    .perform(0, 'end-trip', { trip: 't1' }, reported('t1', 'd1', 'ended'))
    .perform(1, 'dispatch', { trip: 't2' }, reported('t2', 'd1'))
    .history();
  const verdict = checkNoDoubleDispatch(history);
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ drivers: 1, nextTrips: 1 });
});

test('two riders with one driver at once', () => {
  const history = new Recording()
    .perform(0, 'dispatch', { trip: 't1' }, reported('t1', 'd1'))
    .perform(1, 'dispatch', { trip: 't2' }, reported('t2', 'd1'))
    .history();
  const verdict = checkNoDoubleDispatch(history);
  expect(summaryOf(verdict)).toBe('violated double-dispatch');
  expect(messageOf(verdict)).toMatch(
    /\(operation 3\) assigned driver d1 to trip t2, although .*\(operation 1\) had assigned that driver to trip t1/,
  );
});

test('a trip that lasts overlaps one that is not its neighbour', () => {
  const history = new Recording()
    .perform(0, 'dispatch', { trip: 't1' }, reported('t1', 'd1'))
    .perform(1, 'dispatch', { trip: 't2' }, reported('t2', 'd1'))
    .perform(1, 'end-trip', { trip: 't2' }, reported('t2', 'd1', 'ended'))
    .perform(1, 'dispatch', { trip: 't3' }, reported('t3', 'd1'))
    .history();
  expect(summaryOf(checkNoDoubleDispatch(history))).toBe('violated double-dispatch double-dispatch');
});

test('a requested end may have taken effect immediately, whatever the response', () => {
  const history = new Recording()
    .perform(0, 'dispatch', { trip: 't1' }, reported('t1', 'd1'))
    .invoke(0, 'end-trip', { trip: 't1' })
    .perform(1, 'dispatch', { trip: 't2' }, reported('t2', 'd1'))
    .complete(0, 'info')
    .history();
  expect(summaryOf(checkNoDoubleDispatch(history))).toBe('holds');
});

test('a rider who learns the driver from a lookup counts; one without a driver does not', () => {
  const unanswered = new Recording().invoke(0, 'dispatch', { trip: 't1' }).complete(0, 'info');
  const looked = unanswered
    .perform(2, 'trip', { trip: 't1' }, reported('t1', 'd1'))
    .perform(1, 'dispatch', { trip: 't2' }, reported('t2', null, 'unmatched'));
  expect(summaryOf(checkNoDoubleDispatch(looked.history()))).toBe('vacuous');
  const given = looked.perform(1, 'dispatch', { trip: 't3' }, reported('t3', 'd1'));
  expect(summaryOf(checkNoDoubleDispatch(given.history()))).toBe('violated double-dispatch');
});

test('a malformed trip is rejected', () => {
  const history = new Recording()
    .perform(0, 'trip', { trip: 't1' }, { trip: 't1', driver: 1, status: 'ended' })
    .history();
  expect(() => checkNoDoubleDispatch(history)).toThrow(/operation 2, field "value".*field "driver"/);
});
