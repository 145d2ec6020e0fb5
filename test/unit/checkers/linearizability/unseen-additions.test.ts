import { expect, test } from 'vitest';
import { checkLinearizability } from '../../../../src/checkers/linearizability/check-linearizability.ts';
import { historyOf } from '../../../helpers/linearizability/history-of.ts';

test('unobserved additions of unknown outcome need no search, even with removals', () => {
  const unknown = Array.from({ length: 40 }, (_, item) => `${item} invoke add ${item}`);
  const check = (found: string): string =>
    checkLinearizability(
      historyOf(...unknown, '50 invoke remove 5', '50 ok remove 5', '51 invoke read', `51 ok read ${found}`),
      { spec: 'set', stepBudget: 10_000 },
    ).verdict;
  expect(check('[5,7]')).toBe('holds');
  expect(check('[5,77]')).toBe('violated');
});
