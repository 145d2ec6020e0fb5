import { join } from 'node:path';
import { witnessOf } from '../report/case/case-view.ts';
import { failureHeadline } from '../report/case/headline.ts';
import type { FailureCase } from '../report/report-view.ts';
import { caseName, replayCommand } from '../reporters/text/reproduce.ts';
import type { DiagnosedGroup } from '../search/campaign/failure-groups.ts';
import type { KeptGroup } from '../search/campaign/summary.ts';
import { caseOf, readCaseFile, writeCase } from '../search/case-file.ts';
import type { Catalog } from '../search/catalog.ts';
import type { CheckedRun } from '../search/check-run.ts';
import { codeVersion } from '../search/code-version.ts';
import { drawPlan } from '../search/draw-plan.ts';
import { findDivergence } from '../search/replay.ts';
import type { BrokenRun, SeedResult } from '../search/run-batch.ts';
import { runPlan } from '../search/run-plan.ts';
import { CASE_FILE, readSavedRun } from '../search/saved-run.ts';
import { withSkippedFaults } from '../search/skipped-faults.ts';
import { makeFolderFor } from '../support/write-atomically.ts';
import { isExact, systemNamed } from '../system/look-up.ts';
import { requestOf } from '../system/plan.ts';
import type { System } from '../system/system.ts';
import { caseCommand } from '../text/plain-text.ts';

/** The saved runs, one for each group. */
export interface KeptFailures {
  readonly groups: readonly KeptGroup[];
  /** The saved runs for the report, without duplicates. */
  readonly shown: readonly FailureCase[];
  /** Runs that differed when they were repeated. */
  readonly broken: readonly BrokenRun[];
}

/** Writes a case file for the fastest run of each group, if a directory is given. */
export async function keepFailures(
  {
    systems,
    directory,
    lastRun,
  }: Pick<Catalog, 'systems'> & { readonly directory: string | null; readonly lastRun?: CheckedRun | undefined },
  groups: readonly DiagnosedGroup[],
): Promise<KeptFailures> {
  const broken: BrokenRun[] = [];
  const cases = new Map<string, FailureCase>();
  const kept: KeptGroup[] = [];
  for (const group of groups) {
    const { fastest, signature } = group;
    const system = systemNamed(systems, signature.system);
    const caseFile = directory === null ? undefined : chooseCaseFile(system, fastest, directory);
    if (caseFile === undefined) {
      kept.push({ ...group, caseFile: null, reproduce: replayCommand(requestOf(fastest)) });
      continue;
    }
    if (!cases.has(caseFile)) {
      const { run, result } = await recoverRun(system, fastest, caseFile, lastRun);
      const failure = { caseFile, codeVersion: codeVersion(), run, result };
      cases.set(caseFile, withDiagnosis(system, failure, groups));
      if (result.digest !== fastest.digest) broken.push(describeDivergence(fastest, failure));
    }
    const failure = cases.get(caseFile)!;
    const isOnPage = witnessOf(failure, system)?.guarantee === signature.guarantee;
    const reproduce = caseCommand('replay', caseFile);
    kept.push({ ...group, caseFile, ...(isOnPage && { headline: failureHeadline(failure, system) }), reproduce });
  }
  return { groups: kept, shown: [...cases.values()], broken };
}

/** A run that cannot be repeated has its case already, unless it could not be saved. */
function chooseCaseFile(system: System, result: SeedResult, directory: string): string | undefined {
  if (isExact(system)) return join(directory, 'cases', caseName(result));
  return result.directory === undefined ? undefined : join(result.directory, CASE_FILE);
}

/** Engines return no histories. So an exact run is repeated, which also confirms its digest; any other is read again. */
async function recoverRun(
  system: System,
  result: SeedResult,
  caseFile: string,
  lastRun: CheckedRun | undefined,
): Promise<CheckedRun> {
  if (!isExact(system))
    return lastRun !== undefined && lastRun.result.directory === result.directory
      ? lastRun
      : withSkippedFaults(system, await readSavedRun(system, caseFile, readCaseFile(caseFile).plan));
  const checked = withSkippedFaults(
    system,
    await runPlan(system, drawPlan(system, requestOf(result)), { trace: true }),
  );
  makeFolderFor(caseFile);
  writeCase(caseFile, caseOf(checked));
  return checked;
}

/**
 * Adds the fault kinds required by the violation on the page. Other violations in the run may require different ones.
 */
function withDiagnosis(system: System, failure: FailureCase, groups: readonly DiagnosedGroup[]): FailureCase {
  const { result } = failure;
  const reported = witnessOf(failure, system)?.guarantee;
  const { necessary = null } =
    groups.find(({ fastest, signature }) => fastest.digest === result.digest && signature.guarantee === reported) ?? {};
  return necessary === null ? failure : { ...failure, neededKinds: necessary };
}

function describeDivergence(result: SeedResult, again: FailureCase): BrokenRun {
  const { firstEvent, lastEvent } = findDivergence(result, again.result) ?? { firstEvent: 0, lastEvent: 0 };
  const digests = `digest ${again.result.digest}, not ${result.digest}`;
  const message = `the run diverged when repeated (${digests}): the first difference is among events ${firstEvent} to ${lastEvent}.`;
  return { request: requestOf(result), message };
}
