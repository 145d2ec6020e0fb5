import { expect, test } from 'vitest';
import { minorityRefuses } from '../../../../../src/checkers/availability/minority-refuses.ts';
import { TOTAL_AVAILABILITY } from '../../../../../src/checkers/availability/total-availability.ts';
import type { ProfileEntry, RequestSituation } from '../../../../../src/checkers/core/claims/profile.ts';
import { staleReads } from '../../../../../src/checkers/staleness/check-staleness.ts';
import type { SystemFacts } from '../../../../../src/report/html/report-view.ts';
import { between, everyMatch, rowsOf, textOf } from '../../../../helpers/report/html.ts';
import { renderReport } from '../../../../helpers/report/rendered.ts';
import { staleReadCase } from '../../../../helpers/report/sample-cases.ts';
import { sampleClaimResult, sampleResult } from '../../../../helpers/report/sample-results.ts';
import { SAMPLE_SYSTEMS } from '../../../../helpers/report/sample-systems.ts';

const SHOP: SystemFacts = {
  ...SAMPLE_SYSTEMS[0]!,
  name: 'shop',
  claim: {
    ...SAMPLE_SYSTEMS[0]!.claim,
    cap: 'AP',
    operations: {
      browse: { access: 'read', requires: 'any-server' },
      order: { access: 'read', requires: 'quorum' },
      snapshot: { access: 'read', requires: 'dependency' },
    },
    guarantees: [TOTAL_AVAILABILITY, minorityRefuses({ leaseMicros: 1 })],
    tradeoffs: [staleReads()],
  },
};

function entry(f: string, situation: RequestSituation, requests: number, answered: number, stale = 0): ProfileEntry {
  return { f, situation, counts: { requests, answered, fallbacks: 0, examined: answered, stale }, latencies: {} };
}

/** The pages of a shop whose AP requests had their region's quorum, also on a minority side. */
function pagesOf({ alone = 7, staleWhenHealthy = 2, leased = 1 } = {}): (prefix: string) => string {
  const claimResult = sampleClaimResult({
    guarantees: [
      { name: 'total-availability', verdict: { verdict: 'holds', exercised: { duringPartitions: 20 } } },
      {
        name: 'minority-refuses',
        parameters: { leaseMicros: 1 },
        verdict: { verdict: 'holds', exercised: { minorityOperations: 5, refused: 5 } },
      },
    ],
    tradeoffs: [{ name: 'stale-reads', observed: 9, of: 19, example: undefined }],
    availabilityCost: {
      ...sampleClaimResult().availabilityCost,
      outcomes: [
        { f: 'browse', situation: 'minority', outcome: 'ok', count: alone },
        { f: 'order', situation: 'minority', outcome: 'unanswered', count: 5 },
      ],
    },
    profile: [
      entry('browse', 'healthy', 4, 4, staleWhenHealthy),
      entry('browse', 'majority', 10, 10, 4),
      entry('order', 'cut-off', 6, leased),
      entry('order', 'healthy', 2, 2),
      entry('snapshot', 'cut-off', 8, 4, 3),
    ],
  });
  const price = staleReadCase({ system: 'shop+stale-reads', variant: null });
  const systems = [SHOP, { ...SHOP, name: price.result.system }];
  const pages = renderReport(systems, [sampleResult({ system: 'shop', claimResult })], [price]);
  return (prefix) => pages.find(({ file }) => file.startsWith(prefix))!.html;
}

function cellsOf(options?: Parameters<typeof pagesOf>[0]): readonly string[] {
  return rowsOf(between(pagesOf(options)('index'), '<table class="systems', '</table>'))[1]!;
}

test("AP's cell and the system's page count the requests on which the verdict rests", () => {
  const evidence = '7 of 7 requests answered on a minority side, 0 in a partition without a quorum';
  expect(cellsOf()[2]).toContain(evidence);
  expect(textOf(pagesOf()('system-shop'))).toContain(evidence);
  expect(cellsOf({ alone: 0 })[2]).not.toMatch(/holds|answered on a minority side/);
});

test("CP's price names the answers that it leaves out", () => {
  expect(cellsOf()[2]).toContain('not served (not counting snapshot and reads under a lease)');
  expect(cellsOf({ leased: 0 })[2]).toContain('not served (not counting snapshot)');
});

test("AP's price leaves out CP requests, and the page defines an opportunity", () => {
  expect(cellsOf()[3]).toContain('stale reads: 6 of 14 opportunities');
  expect(textOf(pagesOf()('index'))).toContain('An opportunity is');
});

test('the charts never pool operations with different choices', () => {
  const charts = textOf(between(pagesOf()('index'), 'class="bar-charts"', '<table'));
  expect(charts).toMatch(/shop \(CP\) ?0 of 5 ?shop \(AP\) ?7 of 7/);
  expect(charts).toMatch(/shop \(CP\) ?0 of 3 ?shop \(AP\) ?6 of 14 ?shop \(snapshot\) ?3 of 4/);
});

test('a bar has a length in proportion to its value', () => {
  const chart = between(pagesOf()('index'), '<figure class="bar-chart"', '</figure>');
  expect(everyMatch(chart, /<rect width="(.*?)"/g)).toEqual(['0.0', '100.0']);
});

test('the table has a row for each choice, and one for the other operations', () => {
  const rows = rowsOf(between(pagesOf()('index'), '<table class="cost', '</table>')).slice(1);
  expect(rows.map((row) => row.slice(0, 4).join(' | '))).toEqual([
    'shop CP order | 0 of 5 | 0 of 3 | –',
    'shop AP browse | 7 of 7 | 6 of 14 | –',
    'shop snapshot | 4 of 8 | 3 of 4 | –',
  ]);
});

test("a price's page says whether healthy requests pay it too", () => {
  expect(pagesOf()('case-')).toContain('without any fault: other runs had stale data in 2 of 4 answers');
  expect(pagesOf({ staleWhenHealthy: 0 })('case-')).not.toContain('without any fault');
});
