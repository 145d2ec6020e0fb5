import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { capabilitiesOf, isExact } from '../../definition/systems/look-up.ts';
import { caseViewOf } from '../../report/html/case/case-view.ts';
import { failureHeadline } from '../../report/html/case/headline.ts';
import { writeCasePage } from '../../report/html/write-report.ts';
import { reportShrinking, runsPerLine } from '../../report/progress.ts';
import { formatExplanation } from '../../report/reporters/text/explanation-text.ts';
import { noteLines } from '../../report/reporters/text/scorecard.ts';
import { type Terminal, EXIT_INTERRUPTED, exitCodeOf } from '../../report/terminal.ts';
import { readCaseFile } from '../../search/cases/case-file.ts';
import { type OpenedCase, canExplain, chooseFailure, runCase } from '../../search/cases/recorded-case.ts';
import { chooseProber } from '../../search/executors/choose-executor.ts';
import type { Reference } from '../../search/explain/compare-code.ts';
import { explainPlan, MAX_TESTED_OPERATIONS } from '../../search/explain/explain-plan.ts';
import { explanationPath } from '../../search/explain/explanation.ts';
import { loadReference } from '../../search/explain/load-reference.ts';
import { shrinkCase, shrunkFile } from '../../search/shrink/shrink-case.ts';
import { DEFAULT_BUDGET } from '../../search/shrink/shrink-plan.ts';
import { UsageError } from '../../support/errors.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import { keepingViolation } from '../keep-violation.ts';
import { addToOverview } from '../overview/update-overview.ts';
import { loadFailureCase } from '../run/load-failure.ts';
import { diagnose } from './diagnose.ts';

interface ExplainOptions {
  /** The guarantee whose violation to explain. Default: the case's own guarantee. */
  readonly guarantee?: readonly string[];
  /** The number of steps at which the probability of the failure is estimated, and the number of runs for each. */
  readonly rerunSteps: number;
  readonly futures: number;
  /** The path or Git revision of the correct code. Default: the system without its variant. */
  readonly against?: string;
  /** The file to write. Default: beside the case. */
  readonly explanation?: string;
  readonly workers?: number;
  readonly json?: boolean;
}

/** Finds out what a failure requires, prints it, and adds it to the failure report. Returns the exit code. */
export async function explainCase(opened: OpenedCase, options: ExplainOptions, terminal: Terminal): Promise<number> {
  const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'capcheck-revision-')));
  try {
    const { against } = options;
    const reference = against === undefined ? undefined : await loadReference(opened.system, against, scratch);
    const small = await shrinkIfLarge(opened, options, terminal);
    return small === undefined ? EXIT_INTERRUPTED : await explainAndReport(small, reference, options, terminal);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/**
 * Shrinks a case that has too many operations to test one by one. Only a model's runs are cheap enough to do so unasked.
 * Undefined after Ctrl-C.
 */
async function shrinkIfLarge(
  opened: OpenedCase,
  options: ExplainOptions,
  terminal: Terminal,
): Promise<OpenedCase | undefined> {
  const { path, system, recorded } = opened;
  const isSmall = recorded.plan.operations.length <= MAX_TESTED_OPERATIONS || recorded.shrunk?.end === 'minimal';
  if (isSmall || !capabilitiesOf(system).isFast) return opened;
  const first = await runCase(opened);
  const signature = chooseFailure(opened, first, options.guarantee);
  const caseFile = shrunkFile(path);
  terminal.err(`shrinking the case first, to ${caseFile}\n`);
  const reporter = reportShrinking(terminal);
  const search = { signature, firstRun: first.run, caseFile, maxRuns: DEFAULT_BUDGET, signal: terminal.signal };
  const smallest = await shrinkCase(opened, { ...options, ...search, onProgress: reporter.report }).finally(
    reporter.stop,
  );
  if (search.signal.aborted) return undefined;
  // An explanation can't be resumed, so from here on Ctrl-C ends the command at once.
  terminal.releaseSignal?.();
  return smallest === undefined ? opened : { ...opened, path: caseFile, recorded: readCaseFile(caseFile) };
}

async function explainAndReport(
  opened: OpenedCase,
  reference: Reference | undefined,
  options: ExplainOptions,
  terminal: Terminal,
): Promise<number> {
  const { path, system, catalogue, recorded } = opened;
  const failure = isExact(system) ? await loadFailureCase(opened) : undefined;
  if (failure === undefined || !canExplain(system, failure.run))
    throw new UsageError(
      `\`explain\` needs an exactly replayable run of a model, a service or a program, and ${path} is not one; use \`replay\` and \`shrink\` instead.`,
    );
  const signature = chooseFailure(opened, failure, options.guarantee);
  const prober = chooseProber(catalogue, system, options);
  const onRun = (runs: number): void => {
    if (runs % runsPerLine(system) === 0) terminal.err(`${runs} runs\n`);
  };
  const search = {
    signature,
    prober,
    reference,
    futures: options.futures,
    steps: options.rerunSteps,
    shrunk: recorded.shrunk,
    onRun,
  };
  let explanation;
  try {
    explanation = await explainPlan(system, recorded.plan, search);
  } finally {
    await prober.close();
  }
  if (explanation === undefined) throw new UsageError(`${path} fails differently on each run.`);
  const text = `${JSON.stringify(explanation, undefined, 1)}\n`;
  const file = options.explanation ?? explanationPath(path);
  writeAtomically(file, text);
  const reported = { ...failure, explanation };
  const page = await keepingViolation(reported.result.claimResult.verdict, terminal, () =>
    writeCasePage(file, diagnose(system, reported), system),
  );
  if (page !== null) await addToOverview(page, [system], terminal);
  const headline = [failureHeadline(reported, system), ...noteLines(reported.result.claimResult.caveats)].join('\n');
  const words = `${headline}\n${formatExplanation(explanation, caseViewOf(reported, system))}explanation: ${file}\nreport: ${page ?? 'not written'}\n`;
  terminal.out(options.json === true ? text : words);
  return exitCodeOf(reported.result.claimResult.verdict);
}
