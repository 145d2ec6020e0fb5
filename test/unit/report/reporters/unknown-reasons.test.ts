import { expect, test } from 'vitest';
import { scoreRuns } from '../../../../src/checkers/core/claims/scorecard.ts';
import type { Verdict } from '../../../../src/checkers/core/verdict.ts';
import { formatScore } from '../../../../src/report/reporters/text/scorecard.ts';

const UNKNOWN: Verdict = { verdict: 'unknown', exercised: {}, reason: 'the search ran out of steps' };

test.each<Verdict>([UNKNOWN, { verdict: 'holds', exercised: {} }])(
  'a scorecard gives the reason of an unknown run after a run with the verdict $verdict',
  (first) => {
    const { availabilityCost } = scoreRuns([]);
    const runs = [first, UNKNOWN].map((verdict, seed) => ({
      seed,
      claimResult: {
        verdict: verdict.verdict,
        guarantees: [{ name: 'linearizable', verdict }],
        tradeoffs: [],
        availabilityCost,
      },
    }));
    expect(formatScore('shop', scoreRuns(runs))).toContain('note: linearizable: the search ran out of steps');
  },
);
