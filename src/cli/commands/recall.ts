import { mkdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { tuneV8 } from '../../search/engine/engine.ts';
import type { System } from '../../system/system.ts';
import { codeVersion } from '../../search/code-version.ts';
import type { RecallOutcome, RecallTask } from '../../search/recall/recall-task.ts';
import { recall } from '../../search/recall/recall.ts';
import { writeAtomically } from '../../write-atomically.ts';
import { EXIT_INTERRUPTED, type Terminal } from '../terminal.ts';
import { addOptions, type OptionEntry, parseCount, UsageError } from '../arguments.ts';
import { formatRecall, formatRecallPage } from '../recall-text.ts';
import { composeRecall, keepRecallCases, type RecallDocument } from '../recall-document.ts';
import { type Catalog, type LoadCatalog, selectSystems } from '../../search/catalog.ts';
import { MICROS_PER_SECOND } from '../../units.ts';

interface RecallCommandOptions {
  readonly ranges: string;
  readonly seeds: string;
  readonly ops: string;
  readonly clean: string;
  readonly shrink: boolean;
  readonly blackBox: boolean;
  readonly workers: string;
  readonly cases?: string;
  readonly markdown?: string;
  readonly json?: true;
}

const MAX_RANGES = 1000;
const MAX_SEEDS = 100_000;
const MAX_OPERATIONS = 100_000;
const MAX_WORKERS = 256;
const SHRINK_BUDGET = 2000;

const OPTIONS: readonly OptionEntry[] = [
  { flags: '--ranges <n>', help: 'number of seed ranges in which each variant must be detected', byDefault: '3' },
  { flags: '--seeds <n>', help: 'number of seeds per range', byDefault: '300' },
  {
    flags: '--ops <count>',
    help: 'number of operations planned during faults; blocked clients perform fewer',
    byDefault: '200',
  },
  { flags: '--clean <n>', help: 'number of seeds for the correct system under each preset', byDefault: '100' },
  { flags: '--no-shrink', help: 'do not shrink the first failing seed of each range' },
  { flags: '--no-black-box', help: 'do not search a second time with the black-box guarantees alone' },
  {
    flags: '--cases <dir>',
    help: 'save every shrunk case in this directory, and replay each in a separate process',
  },
  { flags: '--workers <n>', help: 'threads', byDefault: String(availableParallelism()) },
  { flags: '--markdown <file>', help: 'write the tables as a Markdown page' },
  { flags: '--json', help: 'print the result as JSON' },
];

export function addRecall(program: Command, terminal: Terminal, exit: (code: number) => void, load: LoadCatalog): void {
  const command = program
    .command('recall')
    .summary('verify that the checkers detect every injected bug')
    .description(
      'Runs every variant of the given systems (default: all) over several seed ranges until it violates its ' +
        'expected guarantee, and runs the correct systems for comparison. Also reports which bugs the black-box ' +
        'guarantees find alone. Exits with 1 if a variant is missed or a correct system fails.',
    )
    .argument('[system...]', 'system names (see `capcheck list`)');
  addOptions(command, OPTIONS).action(async (names: readonly string[], options: RecallCommandOptions) => {
    exit(await recallAll(await load(), names, options, terminal));
  });
}

async function recallAll(
  catalog: Catalog,
  names: readonly string[],
  options: RecallCommandOptions,
  terminal: Terminal,
): Promise<number> {
  tuneV8();
  const systems = selectSystems(catalog, names);
  const effort: RecallDocument['effort'] = {
    ranges: parseCount('--ranges', options.ranges, MAX_RANGES),
    seeds: parseCount('--seeds', options.seeds, MAX_SEEDS),
    operations: parseCount('--ops', options.ops, MAX_OPERATIONS),
    cleanSeeds: parseCount('--clean', options.clean, MAX_SEEDS),
    shrinkBudget: options.shrink ? SHRINK_BUDGET : 0,
    blackBox: options.blackBox,
    workers: parseCount('--workers', options.workers, MAX_WORKERS),
  };
  if (options.cases !== undefined && effort.shrinkBudget === 0)
    throw new UsageError('--cases saves shrunk cases and cannot be used with --no-shrink.');
  if (options.cases !== undefined) mkdirSync(options.cases, { recursive: true });
  const document = await runRecall(systems, catalog.modules, effort, terminal, options.cases);
  const isInterrupted = document.verdict === 'interrupted';
  if (options.markdown !== undefined && !isInterrupted) writeAtomically(options.markdown, formatRecallPage(document));
  terminal.out(options.json === true ? `${JSON.stringify(document, undefined, 2)}\n` : formatRecall(document));
  if (isInterrupted) return EXIT_INTERRUPTED;
  return document.verdict === 'found' ? 0 : 1;
}

async function runRecall(
  systems: readonly System[],
  modules: readonly string[],
  effort: RecallDocument['effort'],
  terminal: Terminal,
  folder: string | undefined,
): Promise<RecallDocument> {
  const onDone = (task: RecallTask, outcome: RecallOutcome): void => {
    const line = describeDone(task, outcome);
    if (line !== undefined) terminal.err(`${line}\n`);
  };
  const found = await recall(systems, { ...effort, modules, signal: terminal.signal, onDone });
  if (folder === undefined || found.isInterrupted) return composeRecall(codeVersion(), found, effort);
  terminal.err(`replaying the shrunk cases in ${folder}\n`);
  const cases = await keepRecallCases(systems, found, folder, effort.workers);
  return composeRecall(codeVersion(), found, effort, cases);
}

/** Progress line for a finished task; undefined for runs of a correct system without violation. */
function describeDone(task: RecallTask, outcome: RecallOutcome): string | undefined {
  if ('detect' in task && 'detection' in outcome) {
    const { seed, seedsRun, cpuMicros } = outcome.detection;
    const { system, variant, guarantee } = task.detect;
    const took = `${(cpuMicros / MICROS_PER_SECOND).toFixed(1)} CPU s`;
    if (seed === null) return `${system}/${variant}: MISSED, ${guarantee} held in ${seedsRun} seeds, ${took}`;
    return `${system}/${variant}: ${guarantee} violated at seed ${seed}, ${took}`;
  }
  if (!('clean' in task) || !('cleanRuns' in outcome) || outcome.cleanRuns.violatedSeeds.length === 0) return undefined;
  const { system, preset } = task.clean;
  return `${system} under ${preset}: VIOLATED without an injected bug, seeds ${outcome.cleanRuns.violatedSeeds.join(', ')}`;
}
