import { describe, expect, it } from 'vitest';
import type { Verdict } from '../../src/checkers/core/verdict.ts';
import { checkIsolation } from '../../src/checkers/isolation/check-isolation.ts';
import { LevelComparison } from '../helpers/isolation/compare-levels.ts';
import { randomStoreHistory } from '../helpers/isolation/random-stores.ts';
import { smallHistories, SPACES } from '../helpers/isolation/small-histories.ts';
import { scaled } from '../helpers/scale.ts';

/** `npm run soak -- isolation` compares all small histories, and more seeds. */
const STRIDE = 1_499;
const SEEDS = scaled(800);

it('agrees with the definition of every level on a sample of small and random histories', () => {
  const comparison = new LevelComparison();
  for (const space of SPACES)
    for (const operations of smallHistories(space, STRIDE)) comparison.add(operations, space.workload);
  for (const workload of ['list-append', 'rw-register', 'key-value'] as const)
    for (let seed = 0; seed < SEEDS; seed++) comparison.add(randomStoreHistory(workload, seed), workload);
  expect(comparison.problems).toEqual([]);
  for (const [level, { holds, violated }] of comparison.levels)
    expect(Math.min(holds, violated), level).toBeGreaterThan(10);
  expect(Math.min(comparison.orders, comparison.cycles)).toBeGreaterThan(10);
});

describe('the comparison', () => {
  function problemsOf(falsify: (verdict: Verdict) => Verdict): string {
    const comparison = new LevelComparison((history, options) => falsify(checkIsolation(history, options)));
    for (let seed = 0; seed < 75; seed++) comparison.add(randomStoreHistory('list-append', seed), 'list-append');
    return comparison.problems.join();
  }

  it('detects a wrong level', () => {
    const problems = problemsOf((verdict) =>
      verdict.verdict === 'holds'
        ? { ...verdict, levels: { ...verdict.levels!, strongest: ['strict-serializable'], refuted: [] } }
        : verdict,
    );
    expect(problems).toContain('strict-serializable holds, but the definition forbids it');
  });

  it('detects a wrong serial order and a wrong edge', () => {
    const problems = problemsOf((verdict) => {
      if (verdict.verdict === 'holds' && verdict.certificate?.kind === 'serial-order')
        return {
          ...verdict,
          certificate: { kind: 'serial-order', operations: verdict.certificate.operations.toReversed() },
        };
      if (verdict.verdict !== 'violated') return verdict;
      const anomaly = verdict.anomalies.at(-1)!;
      const cycle = anomaly.cycle?.toReversed().map((edge) => ({ ...edge, from: edge.to, to: edge.from }));
      return cycle === undefined ? verdict : { ...verdict, anomalies: [{ ...anomaly, cycle }] };
    });
    expect(problems).toMatch(/operation \d+ read /);
    expect(problems).toContain('nothing supports ');
  });
});
