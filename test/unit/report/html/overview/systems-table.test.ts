import { expect, test } from 'vitest';
import type { Verdict } from '../../../../../src/checkers/core/verdict.ts';
import type { Original } from '../../../../../src/definition/systems/system.ts';
import type { SystemFacts } from '../../../../../src/report/html/report-view.ts';
import type { RunResult } from '../../../../../src/search/plans/run-result.ts';
import { guaranteesNamed } from '../../../../helpers/bundled-guarantees.ts';
import { between, rowsOf, textOf } from '../../../../helpers/report/html.ts';
import { renderReport } from '../../../../helpers/report/rendered.ts';
import { staleReadCase } from '../../../../helpers/report/sample-cases.ts';
import { sampleResult } from '../../../../helpers/report/sample-results.ts';
import { SAMPLE_SYSTEMS } from '../../../../helpers/report/sample-systems.ts';

const ORIGINAL: Original = {
  company: 'Acme',
  choice: 'inferred',
  exaggerations: [
    { setting: 'lease', value: '1 s', real: '10 s', reason: 'More failovers.' },
    { setting: 'cache size', value: '3', reason: 'Evictions.', appliesTo: ({ settings }) => 'cacheSize' in settings },
  ],
};
const SYSTEM: SystemFacts = { ...SAMPLE_SYSTEMS[0]!, original: ORIGINAL };
const HOLDS: Verdict = { verdict: 'holds', exercised: {} };
const VACUOUS: Verdict = { verdict: 'vacuous', exercised: {}, reason: 'no refund' };
const UNKNOWN: Verdict = { verdict: 'unknown', exercised: {}, reason: 'no budget' };

function tableOf(...report: Parameters<typeof renderReport>): string {
  return between(renderReport(...report).at(-1)!.html, '<table class="systems stacked">', '</table>');
}

function resultWith(verdicts: Readonly<Record<string, Verdict>>): RunResult {
  const guarantees = Object.entries(verdicts).map(([name, verdict]) => ({ name, verdict }));
  return sampleResult({ claimResult: { ...sampleResult().claimResult, guarantees } });
}

test('a row has the company, the choice, and a cell for each property', () => {
  const refusals = { ...HOLDS, exercised: { minorityOperations: 12, refused: 12 } };
  const [, row] = rowsOf(
    tableOf([SYSTEM], [resultWith({ 'linearizable-registers': HOLDS, 'minority-refuses': refusals })], []),
  );
  expect(row?.slice(0, 7)).toEqual([
    'spanner Acme',
    '◐ partly tested CP inferred',
    'given up 12 of 12 requests on a minority side not served',
    '✓ holds for single keys',
    'not run for transactions',
    'not claimed',
    'not claimed',
  ]);
});

test.each([
  ['holds', '✓ holds', HOLDS],
  ['is vacuous', '◐ partly tested', VACUOUS],
  ['is undecided', '? unknown', UNKNOWN],
  ['was not checked', '◐ partly tested', undefined],
])('if one instance of a property holds and another %s, its cell says %s', (_, cell, refund) => {
  const claim = { ...SYSTEM.claim, guarantees: guaranteesNamed('exactly-once-charge', 'exactly-once-refund') };
  const result = resultWith({ 'exactly-once-charge': HOLDS, ...(refund && { 'exactly-once-refund': refund }) });
  expect(rowsOf(tableOf([{ ...SYSTEM, claim }], [result], []))[1]?.[5]).toBe(`${cell} for charges, refunds`);
});

test('a claim can say why a property does not apply', () => {
  const claim = { ...SYSTEM.claim, doesNotApply: { 'exactly-once-charging': 'no payments' } };
  expect(rowsOf(tableOf([{ ...SYSTEM, claim }], [sampleResult()], []))[1]?.[5]).toBe('does not apply (no payments)');
});

test('nothing holds in an incomplete report, or for variants alone', () => {
  expect(tableOf([SYSTEM], [sampleResult()], [], { incomplete: 'interrupted' })).not.toContain('holds');
  expect(tableOf([SYSTEM], [sampleResult({ variant: 'unsafe-snapshot' })], [])).not.toContain('holds');
});

test('a cell links a bug that its check caught, but never that of another system', () => {
  const results = [sampleResult(), sampleResult({ system: 'twin' })];
  const table = tableOf([SYSTEM, { ...SYSTEM, name: 'twin' }], results, [staleReadCase()]);
  expect(
    rowsOf(table)
      .slice(1)
      .map((row) => row.slice(3, 5)),
  ).toEqual([
    ['✓ holds for single keys (see a caught bug)', '✓ holds for transactions'],
    ['✓ holds for single keys', '✓ holds for transactions'],
  ]);
  expect(table).toContain('href="case-spanner-unsafe-snapshot-split-brain-17.html">(see a caught bug)');
});

test('a cell does not link a page that is about another guarantee of the same run', () => {
  const failure = staleReadCase();
  const { claimResult } = failure.result;
  const { verdict } = claimResult.guarantees.find(({ name }) => name === 'linearizable-registers')!;
  const guarantees = ['linearizable-registers', 'external-consistency'].map((name) => ({ name, verdict }));
  const both = { ...failure, result: { ...failure.result, claimResult: { ...claimResult, guarantees } } };
  const [, row] = rowsOf(tableOf([SYSTEM], [sampleResult()], [both]));
  expect(row?.filter((cell) => cell.includes('caught bug'))).toHaveLength(1);
});

test('a choice that covers only some requests names them', () => {
  const claim = { ...SYSTEM.claim, capOnlyFor: 'writes' };
  expect(rowsOf(tableOf([{ ...SYSTEM, claim }], [sampleResult()], []))[1]?.[1]).toContain('only for writes');
});

test('the page of a system folds all counters but the first, and omits those about the checker', () => {
  const result = resultWith({
    'linearizable-registers': { ...HOLDS, exercised: { reads: 9, writes: 4, polynomialKeys: 56 } },
  });
  expect(renderReport([SYSTEM], [result], [])[0]?.html).toContain('<summary>9 reads</summary> 4 writes</details>');
});

test('a violated cell links its own anomaly, not an injected bug', () => {
  const failure = staleReadCase({ variant: null, seed: 99 });
  const table = tableOf([SYSTEM], [failure.result], [staleReadCase(), failure]);
  expect(table).toContain('href="case-spanner-split-brain-99.html">(see the anomaly)');
});

test('a test without a choice and without these properties has only its own guarantees', () => {
  const { cap: _, ...claim } = { ...SYSTEM.claim, guarantees: guaranteesNamed('no-lost-commit') };
  const report: Parameters<typeof renderReport> = [
    [{ ...SAMPLE_SYSTEMS[0]!, claim }],
    [resultWith({ 'no-lost-commit': HOLDS })],
    [],
  ];
  expect(rowsOf(tableOf(...report))[0]).toEqual(['system', 'all guarantees']);
  expect(textOf(renderReport(...report).at(-1)!.html)).toContain('no lost commit');
});

test('the page of a system has all exaggerated settings, and that of a run those of its plan', () => {
  const [ofRun, ofSystem] = renderReport([SYSTEM], [], [staleReadCase()])
    .slice(0, 2)
    .map(({ html }) => rowsOf(between(html, 'id="exaggerations"', '</table>')).slice(1));
  const lease = ['lease', '1 s', '10 s', 'More failovers.'];
  expect(ofRun).toEqual([lease]);
  expect(ofSystem).toEqual([lease, ['cache size', '3', 'not known', 'Evictions.']]);
});
