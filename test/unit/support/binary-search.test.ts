import { expect, it } from 'vitest';
import { partitionPoint } from '../../../src/support/binary-search.ts';

const SORTED = [1, 3, 3, 7];

it.each([
  [0, 0],
  [1, 0],
  [3, 1],
  [4, 3],
  [8, 4],
])('finds the first number at or above %i at position %i', (wanted, position) => {
  expect(partitionPoint(0, SORTED.length, (index) => SORTED[index]! < wanted)).toBe(position);
});

it('stays within its range', () => {
  expect(partitionPoint(2, 3, () => false)).toBe(2);
  expect(partitionPoint(2, 3, () => true)).toBe(3);
  expect(partitionPoint(2, 2, () => true)).toBe(2);
});
