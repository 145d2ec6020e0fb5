// Each system has a file of its own, so that the systems run in parallel.
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { outlineOf } from '../../helpers/any-plan/outline.ts';
import { holdsUnderAnyPlan } from '../../helpers/any-plan/property.ts';
import { systemNamed, SYSTEMS } from '../../helpers/bundled.ts';
import { runDetailsOf } from '../../helpers/run-details.ts';

test.each(SYSTEMS)('$name has a file in this folder', ({ name }) => {
  expect(readFileSync(new URL(`${name}.test.ts`, import.meta.url), 'utf8')).toContain(`testAnyPlan('${name}')`);
});

test('the property finds a bug, and shrinks its plan', async () => {
  const correct = systemNamed('evcache');
  // The bug is an error in any plan that has at least 40 operations.
  const drawOperations: typeof correct.drawOperations = (random, topology, settings, count) => {
    if (count >= 40) throw new Error('too many');
    return correct.drawOperations(random, topology, settings, count);
  };
  const { counterexample } = await runDetailsOf(holdsUnderAnyPlan({ ...correct, drawOperations }));
  expect(counterexample?.[0]).toMatchObject({ changes: [], periods: [{ idleMicros: 0, faults: [] }] });
  expect(counterexample?.[0].operations).toBeLessThanOrEqual(100);
});

test('the plans range from one operation to thousands, and from a millisecond to minutes', async () => {
  const outlines = await fc.sample(fc.noBias(outlineOf(systemNamed('spanner'))), { numRuns: 1_000 });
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
