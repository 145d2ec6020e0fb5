import { expect, test } from 'vitest';
import type { Plan } from '../../../../src/definition/plan.ts';
import type { SystemPlan } from '../../../../src/definition/systems/system.ts';
import { simulate } from '../../../../src/search/plans/run-plan.ts';
import type { Simulation } from '../../../../src/simulation/simulation.ts';
import { drawPlan, systemNamed } from '../../../helpers/bundled.ts';

const SECOND_MICROS = 1_000_000;
const SPANNER = systemNamed('spanner');
const PLAN = drawPlan({
  system: 'spanner',
  variant: null,
  seed: 1,
  preset: 'none',
  outsideFaultModel: null,
  operations: 20,
});

/** The time of the last event and of the last completion, in microseconds. */
function timesOf(plan: Plan): { readonly end: number; readonly completed: number } {
  let started: Simulation | undefined;
  const build = (simulation: Simulation, given: SystemPlan): void => {
    started = simulation;
    SPANNER.build(simulation, given);
  };
  const { history } = simulate({ ...SPANNER, build }, plan);
  const completed = Math.max(...history.invocations.map(({ completion }) => completion?.time ?? 0)) / 1000;
  return { end: started?.kernel.nowMicros ?? 0, completed };
}

test('a run ends within two seconds after its last final operation, with time for messages in flight', () => {
  const { end, completed } = timesOf(PLAN);
  expect(completed).toBeGreaterThan(SPANNER.phases.finalMicros);
  expect(end - completed).toBeGreaterThanOrEqual(SECOND_MICROS);
  expect(end - completed).toBeLessThanOrEqual(2 * SECOND_MICROS);
  expect(end).toBeLessThan(SPANNER.phases.endMicros);
});

test('a run without final operations runs for its full duration, since servers may do something later', () => {
  const { end } = timesOf({ ...PLAN, operations: PLAN.operations.filter(({ phase }) => phase === 'chaos') });
  expect(end).toBe(SPANNER.phases.endMicros);
});

test('recorded values are frozen', () => {
  expect(Object.isFrozen(simulate(SPANNER, PLAN).history.operations[0])).toBe(true);
});
