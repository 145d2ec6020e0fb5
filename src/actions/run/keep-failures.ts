import { join } from 'node:path';
import type { Catalogue } from '../../definition/catalogue.ts';
import { requestOf } from '../../definition/plan.ts';
import { canRerun, capabilitiesOf, isExact, systemNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { formatWitness } from '../../history/text/part.ts';
import { caseCommand } from '../../report/command-line.ts';
import { neededFaults, witnessOf } from '../../report/html/case/case-view.ts';
import { failureHeadline, violationSentence } from '../../report/html/case/headline.ts';
import { type FailureCase, isViolated } from '../../report/html/report-view.ts';
import { caseName, replayCommand } from '../../report/reporters/text/reproduce.ts';
import type { Terminal } from '../../report/terminal.ts';
import { absorb, explains, type FailureGroup } from '../../search/campaign/failure-groups.ts';
import type { KeptGroup } from '../../search/campaign/summary.ts';
import { readCaseFile, writeCase } from '../../search/cases/case-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { confirmFailure, unpackRun } from '../../search/cases/confirm-failure.ts';
import { CASE_FILE, causeFile, readSavedRun, removeRun, saveCase, saveRun } from '../../search/cases/saved-run.ts';
import type { BrokenRun, SeedResult } from '../../search/executors/run-batch.ts';
import type { CheckedRun } from '../../search/plans/check-run.ts';
import { drawPlan } from '../../search/plans/draw-plan.ts';
import { runPlan } from '../../search/plans/run-plan.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import { withSkippedFaults } from '../../search/plans/skipped-faults.ts';
import { shrunkFile } from '../../search/shrink/shrink-case.ts';
import { findAnomaly, isExampleOf } from '../../search/shrink/signature.ts';
import { findDivergence } from '../../simulation/digest.ts';
import { hasPassed } from '../../support/deadline.ts';
import { ifStopped } from '../../support/stop.ts';
import { makeFolderFor } from '../../support/write-atomically.ts';
import { compareCommand } from '../cases/compare-command.ts';
import { diagnose } from '../cases/diagnose.ts';
import { ShrinkBudget } from './shrink-budget.ts';

/** The saved runs, one for each group. */
export interface KeptFailures {
  readonly groups: readonly KeptGroup[];
  /** The saved runs for the report, without duplicates. */
  readonly shown: readonly FailureCase[];
  /** Runs that differed when they were repeated. */
  readonly broken: readonly BrokenRun[];
}

/** Options of `keepFailures`. */
export interface KeepOptions extends Pick<Catalogue, 'systems'> {
  /** The folder for failure cases, or null to write none. */
  readonly directory: string | null;
  /** The `Date.now()` value after which runs are no longer repeated to build failure reports. */
  readonly deadline?: number;
  /** The last run, if runs were saved. */
  readonly lastRun?: CheckedRun | undefined;
  /** Whether to shrink failures. Only runs that replay exactly are shrunk. */
  readonly shrink?: boolean;
}

/** The files of a failing run. */
interface SavedCase {
  readonly caseFile: string;
  /** The result of the run saved in `caseFile`. */
  readonly result: RunResult;
  /** The run to show in the report: the shrunk run if there is one, otherwise the original. */
  readonly shown: FailureCase & CheckedRun;
}

/**
 * Writes a case for each group's fastest run (if a folder is given) and shrinks it. Other groups that the shrunk case
 * explains are merged into that group.
 */
export async function keepFailures(
  options: KeepOptions,
  groups: readonly FailureGroup[],
  terminal: Terminal,
): Promise<KeptFailures> {
  const broken: BrokenRun[] = [];
  const cases = new Map<string, SavedCase | undefined>();
  const kept = new Map<FailureGroup, KeptGroup>();
  for (const [systemName, own] of Map.groupBy(groups, ({ signature }) => signature.system)) {
    const system = systemNamed(options.systems, systemName);
    const isShrunk = options.shrink === true && canRerun(system);
    const budget = isShrunk ? new ShrinkBudget(system, terminal, options.deadline) : undefined;
    for (const group of byImportance(system, own)) {
      const cause = [...kept].find(([, one]) => one.necessary !== null && explains(one, one.necessary, group));
      if (cause !== undefined) {
        kept.set(cause[0], absorb(cause[1], group));
        continue;
      }
      const { fastest } = group;
      const name = caseName(fastest);
      if (!cases.has(name)) {
        const saved = await recoverCase(system, group, options, budget, terminal).catch(ifStopped);
        cases.set(name, saved);
        if (saved && saved.result.digest !== fastest.digest) broken.push(describeDivergence(fastest, saved.result));
      }
      const saved = cases.get(name);
      const one = saved ? describeSaved(system, saved, group) : keepPlan(system, options.directory, group);
      const smallest = one.shrunk?.caseFile ?? one.caseFile;
      const isCutShort = one.shrunk === undefined ? budget?.isSpent === true : one.shrunk.end !== 'minimal';
      const compare = smallest && compareCommand(system, fastest, smallest);
      kept.set(group, {
        ...one,
        ...(isCutShort && smallest !== null && { shrinkCommand: caseCommand(system, 'shrink', smallest) }),
        ...(compare && { compareCommand: compare }),
      });
    }
  }
  const shown = [...cases.values()].flatMap((saved) =>
    saved ? [diagnose(systemNamed(options.systems, saved.result.system), saved.shown)] : [],
  );
  return { groups: groups.flatMap((group) => kept.get(group) ?? []), shown, broken };
}

/**
 * Sorts failure groups: first the anomaly that the variant is meant to cause, then each run's main violation. Ties go
 * to the more frequent failure.
 */
function byImportance(system: System, groups: readonly FailureGroup[]): readonly FailureGroup[] {
  const rank = ({ fastest, signature }: FailureGroup): number =>
    Number(witnessOf({ result: fastest }, system)?.guarantee === signature.guarantee) +
    Number(isExampleOf(system, signature.variant, { ...signature, kind: signature.anomaly }));
  return groups.toSorted((a, b) => rank(b) - rank(a) || b.runs - a.runs);
}

function describeSaved(system: System, { caseFile, shown }: SavedCase, group: FailureGroup): KeptGroup {
  const own = describeCase(system, { ...shown, caseFile }, group);
  const { guarantee, anomaly: kind } = group.signature;
  const anomaly = findAnomaly(shown.result.claimResult, { guarantee, kind });
  if (shown.shrunk === undefined || anomaly === undefined)
    return { ...group, ...own, necessary: null, reproduce: caseCommand(system, 'replay', own.caseFile) };
  const { before, after, runs, end } = shown.shrunk;
  const kinds = [...new Set(shown.run.plan.faults.map(({ kind }) => kind))].sort();
  return {
    ...group,
    ...own,
    necessary: neededFaults(shown) === undefined ? null : kinds,
    message: formatWitness(anomaly),
    shrunk: { caseFile: shown.caseFile, before, after, runs, end },
    reproduce: caseCommand(system, 'replay', shown.caseFile),
  };
}

/**
 * Returns a group's case file, plus a headline if the failure report covers the group. A report covers only one
 * violation, or else every cause that the check has found.
 */
function describeCase(
  system: System,
  failure: FailureCase,
  { signature }: FailureGroup,
): { caseFile: string; headline?: string } {
  const { caseFile } = failure;
  const witness = witnessOf(failure, system);
  if (witness?.guarantee !== signature.guarantee) return { caseFile };
  if (signature.cause === undefined) return { caseFile, headline: failureHeadline(failure, system) };
  const { anomalies } = witness.verdict;
  const position = anomalies.findIndex(({ cause }) => cause === signature.cause);
  const headline = violationSentence({ ...witness, anomaly: anomalies[position]! }, system.claim);
  return { caseFile: causeFile(caseFile, position), headline };
}

/**
 * Finds or writes the case for a group's fastest run. Executors don't return traces, so a deterministic run is repeated
 * to get a trace for the report and to confirm the digest. Other runs were already saved when they ran, unless saving
 * failed.
 */
async function recoverCase(
  system: System,
  { fastest: result, signature }: FailureGroup,
  { directory, lastRun, deadline }: KeepOptions,
  budget: ShrinkBudget | undefined,
  terminal: Terminal,
): Promise<SavedCase | undefined> {
  if (directory === null) return undefined;
  const savedAs = (caseFile: string, checked: CheckedRun): SavedCase => {
    return { caseFile, result: checked.result, shown: { ...checked, caseFile, codeVersion: codeVersion(system) } };
  };
  const keep = async (checked: CheckedRun): Promise<SavedCase> => {
    const counted = withSkippedFaults(system, checked);
    return savedAs(await keepCase(system, directory, counted), counted);
  };
  if (!canRerun(system) && result.directory !== undefined) {
    const caseFile = join(result.directory, CASE_FILE);
    if (lastRun?.result.directory === result.directory) return savedAs(caseFile, lastRun);
    return savedAs(
      caseFile,
      withSkippedFaults(system, await readSavedRun(system, caseFile, readCaseFile(caseFile).plan)),
    );
  }
  const original = result.original && unpackRun(system, result.original);
  const { isSlow } = capabilitiesOf(system);
  // Tracing a slow run takes longer than anyone waits after Ctrl-C.
  const isInterrupted = (): boolean => isSlow && terminal.signal.aborted;
  if (!canRerun(system) || hasPassed(deadline) || isInterrupted()) return original && keep(original);
  const first = original ?? (await runPlan(system, drawPlan(system, requestOf(result)), { trace: true }));
  let saved: SavedCase | undefined;
  if (budget?.isSpent === false && first.run.digest === result.digest) {
    // Save the case first, in case the command is killed during shrinking.
    saved = await keep(first);
    const smallest = await budget.shrink(first.run, { guarantee: signature.guarantee, kind: signature.anomaly });
    if (smallest !== undefined) {
      const { shown } = savedAs(shrunkFile(saved.caseFile), smallest);
      await saveRun(system, shown.caseFile, smallest, smallest.shrunk);
      return { ...saved, shown };
    }
  }
  if (saved !== undefined && isInterrupted()) return saved;
  if (isSlow) terminal.err(`tracing seed ${result.seed} for the failure report\n`);
  const confirmed = await keep(await confirmFailure(system, first, { trace: true }));
  // A run that turns out not to be replayable is saved under a new name, so remove the earlier copy.
  if (saved !== undefined && saved.caseFile !== confirmed.caseFile) removeRun(saved.caseFile);
  return confirmed;
}

/** Saves just the plan of a deterministic run, when there is no time left to repeat the run. */
function keepPlan(system: System, directory: string | null, group: FailureGroup): KeptGroup {
  const { fastest, signature } = group;
  const kept = { ...group, necessary: null, hasPage: false } as const;
  if (directory === null || !isExact(system))
    return { ...kept, caseFile: null, reproduce: replayCommand(system, requestOf(fastest)) };
  const caseFile = join(directory, 'cases', caseName(fastest));
  const expected = { guarantee: signature.guarantee, kind: signature.anomaly };
  makeFolderFor(caseFile);
  writeCase(caseFile, { format: 'capcheck-case/1', plan: drawPlan(system, requestOf(fastest)), expected });
  return { ...kept, caseFile, reproduce: caseCommand(system, 'replay', caseFile) };
}

/**
 * Saves the failing runs of supervised processes that get no failure report. These runs were never repeated, so their
 * seeds might not reproduce them. Returns the case files, keyed by `caseName`.
 */
export async function keepOthers(
  { systems, directory }: KeepOptions,
  results: readonly SeedResult[],
  groups: readonly KeptGroup[],
): Promise<ReadonlyMap<string, string>> {
  const kept = new Set(groups.map(({ fastest }) => caseName(fastest)));
  const cases = new Map<string, string>();
  for (const result of results.filter(isViolated)) {
    const system = systemNamed(systems, result.system);
    const name = caseName(result);
    if (directory === null || kept.has(name)) continue;
    const caseFile = join(directory, 'cases', 'others', name.replace(/\.json$/, `-${result.digest}.json`));
    makeFolderFor(caseFile);
    await saveRun(system, caseFile, unpackRun(system, result.original!));
    cases.set(name, caseFile);
  }
  return cases;
}

/** Writes the case of a run into a directory of results, and returns its path. */
export async function keepCase(system: System, directory: string, checked: CheckedRun): Promise<string> {
  const { run, result } = checked;
  // If the run can't be replayed, add its digest to the name, so that a later run of the same seed can't overwrite it.
  const suffix = run.unreplayable === undefined ? '' : `-${run.digest}`;
  const caseFile = join(directory, 'cases', caseName(result).replace(/\.json$/, `${suffix}.json`));
  makeFolderFor(caseFile);
  await saveCase(system, caseFile, checked);
  return caseFile;
}

function describeDivergence(result: SeedResult, again: RunResult): BrokenRun {
  const { firstEvent, lastEvent } = findDivergence(result, again) ?? { firstEvent: 0, lastEvent: 0 };
  const digests = `digest ${again.digest}, not ${result.digest}`;
  const message = `the run diverged when repeated (${digests}): the first difference is among events ${firstEvent} to ${lastEvent}.`;
  return { request: requestOf(result), message };
}
