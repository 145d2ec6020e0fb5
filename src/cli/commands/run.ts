import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { isExact, systemNamed } from '../../definition/systems/look-up.ts';
import type { Catalog } from '../../runners/catalog.ts';
import type { Results } from '../../search/campaign/memory-results.ts';
import { ResultsFile } from '../../search/campaign/results-file.ts';
import type { StopReason } from '../../search/campaign/summary.ts';
import { bullmqEngine } from '../../search/engine/bullmq/bullmq-engine.ts';
import { inPlaceEngine, tuneV8 } from '../../search/engine/engine.ts';
import type { CheckedRun } from '../../search/plans/check-run.ts';
import { type CommandDefinition, type CommandInput, DEFAULT_DIRECTORY, forSystems, RUNS_FOLDER } from '../command.ts';
import { composeHead, confirmResults, openResults, prepareDirectory } from '../options/campaign-options.ts';
import { settingsThatClaim } from '../options/choose-guarantees.ts';
import { chooseQueue, chooseWorkers, localEngine } from '../options/engine-options.ts';
import { optionNames } from '../options/option.ts';
import { chooseSeeds, chooseSettings, readScenario } from '../options/plan-options.ts';
import { chooseReporters } from '../options/reporter-options.ts';
import { OUTPUT_OPTIONS, PLAN_OPTIONS, SAVING_OPTIONS, SEARCH_OPTIONS, SEED_OPTIONS } from '../options/run-options.ts';
import { type OptionName, refuseFlags } from '../options/table.ts';
import { CODE_OPTIONS, PROGRAM_OPTIONS, TEST_OPTIONS } from '../options/test-options.ts';
import { logText } from '../output/node-logs.ts';
import { narrateRuns } from '../output/progress.ts';
import { finish } from '../run/finish.ts';
import type { Loaded } from '../run/live-counterpart.ts';
import { runExhaustive } from '../run/run-exhaustive.ts';
import { runWithProgress } from '../run/run-with-progress.ts';

/** The flags of `run`, and of the commands that give it other defaults. */
export const RUN_NAMES: readonly OptionName[] = [
  ...optionNames(PLAN_OPTIONS),
  ...optionNames(SEED_OPTIONS),
  ...optionNames(CODE_OPTIONS),
  ...optionNames(TEST_OPTIONS),
  ...optionNames(SEARCH_OPTIONS),
  ...optionNames(OUTPUT_OPTIONS),
  ...optionNames(SAVING_OPTIONS),
];

const LOG_NAMES: readonly OptionName[] = ['logStderr', 'logNetSend', 'logNetRecv'];

export const RUN: CommandDefinition<'seeds'> = {
  description:
    'Runs each test or system (default: all reference systems) with each seed under faults, and checks every history. ' +
    `For each kind of failure, saves the shortest run as a case with a page, in --out or ${DEFAULT_DIRECTORY}, and prints ` +
    'a command that reproduces it.',
  argument: ['[system...]', 'the path of a test file, or names of systems or stores (see `capcheck list`)'],
  options: [...RUN_NAMES, ...optionNames(PROGRAM_OPTIONS), 'exhaustive', 'maxFaults'],
  defaults: { seeds: '1..30' },
  supervisedDefaults: { seeds: '1..10' },
  examples: [
    'capcheck run ./shop.ts --seeds 1..300              test your own services',
    'capcheck run ./shop.ts --variant read-committed    another export of the file',
    'capcheck run etcd --variant serializable           a real cluster in virtual time',
    'capcheck run SYSTEM --faults partition,crash',
    'capcheck run SYSTEM --faults split-brain --variant NAME',
  ],
  run,
};

/** Runs seeds, and reports their results. Returns the exit code. */
export async function run(input: CommandInput<'seeds'>): Promise<number> {
  const { args, flags, given, terminal } = input;
  if (flags.exhaustive === true) return runExhaustive(input);
  refuseFlags(given, ['maxFaults'], 'requires --exhaustive');
  if (flags.bin === undefined) refuseFlags(given, ['nodeCount'], 'requires --bin or `run --exhaustive`');
  const seeds = chooseSeeds(input);
  if (seeds.first !== seeds.last) refuseFlags(given, LOG_NAMES, 'requires a single seed');
  if (flags.faults === undefined) refuseFlags(given, ['nemesisInterval'], 'requires --faults');
  const reporters = chooseReporters(flags);
  const { catalog, scenario, compare } = await loadWithScenario(input);
  if (flags.out !== undefined) prepareDirectory(flags.out);
  const results = openResults(input, () => {
    const chosen = chooseSettings(catalog, args, flags, scenario, seeds.first);
    const settings = settingsThatClaim(catalog, chosen, flags.guarantee);
    const systems = settings.map(({ system }) => systemNamed(catalog.systems, system));
    return composeHead(catalog, settings, chooseSeeds(forSystems(input, systems)), flags);
  });
  try {
    if (results instanceof ResultsFile && results.wasTorn)
      terminal.err(`capcheck: the last line of ${results.path} was truncated; its run will be repeated.\n`);
    if (results instanceof ResultsFile) await confirmResults(catalog, results);
    const { ended, lastRun } = await perform(input, catalog, results);
    if (lastRun !== undefined) terminal.err(logText(lastRun.run, flags));
    const { out: directory = DEFAULT_DIRECTORY, guarantee } = flags;
    const finished = { systems: catalog.systems, results, ended, directory, lastRun, isReportWanted: 'out' in flags };
    const { summary, code } = await finish({ ...finished, ...(guarantee && { guarantee }) }, reporters, terminal);
    const page = (lastRun && ended !== 'interrupted' && compare?.(lastRun)) || summary.lastRun?.page;
    if (flags.open === true && page !== undefined) openInBrowser(page);
    return code;
  } finally {
    results.close();
  }
}

async function loadWithScenario(input: CommandInput): Promise<Loaded> {
  const { flags, load } = input;
  if (flags.live === true && flags.scenario !== undefined)
    return (await import('../run/live-counterpart.ts')).loadWithCounterpart(input);
  const catalog = await load();
  return { catalog, scenario: readScenario(catalog.systems, flags) };
}

/** Performs the missing runs: here if they are saved, otherwise on threads or through a queue. */
async function perform(
  { flags, given, terminal }: CommandInput,
  catalog: Catalog,
  results: Results,
): Promise<{ readonly ended: StopReason; readonly lastRun: CheckedRun | undefined }> {
  const { head, numbers } = results;
  const systems = head.settings.map(({ system }) => systemNamed(catalog.systems, system));
  if (systems.some(({ runner, usesKernelNetwork }) => runner !== undefined && usesKernelNetwork !== true))
    refuseFlags(given, ['logNetSend', 'logNetRecv'], 'applies only to simulated runs');
  const hasProgram = systems.some(({ runner }) => runner?.name === 'program');
  const isRealTime = !systems.every(isExact);
  const isWanted = flags.save ?? flags.open ?? LOG_NAMES.some((name) => name in given);
  const isSaved = isRealTime || isWanted || (flags.bin !== undefined && numbers.total === 1);
  const limits = { ...flags, stopsIfBroken: hasProgram || isRealTime };
  tuneV8();
  if (!isSaved) {
    const url = chooseQueue(flags);
    const runs = numbers.countInShard(head.shard) - results.count;
    const note = (text: string): void => terminal.err(`capcheck: ${text}\n`);
    const engine = url === undefined ? localEngine(catalog, chooseWorkers(flags), runs) : await bullmqEngine(url, note);
    return { ended: await runWithProgress(results, engine, limits, terminal), lastRun: undefined };
  }
  if (flags.queue !== 'local')
    refuseFlags(given, ['queue'], 'cannot be used for runs that are saved or take real time');
  if (isRealTime && flags.workers !== 1)
    refuseFlags(given, ['workers'], 'must be 1, since runs in real time never overlap');
  const { out = DEFAULT_DIRECTORY } = flags;
  prepareDirectory(out);
  const { signal } = terminal;
  // A run of a program blocks this thread, so a handler of Ctrl-C would have to wait for its end.
  if (hasProgram && !signal.aborted) terminal.releaseSignal?.();
  let lastRun: CheckedRun | undefined;
  const engine = inPlaceEngine(catalog.systems, {
    directory: join(out, RUNS_FOLDER),
    signal,
    ...(isRealTime && narrateRuns(terminal)),
    onSaved: (checked) => void (lastRun = checked),
  });
  // A progress bar would overwrite the lines about each run.
  const ended = await runWithProgress(
    results,
    engine,
    limits,
    isRealTime ? { ...terminal, isInteractive: false } : terminal,
  );
  return { ended, lastRun };
}

/** Opens a page in the browser. Failure is ignored, since the path has been printed. */
function openInBrowser(file: string): void {
  const opener = process.platform === 'darwin' ? 'open' : 'xdg-open';
  spawn(opener, [file], { detached: true, stdio: 'ignore' })
    .on('error', () => undefined)
    .unref();
}
