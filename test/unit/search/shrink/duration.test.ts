import { expect, test } from 'vitest';
import { dropBeginning, healEarlier } from '../../../../src/search/shrink/time.ts';
import { bestOf, crashOf, plannedWrite, smallPlan } from '../../../helpers/small-plan.ts';

const plan = smallPlan([plannedWrite(0, 'c1')], [crashOf(1, 'n1', 3_000_000, 200_000)]);

test('the heal moves to the second after the last fault, and no further', () => {
  const { candidate } = healEarlier.begin(bestOf({ ...plan, durationMicros: 20_000_000 }))!;
  expect(candidate).toEqual({ ...plan, durationMicros: 4_000_000 });
  expect(healEarlier.begin(bestOf(candidate))).toBeUndefined();
});

test('a run begins a second before its first fault, without the earlier operations', () => {
  const { candidate } = dropBeginning.begin(bestOf(plan))!;
  expect(candidate).toMatchObject({ operations: [], faults: [{ atMicros: 1_000_000, durationMicros: 200_000 }] });
  expect(dropBeginning.begin(bestOf(candidate))).toBeUndefined();
});
