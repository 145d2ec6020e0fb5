// The timeout for endless loops must not change or fail a run that is only slow.
import { expect, onTestFinished, test, vi } from 'vitest';
import type { System } from '../../../../src/definition/systems/system.ts';
import { SYNOD } from '../../../../src/models/synod/system.ts';
import { checkRun } from '../../../../src/search/plans/check-run.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { simulate } from '../../../../src/search/plans/run-plan.ts';

const plan = drawPlan(SYNOD, { seed: 1 });
const expected = simulate(SYNOD, plan);
// During a run, the guards would refuse it.
const { wait } = Atomics;

/** Runs the plan, and blocks the thread before each event. Returns the digest and the number of attempts. */
function runBlocking(millisIn: (attempt: number) => number): { digest: string; attempts: number } {
  const neverNotified = new Int32Array(new SharedArrayBuffer(4));
  let attempts = 0;
  const build: System['build'] = (simulation) => {
    attempts++;
    SYNOD.build(simulation, plan);
    simulation.kernel.watch(() => void wait(neverNotified, 0, 0, millisIn(attempts)));
  };
  return { digest: simulate({ ...SYNOD, build }, plan).digest, attempts };
}

test('a run may take longer than the timeout while its events complete', () => {
  expect(runBlocking(() => 6_000 / expected.events)).toEqual({ digest: expected.digest, attempts: 1 });
});

test('a check gets more time than a step, but cannot loop forever', () => {
  vi.stubEnv('CAPCHECK_MAX_STEP_SECONDS', '0.005');
  onTestFinished(() => void vi.unstubAllEnvs());
  const check = (): never => {
    for (;;);
  };
  const claim = { ...SYNOD.claim, guarantees: [{ ...SYNOD.claim.guarantees[0]!, check }] };
  expect(() => checkRun({ ...SYNOD, claim }, expected)).toThrow('the model is stuck; it computed for 0.3 s');
});

test('a run that was suspended beyond the timeout is repeated', () => {
  expect(runBlocking((attempt) => (attempt === 1 ? Infinity : 0))).toEqual({ digest: expected.digest, attempts: 2 });
});
