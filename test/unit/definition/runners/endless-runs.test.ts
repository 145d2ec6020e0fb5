import { afterEach, expect, test, vi } from 'vitest';
import { defineSystem } from '../../../../src/definition/systems/define-system.ts';
import { SYNOD } from '../../../../src/models/synod/system.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { simulate } from '../../../../src/search/plans/run-plan.ts';
import type { ProgramFactory } from '../../../../src/simulation/host.ts';

function run(server: ProgramFactory, maxSteps = 1_000): void {
  const system = defineSystem({ ...SYNOD.definition, server, maxSteps });
  simulate(system, drawPlan(system, { seed: 1, preset: 'none', operations: 5 }));
}

function spin(): never {
  for (;;);
}

afterEach(() => void vi.unstubAllEnvs());

test('a loop without waits fails the run, and the guards are removed', () => {
  vi.stubEnv('CAPCHECK_MAX_STEP_SECONDS', '0.05');
  expect(() => run(() => ({ receive: spin }))).toThrow('timeout: the model is stuck');
  expect(() => Date.now()).not.toThrow();
});

test('a loop in the workload generator is stopped too', () => {
  vi.stubEnv('CAPCHECK_MAX_STEP_SECONDS', '0.05');
  expect(() => drawPlan({ ...SYNOD, drawOperations: spin }, { seed: 1 })).toThrow('timeout: the model is stuck');
});

test('an invalid limit is refused', () => {
  expect(() => run(() => ({ receive: spin }), 0)).toThrow('"maxSteps" of synod must be a positive number');
});
