import { afterEach, expect, test, vi } from 'vitest';
import { defineSystem } from '../../../../src/definition/systems/define-system.ts';
import { SYNOD } from '../../../../src/models/synod/system.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { simulate } from '../../../../src/search/plans/run-plan.ts';
import type { Host, ProgramFactory } from '../../../../src/simulation/host.ts';
import type { Task } from '../../../../src/simulation/task.ts';

function run(server: ProgramFactory, maxSteps = 1_000): void {
  const system = defineSystem({ ...SYNOD.definition, server, maxSteps });
  simulate(system, drawPlan(system, { seed: 1, preset: 'none', operations: 5 }));
}

function* waitForNothing(host: Host): Task<void> {
  const done = host.future<true>();
  done.resolve(true);
  for (;;) yield* host.wait(done, Infinity, 'nothing');
}

function spin(): never {
  for (;;);
}

afterEach(() => void vi.unstubAllEnvs());

test.each<[string, ProgramFactory]>([
  ['messages', (host) => ({ receive: () => host.send(host.name, { kind: 'again' }) })],
  ['waits that never block', (host) => ({ receive: () => void host.spawn('loop', waitForNothing(host)) })],
])('endless %s fail the run, at their line', (_, server) => {
  expect(() => run(server)).toThrow(/livelock: the run took more than 1000 steps.*\n {2}at .*endless-runs\.test\.ts/);
});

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
