import { expect, test } from 'vitest';
import { checkLinearizableStock } from '../../../../../src/models/inventory/checks/linearizable-stock.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import type { Recording } from '../../../../helpers/recording.ts';
import { ending, expired, ITEM, level, LIFE_MILLIS, reserve, reserved, shop } from '../../../../helpers/stock.ts';

const made = (): Recording =>
  shop().invoke(5, 'stock', ITEM).perform(0, 'reserve', reserve('r1'), reserved('r1')).complete(5, 'ok', level([]));

function checked(recording: Recording): string {
  return summaryOf(checkLinearizableStock(recording.history()));
}

test('a reservation is held, sold, or free again, as readings show', () => {
  const held = made().perform(1, 'stock', ITEM, level([['r1', 2]]));
  expect(checked(held)).toBe('holds');
  const sold = held.perform(0, 'confirm', ending('r1')).perform(1, 'stock', ITEM, level([], [['r1', 2]]));
  expect(checked(sold)).toBe('holds');
  expect(checked(sold.perform(1, 'stock', ITEM, level([['r1', 2]])))).toBe('violated non-linearizable');
});

test('reads that disagree on the order of operations', () => {
  const both = shop().invoke(0, 'reserve', reserve('r1')).invoke(1, 'reserve', reserve('r2'));
  both.perform(2, 'stock', ITEM, level([['r1', 2]])).perform(3, 'stock', ITEM, level([['r2', 2]]));
  expect(checked(both)).toBe('violated non-linearizable');
});

test('a reading whose free units do not add up', () => {
  expect(checked(made().perform(1, 'stock', ITEM, level([['r1', 2]], [], 4)))).toBe('violated non-linearizable');
});

test('time may end a reservation between the end of its life and the statement of it', () => {
  const lapsed = (): Recording => made().wait(LIFE_MILLIS).perform(1, 'stock', ITEM, level([]));
  expect(checked(lapsed())).toBe('holds');
  expect(checked(expired(lapsed(), 'r1').perform(1, 'stock', ITEM, level([])))).toBe('holds');
  expect(checked(expired(made().wait(LIFE_MILLIS), 'r1').perform(1, 'stock', ITEM, level([['r1', 2]])))).toBe(
    'violated non-linearizable',
  );
  expect(checked(made().perform(1, 'stock', ITEM, level([])))).toBe('violated non-linearizable');
});

test('a request that is repeated changes nothing', () => {
  const twice = made()
    .perform(1, 'reserve', reserve('r1'), reserved('r1'))
    .perform(1, 'stock', ITEM, level([['r1', 2]]));
  expect(checked(twice)).toBe('holds');
  const cancelled = twice.perform(0, 'cancel', ending('r1')).perform(1, 'cancel', ending('r1'));
  expect(checked(cancelled.perform(1, 'stock', ITEM, level([])))).toBe('holds');
  expect(checked(cancelled.perform(1, 'cancel', ending('r1', 'another')))).toBe('violated non-linearizable');
});

test('more than there is can not be reserved', () => {
  expect(checked(made().perform(1, 'reserve', reserve('r2', 3), reserved('r2', 3)))).toBe('holds');
  expect(checked(made().perform(1, 'reserve', reserve('r2', 4), reserved('r2', 4)))).toBe('violated non-linearizable');
});

test('a request with the same id but other units may be the granted one, although no client saw the grant', () => {
  const conflicting = shop().invoke(0, 'reserve', reserve('r1', 3)).complete(0, 'info');
  conflicting
    .invoke(5, 'stock', ITEM)
    .invoke(1, 'reserve', reserve('r1'))
    .complete(1, 'fail')
    .complete(5, 'ok', level([]));
  // No reservation is acknowledged, so the history can't hold.
  expect(checked(conflicting.perform(2, 'stock', ITEM, level([['r1', 3]])))).toBe('vacuous');
  expect(checked(conflicting.perform(2, 'stock', ITEM, level([['r1', 2]])))).toBe('violated non-linearizable');
});

test('distinguishes states that differ only in units', () => {
  const both = made()
    .perform(1, 'stock', ITEM, level([['r1', 2]]))
    .invoke(2, 'reserve', reserve('r1', 1))
    .complete(2, 'info');
  expect(checked(both.perform(1, 'stock', ITEM, level([['r1', 2]])))).toBe('holds');
  expect(checked(both.perform(1, 'stock', ITEM, level([['r1', 1]])))).toBe('violated non-linearizable');
});

test('an expiry is not attributed to a client', () => {
  const late = expired(made().wait(LIFE_MILLIS), 'r1').perform(1, 'stock', ITEM, level([['r1', 2]]));
  expect(messageOf(checkLinearizableStock(late.history()))).toContain(
    'after the expiry of r1 the state can only be (r1: 2 expired)',
  );
});

test('many requests of unknown outcome that left no trace neither exhaust the search nor hide a sale without a confirmation', () => {
  const recording = made();
  for (let i = 10; i < 50; i++) {
    recording.invoke(i, 'reserve', reserve(`r${i}`)).complete(i, 'info', reserve(`r${i}`));
    recording.invoke(100 + i, 'cancel', ending(`r${i}`)).complete(100 + i, 'info', ending(`r${i}`));
  }
  expect(
    checked(
      recording.perform(
        1,
        'stock',
        ITEM,
        level([
          ['r1', 2],
          ['r10', 2],
        ]),
      ),
    ),
  ).toBe('holds');
  expect(checked(recording.perform(1, 'stock', ITEM, level([], [['r11', 2]])))).toBe('violated non-linearizable');
});
