import { basename, join } from 'node:path';
import { judgeScore } from '../../checkers/core/claims/judge.ts';
import { scoreRuns } from '../../checkers/core/claims/scorecard.ts';
import {
  type ClaimSummary,
  describeCoverage,
  summarizeClaim,
  summarizeRuns,
} from '../../checkers/core/claims/summary.ts';
import type { Run } from '../../definition/run.ts';
import { canRerun, capabilitiesOf } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { writeHistory } from '../../history/write.ts';
import { caseCommand, commandLine } from '../../report/command-line.ts';
import { describeDeadServers } from '../../report/html/faults.ts';
import { type FailureCase, isPrice, isViolated } from '../../report/html/report-view.ts';
import { writeReportPage } from '../../report/html/write-report.ts';
import type { ResultEntry, TestEntry } from '../../report/reporters/json.ts';
import { composeProfile } from '../../report/reporters/json-measures.ts';
import { describeFailure } from '../../report/reporters/text/failure-text.ts';
import { caseName, nameSetting, replayCommand } from '../../report/reporters/text/reproduce.ts';
import { formatScore, noteLines, notesOf } from '../../report/reporters/text/scorecard.ts';
import { paintVerdict } from '../../report/reporters/text/words.ts';
import { type Terminal, EXIT_INTERNAL, EXIT_INTERRUPTED, exitCodeOf } from '../../report/terminal.ts';
import { countMarks } from '../../search/campaign/mark-counts.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { type Recheck, recheck } from '../../search/cases/recheck.ts';
import { canExplain, recordedFailure } from '../../search/cases/recorded-case.ts';
import { saveCase } from '../../search/cases/saved-run.ts';
import { explanationBeside } from '../../search/explain/explanation.ts';
import type { CheckedRun } from '../../search/plans/check-run.ts';
import { findAnomaly, type Signature } from '../../search/shrink/signature.ts';
import { UsageError } from '../../support/errors.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { quoted } from '../../support/shell-words.ts';
import { makeFolderFor, writeAtomically } from '../../support/write-atomically.ts';
import { REPLAYS_FOLDER } from '../folders.ts';
import { keepingViolation } from '../keep-violation.ts';
import { addToOverview } from '../overview/update-overview.ts';
import { failureOfCase } from '../run/load-failure.ts';
import { compareCommand } from './compare-command.ts';
import { diagnose } from './diagnose.ts';
import { type Replayed, replayPlan, type Subject, type ReplayOptions } from './replay-plan.ts';

interface ReplayReportOptions extends Omit<ReplayOptions, 'isTraced'> {
  /** The folder for the run report, or undefined to skip the report. */
  readonly pages: string | undefined;
  /** Additional files to write. */
  readonly case?: string;
  readonly history?: string;
  readonly trace?: string;
  readonly json?: boolean;
  readonly verbose?: boolean;
}

/** Replays a plan, writes its run report, and prints its verdict. Returns the exit code. */
export async function replayAndReport(
  subject: Subject,
  options: ReplayReportOptions,
  terminal: Terminal,
): Promise<number> {
  const { system, opened } = subject;
  const { pages } = options;
  if (pages !== undefined) prepareDirectory(pages);
  const isTraced = options.trace !== undefined || (pages !== undefined && !capabilitiesOf(system).isLong);
  const replayed = await replayPlan(subject, { ...options, isTraced }, terminal);
  if (replayed === undefined) return EXIT_INTERRUPTED;
  const { shown } = replayed;
  const shrunk = opened?.recorded.migrated === undefined ? opened?.recorded.shrunk : undefined;
  if (options.case !== undefined) await saveCase(system, options.case, shown, shrunk);
  if (options.history !== undefined) await writeHistory(options.history, shown.run.history);
  if (options.trace !== undefined) writeTrace(options.trace, shown.run);
  if (replayed.code === EXIT_INTERNAL) return replayed.code;
  const { claimResult } = shown.result;
  const expected = opened && recordedFailure(opened.recorded);
  if (
    opened === undefined ||
    expected === undefined ||
    claimResult.verdict === 'unknown' ||
    findAnomaly(claimResult, expected)
  )
    return report(subject, replayed, options, terminal);
  terminal.err(`The case no longer reproduces its anomaly (${expected.kind} of ${expected.guarantee}).\n`);
  if (isViolated(shown.result) || !canRerun(system)) return report(subject, replayed, options, terminal);

  terminal.err('Trying its plan under other timings.\n');
  const { failing, ...counts } = await recheck(system, opened.recorded, expected.guarantee);
  const rechecked = { ...expected, ...counts, path: opened.path };
  if (failing === undefined) return report(subject, replayed, options, terminal, rechecked);
  const path = join(
    options.out,
    REPLAYS_FOLDER,
    basename(opened.path).replace(/(\.retimed)?(\.json)?$/, '.retimed.json'),
  );
  const retimed = {
    system,
    plan: failing,
    opened: { ...opened, path, recorded: { format: opened.recorded.format, plan: failing } },
  };
  const again = (await replayPlan(retimed, { out: options.out, attempts: 1, isTraced }, terminal))!;
  makeFolderFor(path);
  await saveCase(system, path, again.shown);
  const conclusion = `reproduce: ${caseCommand(system, 'replay', path)}`;
  return report(retimed, { ...again, isSame: false, conclusion }, { ...options, case: path }, terminal, {
    ...rechecked,
    caseFile: path,
  });
}

/** What became of a recorded violation under other timings. */
interface Rechecked extends Signature, Omit<Recheck, 'failing'> {
  /** The case that was replayed. */
  readonly path: string;
  /** The new case, if it still fails. */
  readonly caseFile?: string;
}

function describeRecheck({ system, plan }: Subject, rechecked: Rechecked): string {
  const { guarantee, verdict, runs, passed, missed, whyUntested } = rechecked;
  if (verdict === 'violated')
    return `still fails: the case passed only by its timing, and run ${runs + missed} with other timings failed again.`;
  const variant = plan.variant === null ? [] : ['--variant', quoted(plan.variant)];
  const search = commandLine(system, ['run', quoted(system.name), ...variant]);
  const advice = `To see whether the bug is fixed, search again: ${search}`;
  if (whyUntested !== undefined) return `not tested: the case did not happen, since ${whyUntested}.\n${advice}`;
  const gone = `gone in ${passed} of ${countOf(runs, 'run')} with other timings`;
  if (verdict === 'unknown' && passed === runs) return `${gone}, but they lacked the recorded faults.\n${advice}`;
  if (verdict === 'unknown') return `${gone}; the others ended in an error, or had no verdict on ${guarantee}.`;
  const outcome = verdict === 'holds' ? `${guarantee} holds` : `none violated ${guarantee}, but none tested it either`;
  const others = `In ${countOf(missed, 'further run')}, an event that the case waits for did not occur.`;
  return [`${gone}: ${outcome}.`, ...(missed > 0 ? [others] : []), ...(missed > runs ? [advice] : [])].join('\n');
}

async function report(
  subject: Subject,
  replayed: Replayed,
  options: ReplayReportOptions,
  terminal: Terminal,
  rechecked?: Rechecked,
): Promise<number> {
  const { system, opened } = subject;
  const { pages } = options;
  const { shown } = replayed;
  const score = summarizeReplay(system, replayed, rechecked);
  const { verdict } = score;
  // A price is no failure. Any further guarantee in its result is an implicit one that was violated.
  const isOnlyPrice = isPrice(shown.result) && score.guarantees.length === 1;
  const givenCase = options.case ?? opened?.path;
  const caseFile = givenCase ?? join(pages ?? '', caseName(shown.result));
  const failure = failureOf(subject, shown, caseFile);
  const writePage = async (directory: string): Promise<string> => {
    // Save the case, since the failure report suggests commands that need it.
    if (givenCase === undefined && isViolated(shown.result)) await saveCase(system, caseFile, shown);
    // The shrunk case of a seed has a page of its own.
    return writeReportPage(
      directory,
      diagnose(system, failure),
      system,
      caseFile.endsWith('.shrunk.json') ? '.shrunk' : '',
    );
  };
  const page =
    pages === undefined
      ? undefined
      : ((await keepingViolation(score.verdict, terminal, () => writePage(pages))) ?? undefined);
  const isDecisive = isViolated(shown.result) || system.runner.narrow !== undefined;
  const tried = isDecisive && opened && recordedFailure(opened.recorded) ? { path: opened.path, verdict } : undefined;
  if (page !== undefined)
    await addToOverview(page, [system], terminal, { system, shown: failure, tried: rechecked ?? tried });
  if (options.json === true)
    terminal.out(formatDocument(subject, replayed, score, { verdict, page, recheck: rechecked }));
  else {
    const { schedule } = shown.run.plan;
    // What one failing run, or the case of a fixed bug, leaves untested is beside the point.
    const notes = isViolated(shown.result)
      ? [
          ...noteLines(describeDeadServers(shown.run.history)),
          ...notesOf({ ...scoreRuns(replayed.runs), skippedFaults: [] }),
        ]
      : notesOf(score);
    const lines = [
      ...(rechecked === undefined ? [] : [describeRecheck(subject, rechecked)]),
      isViolated(shown.result) ? describeFailure(failure, system) : describeVerdict(failure, score),
      ...(isOnlyPrice && isViolated(shown.result) ? ['  This is no failure: the system gives it up on purpose.'] : []),
      ...(options.verbose === true ? ['', formatScore('all verdicts:', score, system)] : notes),
      ...(schedule === undefined || options.verbose !== true ? [] : [`schedule: ${schedule}`]),
      replayed.conclusion,
      `report: ${page ?? 'not written'}`,
      ...suggestNext(subject, shown, page === undefined ? givenCase : caseFile),
    ];
    terminal.out(`${lines.join('\n')}\n`);
  }
  return replayed.code ?? (isOnlyPrice ? 0 : exitCodeOf(verdict));
}

function summarizeReplay({ claim }: System, { runs }: Replayed, rechecked: Rechecked | undefined): ClaimSummary {
  if (rechecked === undefined) return summarizeRuns(claim, runs);
  // A shrunk case may be too small to test anything once its bug is fixed, so the other timings decide.
  const score = scoreRuns(runs);
  const judged = judgeScore(claim, score, { isNarrowed: true });
  return summarizeClaim(claim, score, { ...judged, verdict: rechecked.verdict, caveats: score.caveats ?? [] }, [
    rechecked,
  ]);
}

function writeTrace(path: string, { trace }: Run): void {
  if (trace === undefined) throw new UsageError('--trace applies only to simulated runs.');
  writeAtomically(path, trace.messages.map((message) => `${JSON.stringify(message)}\n`).join(''));
}

function failureOf(
  { system, opened, request }: Subject,
  shown: CheckedRun,
  caseFile: string,
): FailureCase & CheckedRun {
  if (opened !== undefined) return failureOfCase(opened, shown, explanationBeside(opened.path).explanation);
  return {
    ...shown,
    caseFile,
    command: replayCommand(system, request!),
    codeVersion: codeVersion(system),
  };
}

/** Formats the verdict of a run that has no violation, and lists the guarantees that the run did not test. */
function describeVerdict({ result }: FailureCase, summary: ClaimSummary): string {
  return `${nameSetting(result)}, seed ${result.seed}: ${paintVerdict(summary.standing)}\n  ${describeCoverage(summary)}.`;
}

function suggestNext(
  { system, opened }: Subject,
  { run, result }: CheckedRun,
  caseFile: string | undefined,
): readonly string[] {
  const compare = isViolated(result) && caseFile !== undefined && compareCommand(system, result, caseFile);
  if (compare) return [`find the line: ${compare}`];
  const next = opened?.recorded.shrunk?.end !== 'minimal' && !system.runner.describeCauses ? 'shrink' : 'explain';
  const hasNext = isViolated(result) && caseFile !== undefined && (next === 'shrink' || canExplain(system, run));
  return hasNext ? [`${next}: ${caseCommand(system, next, caseFile)}`] : [];
}

/** The output of `capcheck replay --json`. Similar to `run --json`, but for a single plan. */
export interface ReplayDocument extends Pick<TestEntry, 'profile' | 'delays'> {
  readonly verdict: ResultEntry['verdict'];
  readonly standing: ClaimSummary['standing'];
  readonly codeVersion: string;
  /** Whether the run matches the recorded run. False if it cannot be repeated exactly. */
  readonly isSameRun: boolean;
  readonly digest: string;
  readonly events: number;
  /** The path of the run report, if `--out` was given. */
  readonly page?: string | undefined;
  /** Set if a failing case passed, and was tried under other timings. If it still fails, the rest is about the new case. */
  readonly recheck?: Rechecked | undefined;
  /** One entry, whose `runs` are the attempts. */
  readonly results: readonly ResultEntry[];
}

function formatDocument(
  subject: Subject,
  { runs, shown: { run, result }, isSame }: Replayed,
  summary: ClaimSummary,
  extras: Pick<ReplayDocument, 'verdict' | 'page' | 'recheck'>,
): string {
  const {
    standing,
    choice: _choice,
    halves: _halves,
    operations: _operations,
    hasOpenFailure: _open,
    cells: _cells,
    profile: _profile,
    delays,
    ...score
  } = summary;
  const { digest, events } = run;
  const { system, variant, preset, outsideFaultModel, seed } = result;
  const setting = { system, variant, preset, outsideFaultModel, seeds: { first: seed, last: seed } };
  const results = [{ ...setting, ...score, marks: countMarks(runs), failures: [] }];
  const document: ReplayDocument = {
    ...extras,
    standing,
    codeVersion: codeVersion(subject.system),
    isSameRun: isSame,
    digest,
    events,
    results,
    profile: composeProfile(summary),
    delays: delays ?? null,
  };
  return `${JSON.stringify(document, undefined, 2)}\n`;
}
