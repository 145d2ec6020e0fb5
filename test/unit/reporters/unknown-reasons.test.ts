import { expect, test } from 'vitest';
import type { Verdict } from '../../../src/checkers/verdict.ts';
import { scoreRuns } from '../../../src/claims/scorecard.ts';
import { formatScore } from '../../../src/reporters/text/scorecard.ts';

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
