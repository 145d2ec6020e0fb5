import { keepingViolation } from '../../actions/keep-violation.ts';
import { isExact } from '../../definition/systems/look-up.ts';
import { clipped, instantText } from '../../history/text/plain-text.ts';
import { type CaseView, caseViewOf, witnessText } from '../../report/html/case/case-view.ts';
import {
  changeClause,
  droppedText,
  entrySentence,
  linkSentence,
  testedFactors,
} from '../../report/html/case/explanation-text.ts';
import { failureHeadline } from '../../report/html/case/headline.ts';
import { writeCasePage } from '../../report/html/write-report.ts';
import { runsPerLine } from '../../report/progress.ts';
import { noteLines } from '../../report/reporters/text/scorecard.ts';
import { count } from '../../report/reporters/text/words.ts';
import { loadFailureCase } from '../../actions/run/load-failure.ts';
import { exitCodeOf } from '../../report/terminal.ts';
import { capabilitiesOf } from '../../runners/runner-of.ts';
import { canExplain, chooseFailure } from '../../search/cases/recorded-case.ts';
import { chooseProber } from '../../search/engine/choose-engine.ts';
import { DEFAULT_LIKELIHOOD, explainPlan } from '../../search/explain/explain-plan.ts';
import { type Explanation, explanationPath, type NearestPassing } from '../../search/explain/explanation.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';
import { UsageError } from '../../support/usage-error.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import { type CommandDefinition, type CommandInput, forSystems } from '../command.ts';
import { openCase } from '../options/open-case.ts';
import { showExperiments } from './show-experiments.ts';

export const EXPLAIN: CommandDefinition<'futures' | 'rerunSteps'> = {
  description:
    'Finds the faults, operations and conditions that a failure requires by rerunning the case without each one. Also ' +
    'shows the step at which the failure became likely, the messages that led to the wrong response, and how the ' +
    'nearest passing run differs. Requires an exact simulation, and works best on a case minimized by `capcheck shrink`.',
  argument: ['<case>', 'path of a case file'],
  options: ['guarantee', 'futures', 'rerunSteps', 'explanation', 'workers', 'json', 'module', 'bin'],
  defaults: { futures: String(DEFAULT_LIKELIHOOD.futures), rerunSteps: String(DEFAULT_LIKELIHOOD.steps) },
  slowDefaults: { futures: '4', rerunSteps: '6' },
  examples: ['capcheck explain reports/cases/CASE.shrunk.json'],
  run: explain,
};

async function explain(input: CommandInput<'futures' | 'rerunSteps'>): Promise<number> {
  const {
    args: [path = ''],
    terminal,
  } = input;
  const opened = await openCase(input, path);
  if (capabilitiesOf(opened.system).runsExperiments) return showExperiments(input, opened);
  const { system, catalog, recorded } = opened;
  const { flags } = forSystems(input, [system]);
  const failure = isExact(system) ? await loadFailureCase(opened) : undefined;
  if (failure === undefined || !canExplain(system, failure.run))
    throw new UsageError(
      `${path} is not an exact run of a model, a service or a program, which \`explain\` needs; use \`replay\` and \`shrink\`.`,
    );
  const signature = chooseFailure(opened, failure, flags.guarantee);
  const prober = chooseProber(catalog, system, flags);
  const onRun = (runs: number): void => {
    if (runs % runsPerLine(system) === 0) terminal.err(`${runs} runs\n`);
  };
  const options = {
    signature,
    prober,
    futures: flags.futures,
    steps: flags.rerunSteps,
    shrunk: recorded.shrunk,
    onRun,
  };
  let explanation;
  try {
    explanation = await explainPlan(system, recorded.plan, options);
  } finally {
    await prober.close();
  }
  if (explanation === undefined) throw new UsageError(`${path} fails differently on each run.`);
  const text = `${JSON.stringify(explanation, undefined, 1)}\n`;
  const file = flags.explanation ?? explanationPath(path);
  writeAtomically(file, text);
  const reported = { ...failure, explanation };
  const page = await keepingViolation(reported.result.claimResult.verdict, terminal, () =>
    writeCasePage(file, reported, system),
  );
  const headline = [failureHeadline(reported, system), ...noteLines(reported.result.claimResult.caveats)].join('\n');
  const words = `${headline}\n${formatExplanation(explanation, caseViewOf(reported, system))}explanation: ${file}\npage: ${page ?? 'not written'}\n`;
  terminal.out(flags.json === true ? text : words);
  return exitCodeOf(reported.result.claimResult.verdict);
}

const LONGEST_BAR = 20;
const LONGEST_VALUE = 120;

/** The explanation as text. */
function formatExplanation(explanation: Explanation, view: CaseView): string {
  const factors = testedFactors(view, explanation);
  const dropped = droppedText(explanation);
  const spare = [
    ...factors.filter(({ isNecessary }) => !isNecessary).map(({ text }) => text),
    ...(dropped === '' ? [] : [`${dropped}, which shrinking removed`]),
  ];
  return [
    witnessText(view),
    ...section(
      'Required (the run passes without it)',
      factors.filter(({ isNecessary }) => isNecessary).map(({ text }) => text),
    ),
    ...section('Not required (the run still fails without it)', spare),
    ...(explanation.operations === null
      ? ['', 'Too many operations to test individually. Shrink the case first.']
      : []),
    ...section(
      'Probability of the failure when all random choices after a step are redrawn',
      likelihoodText(explanation, view),
    ),
    ...section(
      'Causal chain',
      explanation.links.map((link) => `${instantText(link.atMicros * NANOS_PER_MICRO)}  ${linkSentence(view, link)}`),
    ),
    ...section('Nearest passing run', nearestText(explanation.nearestPassing)),
    '',
  ].join('\n');
}

function section(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ['', `${title}:`, ...lines.map((line) => `  ${line}`)];
}

function likelihoodText({ likelihood, jump }: Explanation, view: CaseView): readonly string[] {
  return likelihood.map(({ showing, futures, line, atMicros }, i) => {
    const bar = '#'.repeat(Math.round((LONGEST_BAR * showing) / futures)).padEnd(LONGEST_BAR);
    const mark = i === jump ? '  <- the decisive step' : '';
    const step =
      line === null
        ? 'the start'
        : `${instantText(atMicros * NANOS_PER_MICRO)}  ${clipped(entrySentence(view, line), LONGEST_VALUE)}`;
    return `${bar} ${String(showing).padStart(String(futures).length)} of ${futures}  ${step}${mark}`;
  });
}

function nearestText(nearest: NearestPassing | null): readonly string[] {
  if (nearest === null) return [];
  const { change, firstMessage, firstAnswer, sharedMessages } = nearest;
  const difference = (name: string, { failing, passing }: NearestPassing['firstAnswer']): readonly string[] => [
    `the first ${name} that differs`,
    `  in this run: ${clipped(failing ?? 'none', LONGEST_VALUE)}`,
    `  in the passing run: ${clipped(passing ?? 'none', LONGEST_VALUE)}`,
  ];
  return [
    `this run ${changeClause(change)}; the first ${count(sharedMessages, 'message')} are the same in both`,
    ...difference('message', firstMessage),
    ...difference('response to a client', firstAnswer),
  ];
}
