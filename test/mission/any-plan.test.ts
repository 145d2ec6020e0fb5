// `npm run soak -- plans` runs the same property on more plans, and writes a case for each failure.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { hashText } from '../../src/simulation/hash.ts';
import { buildPlan } from '../helpers/any-plan/build-plan.ts';
import { outlineOf } from '../helpers/any-plan/outline.ts';
import { holdsUnderAnyPlan } from '../helpers/any-plan/property.ts';
import { systemNamed, SYSTEMS } from '../helpers/bundled.ts';
import { expectRun, keepsClaim } from '../helpers/expect-run.ts';
import { scaled } from '../helpers/scale.ts';

test.each(SYSTEMS)('$name keeps its claim under plans that no preset draws', (system) => {
  // With one seed, all systems would get plans of the same few sizes.
  const seed = hashText(`${system.name}/${fc.readConfigureGlobal().seed}`);
  // A failure is saved as a case, which `capcheck shrink` reduces further than fast-check could.
  const outlines = fc.sample(fc.noBias(outlineOf(system)), { seed, numRuns: scaled(80) });
  const verdicts = outlines.map(
    (outline) => expectRun(buildPlan(system, outline), keepsClaim).result.claimResult.verdict,
  );
  expect(verdicts).toContain('holds');
});

test('the property finds a bug, and shrinks its plan', () => {
  const correct = systemNamed('evcache');
  // The bug is an error in any plan that has at least 40 operations.
  const drawOperations: typeof correct.drawOperations = (random, topology, settings, count) => {
    if (count >= 40) throw new Error('too many');
    return correct.drawOperations(random, topology, settings, count);
  };
  const { counterexample } = fc.check(holdsUnderAnyPlan({ ...correct, drawOperations }));
  expect(counterexample?.[0]).toMatchObject({ changes: [], periods: [{ idleMicros: 0, faults: [] }] });
  expect(counterexample?.[0].operations).toBeLessThanOrEqual(100);
});

test('the plans range from one operation to thousands, and from a millisecond to minutes', () => {
  const outlines = fc.sample(fc.noBias(outlineOf(systemNamed('spanner'))), 1_000);
  const operations = outlines.map((outline) => outline.operations);
  const periods = outlines.flatMap((outline) => outline.periods);
  const durations = periods.flatMap(({ faults }) => faults.map(({ durationMicros }) => durationMicros));
  const amounts = periods.flatMap(({ faults }) => faults.flatMap((fault) => fault.amounts?.micros ?? []));
  expect(Math.max(...amounts) / Math.min(...amounts)).toBeGreaterThan(100_000);
  expect(Math.min(...operations)).toBe(1);
  expect(Math.max(...operations)).toBeGreaterThan(5_000);
  expect(Math.min(...durations)).toBeLessThan(2_000);
  expect(Math.max(...durations)).toBeGreaterThan(120_000_000);
  expect(Math.max(...periods.map(({ idleMicros }) => idleMicros))).toBeGreaterThan(90_000_000);
});
