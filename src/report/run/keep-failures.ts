import { join } from 'node:path';
import { requestOf } from '../../definition/plan.ts';
import { isExact, systemNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import type { Catalog } from '../../runners/catalog.ts';
import { capabilitiesOf } from '../../runners/runner-of.ts';
import type { DiagnosedGroup } from '../../search/campaign/failure-groups.ts';
import type { KeptGroup } from '../../search/campaign/summary.ts';
import { caseOf, readCaseFile, writeCase } from '../../search/cases/case-file.ts';
import { causeFile } from '../../search/cases/cause-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { confirmFailure, keepsOriginal, unpackRun } from '../../search/cases/confirm-failure.ts';
import { findDivergence } from '../../search/cases/replay.ts';
import { CASE_FILE, readSavedRun, saveRun } from '../../search/cases/saved-run.ts';
import type { BrokenRun, SeedResult } from '../../search/engine/run-batch.ts';
import type { CheckedRun } from '../../search/plans/check-run.ts';
import { drawPlan } from '../../search/plans/draw-plan.ts';
import { runPlan } from '../../search/plans/run-plan.ts';
import { withSkippedFaults } from '../../search/plans/skipped-faults.ts';
import { hasPassed } from '../../support/deadline.ts';
import { makeFolderFor } from '../../support/write-atomically.ts';
import { caseCommand } from '../command-line.ts';
import { witnessOf } from '../html/case/case-view.ts';
import { failureHeadline, violationSentence } from '../html/case/headline.ts';
import type { FailureCase } from '../html/report-view.ts';
import { caseName, replayCommand } from '../reporters/text/reproduce.ts';

/** The saved runs, one for each group. */
export interface KeptFailures {
  readonly groups: readonly KeptGroup[];
  /** The saved runs for the report, without duplicates. */
  readonly shown: readonly FailureCase[];
  /** Runs that differed when they were repeated. */
  readonly broken: readonly BrokenRun[];
}

/** Options of `keepFailures`. */
export interface KeepOptions extends Pick<Catalog, 'systems'> {
  /** Folder for cases of failures; null to write none. */
  readonly directory: string | null;
  /** A time of `Date.now()` after which no run is repeated for its page. */
  readonly deadline?: number;
  /** The last run, if runs were saved. */
  readonly lastRun?: CheckedRun | undefined;
  /** Called before each run that takes seconds. */
  readonly onProgress?: (message: string) => void;
}

type SavedCase = CheckedRun & { readonly caseFile: string };

/** Writes a case file for the fastest run of each group, if a directory is given. */
export async function keepFailures(options: KeepOptions, groups: readonly DiagnosedGroup[]): Promise<KeptFailures> {
  const broken: BrokenRun[] = [];
  const cases = new Map<string, FailureCase>();
  const kept: KeptGroup[] = [];
  for (const group of groups) {
    const { fastest, signature } = group;
    const system = systemNamed(options.systems, signature.system);
    const name = caseName(fastest);
    if (!cases.has(name)) {
      const saved = await recoverCase(system, fastest, options);
      if (saved === undefined) {
        const caseFile = keepPlan(system, options.directory, group);
        const reproduce =
          caseFile === null ? replayCommand(system, requestOf(fastest)) : caseCommand(system, 'replay', caseFile);
        kept.push({ ...group, caseFile, hasPage: false, reproduce });
        continue;
      }
      cases.set(name, withDiagnosis(system, { ...saved, codeVersion: codeVersion(system) }, groups));
      if (saved.result.digest !== fastest.digest) broken.push(describeDivergence(fastest, saved));
    }
    const failure = cases.get(name)!;
    const own = describeCase(system, failure, group);
    kept.push({ ...group, ...own, reproduce: caseCommand(system, 'replay', own.caseFile) });
  }
  return { groups: kept, shown: [...cases.values()], broken };
}

/** A page shows one violation of its run, or all causes of an atomicity test. */
function describeCase(
  system: System,
  failure: FailureCase,
  { signature }: DiagnosedGroup,
): { caseFile: string; headline?: string } {
  const { caseFile, run } = failure;
  const witness = witnessOf(failure, system);
  if (witness?.guarantee !== signature.guarantee) return { caseFile };
  if (signature.cause === undefined) return { caseFile, headline: failureHeadline(failure, system) };
  const { anomalies } = witness.verdict;
  const position = anomalies.findIndex(({ cause }) => cause === signature.cause);
  const headline = violationSentence({ ...witness, anomaly: anomalies[position]! }, system.claim);
  return { caseFile: causeFile(caseFile, run.plan, position), headline };
}

/**
 * Engines return no traces. So an exact run is repeated, which also confirms its digest. Any other has its case already,
 * unless it could not be saved.
 */
async function recoverCase(
  system: System,
  result: SeedResult,
  { directory, lastRun, deadline, onProgress }: KeepOptions,
): Promise<SavedCase | undefined> {
  if (directory === null) return undefined;
  const { original, seed } = result;
  const { runsExperiments } = capabilitiesOf(system);
  const needsCase = isExact(system) && !(runsExperiments && result.directory !== undefined);
  if (needsCase && (runsExperiments || hasPassed(deadline))) {
    if (original === undefined) return undefined;
    const checked = withSkippedFaults(system, unpackRun(system, original));
    return { ...checked, caseFile: await keepCase(system, directory, checked) };
  }
  if (needsCase) {
    if (original?.isReplayable === true) onProgress?.(`tracing seed ${seed} for its page`);
    const traced = await (original === undefined
      ? runPlan(system, drawPlan(system, requestOf(result)), { trace: true })
      : confirmFailure(system, unpackRun(system, original), { trace: true }));
    const checked = withSkippedFaults(system, traced);
    return { ...checked, caseFile: await keepCase(system, directory, checked) };
  }
  if (result.directory === undefined) return undefined;
  const caseFile = join(result.directory, CASE_FILE);
  if (lastRun?.result.directory === result.directory) return { ...lastRun, caseFile };
  return { ...withSkippedFaults(system, await readSavedRun(system, caseFile, readCaseFile(caseFile).plan)), caseFile };
}

/** Writes the case of an exact run that there was no time to repeat, and returns its path. */
function keepPlan(system: System, directory: string | null, { fastest, signature }: DiagnosedGroup): string | null {
  if (directory === null || !isExact(system)) return null;
  const caseFile = join(directory, 'cases', caseName(fastest));
  const expected = { guarantee: signature.guarantee, kind: signature.anomaly };
  makeFolderFor(caseFile);
  writeCase(caseFile, { format: 'capcheck-case/1', plan: drawPlan(system, requestOf(fastest)), expected });
  return caseFile;
}

/** Writes the case of a run into a directory of results, and returns its path. */
export async function keepCase(system: System, directory: string, checked: CheckedRun): Promise<string> {
  const { run, result } = checked;
  // A later run of the same seed must not overwrite the only copy of a history.
  const suffix = run.unreplayable === undefined ? '' : `-${run.digest}`;
  const caseFile = join(directory, 'cases', caseName(result).replace(/\.json$/, `${suffix}.json`));
  makeFolderFor(caseFile);
  if (keepsOriginal(system)) await saveRun(system, caseFile, checked);
  else writeCase(caseFile, caseOf(system, checked));
  return caseFile;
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

function describeDivergence(result: SeedResult, again: CheckedRun): BrokenRun {
  const { firstEvent, lastEvent } = findDivergence(result, again.result) ?? { firstEvent: 0, lastEvent: 0 };
  const digests = `digest ${again.result.digest}, not ${result.digest}`;
  const message = `the run diverged when repeated (${digests}): the first difference is among events ${firstEvent} to ${lastEvent}.`;
  return { request: requestOf(result), message };
}
