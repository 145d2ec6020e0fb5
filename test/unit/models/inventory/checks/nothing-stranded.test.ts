import { expect, test } from 'vitest';
import { nothingStranded } from '../../../../../src/models/inventory/checks/nothing-stranded.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import type { Recording } from '../../../../helpers/recording.ts';
import { CLOCKS, expired, ITEM, level, LIFE_MILLIS, reserve, reserved, shop } from '../../../../helpers/stock.ts';

const checkNothingStranded = nothingStranded({ returnMicros: 2_000_000, ...CLOCKS }).check;

const SLACK_MILLIS = 2_200;
const checkHistory = (recording: Recording): string => summaryOf(checkNothingStranded(recording.history()));

test('units whose time is over are free in the end', () => {
  const made = shop().perform(0, 'reserve', reserve('r1'), reserved('r1')).heal().final();
  const back = expired(made.wait(LIFE_MILLIS), 'r1').wait(SLACK_MILLIS).perform(1, 'stock', ITEM, level([]));
  expect(checkHistory(back)).toBe('holds');
});

test('units that are still reserved long after', () => {
  const made = shop().perform(0, 'reserve', reserve('r1'), reserved('r1')).heal().final();
  const soon = made.wait(LIFE_MILLIS).perform(1, 'stock', ITEM, level([['r1', 2]]));
  expect(checkHistory(soon)).toBe('vacuous');
  const late = soon.wait(SLACK_MILLIS).perform(1, 'stock', ITEM, level([['r1', 2]]));
  expect(messageOf(checkNothingStranded(late.history()))).toMatch(/still shows 2 units of a reserved by r1/);
});

test('one of unknown outcome was made before the final operations began, or never', () => {
  const unknown = shop().invoke(0, 'reserve', reserve('r1')).complete(0, 'info').heal().wait(5_000).final();
  const soon = unknown.perform(1, 'stock', ITEM, level([['r1', 2]]));
  expect(checkHistory(soon)).toBe('vacuous');
  expect(checkHistory(soon.wait(LIFE_MILLIS + SLACK_MILLIS).perform(1, 'stock', ITEM, level([['r1', 2]])))).toBe(
    'violated stranded-units',
  );
});

test('nothing is checked before the final phase', () => {
  const made = shop().perform(0, 'reserve', reserve('r1'), reserved('r1'));
  const late = made.wait(LIFE_MILLIS + SLACK_MILLIS).perform(1, 'stock', ITEM, level([['r1', 2]]));
  expect(checkHistory(late.heal().final())).toBe('vacuous');
});
