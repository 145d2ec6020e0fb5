import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scoreRuns } from '../../../../../src/checkers/core/claims/scorecard.ts';
import type { Guarantee } from '../../../../../src/checkers/core/guarantee.ts';
import { pairOf, resultOf } from '../../../../../src/checkers/core/operations/values.ts';
import { verdictOf } from '../../../../../src/checkers/core/verdict.ts';
import { defineSystem } from '../../../../../src/definition/systems/define-system.ts';
import { cite, sentence } from '../../../../../src/history/text/sentence.ts';
import { writeReport } from '../../../../../src/report/html/write-report.ts';
import type { CheckedRun } from '../../../../../src/search/plans/check-run.ts';
import { drawPlan } from '../../../../../src/search/plans/draw-plan.ts';
import { simulatePlan } from '../../../../../src/search/plans/run-plan.ts';
import { shrinkPlan } from '../../../../../src/search/shrink/shrink-plan.ts';
import { signatureOf } from '../../../../../src/search/shrink/signature.ts';
import { REGISTER } from '../../../../helpers/register-system.ts';
import { temporaryFolder } from '../../../../helpers/temporary-folder.ts';

/** Defined only in this file: no catalogue or table in src refers to it. */
const NEVER_EMPTY_AGAIN: Guarantee = {
  name: 'never-empty-again',
  promise: 'Once something was written, the register is never found empty again.',
  evidence: 'black-box',
  anomalies: { emptied: 'A register was empty although somebody had written to it.' },
  check: (history) => {
    const written = history.of('write').find(({ outcome }) => outcome === 'ok')?.completion;
    const later = history
      .of('read')
      .filter(({ invoke, outcome }) => outcome === 'ok' && invoke.index > (written?.index ?? Infinity));
    const exercised = { readsAfterWrites: later.length };
    if (written === undefined || later.length === 0)
      return { verdict: 'vacuous', exercised, reason: 'nothing was read after a write' };
    const empty = later.filter((read) => pairOf(resultOf(read))[1] === null);
    const anomalies = empty.map((read) => ({
      kind: 'emptied',
      ...sentence`${read} found nothing, although a write had succeeded${cite.entries(written)}.`,
    }));
    return verdictOf(anomalies.slice(0, 1), exercised);
  },
};

const SYSTEM = defineSystem({
  ...REGISTER.definition,
  name: 'watched-register',
  claim: { ...REGISTER.claim, guarantees: [...REGISTER.claim.guarantees, NEVER_EMPTY_AGAIN] },
  variants: REGISTER.definition.variants!.map((variant) => ({ ...variant, guarantee: NEVER_EMPTY_AGAIN.name })),
});

function run(seed: number, variant: string | null): CheckedRun {
  const request = { system: SYSTEM.name, seed, variant, outsideFaultModel: null, operations: 60 };
  return simulatePlan(SYSTEM, drawPlan(SYSTEM, { ...request, preset: 'chaos-monkey' }));
}

const checked = [1, 2, 3, 4, 5, 6].map((seed) => run(seed, 'unsynced-write'));
const isViolated = ({ result }: CheckedRun): boolean =>
  signatureOf(result.claimResult, SYSTEM, 'unsynced-write')?.guarantee === NEVER_EMPTY_AGAIN.name;

test('a custom guarantee is checked and appears in the scorecard', () => {
  const score = scoreRuns(checked.map(({ result }) => result));
  expect(score.guarantees.map(({ name }) => name)).toEqual(['linearizable-registers', 'never-empty-again']);
  expect(score.guarantees[1]).toMatchObject({ verdict: 'violated', anomalies: [{ kind: 'emptied' }] });
  const correct = scoreRuns([run(1, null).result, run(2, null).result]);
  expect(correct.guarantees[1]).toMatchObject({ verdict: 'holds', firstFailingSeed: undefined });
});

test('its failures are shrunk, and the report describes the guarantee and its anomaly', async () => {
  const { plan } = checked.find(isViolated)!.run;
  const signature = { guarantee: NEVER_EMPTY_AGAIN.name, kind: 'emptied' };
  const shrunk = await shrinkPlan(SYSTEM, plan, { signature, budget: 150 });
  expect(shrunk!.plan.operations.length).toBeLessThan(plan.operations.length);
  const smallest = simulatePlan(SYSTEM, shrunk!.plan);
  const failure = { caseFile: 'own.case.json', run: { ...smallest.run, trace: undefined }, result: smallest.result };
  const folder = temporaryFolder();
  await writeReport(folder, [SYSTEM], [...checked.map(({ result }) => result), run(1, null).result], [failure]);
  const [index = '', system = '', page = ''] = [
    'index.html',
    'system-watched-register.html',
    `case-watched-register-unsynced-write-chaos-monkey-${plan.seed}.html`,
  ].map((file) => readFileSync(join(folder, file), 'utf8'));
  expect(index).toContain('never empty again');
  expect(index).toContain(NEVER_EMPTY_AGAIN.anomalies['emptied']);
  for (const html of [system, page]) expect(html).toContain(NEVER_EMPTY_AGAIN.promise);
  expect(page).toContain(`<h1 class="sentence">${NEVER_EMPTY_AGAIN.anomalies['emptied']}</h1>`);
});
