import { isExact } from '../../definition/systems/look-up.ts';
import { caseViewOf } from '../../report/html/case/case-view.ts';
import { failureHeadline } from '../../report/html/case/headline.ts';
import { writeCasePage } from '../../report/html/write-report.ts';
import { runsPerLine } from '../../report/progress.ts';
import { formatExplanation } from '../../report/reporters/text/explanation-text.ts';
import { noteLines } from '../../report/reporters/text/scorecard.ts';
import { type Terminal, exitCodeOf } from '../../report/terminal.ts';
import { type OpenedCase, canExplain, chooseFailure } from '../../search/cases/recorded-case.ts';
import { chooseProber } from '../../search/executors/choose-executor.ts';
import { explainPlan } from '../../search/explain/explain-plan.ts';
import { explanationPath } from '../../search/explain/explanation.ts';
import { loadReference } from '../../search/explain/load-reference.ts';
import { UsageError } from '../../support/errors.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import { keepingViolation } from '../keep-violation.ts';
import { loadFailureCase } from '../run/load-failure.ts';
import { diagnose } from './diagnose.ts';

interface ExplainOptions {
  /** The guarantee whose violation to explain. Default: the case's own guarantee. */
  readonly guarantee?: readonly string[];
  /** The number of steps at which the probability of the failure is estimated, and the number of runs for each. */
  readonly rerunSteps: number;
  readonly futures: number;
  /** The path of the correct code. Default: the system without its variant. */
  readonly against?: string;
  /** The file to write. Default: beside the case. */
  readonly explanation?: string;
  readonly workers?: number;
  readonly json?: boolean;
}

/** Finds out what a failure requires, prints it, and adds it to the failure report. Returns the exit code. */
export async function explainCase(opened: OpenedCase, options: ExplainOptions, terminal: Terminal): Promise<number> {
  const { path, system, catalog, recorded } = opened;
  const reference = options.against === undefined ? undefined : await loadReference(system, options.against);
  const failure = isExact(system) ? await loadFailureCase(opened) : undefined;
  if (failure === undefined || !canExplain(system, failure.run))
    throw new UsageError(
      `\`explain\` needs an exactly replayable run of a model, a service or a program, and ${path} is not one; use \`replay\` and \`shrink\` instead.`,
    );
  const signature = chooseFailure(opened, failure, options.guarantee);
  const prober = chooseProber(catalog, system, options);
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
  const headline = [failureHeadline(reported, system), ...noteLines(reported.result.claimResult.caveats)].join('\n');
  const words = `${headline}\n${formatExplanation(explanation, caseViewOf(reported, system))}explanation: ${file}\nreport: ${page ?? 'not written'}\n`;
  terminal.out(options.json === true ? text : words);
  return exitCodeOf(reported.result.claimResult.verdict);
}
