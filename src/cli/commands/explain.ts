import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { type CaseView, caseViewOf, witnessText } from '../../report/case/case-view.ts';
import {
  changeClause,
  droppedText,
  entrySentence,
  linkSentence,
  testedFactors,
} from '../../report/case/explanation-text.ts';
import { failureHeadline } from '../../report/case/headline.ts';
import { clipped, instantText } from '../../text/plain-text.ts';
import { writeCasePage } from '../../report/write-report.ts';
import { noteLines } from '../../reporters/text/scorecard.ts';
import { count } from '../../reporters/text/words.ts';
import { DEFAULT_LIKELIHOOD, explainPlan } from '../../search/explain/explain-plan.ts';
import { type Explanation, explanationPath, type NearestPassing } from '../../search/explain/explanation.ts';
import { inPlaceProber, threadProber } from '../../search/shrink/prober.ts';
import { writeAtomically } from '../../write-atomically.ts';
import { addOptions, type OptionEntry, parseCount, UsageError } from '../arguments.ts';
import { type FailingCase, type FailingCaseOptions, openFailingCase, loadFailureCase } from '../failing-case.ts';
import { exitCodeOf, type Terminal } from '../terminal.ts';
import type { Catalog, LoadCatalog } from '../../search/catalog.ts';
import { NANOS_PER_MICRO } from '../../units.ts';

interface ExplainCommandOptions extends FailingCaseOptions {
  readonly futures: string;
  readonly steps: string;
  readonly workers: string;
  readonly out?: string;
  readonly json?: true;
}

const MAX_FUTURES = 10_000;
const MAX_STEPS = 1000;
const MAX_WORKERS = 256;
const RUNS_PER_LINE = 100;

const OPTIONS: readonly OptionEntry[] = [
  {
    flags: '--guarantee <name>',
    help: 'explain the failure of this guarantee (default: the one that the variant breaks)',
  },
  {
    flags: '--futures <n>',
    help: 'number of reruns after each step, each with new random choices',
    byDefault: String(DEFAULT_LIKELIHOOD.futures),
  },
  { flags: '--steps <n>', help: 'maximum number of steps to rerun from', byDefault: String(DEFAULT_LIKELIHOOD.steps) },
  {
    flags: '--out <file>',
    help: 'output file for the JSON explanation (default: next to CASE, with .explain in its name)',
  },
  {
    flags: '--workers <n>',
    help: 'number of threads; does not affect the result',
    byDefault: String(availableParallelism()),
  },
  { flags: '--json', help: 'print JSON instead of text' },
];

export function addExplain(
  program: Command,
  terminal: Terminal,
  exit: (code: number) => void,
  load: LoadCatalog,
): void {
  const command = program
    .command('explain')
    .summary('explain why a case fails')
    .description(
      'Finds the faults, operations and conditions that a failure requires by rerunning the case without each ' +
        'one. Also shows the step at which the failure became likely, the messages that led to the wrong response, ' +
        'and how the nearest passing run differs. Works best on a case minimized by `capcheck shrink`.',
    )
    .argument('<case>', 'path of a case file');
  addOptions(command, OPTIONS).action(async (path: string, options: ExplainCommandOptions) => {
    exit(await explain(await load(), path, options, terminal));
  });
}

async function explain(
  catalog: Catalog,
  path: string,
  options: ExplainCommandOptions,
  terminal: Terminal,
): Promise<number> {
  const effort = {
    futures: parseCount('--futures', options.futures, MAX_FUTURES),
    steps: parseCount('--steps', options.steps, MAX_STEPS),
    workers: parseCount('--workers', options.workers, MAX_WORKERS),
  };
  const failing = openFailingCase(catalog.systems, path, options);
  const { system } = failing;
  const explanation = await search(catalog, failing, effort, terminal);
  if (explanation === undefined) throw new UsageError(`${path} fails differently on each run.`);
  const text = `${JSON.stringify(explanation, undefined, 1)}\n`;
  const file = options.out ?? explanationPath(path);
  writeAtomically(file, text);
  const reported = { ...loadFailureCase(system, path, failing.recorded), explanation };
  const page = writeCasePage(file, reported, system);
  const headline = [failureHeadline(reported, system), ...noteLines(reported.result.claimResult.caveats)].join('\n');
  const view = caseViewOf(reported, system);
  const words = `${headline}\n${formatExplanation(explanation, view)}explanation: ${file}\npage: ${page}\n`;
  terminal.out(options.json === true ? text : words);
  return exitCodeOf(reported.result.claimResult.verdict);
}

interface ExplainBudget {
  readonly futures: number;
  readonly steps: number;
  readonly workers: number;
}

async function search(
  { modules }: Catalog,
  { system, recorded, signature }: FailingCase,
  { futures, steps, workers }: ExplainBudget,
  terminal: Terminal,
): Promise<Explanation | undefined> {
  const prober = workers > 1 ? threadProber(modules, workers) : inPlaceProber(system);
  const onRun = (runs: number): void => {
    if (runs % RUNS_PER_LINE === 0) terminal.err(`${runs} runs\n`);
  };
  try {
    return await explainPlan(system, recorded.plan, {
      signature,
      prober,
      futures,
      steps,
      shrunk: recorded.shrunk,
      onRun,
    });
  } finally {
    await prober.close();
  }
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
