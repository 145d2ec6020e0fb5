import { expect, test } from 'vitest';
import { DYNAMO } from '../../../../src/models/dynamo/system.ts';
import { ExhaustiveTally, runEverySchedule, type SmallScope } from '../../../../src/search/campaign/exhaustive.ts';
import { simulate } from '../../../../src/search/plans/run-plan.ts';

const TWO: SmallScope = { servers: 3, operations: 2, deviations: 1 };
const HEAL_NANOS = 10_000_000_000;

test('dynamo keeps every addition and converges, whatever single event goes otherwise', () => {
  const tally = new ExhaustiveTally();
  for (const schedule of runEverySchedule(DYNAMO, null, TWO)) {
    tally.add(schedule);
    const { plan, deviable } = schedule;
    if (tally.schedules % 10 !== 0) continue;
    // Whatever went otherwise, both operations ended while something still could.
    const { operations } = simulate(DYNAMO, plan).history;
    const ofClients = operations.filter(({ process, time }) => typeof process === 'number' && time < HEAL_NANOS);
    expect(ofClients.map(({ type }) => type).sort()).toEqual(['invoke', 'invoke', 'ok', 'ok']);
    expect(ofClients.at(-1)!.time).toBeLessThan(1_000 * deviable!.untilMicros);
  }
  expect(tally.verdict).toBe('holds');
  expect(tally.byDeviations[0]).toBe(24);
  expect(tally.byDeviations[1]).toBeGreaterThan(2_000);
  expect(tally.guarantees.get('no-lost-addition')?.runs).toMatchObject({ holds: tally.schedules });
  expect(tally.guarantees.get('convergence')?.runs).toMatchObject({ holds: tally.schedules });
});
