import { mkdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { tuneV8 } from '../../search/engine/engine.ts';
import { defaultSystems, systemNamed } from '../../models/registry.ts';
import type { System } from '../../models/system.ts';
import { codeVersion } from '../../search/code-version.ts';
import type { RecallOutcome, RecallTask } from '../../search/recall/recall-task.ts';
import { recall } from '../../search/recall/recall.ts';
import { writeWhole } from '../../write-whole.ts';
import { EXIT_INTERRUPTED, type Terminal } from '../terminal.ts';
import { addOptions, type OptionEntry, parseCount, UsageError } from '../arguments.ts';
import { formatRecall, formatRecallPage } from '../recall-text.ts';
import { composeRecall, keepRecallCases, type RecallDocument } from '../recall-document.ts';

interface RecallCommandOptions {
  readonly ranges: string;
  readonly seeds: string;
  readonly ops: string;
  readonly clean: string;
  readonly shrink: boolean;
  readonly workers: string;
  readonly cases?: string;
  readonly markdown?: string;
  readonly json?: true;
}

const MOST_RANGES = 1000;
const MOST_SEEDS = 100_000;
const MOST_OPERATIONS = 100_000;
const MOST_WORKERS = 256;
const SHRINK_BUDGET = 2000;
const MICROS_PER_SECOND = 1_000_000;

const OPTIONS: readonly OptionEntry[] = [
  { flags: '--ranges <n>', help: 'number of ranges of seeds in which each variant must be found', byDefault: '3' },
  { flags: '--seeds <n>', help: 'seeds in each range', byDefault: '300' },
  {
    flags: '--ops <count>',
    help: 'operations planned under faults; clients that wait long perform fewer',
    byDefault: '200',
  },
  { flags: '--clean <n>', help: 'seeds of the correct system under each preset', byDefault: '100' },
  { flags: '--no-shrink', help: "don't shrink the first failing seed of each range" },
  {
    flags: '--cases <dir>',
    help: 'keep every shrunk case in this folder, and replay each in a process of its own',
  },
  { flags: '--workers <n>', help: 'threads', byDefault: String(availableParallelism()) },
  { flags: '--markdown <file>', help: 'write the tables as a page of the documentation' },
  { flags: '--json', help: 'print one JSON document' },
];

/** Adds `capcheck recall`. */
export function addRecall(program: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = program
    .command('recall')
    .summary('prove that the checkers find every known mistake')
    .description(
      'Runs every variant of the systems (default: all) until the guarantee that names its mistake is violated, in several ' +
        'ranges of seeds, and the correct systems beside them. Exit 1 when a variant is lost, or a correct system fails.',
    )
    .argument('[system...]', 'names of systems, as `capcheck list` shows them');
  addOptions(command, OPTIONS).action(async (names: readonly string[], options: RecallCommandOptions) => {
    exit(await recallAll(names, options, terminal));
  });
}

async function recallAll(names: readonly string[], options: RecallCommandOptions, terminal: Terminal): Promise<number> {
  tuneV8({ hasFewRuns: true });
  const systems = names.length === 0 ? defaultSystems() : [...new Set(names)].map((name) => systemNamed(name));
  const effort: RecallDocument['effort'] = {
    ranges: parseCount('--ranges', options.ranges, MOST_RANGES),
    seeds: parseCount('--seeds', options.seeds, MOST_SEEDS),
    operations: parseCount('--ops', options.ops, MOST_OPERATIONS),
    cleanSeeds: parseCount('--clean', options.clean, MOST_SEEDS),
    shrinkBudget: options.shrink ? SHRINK_BUDGET : 0,
    workers: parseCount('--workers', options.workers, MOST_WORKERS),
  };
  if (options.cases !== undefined && effort.shrinkBudget === 0)
    throw new UsageError('--cases keeps what is shrunk; leave out --no-shrink.');
  if (options.cases !== undefined) mkdirSync(options.cases, { recursive: true });
  const document = await runRecall(systems, effort, terminal, options.cases);
  const isInterrupted = document.verdict === 'interrupted';
  if (options.markdown !== undefined && !isInterrupted) writeWhole(options.markdown, formatRecallPage(document));
  terminal.out(options.json === true ? `${JSON.stringify(document, undefined, 2)}\n` : formatRecall(document));
  if (isInterrupted) return EXIT_INTERRUPTED;
  return document.verdict === 'found' ? 0 : 1;
}

async function runRecall(
  systems: readonly System[],
  effort: RecallDocument['effort'],
  terminal: Terminal,
  folder: string | undefined,
): Promise<RecallDocument> {
  const onDone = (task: RecallTask, outcome: RecallOutcome): void => {
    const line = describeDone(task, outcome);
    if (line !== undefined) terminal.err(`${line}\n`);
  };
  const found = await recall(systems, { ...effort, signal: terminal.signal, onDone });
  if (folder === undefined || found.isInterrupted) return composeRecall(codeVersion(), found, effort);
  terminal.err(`replaying the shrunk cases in ${folder}\n`);
  const cases = await keepRecallCases(found, folder, effort.workers);
  return composeRecall(codeVersion(), found, effort, cases);
}

/** Progress line for a finished task; undefined for runs of a correct system without violation. */
function describeDone(task: RecallTask, outcome: RecallOutcome): string | undefined {
  if ('detect' in task && 'detection' in outcome) {
    const { seed, seedsRun, cpuMicros } = outcome.detection;
    const { system, variant, guarantee } = task.detect;
    const took = `${(cpuMicros / MICROS_PER_SECOND).toFixed(1)} CPU s`;
    if (seed === null) return `${system}/${variant}: LOST, ${guarantee} held in ${seedsRun} seeds, ${took}`;
    return `${system}/${variant}: ${guarantee} violated at seed ${seed}, ${took}`;
  }
  if (!('clean' in task) || !('cleanRuns' in outcome) || outcome.cleanRuns.violatedSeeds.length === 0) return undefined;
  const { system, preset } = task.clean;
  return `${system} under ${preset}: VIOLATED without a mistake, seeds ${outcome.cleanRuns.violatedSeeds.join(', ')}`;
}
