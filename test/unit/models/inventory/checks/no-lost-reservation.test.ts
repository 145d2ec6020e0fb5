import { expect, test } from 'vitest';
import { checkNoLostReservation } from '../../../../../src/models/inventory/checks/no-lost-reservation.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import type { Recording } from '../../../../helpers/recording.ts';
import { ending, expired, ITEM, level, LIFE_MILLIS, reserve, reserved, shop } from '../../../../helpers/stock.ts';

const made = (): Recording => shop().perform(0, 'reserve', reserve('r1'), reserved('r1'));
const check = (recording: Recording): string => summaryOf(checkNoLostReservation(recording.history()));

test('a granted reservation is shown until its end is requested', () => {
  expect(check(made().perform(1, 'stock', ITEM, level([['r1', 2]])))).toBe('holds');
  expect(check(made().perform(1, 'stock', ITEM, level([])))).toBe('violated lost-reservation');
  expect(check(made().invoke(0, 'cancel', ending('r1')).perform(1, 'stock', ITEM, level([])))).toBe('vacuous');
  expect(check(made().wait(LIFE_MILLIS).perform(1, 'stock', ITEM, level([])))).toBe('vacuous');
});

test('a reading that began before the answer need not show it', () => {
  const early = shop().invoke(1, 'stock', ITEM).perform(0, 'reserve', reserve('r1'), reserved('r1'));
  expect(check(early.complete(1, 'ok', level([])))).toBe('vacuous');
});

test('a sale is shown as sold', () => {
  const sold = (): Recording => made().perform(0, 'confirm', ending('r1'));
  expect(check(sold().perform(1, 'stock', ITEM, level([], [['r1', 2]])))).toBe('holds');
  expect(check(sold().perform(1, 'stock', ITEM, level([['r1', 2]])))).toBe('violated lost-sale');
  expect(check(sold().perform(1, 'stock', ITEM, level([])))).toBe('violated lost-sale');
  const unknown = made().invoke(0, 'confirm', ending('r1')).complete(0, 'info');
  expect(check(unknown.perform(1, 'stock', ITEM, level([['r1', 2]])))).toBe('holds');
});

test('an ended reservation does not come back', () => {
  const cancelled = made().perform(0, 'cancel', ending('r1'));
  expect(check(cancelled.perform(1, 'stock', ITEM, level([['r1', 2]])))).toBe('violated revived-reservation');
  const lapsed = expired(made().wait(LIFE_MILLIS), 'r1').perform(1, 'stock', ITEM, level([['r1', 2]]));
  expect(check(lapsed)).toBe('violated revived-reservation');
  const during = made().invoke(1, 'stock', ITEM).perform(0, 'cancel', ending('r1'));
  expect(check(during.complete(1, 'ok', level([['r1', 2]])))).toBe('vacuous');
});

test('a reservation that was refused or never requested is not shown', () => {
  expect(check(shop().perform(1, 'stock', ITEM, level([['r9', 1]])))).toBe('violated phantom-reservation');
  const refused = shop().invoke(0, 'reserve', reserve('r1')).complete(0, 'fail');
  expect(check(refused.perform(1, 'stock', ITEM, level([['r1', 2]])))).toBe('violated phantom-reservation');
  const unknown = shop().invoke(0, 'reserve', reserve('r1')).complete(0, 'info');
  expect(check(unknown.perform(1, 'stock', ITEM, level([['r1', 2]])))).toBe('vacuous');
});
