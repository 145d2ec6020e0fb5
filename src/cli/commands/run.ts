import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_DIRECTORY, DESIGNS_FOLDER, EXPERIMENTS_FOLDER } from '../../actions/folders.ts';
import { finish } from '../../actions/run/finish.ts';
import { performRuns } from '../../actions/run/perform-runs.ts';
import type { Catalogue } from '../../definition/catalogue.ts';
import { NeedsEngineError } from '../../definition/needs-engine-error.ts';
import type { Run } from '../../definition/run.ts';
import { capabilitiesOf } from '../../definition/systems/look-up.ts';
import { formatLogLine, outputOf } from '../../history/text/output-lines.ts';
import { fileNameOf } from '../../history/text/plain-text.ts';
import { isPrice } from '../../report/html/report-view.ts';
import type { ChosenReporter } from '../../report/reporters/run-reporters.ts';
import { settingsThatClaim } from '../../search/campaign/choose-guarantees.ts';
import {
  affordableSeeds,
  chooseSettings,
  DEFAULT_SEEDS,
  DEFAULT_SLOW_SEEDS,
  sufficientSeeds,
  systemsOf,
} from '../../search/campaign/choose-settings.ts';
import { composeHead } from '../../search/campaign/compose-head.ts';
import { confirmResults } from '../../search/campaign/earlier-results.ts';
import { settingsOfExperiment } from '../../search/campaign/experiment-settings.ts';
import { EXPERIMENT_RUNS } from '../../search/campaign/experiment-sides.ts';
import { MemoryResults } from '../../search/campaign/memory-results.ts';
import { ResultsFile } from '../../search/campaign/results-file.ts';
import { faultsName } from '../../search/plans/setting.ts';
import { saveShard } from '../../services/atomicity/actions/shards.ts';
import { updateBaseline } from '../../services/atomicity/actions/update-baseline.ts';
import { deadlineIn } from '../../support/deadline.ts';
import { UsageError } from '../../support/errors.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { type CommandDefinition, type CommandInput, forSystems } from '../command.ts';
import { chooseSeeds, openResults } from '../options/campaign-options.ts';
import { applyDesigns, COMPARED_RUNS, comparesDesigns } from '../options/designs.ts';
import { chooseExperiment, type ChosenExperiment } from '../options/experiment.ts';
import { optionNames } from '../options/option.ts';
import { chooseReporters } from '../options/reporter-options.ts';
import {
  CAMPAIGN_OPTIONS,
  OUTPUT_OPTIONS,
  PLAN_OPTIONS,
  SAVING_OPTIONS,
  SEARCH_OPTIONS,
  SEED_OPTIONS,
} from '../options/run-options.ts';
import { type Flags, type OptionName, refuseFlags } from '../options/table.ts';
import { CODE_OPTIONS, PROGRAM_OPTIONS, TEST_OPTIONS } from '../options/test-options.ts';
import { FOR_CAMPAIGNS, FOR_LIVE_RUNS, FOR_PROGRAMS } from '../options/unlisted.ts';

/** The flags of `run`, and of the commands that give it other defaults. */
export const RUN_NAMES: readonly OptionName[] = [
  ...optionNames(PLAN_OPTIONS),
  ...optionNames(SEED_OPTIONS),
  ...optionNames(CODE_OPTIONS),
  ...optionNames(TEST_OPTIONS),
  ...optionNames(SEARCH_OPTIONS),
  ...optionNames(CAMPAIGN_OPTIONS),
  ...optionNames(OUTPUT_OPTIONS),
  ...optionNames(SAVING_OPTIONS),
];

const LOG_NAMES: readonly OptionName[] = ['logStderr', 'logNetSend', 'logNetRecv'];

export const RUN: CommandDefinition<'seeds'> = {
  description:
    'Runs each test or system (default: all reference systems) with each seed under faults, and checks every history. ' +
    `For each kind of failure, saves the shortest run as a case file in --out (default: ${DEFAULT_DIRECTORY}), writes a failure report, ` +
    'and prints a command that reproduces the failure. Cases that replay exactly are also shrunk, within a budget.',
  argument: ['[system...]', 'a test file, or system or store names (see `capcheck list`)'],
  options: [...RUN_NAMES, ...optionNames(PROGRAM_OPTIONS), 'experiment', 'updateBaseline'],
  unlisted: [FOR_CAMPAIGNS, FOR_LIVE_RUNS, FOR_PROGRAMS],
  help: {
    seeds:
      'inclusive range of seeds; a default run uses fewer for many presets or long runs, and more in a deep search',
    workers: `${SEARCH_OPTIONS.workers.help}. In an atomicity test, the number of copies of the service (default: 1)`,
  },
  defaults: { seeds: `1..${DEFAULT_SEEDS}` },
  slowDefaults: { seeds: `1..${DEFAULT_SLOW_SEEDS}` },
  examples: [
    'capcheck run SYSTEM --faults partition,crash       a reference system',
    'capcheck run SYSTEM --variant NAME                 the same with an injected bug',
    'capcheck run SYSTEM --set NAME=1,2,3               compare designs',
    'capcheck run SYSTEM --experiment NAME              test a statement about a design',
    'capcheck run ./shop.ts --seeds 1..300              your own services',
    'capcheck run ./shop.ts --variant read-committed    a named export of the file',
    'capcheck run etcd --variant serializable           a real cluster in virtual time',
  ],
  run,
};

/** Runs seeds, and reports their results. Returns the exit code. */
export async function run(input: CommandInput<'seeds'>): Promise<number> {
  const { args, flags, given, terminal } = input;
  const reporters = chooseReporters(flags);
  const deadline = deadlineIn(flags.maxTime);
  const seeds = chooseSeeds(input);
  if (seeds.first !== seeds.last) refuseFlags(given, LOG_NAMES, 'requires a single seed');
  if (flags.faults === undefined) refuseFlags(given, ['nemesisInterval'], 'requires --faults');
  const priced = args.find((system) => isPrice({ system }));
  if (priced !== undefined)
    throw new UsageError(`a price is no failure to search for; use: replay ${priced} --seed 1.`);
  const catalogue = await input.load();
  if (flags.out !== undefined) prepareDirectory(flags.out);
  const chosenExperiment = chooseExperiment(catalogue, input, reporters);
  if (chosenExperiment) return runExperiment(catalogue, chosenExperiment, input, reporters);
  const isWanted = flags.save ?? flags.open ?? LOG_NAMES.some((name) => name in given);
  const { shard, ...unsharded } = flags;
  const shardOfRun = shard && (await dividesRuns(input)) ? shard : undefined;
  if (shardOfRun)
    refuseFlags(
      given,
      ['resumable', 'resume', 'queue'],
      'cannot be combined with --shard, which divides a single run of this test',
    );
  if (shardOfRun) refuseFlags(given, ['updateBaseline'], 'needs all shards; pass it to `capcheck merge` instead');
  const campaignFlags = shardOfRun ? unsharded : flags;
  const isComparison = comparesDesigns(flags);
  const results = openResults({ ...input, flags: campaignFlags }, catalogue, () => {
    const chosen = chooseSettings(catalogue, args, { ...flags, save: isWanted }, seeds.first, deadline);
    const settings = settingsThatClaim(catalogue, applyDesigns(catalogue, chosen, flags), flags.guarantee);
    const systems = systemsOf(catalogue, settings);
    const hasDefaultSeeds = (given.seeds ?? given.seed ?? given.testCount) === undefined;
    if (isComparison) {
      const faults = new Set(settings.map(faultsName)).size;
      const compared = chooseSeeds(
        forSystems(input, systems, Math.max(EXPERIMENT_RUNS, Math.ceil(COMPARED_RUNS / faults))),
      );
      return composeHead(catalogue, settings, compared, campaignFlags);
    }
    const affordable = hasDefaultSeeds ? affordableSeeds(systems, settings) : undefined;
    const range = chooseSeeds(forSystems(input, systems, affordable ?? sufficientSeeds(systems, settings)));
    return composeHead(catalogue, settings, range, { ...campaignFlags, hasDefaultSeeds });
  });
  try {
    if (results instanceof ResultsFile && results.wasTorn)
      terminal.err(`capcheck: the last line of ${results.path} was truncated; its run will be repeated.\n`);
    if (results instanceof ResultsFile) await confirmResults(catalogue, results);
    const systems = systemsOf(catalogue, results.head.settings);
    const [system] = systems;
    if (systems.map(capabilitiesOf).some(({ usesKernelNetwork, isLong }) => !usesKernelNetwork || isLong))
      refuseFlags(given, ['logNetSend', 'logNetRecv'], 'applies only to simulated runs that are short enough to trace');
    if (!system!.runner.divide || results.numbers.total > 1 || flags.queue !== undefined)
      refuseFlags(given, shardOfRun ? ['shard'] : ['updateBaseline'], 'requires one atomicity test and one seed');
    const save = isWanted || (flags.bin !== undefined && results.numbers.total === 1);
    // What a changed setting breaks does not belong among the failures in the usual overview.
    const defaultOut =
      results instanceof ResultsFile ? undefined : flags.set && join(DEFAULT_DIRECTORY, DESIGNS_FOLDER);
    const finished = await performRuns(
      catalogue,
      results,
      { ...flags, save, deadline, shardOfRun, defaultOut },
      terminal,
    );
    if (finished.lastRun !== undefined) terminal.err(logText(finished.lastRun.run, flags));
    if (shardOfRun && finished.lastRun) saveShard(system!, finished.lastRun.run, finished.directory!, terminal);
    const conclude = isComparison ? (await import('../../actions/run/finish-comparison.ts')).finishComparison : finish;
    const { summary, code } = await (flags.updateBaseline ? updateBaseline : conclude)(finished, reporters, terminal);
    const page = summary.lastRun?.page;
    if (flags.open === true && page !== undefined) openInBrowser(page);
    return code;
  } catch (error) {
    // The command starts over, under another code version.
    if (error instanceof NeedsEngineError && results instanceof ResultsFile && results.count === 0)
      rmSync(results.path);
    throw error;
  } finally {
    results.close();
  }
}

/** An experiment is about all of its runs, so its failures are saved as they were found. */
async function runExperiment(
  catalogue: Catalogue,
  { system, experiment }: ChosenExperiment,
  input: CommandInput<'seeds'>,
  reporters: readonly ChosenReporter[],
): Promise<number> {
  const { flags, terminal } = input;
  const seeds = chooseSeeds(forSystems(input, [system], experiment.runs ?? EXPERIMENT_RUNS));
  const results = new MemoryResults(composeHead(catalogue, settingsOfExperiment(catalogue, system, experiment), seeds));
  const defaultOut = join(DEFAULT_DIRECTORY, EXPERIMENTS_FOLDER, fileNameOf(`${system.name}-${experiment.name}`));
  const options = { ...flags, shrink: false, announces: false, deadline: deadlineIn(flags.maxTime), defaultOut };
  const finished = await performRuns(catalogue, results, options, terminal);
  const { finishExperiment } = await import('../../actions/run/finish-comparison.ts');
  return (await finishExperiment(experiment, finished, reporters, terminal)).code;
}

/** Whether `--shard` divides a single run, rather than the runs of a campaign. */
async function dividesRuns({ load }: CommandInput): Promise<boolean> {
  const { variants } = await load({ flags: {} });
  return [...variants.values()].some(({ runner }) => runner.divide);
}

/** Opens a report in the browser. Errors are ignored, since the path has already been printed. */
function openInBrowser(file: string): void {
  const opener = process.platform === 'darwin' ? 'open' : 'xdg-open';
  spawn(opener, [file], { detached: true, stdio: 'ignore' })
    .on('error', () => undefined)
    .unref();
}

/** The selected events of a traced run, in time order. */
function logText({ trace, output: real }: Run, { logStderr, logNetSend, logNetRecv }: Flags): string {
  const messages = trace?.messages ?? [];
  const received = (logNetRecv === true ? messages : []).flatMap(({ from, to, text, arrivals }) =>
    arrivals.flatMap(({ micros, isLost }) => (isLost ? [] : [{ micros, text: `recv ${from} → ${to} ${text}` }])),
  );
  const output = (logStderr === true ? (real ?? (trace ? outputOf(trace) : [])) : []).map(({ micros, node, text }) => {
    return { micros, text: `${node} | ${text}` };
  });
  const sent = (logNetSend === true ? messages : []).map(({ sentMicros, from, to, text }) => {
    return { micros: sentMicros, text: `send ${from} → ${to} ${text}` };
  });
  const lines = [...received, ...output, ...sent].sort((a, b) => a.micros - b.micros);
  return lines.map((line) => `${formatLogLine(line)}\n`).join('');
}
