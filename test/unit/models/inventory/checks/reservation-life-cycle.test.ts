import { expect, test } from 'vitest';
import { reservationLifeCycle } from '../../../../../src/models/inventory/checks/reservation-life-cycle.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import type { Recording } from '../../../../helpers/recording.ts';
import {
  CLOCKS,
  CLOCK_ERROR_MILLIS,
  ending,
  expired,
  LIFE_MILLIS,
  reserve,
  reserved,
  shop,
} from '../../../../helpers/stock.ts';

const made = (): Recording => shop().perform(0, 'reserve', reserve('r1'), reserved('r1'));
const check = (recording: Recording): string => summaryOf(reservationLifeCycle(CLOCKS).check(recording.history()));

test('an end that is answered twice is one end', () => {
  const twice = made().perform(0, 'confirm', ending('r1')).perform(1, 'confirm', ending('r1'));
  expect(reservationLifeCycle(CLOCKS).check(twice.history())).toMatchObject({
    verdict: 'holds',
    exercised: { reservations: 1, confirmed: 1, cancelled: 0, expired: 0 },
  });
});

test.each<[string, (recording: Recording) => Recording]>([
  [
    'confirmed by two requests',
    (it) => it.perform(0, 'confirm', ending('r1')).perform(0, 'confirm', ending('r1', 'q')),
  ],
  ['confirmed and cancelled', (it) => it.perform(0, 'confirm', ending('r1')).perform(0, 'cancel', ending('r1'))],
  ['cancelled by two requests', (it) => it.perform(0, 'cancel', ending('r1')).perform(0, 'cancel', ending('r1', 'q'))],
  ['confirmed and expired', (it) => expired(it.perform(0, 'confirm', ending('r1')).wait(LIFE_MILLIS), 'r1')],
  ['cancelled and expired', (it) => expired(it.perform(0, 'cancel', ending('r1')).wait(LIFE_MILLIS), 'r1')],
])('%s: two ends', (_, end) => {
  expect(check(end(made()))).toBe('violated two-ends');
});

test('an end of unknown outcome may not have happened, and one that failed did not', () => {
  const unknown = made().invoke(1, 'confirm', ending('r1')).complete(1, 'info');
  expect(check(unknown.perform(0, 'cancel', ending('r1')))).toBe('holds');
  const failed = made().invoke(1, 'confirm', ending('r1')).complete(1, 'fail');
  expect(check(failed.perform(0, 'cancel', ending('r1')))).toBe('holds');
});

test('the end of a reservation that was refused or never requested', () => {
  expect(check(shop().perform(0, 'cancel', ending('r1')))).toBe('violated phantom-end');
  const refused = shop().invoke(0, 'reserve', reserve('r1')).complete(0, 'fail');
  expect(check(refused.perform(0, 'confirm', ending('r1')))).toBe('violated phantom-end');
});

test('time that ends early', () => {
  // The reservation is requested 1 ms before it is granted, so it can't expire before that time plus its lifetime.
  expect(check(expired(made().wait(LIFE_MILLIS - 3), 'r1'))).toBe('violated early-expiry');
  expect(check(expired(made().wait(LIFE_MILLIS - 2), 'r1'))).toBe('holds');
});

test('a confirmation first requested after the expiry, whichever clock is wrong', () => {
  const slack = LIFE_MILLIS + 2 * CLOCK_ERROR_MILLIS;
  expect(
    check(
      made()
        .wait(slack - 1)
        .perform(0, 'confirm', ending('r1')),
    ),
  ).toBe('holds');
  const late = made().wait(slack).perform(0, 'confirm', ending('r1'));
  expect(check(late)).toBe('violated late-confirmation');
  expect(messageOf(reservationLifeCycle(CLOCKS).check(late.history()))).toMatch(
    /had expired before the first attempt to confirm it/,
  );
  const again = made().invoke(1, 'confirm', ending('r1')).complete(1, 'info');
  expect(check(again.wait(slack).perform(0, 'confirm', ending('r1')))).toBe('holds');
});

test('nothing ended says nothing', () => {
  expect(check(made())).toBe('vacuous');
});
