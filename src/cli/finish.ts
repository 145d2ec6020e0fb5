import { caseCommand } from '../text/plain-text.ts';
import { overallVerdict } from '../checkers/verdict.ts';
import { describeUnexpected } from '../claims/expected-verdict.ts';
import { partialScore } from '../claims/scorecard.ts';
import { join } from 'node:path';
import { witnessOf } from '../report/case/case-view.ts';
import { failureHeadline } from '../report/case/headline.ts';
import type { FailureCase } from '../report/report-view.ts';
import { caseName, nameSetting, replayCommand } from '../reporters/text/reproduce.ts';
import { CampaignTally, type CanaryTally, type SettingTally } from '../search/campaign/campaign-tally.ts';
import {
  type DiagnosedGroup,
  diagnoseGroups,
  type FailureGroup,
  necessaryFaults,
} from '../search/campaign/failure-groups.ts';
import type { ResultsFile } from '../search/campaign/results-file.ts';
import {
  type CampaignSummary,
  type CanaryReport,
  type StopReason,
  type KeptGroup,
  type SettingScore,
  whyIncomplete,
} from '../search/campaign/summary.ts';
import { caseOf, writeCase } from '../search/case-file.ts';
import { codeVersion } from '../search/code-version.ts';
import { drawPlan } from '../search/draw-plan.ts';
import { requestOf } from '../search/plan.ts';
import { findDivergence } from '../search/replay.ts';
import { type BrokenRun, keptRun, type SeedResult } from '../search/run-batch.ts';
import { runPlan } from '../search/run-plan.ts';
import type { RunResult } from '../search/run-result.ts';
import type { Setting } from '../search/setting.ts';
import { RESULTS_FILE, writeResults } from '../search/stored-results.ts';
import { prepareDirectory } from './campaign-options.ts';
import { type ChosenReporter, runReporters } from './reporter-options.ts';
import { EXIT_INTERNAL, EXIT_INTERRUPTED, exitCodeOf, type Terminal } from './terminal.ts';
import { makeFolderFor } from '../write-atomically.ts';
import type { System } from '../system/system.ts';
import { isRealTime, systemNamed } from '../system/look-up.ts';
import { withSkippedFaults } from '../search/skipped-faults.ts';

/** A finished campaign, with options for its summary. */
export interface Finished {
  readonly systems: readonly System[];
  readonly tally: CampaignTally;
  readonly ended: StopReason;
  readonly planned: number;
  readonly codeVersion: string;
  /** Folder for cases of failures; null to write none. */
  readonly directory: string | null;
  /** Results for a report. Without failures, it is only written if `isReportWanted`. */
  readonly results?: readonly RunResult[];
  readonly isReportWanted?: boolean;
  /** Additional failures for the report, from injected bugs. */
  readonly injected?: readonly FailureCase[];
}

/** Saves the fastest run of each kind of failure, runs the reporters, and returns the exit code. */
export async function finish(
  finished: Finished,
  reporters: readonly ChosenReporter[],
  terminal: Terminal,
): Promise<number> {
  let summary: CampaignSummary;
  try {
    summary = await summarize(finished, terminal.signal);
  } catch (error) {
    // Still reports the results of all runs if writing fails, for example on a full disk.
    runReporters(await summarize({ ...finished, directory: null }, AbortSignal.abort()), reporters, terminal);
    throw error;
  }
  runReporters(summary, reporters, terminal);
  return reportProblems(summary, terminal);
}

/** Saves the fastest run of each kind of failure, and writes the report if there are failures or one was requested. */
export async function summarize(finished: Finished, signal: AbortSignal): Promise<CampaignSummary> {
  const { systems, tally, directory, injected = [] } = finished;
  const groups = tally.groups;
  const { canary } = tally;
  if (directory !== null && (groups.length > 0 || (canary?.groups.length ?? 0) > 0)) prepareDirectory(directory);
  // After an interruption, the signal is aborted and no further runs start.
  const necessaryOf = (group: FailureGroup) => necessaryFaults(systemNamed(systems, group.signature.system), group);
  const diagnosed = systems.some(isRealTime)
    ? groups.map(undiagnosed)
    : await diagnoseGroups(groups, necessaryOf, signal);
  const kept = keepFailures(systems, diagnosed, directory);
  const keptCanary = keepFailures(systems, (canary?.groups ?? []).slice(0, 1).map(undiagnosed), directory);
  const broken = [...tally.broken, ...kept.broken, ...keptCanary.broken];
  const canaryReport = canary === undefined || directory === null ? null : reportCanary(canary, keptCanary.groups);
  const incomplete =
    whyIncomplete({ ...finished, finished: tally.finished, broken: broken.length }) ??
    (canaryReport?.caseFile === null ? 'the canary was not detected' : undefined);
  const isReported =
    directory !== null && finished.results !== undefined && (finished.isReportWanted === true || groups.length > 0);
  if (isReported) writeResults(join(directory, RESULTS_FILE), finished.results ?? [], incomplete);
  const reported = [...(finished.results ?? []), ...injected.map(({ result }) => result)];
  const report = isReported
    ? await writePages(directory, systems, reported, [...kept.shown, ...injected], incomplete)
    : null;
  const settings = tally.settings.map(({ setting, tally: own }) => scoreSetting(setting, own, kept.groups, incomplete));
  const scores = tally.systems.map(({ of: { system, variant, pastContract }, presets, tally: own }) => {
    const { cap } = systemNamed(systems, system).claim;
    const score = partialScore(own.score(), incomplete);
    return { system, cap, variant, pastContract, presets: [...presets], seeds: own.seeds, score };
  });
  const verdicts = settings.map(({ score }) => score.verdict);
  return {
    codeVersion: finished.codeVersion,
    verdict: overallVerdict(incomplete === undefined ? verdicts : [...verdicts, 'unknown']),
    ended: finished.ended,
    incomplete: incomplete ?? null,
    unexpected: scores.flatMap(
      ({ system, score }) => describeUnexpected(systemNamed(systems, system).expectedVerdict, score.verdict) ?? [],
    ),
    planned: finished.planned,
    finished: tally.finished,
    settings,
    systems: scores,
    failures: kept.groups,
    broken,
    canary: canaryReport,
    report,
  };
}

function undiagnosed(group: FailureGroup): DiagnosedGroup {
  return { ...group, necessary: null };
}

function scoreSetting(
  setting: Setting,
  tally: SettingTally,
  kept: readonly KeptGroup[],
  incomplete: string | undefined,
): SettingScore {
  return {
    setting,
    seeds: tally.seeds,
    score: partialScore(tally.score(), incomplete),
    marks: tally.marks(),
    failures: tally.failures.map(({ seed, guarantees }) => {
      const request = { ...setting, seed };
      const caseFile = kept.find(
        ({ fastest }) => fastest.seed === seed && nameSetting(fastest) === nameSetting(setting),
      );
      const reproduce = caseFile?.reproduce ?? replayCommand(request);
      return { seed, guarantees, caseFile: caseFile?.caseFile ?? null, reproduce };
    }),
  };
}

function reportCanary({ setting, guarantee, runs, caught }: CanaryTally, [kept]: readonly KeptGroup[]): CanaryReport {
  return { setting, guarantee, runs, caught, caseFile: kept?.caseFile ?? null };
}

function exitCode({ broken, canary, ended, verdict, unexpected }: CampaignSummary): number {
  if (broken.length > 0) return EXIT_INTERNAL;
  if (ended === 'interrupted') return EXIT_INTERRUPTED;
  if (canary !== null && canary.caseFile === null) return EXIT_INTERNAL;
  return exitCodeOf(verdict, unexpected.length > 0);
}

/** Reports all other problems on standard error, and returns the exit code. */
export function reportProblems(summary: CampaignSummary, terminal: Terminal): number {
  const { broken, canary, ended, planned, finished } = summary;
  for (const { request, message } of broken)
    terminal.err(
      `capcheck: ${nameSetting(request)}, seed ${request.seed}: ${message}\nreproduce: ${replayCommand(request)}\n`,
    );
  if (canary !== null && canary.caseFile === null)
    terminal.err(
      `capcheck: the canary ${nameSetting(canary.setting)} was not detected in ${canary.runs} runs, so other failures may have been missed too.\n`,
    );
  const because: Readonly<Record<StopReason, string>> = {
    complete: '',
    interrupted: 'interrupted after',
    'time-limit': 'time limit reached after',
    bail: 'failure limit reached after',
    incomplete: 'found results for only',
  };
  if (ended !== 'complete') terminal.err(`capcheck: ${because[ended]} ${finished} of ${planned} runs.\n`);
  return exitCode(summary);
}

/** Options for the summary of a campaign with a results file. */
interface CampaignEnd {
  readonly systems: readonly System[];
  readonly ended: StopReason;
  readonly planned: number;
  readonly directory: string;
  readonly reporters: readonly ChosenReporter[];
}

/** Summarizes a campaign from its results file alone. */
export async function finishCampaign(file: ResultsFile, end: CampaignEnd, terminal: Terminal): Promise<number> {
  const tally = new CampaignTally(end.systems, file.head);
  for (const outcome of file.outcomes()) tally.add(outcome);
  const code = await finish({ ...end, tally, codeVersion: file.head.codeVersion }, end.reporters, terminal);
  terminal.err(`results: ${file.path}\n`);
  return code;
}

/** The saved runs, one for each group. */
export interface KeptFailures {
  readonly groups: readonly KeptGroup[];
  /** The saved runs for the report, without duplicates. */
  readonly shown: readonly FailureCase[];
  /** Runs that differed when they were repeated. */
  readonly broken: readonly BrokenRun[];
}

/** Writes a case file for the fastest run of each group, if a directory is given. */
function keepFailures(
  systems: readonly System[],
  groups: readonly DiagnosedGroup[],
  directory: string | null,
): KeptFailures {
  if (directory === null) {
    const seedOf = ({ fastest }: DiagnosedGroup): string => replayCommand(requestOf(fastest));
    return {
      groups: groups.map((group) => ({ ...group, caseFile: null, reproduce: seedOf(group) })),
      shown: [],
      broken: [],
    };
  }
  const broken: BrokenRun[] = [];
  const cases = new Map<string, FailureCase>();
  const kept = groups.map((group): KeptGroup => {
    const caseFile = join(directory, 'cases', caseName(group.fastest));
    const system = systemNamed(systems, group.signature.system);
    if (!cases.has(caseFile)) {
      const failure = runAgain(system, group.fastest, caseFile);
      cases.set(caseFile, withDiagnosis(system, failure, groups));
      if (failure.result.digest !== group.fastest.digest && !isRealTime(system))
        broken.push(describeDivergence(group.fastest, failure));
    }
    const failure = cases.get(caseFile)!;
    const isOnPage = witnessOf(failure, system)?.guarantee === group.signature.guarantee;
    const reproduce = caseCommand('replay', caseFile);
    return { ...group, caseFile, ...(isOnPage && { headline: failureHeadline(failure, system) }), reproduce };
  });
  return { groups: kept, shown: [...cases.values()], broken };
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

/** Repeats a run to get its history, which engines don't return, and to confirm its digest. */
function runAgain(system: System, result: SeedResult, caseFile: string): FailureCase {
  const kept = isRealTime(system) ? keptRun(system, result) : undefined;
  const checked =
    kept ?? withSkippedFaults(system, runPlan(system, drawPlan(system, requestOf(result)), { trace: true }));
  makeFolderFor(caseFile);
  writeCase(caseFile, caseOf(checked));
  return { caseFile, codeVersion: codeVersion(), result: checked.result, run: checked.run };
}

function describeDivergence(result: SeedResult, again: FailureCase): BrokenRun {
  const { firstEvent, lastEvent } = findDivergence(result, again.result) ?? { firstEvent: 0, lastEvent: 0 };
  const digests = `digest ${again.result.digest}, not ${result.digest}`;
  const message = `the run diverged when repeated (${digests}): the first difference is among events ${firstEvent} to ${lastEvent}.`;
  return { request: requestOf(result), message };
}

/**
 * Writes the report and returns the path of its index. The report code is loaded lazily, since passing runs do not need
 * it.
 */
async function writePages(
  directory: string,
  systems: readonly System[],
  results: readonly RunResult[],
  cases: readonly FailureCase[],
  incomplete: string | undefined,
): Promise<string> {
  const { writeReport } = await import('../report/write-report.ts');
  return (await writeReport(directory, systems, results, cases, { incomplete })).index;
}
