import { expect, test } from 'vitest';
import { INDEX_AGREEMENT } from '../../../../../src/models/dynamodb/checks/items.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

test('a query lists the items of its group with their values', () => {
  const query = (items: readonly (readonly [string, number])[]): string => {
    const recording = new Recording().heal().final();
    recording.perform(0, 'read', ['cart', null], ['cart', 4]).perform(0, 'read', ['door', null], ['door', 5]);
    const asked = { group: 1, groups: 3, items: null };
    return summaryOf(INDEX_AGREEMENT.check(recording.perform(1, 'query', asked, { ...asked, items }).history()));
  };
  expect(query([['cart', 4]])).toBe('holds');
  expect(query([])).toBe('violated missing-entry');
  expect(query([['cart', 1]])).toBe('violated missing-entry phantom-entry');
  const withOldEntry = query([
    ['cart', 4],
    ['door', 1],
  ]);
  expect(withOldEntry).toBe('violated phantom-entry');
});
