// Random sets of results, through every output. `test/e2e/summary.test.ts` does the same with real commands.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { judgeScore } from '../../../src/checkers/core/claims/judge.ts';
import { scoreRuns } from '../../../src/checkers/core/claims/scorecard.ts';
import { summarizeClaim } from '../../../src/checkers/core/claims/summary.ts';
import { type Verdict, verdictOnRun } from '../../../src/checkers/core/verdict.ts';
import { renderPages } from '../../../src/report/html/write-report.ts';
import { reportOnConsole } from '../../../src/report/reporters/console.ts';
import { reportAsJson, type RunDocument } from '../../../src/report/reporters/json.ts';
import { reportAsJunit } from '../../../src/report/reporters/junit.ts';
import { prose } from '../../helpers/anomalies.ts';
import { guaranteesNamed } from '../../helpers/bundled-guarantees.ts';
import { violatedResult } from '../../helpers/campaign/sample-outcomes.ts';
import { sampleSummary } from '../../helpers/campaign/sample-summary.ts';
import { between, everyMatch, textOf } from '../../helpers/report/html.ts';
import { sampleClaimResult, sampleResult } from '../../helpers/report/sample-results.ts';
import { SAMPLE_SYSTEMS } from '../../helpers/report/sample-systems.ts';

const NAMES = ['external-consistency', 'exactly-once-charge', 'exactly-once-refund'];
const { cap: _, ...CLAIM } = { ...SAMPLE_SYSTEMS[0]!.claim, guarantees: guaranteesNamed(...NAMES) };
const SYSTEM = { ...SAMPLE_SYSTEMS[0]!, claim: CLAIM };
const VERDICTS = {
  holds: { verdict: 'holds', exercised: {} },
  vacuous: { verdict: 'vacuous', exercised: {}, reason: 'idle' },
  unknown: { verdict: 'unknown', exercised: {}, reason: 'hard' },
  violated: { verdict: 'violated', exercised: {}, anomalies: [{ kind: 'wrong', ...prose('wrong', []) }] },
} satisfies Record<string, Verdict>;

const KIND = fc.oneof(
  { arbitrary: fc.constantFrom('holds' as const, 'vacuous' as const), weight: 15 },
  { arbitrary: fc.constantFrom('unknown' as const, 'violated' as const), weight: 1 },
);
const RARELY = fc.constantFrom(false, false, false, true);
const SEARCH = fc.record({
  runs: fc.array(fc.array(KIND, { minLength: 3, maxLength: 3 }), { minLength: 1, maxLength: 4 }),
  named: fc.option(fc.subarray(NAMES, { minLength: 1 }), { nil: undefined, freq: 2 }),
  isNarrowed: fc.boolean(),
  hasOpenCase: RARELY,
  isOutside: RARELY,
  isOtherCode: RARELY,
});

test('all outputs agree, and none is green unless every guarantee was tested and held', async () => {
  const seen = new Set<string>();
  const property = fc.property(SEARCH, ({ runs, named, isNarrowed, hasOpenCase, isOutside, isOtherCode }) => {
    const isAsked = (name: string): boolean => named?.includes(name) ?? true;
    const results = runs.map((kinds, seed) => {
      const all = kinds.map((kind, i) => ({ name: NAMES[i]!, verdict: VERDICTS[kind] }));
      const guarantees = all.filter(({ name }) => isAsked(name));
      return sampleResult({ seed, claimResult: sampleClaimResult({ guarantees, verdict: verdictOnRun(guarantees) }) });
    });
    const held = NAMES.filter((name, i) => {
      const kinds = runs.map((run) => run[i]);
      const isClean = kinds.every((kind) => kind === 'holds' || kind === 'vacuous') && !(hasOpenCase && i === 0);
      return isAsked(name) && isClean && kinds.includes('holds');
    });
    const count = `${held.length} of 3 guarantees held`;

    const score = scoreRuns(results);
    const judgement = judgeScore(CLAIM, score, { isNarrowed, named });
    const cases = hasOpenCase ? [{ guarantee: NAMES[0]!, verdict: 'violated' as const }] : [];
    const summary = summarizeClaim(CLAIM, score, judgement, cases);
    const { verdict, standing } = summary;
    seen.add(standing);
    expect(standing === 'holds').toBe(held.length === 3);

    const { systems, settings } = sampleSummary();
    const campaign = sampleSummary({
      verdict,
      standing,
      settings: [{ ...settings[0]!, score }],
      systems: [{ ...systems[0]!, score: summary }],
      stillFailing: cases.map((one) => ({ ...results[0]!, ...one, caseFile: 'case.json', reproduce: 'replay' })),
    });
    const [entry] = (JSON.parse(reportAsJson(campaign)) as RunDocument).tests;
    expect(entry!.standing).toBe(standing);
    expect(entry!.guarantees.flatMap((one) => (one.verdict === 'holds' ? one.name : [])).sort()).toEqual(
      held.toSorted(),
    );
    const [printed, junit] = [reportOnConsole(campaign), reportAsJunit(campaign)];
    expect(printed).toContain(`spanner: ${standing} (`);
    expect(/<failure|<error|<skipped/.test(junit)).toBe(standing !== 'holds');
    for (const text of standing === 'partly tested' ? [printed, junit] : []) expect(text).toContain(count);

    const outsideClaim = isOutside ? 'too small' : undefined;
    const rows = [{ ...results[0]!, ...judgement, facts: SYSTEM, codeVersion: '1', isOtherCode, outsideClaim }];
    const links = cases.map(({ guarantee }) => {
      const texts = { caseFile: 'case.json', page: 'case.html', headline: '', witness: '' };
      return { ...texts, result: violatedResult(), signature: { guarantee, kind: 'wrong' } };
    });
    const [page, index] = renderPages([SYSTEM], results, links, { rows }, () => undefined).map(({ html }) => html);
    const table = between(index!, `<table class="${isOutside ? 'designs' : 'systems'}`, '</table>');
    expect(textOf(between(table, 'data-label="all guarantees"', '</td>'))).toMatch(
      new RegExp(` ${standing} .*${count}$`),
    );
    expect(table.includes('class="other-code"')).toBe(isOtherCode);
    expect(index!.includes('<table class="systems')).toBe(!isOutside);
    expect(table.includes('holds</span></a> <small>for charges, refunds')).toBe(
      !isOutside && NAMES.slice(1).every((name) => held.includes(name)),
    );
    const marks = everyMatch(between(page!, 'id="guarantees"', '</table>'), /class="verdict (\w+)"/g);
    expect([marks.length, marks.filter((mark) => mark === 'holds').length]).toEqual([3, held.length]);
  });
  await fc.assert(property, { numRuns: 200 });
  expect(seen.size).toBe(5);
});
