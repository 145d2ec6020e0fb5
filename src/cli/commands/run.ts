import type { Command } from 'commander';
import type { Campaign } from '../../search/campaign/campaign.ts';
import { codeVersion } from '../../search/code-version.ts';
import type { RunResult } from '../../search/run-result.ts';
import { settingsThatClaim } from '../choose-guarantees.ts';
import { runInMemory } from '../run-with-progress.ts';
import { parseWorkers, WORKERS_OPTION } from '../engine-options.ts';
import { finish } from '../finish.ts';
import { addOptions, chooseSeeds, type OptionEntry, UsageError } from '../arguments.ts';
import { prepareDirectory } from '../campaign-options.ts';
import { chooseSettings, PLAN_OPTIONS, type PlanOptions } from '../plan-options.ts';
import { chooseReporters, REPORTER_OPTIONS, type ReporterOptions } from '../reporter-options.ts';
import { runExhaustive } from '../run-exhaustive.ts';
import type { Terminal } from '../terminal.ts';
import type { Catalog, LoadCatalog } from '../../search/catalog.ts';

export interface RunOptions extends PlanOptions, ReporterOptions {
  readonly seed?: string;
  readonly seeds?: string;
  readonly out?: string;
  readonly guarantee?: readonly string[];
  readonly workers: string;
  readonly exhaustive?: true;
  readonly nodes?: string;
}

const DEFAULT_SEEDS = '1..30';
export const DEFAULT_DIRECTORY = 'reports';

const OPTIONS: readonly OptionEntry[] = [
  ...PLAN_OPTIONS,
  { flags: '--seed <n>', help: 'a single seed' },
  { flags: '--seeds <a..b>', help: `inclusive range of seeds (default: ${DEFAULT_SEEDS})` },
  {
    flags: '--out <dir>',
    help: `directory for the report and the cases of failing runs (default: ${DEFAULT_DIRECTORY}, written only if a run fails)`,
  },
  {
    flags: '--guarantee <name>',
    help: 'check only this guarantee (repeatable)',
    isRepeated: true,
  },
  {
    flags: '--exhaustive',
    help:
      'run every schedule of one small system instead of random ones; --faults is then the maximum number of ' +
      'faults per schedule (default: 2) and --ops defaults to 2',
  },
  { flags: '--nodes <n>', help: 'with --exhaustive: number of servers (default: 3)' },
  WORKERS_OPTION,
  ...REPORTER_OPTIONS,
];

export function addRun(program: Command, terminal: Terminal, exit: (code: number) => void, load: LoadCatalog): void {
  const command = program
    .command('run')
    .summary('run systems under faults and check their histories')
    .description(
      'Runs each system (default: all) with each seed, under the faults that its fault model allows, and checks ' +
        "every history against the system's claim. For each kind of failure, saves the fastest run as a case file " +
        'and prints a command that reproduces it.',
    )
    .argument('[system...]', 'system names (see `capcheck list`), or the path of a test file');
  addOptions(command, OPTIONS).action(async (systems: readonly string[], options: RunOptions) => {
    exit(await run(await load(), systems, options, terminal));
  });
}

/**
 * Runs the command, and returns its exit code.
 *
 * @param onResults called after the runs, before their summary
 */
export async function run(
  catalog: Catalog,
  systems: readonly string[],
  options: RunOptions,
  terminal: Terminal,
  onResults?: (results: readonly RunResult[]) => Promise<void>,
): Promise<number> {
  if (options.exhaustive === true) return runExhaustive(catalog.systems, systems, options, terminal);
  if (options.nodes !== undefined)
    throw new UsageError('--nodes requires --exhaustive; otherwise each system chooses its own cluster size.');
  const settings = settingsThatClaim(catalog, chooseSettings(catalog, systems, options), options.guarantee);
  const campaign: Campaign = { settings, seeds: chooseSeeds(options, DEFAULT_SEEDS), canary: null };
  const workers = parseWorkers(options.workers);
  const reporters = chooseReporters(options);
  if (options.out !== undefined) prepareDirectory(options.out);
  const finishedRuns = await runInMemory(catalog, campaign, { workers, guarantees: options.guarantee }, terminal);
  await onResults?.(finishedRuns.results);
  const directory = options.out ?? DEFAULT_DIRECTORY;
  const isReportWanted = options.out !== undefined;
  return finish({ ...finishedRuns, codeVersion: codeVersion(), directory, isReportWanted }, reporters, terminal);
}
