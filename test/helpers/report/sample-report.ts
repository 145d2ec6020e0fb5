import { fileURLToPath } from 'node:url';
import { diagnose } from '../../../src/actions/cases/diagnose.ts';
import { composeRecall } from '../../../src/actions/recall/recall-document.ts';
import type { PlanRequest } from '../../../src/definition/plan.ts';
import type { FailureCase, Measured } from '../../../src/report/html/report-view.ts';
import type { Page } from '../../../src/report/html/write-report.ts';
import { replayCommand } from '../../../src/report/reporters/text/reproduce.ts';
import { loadFailureCase } from '../../../src/actions/run/load-failure.ts';
import { measureBoundary } from '../../../src/search/campaign/boundary.ts';
import type { RunResult } from '../../../src/search/plans/run-result.ts';
import { recall } from '../../../src/search/recall/recall.ts';
import { ALL_SYSTEMS, drawPlan, readCase, simulatePlan, systemNamed, SYSTEMS } from '../bundled.ts';
import { renderReport } from './rendered.ts';

/** Saved cases, one for each distinct feature of a page. */
const KEPT: readonly string[] = [
  'spanner/no-read-locks', // a cycle
  'spanner/no-commit-wait', // timestamps and clocks, explained
  'spanner/hasty-lease', // server observations
  'dynamo/last-writer-wins', // replica state
  'dynamo/strict-quorum', // a refusal
  'synod/ignores-accepted', // no order of operations
  'stripe/hedged-writes', // money
  'kafka/no-producer-fencing', // logs
  'incidents/split-brain-2013', // an incident
  'incidents/split-brain-2013-with-epochs', // and the same by the correct system
];
/** A run in full, as it is before it is shrunk: latency, staleness, goodput around overload. */
const WHOLE: PlanRequest = {
  system: 'dynamo',
  variant: 'last-writer-wins',
  preset: 'everything',
  seed: 3,
  outsideFaultModel: null,
  operations: 240,
};
/** The index covers the correct systems with this many seeds under each of these presets. */
const CORRECT: readonly string[] = ['none', 'split-brain', 'everything'];
const SEEDS = 3;
const OPERATIONS = 60;
const RECALL = { ranges: 1, seeds: 100, operations: OPERATIONS, cleanSeeds: 2, shrinkBudget: 100, workers: 1 };

/** The report of real runs: everything that an index, a page of a system and a page of a case can show. */
export interface SampleReport {
  readonly results: readonly RunResult[];
  readonly cases: readonly FailureCase[];
  readonly measured: Measured;
  readonly pages: readonly Page[];
}

/** Runs and renders the sample report; takes some seconds. */
export async function makeSampleReport(): Promise<SampleReport> {
  const cases = [...(await Promise.all(KEPT.map(keptCase))), wholeCase()];
  const results = [...correctRuns(), ...cases.map(({ result }) => result)];
  const measured = {
    boundary: await measureBoundary([systemNamed('dynamo')], { first: 1, last: SEEDS }, OPERATIONS, (request) =>
      replayCommand({}, request),
    ),
    recall: composeRecall('0.0.0', await recall([systemNamed('synod')], RECALL), RECALL),
  };
  return { results, cases, measured, pages: renderReport(ALL_SYSTEMS, results, cases, measured) };
}

async function keptCase(name: string): Promise<FailureCase> {
  const caseFile = `histories/${name}.case.json`;
  const path = fileURLToPath(new URL(`../../../${caseFile}`, import.meta.url));
  const recorded = readCase(path);
  const system = systemNamed(recorded.plan.system);
  return { ...diagnose(system, await loadFailureCase({ system, path, recorded })), caseFile, codeVersion: 'sample' };
}

function wholeCase(): FailureCase {
  const { run, result } = simulatePlan(drawPlan(WHOLE), { trace: true });
  return { caseFile: 'reports/cases/whole.case.json', result, run };
}

function correctRuns(): readonly RunResult[] {
  return SYSTEMS.flatMap(({ name: system }) =>
    CORRECT.flatMap((preset) =>
      Array.from({ length: SEEDS }, (_, i) => {
        const request = { system, variant: null, preset, seed: i + 1, outsideFaultModel: null, operations: OPERATIONS };
        return simulatePlan(drawPlan(request)).result;
      }),
    ),
  );
}
