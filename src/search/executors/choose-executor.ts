import { availableParallelism } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import type { Catalogue } from '../../definition/catalogue.ts';
import { capabilitiesOf } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { hasPassed } from '../../support/deadline.ts';
import { inPlaceProber, type Prober, threadProber } from '../shrink/prober.ts';
import { parseRedisUrl } from './bullmq/redis-url.ts';
import {
  BATCHES_A_THREAD,
  type Executor,
  inPlaceExecutor,
  type LocalExecutor,
  type RunLimits,
  threadExecutor,
} from './executor.ts';

/** Where runs are executed. */
export interface ExecutorOptions {
  /** The URL of a Redis server, or `local`. */
  readonly queue?: string;
  /** Maximum number of threads. Default: one per core. */
  readonly workers?: number;
}

/**
 * Returns the job queue's URL, or undefined for `local`. The URL can also come from `CAPCHECK_QUEUE`, because a
 * password on the command line is visible to the machine's other users.
 * @throws QueueError for an invalid URL
 */
export function chooseQueue({ queue = process.env['CAPCHECK_QUEUE'] ?? 'local' }: ExecutorOptions): URL | undefined {
  return queue === 'local' ? undefined : parseRedisUrl(queue);
}

export function chooseWorkers({ workers = availableParallelism() }: ExecutorOptions): number {
  return workers;
}

/** Creates an executor that uses worker threads, or the calling thread if there is only one worker or one run. */
export function localExecutor(
  { systems, modules }: Catalogue,
  workers: number,
  runs: number,
  limits: RunLimits = {},
): LocalExecutor {
  const threads = Math.min(workers, runs);
  // Don't start threads once the deadline has passed. Only the first run still happens, and this thread may already
  // have done it as a preflight.
  if (threads > 1 && !hasPassed(limits.deadline)) return threadExecutor(modules, threads, limits);
  return inPlaceExecutor(systems, undefined, limits.interrupt);
}

/**
 * Like `localExecutor`, for a test whose first run already happened on this thread as a preflight. Worker threads start
 * only after that run's result is reported, since it may end the search.
 */
export function executorAfterPreflight(
  catalogue: Catalogue,
  workers: number,
  runs: number,
  limits: RunLimits = {},
): Executor {
  const here = inPlaceExecutor(catalogue.systems, undefined, limits.interrupt);
  const threads = Math.min(workers, runs - 1);
  if (threads <= 1) return here;
  let first: ReturnType<Executor['perform']> | undefined;
  let others: Executor | undefined;
  return {
    width: threads * BATCHES_A_THREAD,
    batchRuns: 1,
    async perform(batch, signal, onEarlyFailure) {
      if (first === undefined) return (first = here.perform(batch, signal, onEarlyFailure));
      await first;
      // Yield, so that the caller can handle the first result and abort if it wants to.
      await setImmediate();
      return signal.aborted
        ? []
        : (others ??= threadExecutor(catalogue.modules, threads, limits)).perform(batch, signal, onEarlyFailure);
    },
    close: async () => others?.close(),
  };
}

/** A prober for exact runs: on threads or, for one thread, in the calling thread. */
export function chooseProber({ modules }: Catalogue, system: System, options: ExecutorOptions): Prober {
  const workers = chooseWorkers(options);
  if (workers === 1) return inPlaceProber(system);
  const start = (): Prober => threadProber(modules, workers);
  return options.workers === undefined && capabilitiesOf(system).isFast ? inPlaceProber(system, start) : start();
}
