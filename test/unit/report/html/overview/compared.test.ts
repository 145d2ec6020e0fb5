import { expect, test } from 'vitest';
import { compareRuns } from '../../../../../src/report/html/overview/compared.tsx';
import type { RunResult } from '../../../../../src/search/plans/run-result.ts';
import { prose } from '../../../../helpers/anomalies.ts';
import { sampleClaimResult, sampleResult } from '../../../../helpers/report/sample-results.ts';

function violating(given: Partial<RunResult>): RunResult {
  const anomaly = { kind: 'stuck', ...prose('it waits', [1]) };
  return sampleResult({
    claimResult: sampleClaimResult({
      verdict: 'violated',
      guarantees: [{ name: 'liveness', verdict: { verdict: 'violated', exercised: {}, anomalies: [anomaly] } }],
    }),
    ...given,
  });
}

test('a different verdict is a difference, shown with its frequency', () => {
  const here = [1, 2, 3].map((seed) => sampleResult({ seed }));
  const there = [sampleResult({ seed: 1 }), violating({ seed: 2 })];
  const { common, differences } = compareRuns(here, there);
  expect(common).toBe(1);
  expect(differences).toEqual([
    {
      setting: 'spanner, everything',
      guarantee: 'liveness',
      here: { verdict: 'holds', runs: 3, violated: 0 },
      there: { verdict: 'violated', runs: 2, violated: 1 },
    },
  ]);
});

test('equal verdicts on different seeds are not a difference', () => {
  expect(
    compareRuns([sampleResult({ seed: 1 })], [sampleResult({ seed: 7 }), sampleResult({ seed: 8 })]).differences,
  ).toEqual([]);
});

test('settings that only one side ran are listed separately, not as differences', () => {
  const here = [sampleResult(), violating({ variant: 'no-commit-wait' })];
  const there = [sampleResult(), violating({ preset: 'none', outsideFaultModel: 'clock-beyond-uncertainty' })];
  const { onlyHere, onlyThere, differences } = compareRuns(here, there);
  expect(onlyHere).toEqual(['spanner / no-commit-wait, everything']);
  expect(onlyThere).toEqual(['spanner, outside the fault model: clock-beyond-uncertainty']);
  expect(differences).toEqual([]);
});

test('the runs of a scenario are not compared with runs without faults', () => {
  const scenario = { format: 'capcheck-scenario/1', name: 'long-partition', description: '', steps: [] } as const;
  const compared = compareRuns([violating({ preset: 'none', scenario })], [sampleResult({ preset: 'none' })]);
  expect(compared).toMatchObject({ onlyHere: ['spanner, long-partition'], differences: [] });
});

test('a guarantee that only one of them checked is a difference', () => {
  const [found] = compareRuns([violating({})], [sampleResult()]).differences.filter(
    ({ guarantee }) => guarantee === 'no-lost-commit',
  );
  expect(found?.here).toBeUndefined();
  expect(found?.there?.verdict).toBe('holds');
});
