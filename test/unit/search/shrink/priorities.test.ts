import { describe, expect, test } from 'vitest';
import type { Plan } from '../../../../src/definition/plan.ts';
import { dropIdleClients, dropServers } from '../../../../src/search/shrink/nodes.ts';
import type { Best, Pass } from '../../../../src/search/shrink/pass.ts';
import { dropPriorities, narrowTime } from '../../../../src/search/shrink/time.ts';
import { bestOf, crashOf, plannedWrite, smallPlan } from '../../../helpers/small-plan.ts';

const CHANGES = [
  { atMicros: 3_050_000, from: 'n1', to: 'n4' },
  { atMicros: 3_200_000, from: 'c1', to: 'n1' },
];
const PRIORITIES = { stepMicros: 500, changes: CHANGES };

function triedBy(pass: Pass, best: Best): readonly Plan[] {
  const tried: Plan[] = [];
  for (let step = pass.begin(best); step !== undefined; step = step.onFailure()) tried.push(step.candidate);
  return tried;
}

describe('link priorities in a plan', () => {
  const plain = smallPlan([plannedWrite(0, 'c2')], [crashOf(1, 'n1', 3_000_000, 200_000)]);

  test('without any there is nothing to drop', () => {
    expect(triedBy(dropPriorities, bestOf(plain))).toEqual([]);
  });

  test('are dropped entirely, or else one change at a time', () => {
    const [none, ...fewer] = triedBy(dropPriorities, bestOf({ ...plain, priorities: PRIORITIES }));
    expect(none).toEqual(plain);
    expect(fewer.map(({ priorities }) => priorities?.changes)).toEqual([CHANGES.slice(1), CHANGES.slice(0, 1)]);
  });

  test('dropping a server or client drops its changes', () => {
    const best = bestOf({ ...plain, priorities: PRIORITIES });
    expect(triedBy(dropServers(best.plan.topology), best)[0]?.priorities?.changes).toEqual(CHANGES.slice(1));
    expect(triedBy(dropIdleClients, best)[0]?.priorities?.changes).toEqual(CHANGES.slice(0, 1));
  });

  test('times of changes move with all others', () => {
    const [moved] = triedBy(narrowTime, bestOf({ ...plain, priorities: PRIORITIES }));
    // The operation begins after a millisecond rather than a second, and everything 999 ms earlier.
    expect(moved?.faults[0]?.atMicros).toBe(2_001_000);
    expect(moved?.priorities?.changes.map(({ atMicros }) => atMicros)).toEqual([2_051_000, 2_201_000]);
  });
});
