import { expect, test } from 'vitest';
import { scoreRuns } from '../../../../../src/checkers/core/claims/scorecard.ts';
import { formatScore } from '../../../../../src/report/reporters/text/scorecard.ts';
import { systemNamed } from '../../../../helpers/bundled.ts';
import { sampleResult } from '../../../../helpers/report/sample-results.ts';

test('answers on the minority side of a CP system come with the reason why its verdict allows them', () => {
  const score = scoreRuns([sampleResult()]);
  const textWith = (minorityAnswered: number, system: string): string =>
    formatScore(
      '',
      { ...score, availabilityCost: { ...score.availabilityCost, minorityAnswered } },
      systemNamed(system),
    );
  expect(textWith(3, 'spanner')).toMatch(
    /minority side: 3 of \d+ writes.*\n +\(unlike the verdict, this counts rejections/,
  );
  expect(textWith(0, 'spanner')).not.toContain('unlike the verdict');
  expect(textWith(3, 'dynamo')).not.toContain('all requests on a minority side');
});
