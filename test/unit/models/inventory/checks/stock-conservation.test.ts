import { expect, test } from 'vitest';
import { checkStockConservation } from '../../../../../src/models/inventory/checks/stock-conservation.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { ITEM, level, shop } from '../../../../helpers/stock.ts';

test.each([
  ['all units accounted for', level([['r1', 2]], [['r2', 1]]), 'holds'],
  ['a unit too many', level([['r1', 2]], [], 4), 'violated units-invented'],
  ['a unit too few', level([['r1', 2]], [], 2), 'violated units-lost'],
  ['fewer than none free', level([['r1', 6]], [], -1), 'violated negative-stock'],
  ['everything free', level([]), 'vacuous'],
])('%s', (_, reading, expected) => {
  const recording = shop().perform(0, 'stock', ITEM, reading);
  expect(summaryOf(checkStockConservation(recording.history()))).toBe(expected);
});

test("the servers' final reports count as reads", () => {
  const read = shop().perform(0, 'stock', ITEM, level([['r1', 2]]));
  const good = read.observe('s2', 'stock-levels', { applied: 7, levels: [level([['r1', 2]])] });
  expect(checkStockConservation(good.history())).toMatchObject({ verdict: 'holds', exercised: { reports: 1 } });
  const bad = good.observe('s3', 'stock-levels', { applied: 7, levels: [level([['r1', 2]], [], 1)] });
  expect(messageOf(checkStockConservation(bad.history()))).toBe(
    's3 (observation 6) saw 1 unit of a free, 2 reserved and 0 sold: 3 in total, but the stock is 5.',
  );
});
