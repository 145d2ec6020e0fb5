import { expect, test } from 'vitest';
import { signTest } from '../../../src/report/compare-designs.ts';

const signOf = (higher: number, lower: number, ties = 0) => {
  const others = [...Array(higher).fill(1), ...Array(lower).fill(-1), ...Array(ties).fill(0)];
  return signTest(
    others.map(() => 0),
    others,
  );
};

// Two-sided p-values: 2/128, 2/256, 0.0118 and 0.0026.
test.each([
  [7, 0, 0],
  [8, 0, 1],
  [0, 8, -1],
  [16, 4, 0],
  [17, 3, 1],
  [0, 0, 0],
  [1_020, 980, 0],
  [1_100, 900, 1],
])('%d higher and %d lower values give %d', (higher, lower, sign) => {
  expect(signOf(higher, lower)).toBe(sign);
});

test('ties and runs without data count for nothing', () => {
  expect(signOf(8, 0, 100)).toBe(1);
  expect(signTest([...Array(7).fill(0), undefined, 0], [...Array(8).fill(1), undefined])).toBe(0);
});
