import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { systemNamed } from '../../models/registry.ts';
import { type CaseView, caseViewOf } from '../../report/case/case-view.ts';
import {
  changeClause,
  droppedText,
  entrySentence,
  linkSentence,
  testedThings,
} from '../../report/case/explanation-text.ts';
import { failureHeadline } from '../../report/case/headline.ts';
import { witnessText } from '../../report/case/plain-witness.ts';
import { clipped, instantText } from '../../text/plain-text.ts';
import { writeCasePage } from '../../report/write-report.ts';
import { count } from '../../reporters/text/words.ts';
import { explainPlan } from '../../search/explain/explain-plan.ts';
import { type Explanation, explanationPath, type NearestPassing } from '../../search/explain/explanation.ts';
import { startProber } from '../../search/shrink/prober.ts';
import { writeWhole } from '../../write-whole.ts';
import { addOptions, type OptionEntry, parseCount, UsageError } from '../arguments.ts';
import { type FailingCase, type FailingCaseOptions, openFailingCase, loadFailureCase } from '../failing-case.ts';
import { exitCodeOf, type Terminal } from '../terminal.ts';

interface ExplainCommandOptions extends FailingCaseOptions {
  readonly futures: string;
  readonly steps: string;
  readonly workers: string;
  readonly out?: string;
  readonly json?: true;
}

const MOST_FUTURES = 10_000;
const MOST_STEPS = 1000;
const MOST_WORKERS = 256;
const RUNS_PER_LINE = 100;
const NANOS_PER_MICRO = 1000;

const OPTIONS: readonly OptionEntry[] = [
  {
    flags: '--guarantee <name>',
    help: 'explain the failure of this guarantee (default: the one that the variant breaks)',
  },
  {
    flags: '--futures <n>',
    help: 'after each step, repeat the rest of the run this many times with new chances',
    byDefault: '16',
  },
  { flags: '--steps <n>', help: 'most steps of the run to do this for', byDefault: '24' },
  { flags: '--out <file>', help: 'the explanation as JSON (default: beside CASE, with .explain in its name)' },
  {
    flags: '--workers <n>',
    help: 'threads; the result does not depend on them',
    byDefault: String(availableParallelism()),
  },
  { flags: '--json', help: 'print the JSON document in the place of words' },
];

/** Adds `capcheck explain`. */
export function addExplain(program: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = program
    .command('explain')
    .summary('say why a case fails')
    .description(
      'Says which faults, operations and conditions a failure needs, by repeating the run without each of them; at which step ' +
        'it became likely; which messages led to the wrong answer; and how the nearest run that passes differs. Works best ' +
        'on a case that `capcheck shrink` has made small.',
    )
    .argument('<case>', 'path of a case file');
  addOptions(command, OPTIONS).action(async (path: string, options: ExplainCommandOptions) => {
    exit(await explain(path, options, terminal));
  });
}

async function explain(path: string, options: ExplainCommandOptions, terminal: Terminal): Promise<number> {
  const effort = {
    futures: parseCount('--futures', options.futures, MOST_FUTURES),
    steps: parseCount('--steps', options.steps, MOST_STEPS),
    workers: parseCount('--workers', options.workers, MOST_WORKERS),
  };
  const failing = openFailingCase(path, options);
  const explanation = await search(failing, effort, terminal);
  if (explanation === undefined) throw new UsageError(`${path} fails in another way each time.`);
  const text = `${JSON.stringify(explanation, undefined, 1)}\n`;
  const file = options.out ?? explanationPath(path);
  writeWhole(file, text);
  const told = { ...loadFailureCase(path, failing.recorded), explanation };
  const page = writeCasePage(file, told);
  const system = systemNamed(told.result.system);
  const headline = failureHeadline(told, system);
  const view = caseViewOf(told, system);
  const words = `${headline}\n${formatExplanation(explanation, view)}explanation: ${file}\npage: ${page}\n`;
  terminal.out(options.json === true ? text : words);
  return exitCodeOf(told.result.judgement.verdict);
}

interface ExplainBudget {
  readonly futures: number;
  readonly steps: number;
  readonly workers: number;
}

async function search(
  { recorded, signature }: FailingCase,
  { futures, steps, workers }: ExplainBudget,
  terminal: Terminal,
): Promise<Explanation | undefined> {
  const prober = startProber(workers);
  const onRun = (runs: number): void => {
    if (runs % RUNS_PER_LINE === 0) terminal.err(`${runs} runs\n`);
  };
  try {
    return await explainPlan(recorded.plan, { signature, prober, futures, steps, shrunk: recorded.shrunk, onRun });
  } finally {
    await prober.close();
  }
}

const LONGEST_BAR = 20;
const LONGEST_VALUE = 120;

/** The explanation as text. */
function formatExplanation(explanation: Explanation, view: CaseView): string {
  const things = testedThings(view, explanation);
  const dropped = droppedText(explanation);
  const spare = [
    ...things.filter(({ isNecessary }) => !isNecessary).map(({ text }) => text),
    ...(dropped === '' ? [] : [`${dropped}, which shrinking removed`]),
  ];
  return [
    witnessText(view),
    ...section(
      'Necessary: without it the failure is gone',
      things.filter(({ isNecessary }) => isNecessary).map(({ text }) => text),
    ),
    ...section('Not necessary: without it the failure is still there', spare),
    ...(explanation.operations === null
      ? ['', 'There are too many operations to try each: shrink the case first.']
      : []),
    ...section(
      'How likely the failure is when everything after a step is drawn anew',
      likelihoodText(explanation, view),
    ),
    ...section(
      'From the faults to the wrong answer',
      explanation.links.map((link) => `${instantText(link.atMicros * NANOS_PER_MICRO)}  ${linkSentence(view, link)}`),
    ),
    ...section('The nearest run that passes', nearestText(explanation.nearestPassing)),
    '',
  ].join('\n');
}

function section(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ['', `${title}:`, ...lines.map((line) => `  ${line}`)];
}

function likelihoodText({ likelihood, jump }: Explanation, view: CaseView): readonly string[] {
  return likelihood.map(({ showing, futures, line, atMicros }, nth) => {
    const bar = '#'.repeat(Math.round((LONGEST_BAR * showing) / futures)).padEnd(LONGEST_BAR);
    const mark = nth === jump ? '  <- the decisive step' : '';
    const step =
      line === null
        ? 'the beginning'
        : `${instantText(atMicros * NANOS_PER_MICRO)}  ${clipped(entrySentence(view, line), LONGEST_VALUE)}`;
    return `${bar} ${String(showing).padStart(String(futures).length)} of ${futures}  ${step}${mark}`;
  });
}

function nearestText(nearest: NearestPassing | null): readonly string[] {
  if (nearest === null) return [];
  const { change, firstMessage, firstAnswer, sharedMessages } = nearest;
  const difference = (name: string, { failing, passing }: NearestPassing['firstAnswer']): readonly string[] => [
    `the first ${name} that differs`,
    `  in this run: ${clipped(failing ?? 'nothing more', LONGEST_VALUE)}`,
    `  in that run: ${clipped(passing ?? 'nothing more', LONGEST_VALUE)}`,
  ];
  return [
    `this run ${changeClause(change)}; the first ${count(sharedMessages, 'message')} are the same in both`,
    ...difference('message', firstMessage),
    ...difference('answer to a client', firstAnswer),
  ];
}
