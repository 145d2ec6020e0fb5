import { join } from 'node:path';
import type { Catalogue } from '../../definition/catalogue.ts';
import { capabilitiesOf, isExact } from '../../definition/systems/look-up.ts';
import { narrateRuns } from '../../report/progress.ts';
import type { Terminal } from '../../report/terminal.ts';
import { systemsOf } from '../../search/campaign/choose-settings.ts';
import { MemoryResults, type Results } from '../../search/campaign/memory-results.ts';
import { repeatingFirstPass } from '../../search/determinism/repeat-first-pass.ts';
import { bullmqExecutor } from '../../search/executors/bullmq/bullmq-executor.ts';
import {
  chooseQueue,
  chooseWorkers,
  executorAfterPreflight,
  type ExecutorOptions,
  localExecutor,
} from '../../search/executors/choose-executor.ts';
import { inPlaceExecutor } from '../../search/executors/executor.ts';
import type { CheckedRun } from '../../search/plans/check-run.ts';
import { UsageError } from '../../support/errors.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import type { Shard } from '../../support/shard.ts';
import { DEFAULT_DIRECTORY, RUNS_FOLDER } from '../folders.ts';
import { type Finished, refuseForeignReport } from './finish.ts';
import { runWithProgress, type StopConditions } from './run-with-progress.ts';

/** Options of `performRuns`. */
export interface PerformOptions extends ExecutorOptions, Omit<StopConditions, 'stopsIfBroken' | 'isPerSystem'> {
  /** Whether to save every run to disk. Real-time runs are always saved. */
  readonly save?: boolean;
  /** Whether failures are shrunk. Default: true. */
  readonly shrink?: boolean;
  /** Whether the first failure is printed at once. Default: true. */
  readonly announces?: boolean;
  /** The directory of results. */
  readonly out?: string;
  /** Replaces the usual directory if `out` is not given. */
  readonly defaultOut?: string | undefined;
  /** See `Runner.divide`. A campaign's shard is stored in its results header instead. */
  readonly shardOfRun?: Shard | undefined;
}

/**
 * Performs the runs that have no result yet. Runs that must be saved execute in this thread, and others go to worker
 * threads or a queue. Pass the result to `finish`.
 * @throws UsageError if the systems don't support an option
 */
export async function performRuns(
  catalogue: Catalogue,
  results: Results,
  options: PerformOptions,
  terminal: Terminal,
): Promise<Finished> {
  const { head, numbers } = results;
  const directory = options.out ?? options.defaultOut ?? DEFAULT_DIRECTORY;
  const { queue = 'local', workers = 1, guarantee, deadline = Infinity } = options;
  const systems = systemsOf(catalogue, head.settings);
  const mayBlock = systems.some((system) => capabilitiesOf(system).mayBlock);
  const isRealTime = !systems.every(isExact);
  const isLong = queue === 'local' && systems.every((system) => capabilitiesOf(system).isLong);
  const isNarrated = isRealTime || isLong;
  const isPerSystem = (catalogue.arrays?.size ?? 0) > 0;
  // A long run reports its findings as it goes.
  const limits = {
    ...options,
    isPerSystem,
    stopsIfBroken: mayBlock || isRealTime,
    announces: !isLong && options.announces !== false,
  };
  const isReportWanted = options.out !== undefined;
  if (isReportWanted && results instanceof MemoryResults) refuseForeignReport(directory);
  const finished = {
    // Designs are not in the catalogue.
    systems: [...new Map([...catalogue.systems, ...systems].map((system) => [system.name, system])).values()],
    results,
    directory,
    isReportWanted,
    shrink: options.shrink !== false,
    deadline,
    ...(guarantee && { guarantee }),
  };
  const timeLimit = deadline < Infinity ? [AbortSignal.timeout(Math.max(0, Math.ceil(deadline - Date.now())))] : [];
  const signal = AbortSignal.any([terminal.signal, ...timeLimit]);
  if (!isNarrated && options.save !== true) {
    const url = chooseQueue(options);
    const runs = numbers.countInShard(head.shard) - results.count;
    const note = (text: string): void => terminal.err(`capcheck: ${text}\n`);
    const local = capabilitiesOf(systems[0]!).triesFirstPlan ? executorAfterPreflight : localExecutor;
    const executor =
      url === undefined
        ? local(catalogue, chooseWorkers(options), runs, { deadline, interrupt: signal })
        : await bullmqExecutor(url, head.codeVersion, note);
    // A queue performs each plan only once.
    const repeating = repeatingFirstPass(systems, executor, url && inPlaceExecutor(systems));
    return { ...finished, ended: await runWithProgress(results, repeating, limits, terminal) };
  }
  if (queue !== 'local') throw new UsageError('--queue cannot be used for saved or real-time runs.');
  const isDivided = systems.every(({ runner }) => runner.divide);
  if (isRealTime && !isDivided && workers !== 1)
    throw new UsageError('--workers must be 1, because real-time runs cannot run in parallel.');
  prepareDirectory(directory);
  let lastRun: CheckedRun | undefined;
  const { onOperation, ...narration } = narrateRuns(terminal);
  const executor = inPlaceExecutor(catalogue.systems, {
    directory: join(directory, RUNS_FOLDER),
    signal,
    ...(isNarrated && narration),
    ...(isNarrated && !isLong && { onOperation }),
    ...(isDivided && { division: { shard: options.shardOfRun, workers } }),
    onSaved: (checked) => void (lastRun = checked),
  });
  // A progress bar would overwrite the lines about each run.
  const ended = await runWithProgress(
    results,
    executor,
    limits,
    isNarrated ? { ...terminal, isInteractive: false } : terminal,
  );
  const isTimedOut = timeLimit.some(({ aborted }) => aborted) && lastRun?.run.ending?.type === 'stopped';
  return { ...finished, ended: isTimedOut && ended === 'complete' ? 'time-limit' : ended, lastRun };
}
