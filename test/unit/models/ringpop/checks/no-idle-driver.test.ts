import { expect, test } from 'vitest';
import { checkNoIdleDriver } from '../../../../../src/models/ringpop/checks/no-idle-driver.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const CELL = { cell: 'airport' };
const REPORT = { driver: 'd1', ...CELL };
const reported = (trip: string, driver: string | null, status = 'under-way'): object => ({ trip, driver, status });
const recovered = (): Recording => new Recording().heal().final();
/** A rider near the driver gets none. */
const refused = (before: Recording): string =>
  summaryOf(
    checkNoIdleDriver(
      before
        .perform(0, 'locate', REPORT)
        .perform(1, 'dispatch', { trip: 'last', ...CELL }, reported('last', null, 'unmatched'))
        .history(),
    ),
  );

test('a rider gets no driver, although one is near whose trips have ended', () => {
  const history = new Recording()
    .perform(0, 'dispatch', { trip: 't1', ...CELL }, reported('t1', 'd1'))
    .heal()
    .final()
    .perform(0, 'end-trip', { trip: 't1' }, reported('t1', 'd1', 'ended'))
    .perform(0, 'locate', REPORT)
    .perform(1, 'dispatch', { trip: 't2', ...CELL }, reported('t2', null, 'unmatched'))
    .history();
  const verdict = checkNoIdleDriver(history);
  expect(summaryOf(verdict)).toBe('violated idle-driver');
  expect(messageOf(verdict)).toContain('had been acknowledged and every trip of d1 had ended.');
});

test('a driver who may have a trip is not idle', () => {
  const onTrip = recovered().perform(2, 'dispatch', { trip: 't1', ...CELL }, reported('t1', 'd1'));
  expect(refused(onTrip)).toBe('holds');
  const perhaps = recovered()
    .invoke(2, 'dispatch', { trip: 't1', ...CELL })
    .complete(2, 'info');
  expect(refused(perhaps)).toBe('holds');
  const endUnknown = onTrip.invoke(2, 'end-trip', { trip: 't1' }).complete(2, 'info');
  expect(refused(endUnknown)).toBe('holds');
});

test("other drivers' trips and trips without a driver do not make a driver busy", () => {
  const others = recovered()
    .perform(2, 'dispatch', { trip: 't1', ...CELL }, reported('t1', 'd2'))
    .perform(2, 'dispatch', { trip: 't2', ...CELL }, reported('t2', null, 'unmatched'));
  expect(refused(others)).toBe('violated idle-driver');
});

test('nothing is promised before the recovery, or where only a part of the cluster recovered', () => {
  expect(refused(new Recording())).toBe('vacuous');
  expect(refused(new Recording().heal(['n1', 'n2']).final())).toBe('vacuous');
});
