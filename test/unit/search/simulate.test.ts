import { expect, test } from 'vitest';
import { SYSTEMS, systemNamed } from '../../../src/models/registry.ts';
import type { Simulation } from '../../../src/simulation/simulation.ts';
import type { SystemPlan } from '../../../src/models/system.ts';
import { drawPlan } from '../../../src/search/draw-plan.ts';
import type { Plan } from '../../../src/search/plan.ts';
import { simulate } from '../../../src/search/simulate.ts';

const SECOND_MICROS = 1_000_000;
const SPANNER = systemNamed('spanner');
const PLAN = drawPlan({
  system: 'spanner',
  variant: null,
  seed: 1,
  preset: 'none',
  pastContract: null,
  operations: 20,
});

/** The time of the last event and of the last completion, in microseconds. */
function timesOf(plan: Plan): { readonly end: number; readonly completed: number } {
  let started: Simulation | undefined;
  const build = (simulation: Simulation, given: SystemPlan): void => {
    started = simulation;
    SPANNER.build(simulation, given);
  };
  const { history } = simulate(plan, { system: { ...SPANNER, build } });
  const completed = Math.max(...history.invocations.map(({ completion }) => completion?.time ?? 0)) / 1000;
  return { end: started?.kernel.nowMicros ?? 0, completed };
}

test('a run ends within two seconds after its last final operation, with time for messages on their way', () => {
  const { end, completed } = timesOf(PLAN);
  expect(completed).toBeGreaterThan(SPANNER.phases.finalMicros);
  expect(end - completed).toBeGreaterThanOrEqual(SECOND_MICROS);
  expect(end - completed).toBeLessThanOrEqual(2 * SECOND_MICROS);
  expect(end).toBeLessThan(SPANNER.phases.endMicros);
});

test('a run without final operations takes its whole time, since servers may do something later', () => {
  const { end } = timesOf({ ...PLAN, operations: PLAN.operations.filter(({ phase }) => phase === 'chaos') });
  expect(end).toBe(SPANNER.phases.endMicros);
});

test('values are frozen in every run but that of a reference implementation in a search', () => {
  const runs = [{}, { isSearch: true, system: { ...SPANNER } }, { isSearch: true }].map((how) => simulate(PLAN, how));
  expect(runs.map(({ history }) => Object.isFrozen(history.operations[0]))).toEqual([true, true, false]);
});

test.each(SYSTEMS.map(({ name }) => name))(
  '%s changes no value that it has shared, so a search makes the same runs',
  (system) => {
    for (let seed = 1; seed <= 5; seed++) {
      const plan = drawPlan({ system, variant: null, seed, preset: 'everything', pastContract: null, operations: 100 });
      expect(simulate(plan, { isSearch: true }).digest).toBe(simulate(plan).digest);
    }
  },
);

test('messages that a fault holds are released when the time to recover begins', () => {
  let releaseMicros = 0;
  const build = (simulation: Simulation, given: SystemPlan): void => {
    ({ releaseMicros } = simulation.kernel.network);
    SPANNER.build(simulation, given);
  };
  simulate(PLAN, { system: { ...SPANNER, build } });
  expect(releaseMicros).toBe(SPANNER.phases.quietMicros);
});
