import { expect, test } from 'vitest';
import { dropEarliest, dropLatest } from '../../../../src/search/shrink/time.ts';
import { bestOf, crashOf, plannedWrite, smallPlan } from '../../../helpers/small-plan.ts';

const range = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, i) => from + i);

// Operation i begins at i ms, and operation 100 is final.
const plan = smallPlan(
  [...range(0, 99).map((id) => plannedWrite(id, 'c1')), { ...plannedWrite(100, 'c1'), phase: 'final' }],
  [crashOf(1, 'n1', 10_500, 100), crashOf(2, 'n1', 42_500, 100), crashOf(3, 'n1', 80_500, 100)],
);
const timing = new Map(range(0, 100).map((id) => [id, { startMicros: id * 1000, endMicros: id * 1000, lines: [] }]));

test.each([
  { pass: dropLatest, operations: [...range(0, 45), 100], faults: [1, 2] },
  { pass: dropEarliest, operations: range(40, 100), faults: [2, 3] },
])('bisection drops $pass.name, up to the operations that the failure needs', ({ pass, operations, faults }) => {
  let best = { ...bestOf(plan), timing };
  let runs = 0;
  for (let proposal = pass.begin(best); proposal !== undefined; runs++) {
    const { candidate } = proposal;
    const fails = [40, 45].every((needed) => candidate.operations.some(({ id }) => id === needed));
    if (fails) best = { ...best, plan: candidate };
    proposal = fails ? proposal.onSuccess(best) : proposal.onFailure();
  }
  expect(best.plan.operations.map(({ id }) => id)).toEqual(operations);
  expect(best.plan.faults.map(({ id }) => id)).toEqual(faults);
  expect(runs).toBeLessThanOrEqual(Math.ceil(Math.log2(103)));
});
