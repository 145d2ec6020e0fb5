import { expect, test } from 'vitest';
import { DYNAMO } from '../../../../src/models/dynamo/system.ts';
import { type BoundaryRow, isAsClaimed, measureBoundary } from '../../../../src/search/campaign/boundary.ts';

const row: BoundaryRow = {
  system: 'dynamo',
  fault: 'disks-of-all-replicas',
  description: '',
  expected: 'no-lost-addition',
  runs: 5,
  violated: { 'no-lost-addition': 2, convergence: 0 },
};

test('outside the fault model, the guarantee that the claim names must break', () => {
  expect(isAsClaimed(row)).toBe(true);
  expect(isAsClaimed({ ...row, violated: { 'no-lost-addition': 0, convergence: 3 } })).toBe(false);
});

test('within the fault model nothing may break', () => {
  const inside = { ...row, fault: null, expected: null };
  expect(isAsClaimed({ ...inside, violated: { convergence: 0 } })).toBe(true);
  expect(isAsClaimed({ ...inside, violated: { convergence: 1 } })).toBe(false);
});

test('one row for the fault model and one for each fault outside it, over the same seeds', async () => {
  const rows = await measureBoundary([DYNAMO], { first: 1, last: 2 }, 60, ({ seed }) => `seed ${seed}`);
  expect(rows.map(({ fault, runs }) => [fault, runs])).toEqual(
    [null, ...DYNAMO.claim.outsideFaultModel.map(({ name }) => name)].map((name) => [name, 2]),
  );
  expect(rows[0]?.violated['no-lost-addition']).toBe(0);
  expect(rows.find(({ fault }) => fault === 'disks-of-all-replicas')?.violated['no-lost-addition']).toBe(2);
});
