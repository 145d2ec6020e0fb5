import { withoutClaim } from '../../../src/checkers/core/claims/judge.ts';
import { type Score, scoreRuns } from '../../../src/checkers/core/claims/scorecard.ts';
import { type ClaimSummary, summarizeClaim } from '../../../src/checkers/core/claims/summary.ts';
import { replayCommand } from '../../../src/report/reporters/text/reproduce.ts';
import type { CampaignSummary, KeptGroup, SettingScore } from '../../../src/search/campaign/summary.ts';
import { sampleSeedResult, SPANNER, SPLIT_BRAIN, violatedResult } from './sample-outcomes.ts';

const HOLDING = [sampleSeedResult({ seed: 1 }), sampleSeedResult({ seed: 2 })];

/** The summary of a score, for a CP claim with just the guarantees that it has checked. */
function sampleClaimSummary(score: Score): ClaimSummary {
  return summarizeClaim({ cap: 'CP', guarantees: [], tradeoffs: [] }, score, withoutClaim(score));
}

/** A passing campaign. */
export function sampleSummary(given: Partial<CampaignSummary> = {}): CampaignSummary {
  const score = scoreRuns(HOLDING);
  const seeds = { first: 1, last: 2 };
  return {
    codeVersion: '1.0.0+code',
    verdict: 'holds',
    standing: 'partly tested',
    incomplete: null,
    unexpected: [],
    ended: 'complete',
    planned: 2,
    finished: 2,
    settings: [{ setting: SPANNER, seeds, score, marks: [], failures: [] }],
    systems: [
      {
        system: 'spanner',
        design: { system: 'spanner', settings: {} },
        outsideClaim: undefined,
        expected: null,
        depth: undefined,
        variant: null,
        outsideFaultModel: null,
        presets: ['everything'],
        seeds,
        score: sampleClaimSummary(score),
      },
    ],
    failures: [],
    faultNeeds: [],
    broken: [],
    canary: null,
    report: null,
    expected: null,
    lastRun: null,
    ...given,
  };
}

/** A kind of failure, seen in three runs, of which seed 7 was the fastest. */
export function sampleGroup(given: Partial<KeptGroup> = {}): KeptGroup {
  const fastest = violatedResult({ seed: 7, events: 900, faults: ['clock-offset'] });
  const anomaly = { guarantee: 'external-consistency', anomaly: 'stale-order' } as const;
  return {
    signature: { system: 'spanner', variant: null, outsideFaultModel: null, faults: ['clock-offset'], ...anomaly },
    necessary: null,
    runs: 3,
    fastest,
    message: 'transaction 7 <after> "8" & before 9, 100%',
    caseFile: 'out/cases/spanner-everything-7.json',
    reproduce: 'npx capcheck replay out/cases/spanner-everything-7.json',
    ...given,
  };
}

/** A campaign with failures of every sort: a broken guarantee, an unknown one, a run that could not be checked. */
export function failedSummary(): CampaignSummary {
  const failing = [7, 8, 9].map((seed) => violatedResult({ seed, faults: ['clock-offset'] }));
  const score = scoreRuns([...failing, sampleSeedResult({ seed: 10 })]);
  const { caseFile, reproduce } = sampleGroup();
  const bySeed = (seed: number): string => `npx capcheck replay spanner --seed ${seed} --faults everything --ops 200`;
  const failed: SettingScore = {
    setting: SPANNER,
    seeds: { first: 7, last: 10 },
    score,
    marks: [{ name: 'log: leader changed', runs: 2, times: 3 }],
    failures: [7, 8, 9].map((seed) => {
      const kept = seed === 7;
      const guarantees = ['external-consistency'];
      return { seed, guarantees, caseFile: kept ? caseFile : null, reproduce: kept ? reproduce : bySeed(seed) };
    }),
  };
  const request = { ...SPLIT_BRAIN, seed: 4 };
  return sampleSummary({
    verdict: 'violated',
    standing: 'violated',
    ended: 'time-limit',
    planned: 10,
    finished: 5,
    settings: [failed],
    systems: [
      {
        system: 'spanner',
        design: { system: 'spanner', settings: {} },
        outsideClaim: undefined,
        expected: null,
        depth: undefined,
        variant: null,
        outsideFaultModel: null,
        presets: ['everything'],
        seeds: failed.seeds,
        score: sampleClaimSummary(score),
      },
    ],
    failures: [sampleGroup()],
    broken: [{ request, message: 'quorum of 0 servers\n  in event 12', reproduce: replayCommand({}, request) }],
    canary: { setting: SPANNER, guarantee: 'external-consistency', runs: 4, caught: 0, caseFile: null },
  });
}
