import { join } from 'node:path';
import { shownKind } from '../../checkers/core/implicit-guarantees.ts';
import type { VerdictKind } from '../../checkers/core/verdict.ts';
import { capabilitiesOf, isExact } from '../../definition/systems/look-up.ts';
import { caseCommand } from '../../report/command-line.ts';
import { type CaseView, caseViewOf, witnessText } from '../../report/html/case/case-view.ts';
import { failureHeadline } from '../../report/html/case/headline.ts';
import { scenarioText } from '../../report/html/case/scenario-text.ts';
import { countOfFaults } from '../../report/html/faults.ts';
import { writeCasePage } from '../../report/html/write-report.ts';
import { describeSize, narrateRuns, reportShrinking } from '../../report/progress.ts';
import { noteLines } from '../../report/reporters/text/scorecard.ts';
import { count } from '../../report/reporters/text/words.ts';
import { type Terminal, EXIT_INCOMPLETE, EXIT_INTERRUPTED, exitCodeOf } from '../../report/terminal.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { type OpenedCase, canExplain, chooseFailure, runCase } from '../../search/cases/recorded-case.ts';
import { fileBeside } from '../../search/cases/saved-run.ts';
import { shrinkCase, type ShrinkCaseOptions, shrunkFile } from '../../search/shrink/shrink-case.ts';
import { adviseOnFileSystem, type ShrunkFrom } from '../../search/shrink/shrunk-from.ts';
import type { Signature } from '../../search/shrink/signature.ts';
import { UsageError } from '../../support/errors.ts';
import { writeOwnFile } from '../../support/own-files.ts';
import { ATTEMPTS_FOLDER } from '../folders.ts';
import { keepingViolation } from '../keep-violation.ts';
import { addToOverview } from '../overview/update-overview.ts';
import { diagnose } from './diagnose.ts';

interface ShrinkOptions extends Pick<ShrinkCaseOptions, 'maxRuns' | 'maxTime' | 'workers'> {
  /** The number of runs of each plan, if they take real time. */
  readonly attempts: number;
  /** The guarantee that the smaller case must violate. Default: the case's own guarantee. */
  readonly guarantee?: readonly string[];
  /** The file to write. Default: beside the case. */
  readonly case?: string;
  /** The directory for runs that cannot be repeated. */
  readonly out: string;
  readonly json?: boolean;
}

/** Shrinks a case, writes its failure report, and prints its events. Returns the exit code. */
export async function shrinkAndReport(opened: OpenedCase, options: ShrinkOptions, terminal: Terminal): Promise<number> {
  const { path, system, recorded } = opened;
  const first = isExact(system) ? await runCase(opened) : undefined;
  const signature = chooseFailure(opened, first, options.guarantee);
  const caseFile = options.case ?? shrunkFile(path);
  const reporter = reportShrinking(isExact(system) ? terminal : { ...terminal, isInteractive: false });
  const smallest = await shrinkCase(opened, {
    ...options,
    signature,
    firstRun: first?.run,
    caseFile,
    signal: terminal.signal,
    onProgress: reporter.report,
    repeat: {
      attempts: options.attempts,
      directory: join(options.out, ATTEMPTS_FOLDER),
      onStart: narrateRuns(terminal).onStart,
      onAttempt: ({ result }, attempt) =>
        terminal.err(`attempt ${attempt} of ${options.attempts}: ${result.claimResult.verdict}\n`),
    },
  }).finally(reporter.stop);
  if (smallest === undefined) {
    if (terminal.signal.aborted) return EXIT_INTERRUPTED;
    if (isExact(system) && !capabilitiesOf(system).mayDiverge)
      throw new UsageError(
        `${path} also shows a ${signature.kind} without the injected bug ${String(recorded.plan.variant)}, so that bug is not what breaks ${signature.guarantee}.`,
      );
    const advice = isExact(system)
      ? 'the same plan produces different runs, and `capcheck determinism` shows where they diverge'
      : 'raise --attempts or --max-time, unless the bug is fixed';
    terminal.err(`capcheck: ${path} did not violate ${signature.guarantee} again; ${advice}.\n`);
    return EXIT_INCOMPLETE;
  }
  const how = smallest.shrunk;
  const reported = { ...smallest, caseFile, codeVersion: codeVersion(system) };
  const { verdict, caveats: ofRun = [] } = reported.result.claimResult;
  const caveats = [...ofRun, ...adviseOnFileSystem(how)];
  const scenarioFile = `${caseFile.replace(/\.json$/, '')}.txt`;
  const scenario = describeEvents(caseViewOf(reported, system), how.signature);
  writeOwnFile(scenarioFile, 'scenario', `${scenario.join('\n')}\n`);
  const document: ShrinkDocument = {
    verdict,
    codeVersion: codeVersion(system),
    ...how,
    caseFile,
    scenarioFile,
    historyFile: fileBeside(caseFile, 'history.jsonl'),
    headline: failureHeadline(reported, system),
    scenario,
    page: await keepingViolation(verdict, terminal, () => writeCasePage(caseFile, diagnose(system, reported), system)),
    reproduce: caseCommand(system, 'replay', caseFile),
    ...(caveats.length > 0 && { caveats }),
  };
  if (document.page !== null) await addToOverview(document.page, [system], terminal);
  const next = canExplain(system, reported.run) ? `explain: ${caseCommand(system, 'explain', caseFile)}\n` : '';
  terminal.out(options.json === true ? `${JSON.stringify(document, undefined, 2)}\n` : formatShrunk(document) + next);
  if (how.end !== 'interrupted') return exitCodeOf(verdict);
  terminal.err(
    `capcheck: interrupted after ${how.runs} runs; ${isExact(system) ? 'run the same command to resume' : `shrink ${caseFile} to continue`}.\n`,
  );
  return EXIT_INTERRUPTED;
}

/** The events of a shrunk case, one sentence each, and its violation. */
function describeEvents(view: CaseView, { guarantee, kind }: Signature): readonly string[] {
  return [...scenarioText(view), `So ${guarantee} is violated (${shownKind(guarantee, kind)}): ${witnessText(view)}`];
}

/** The output of `capcheck shrink --json`. */
export interface ShrinkDocument extends ShrunkFrom {
  readonly verdict: VerdictKind;
  readonly codeVersion: string;
  readonly caseFile: string;
  readonly scenarioFile: string;
  readonly historyFile: string;
  /** The violation and the faults that led to it, as in the failure report's first sentence. */
  readonly headline: string;
  /** Null if it could not be written. */
  readonly page: string | null;
  /** The events of the shrunk case, one sentence each. The last one describes the violation. */
  readonly scenario: readonly string[];
  readonly reproduce: string;
  /** Limits of the verdict, such as a substitute for a store. */
  readonly caveats?: readonly string[];
}

const ENDS: Readonly<Record<ShrunkFrom['end'], string>> = {
  minimal: 'nothing smaller was found',
  budget: 'the budget is exhausted',
  interrupted: 'interrupted',
};

function formatShrunk(document: ShrinkDocument): string {
  const { before, after, runs, end, dropped, scenario } = document;
  const kinds = Object.entries(dropped).map(([kind, times]) => countOfFaults(times, kind));
  return [
    `from ${describeSize(before)}`,
    `to ${describeSize(after)}, in ${count(runs, 'run')}: ${ENDS[end]}`,
    ...(kinds.length === 0
      ? []
      : [`removed: ${kinds.join(', ')}; the original run may depend on faults that the shrunk one does not need`]),
    '',
    document.headline,
    ...scenario.map((sentence) => `  ${sentence}`),
    ...noteLines(document.caveats),
    '',
    `report: ${document.page ?? 'not written'}`,
    `case: ${document.caseFile}`,
    `history: ${document.historyFile}`,
    `reproduce: ${document.reproduce}`,
    '',
  ].join('\n');
}
