import { expect, test } from 'vitest';
import { mergeErrors } from '../../../../../src/checkers/core/claims/claim-result.ts';
import { scoreRuns } from '../../../../../src/checkers/core/claims/scorecard.ts';
import { sampleResult } from '../../../../helpers/report/sample-results.ts';

const once = (...errors: readonly string[]) => errors.map((error) => ({ error, count: 1 }));

test.each([
  ['api1 is busy', 'api2 is busy'],
  ['connect ECONNREFUSED 10.0.0.1:80', 'connect ECONNREFUSED 10.0.0.2:80'],
  ['SQLSTATE 40001', 'SQLSTATE 23505'],
])('"%s" and "%s" are counted separately', (first, second) => {
  expect(mergeErrors(once(first, second, second))).toEqual([
    { error: second, count: 2 },
    { error: first, count: 1 },
  ]);
});

test('ids are masked, also in errors that are added later, and hosts are kept', () => {
  const merged = mergeErrors(once(...Array.from({ length: 10 }, (_, id) => `n${id % 2} lost order ${id}`)));
  expect(mergeErrors([...merged, ...once('n1 lost order 77')])).toEqual([
    { error: 'n1 lost order #', count: 6 },
    { error: 'n0 lost order #', count: 5 },
  ]);
});

test('a note about different hosts in each run is printed once', () => {
  const { claimResult } = sampleResult();
  const runs = ['n2 uses threads.', 'n1, n2 use threads.', 'n3 uses threads.'].map((note, seed) => ({
    seed,
    claimResult: { ...claimResult, caveats: [note, 'n1 uses timers.'] },
  }));
  expect(scoreRuns(runs).caveats).toEqual(['n1, n2, n3 use threads.', 'n1 uses timers.']);
});
