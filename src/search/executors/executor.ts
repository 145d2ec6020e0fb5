import { setImmediate } from 'node:timers/promises';
import type { Piscina } from 'piscina';
import type { Module } from '../../definition/catalogue.ts';
import type { PlanRequest } from '../../definition/plan.ts';
import type { System } from '../../definition/systems/system.ts';
import { INTERRUPT_GRACE_MILLIS } from '../../support/deadline.ts';
import { entryFile, PROGRAMS } from '../../support/package-files.ts';
import { startThreads } from '../../support/thread-pool.ts';
import type { SaveOptions } from '../cases/saved-run.ts';
import { performRecallTask, type RecallOutcome, type RecallTask } from '../recall/recall-task.ts';
import { type OnEarlyFailure, runBatch, type RunOutcome } from './run-batch.ts';

/** Runs and checks plans: in this thread, in other threads, or on other machines. */
export interface Executor {
  /** Number of concurrent batches that keep the executor busy. */
  readonly width: number;
  /** Number of runs in a batch: large enough to make the transfer cheap, small enough to make a lost batch cheap. */
  readonly batchRuns: number;
  /**
   * Runs a batch and returns an outcome for each request, in any order. After an abort, a batch that has not started
   * may return fewer.
   *
   * @throws LostBatchError when the thread or process that ran the batch died; any other error ends the campaign
   */
  perform(
    batch: readonly PlanRequest[],
    signal: AbortSignal,
    onEarlyFailure?: OnEarlyFailure,
  ): Promise<readonly RunOutcome[]>;
  /** Releases the executor, and abandons any batch that is still running. */
  close(): Promise<void>;
}

/** An executor in this process. */
export interface LocalExecutor extends Executor {
  /** Performs a task of `recall`. An abort terminates its thread and rejects, since shrinking can take long. */
  recall(task: RecallTask, signal?: AbortSignal): Promise<RecallOutcome>;
}

/** A batch without result, since its thread or process died. The message has the cause. */
export class LostBatchError extends Error {
  override readonly name = 'LostBatchError';
}

/**
 * An executor that runs all plans in the calling thread. With `saving`, it saves each run.
 *
 * @param interrupt abandons a run that doesn't end soon afterwards
 */
export function inPlaceExecutor(
  systems: readonly System[],
  saving?: SaveOptions,
  interrupt?: AbortSignal,
): LocalExecutor {
  return {
    width: 1,
    batchRuns: 1,
    perform: async (batch, _signal, onEarlyFailure) => {
      // Gives timers and signal handlers a chance to run.
      await setImmediate();
      const outcomes = await runBatch(systems, batch, saving, interrupt, onEarlyFailure);
      // A signal that came during the batch must be handled before the caller starts another.
      await setImmediate();
      return outcomes;
    },
    recall: (task) => performRecallTask(systems, task),
    close: () => Promise.resolve(),
  };
}

/** One running and one waiting batch, so that no thread is idle between batches. */
export const BATCHES_A_THREAD = 2;

/** Big enough for several runs. Few objects outlive their run, so each garbage collection then has little to copy. */
const YOUNG_GENERATION_MB = 64;

const WORKER: URL = entryFile(PROGRAMS.batchWorker);

export interface BatchWorkerData {
  readonly modules: readonly Module[];
  readonly deadline: number | undefined;
}

/** When an executor gives up runs. */
export interface RunLimits {
  /** Batches that haven't started by this time are skipped. */
  readonly deadline?: number | undefined;
  /** Abandons the runs that don't end soon afterwards. */
  readonly interrupt?: AbortSignal | undefined;
}

type Pool = Piscina<readonly PlanRequest[], readonly RunOutcome[]>;

/**
 * An executor that runs plans on worker threads. Each batch is a single run, so results arrive promptly. The messaging
 * overhead is small next to a run's tens of milliseconds.
 *
 * @param modules the files that export the systems, as for `loadCatalogue`
 * @param worker the threads' entry point
 */
export function threadExecutor(
  modules: readonly Module[],
  threads: number,
  { deadline, interrupt }: RunLimits = {},
  worker: URL = WORKER,
): LocalExecutor {
  const data = { modules, deadline };
  const pool = startPool(worker, data, threads, BATCHES_A_THREAD);
  let solitary: Pool | undefined;
  let isClosed = false;
  const destroy = async (): Promise<void> => {
    isClosed = true;
    // Piscina emits an error if the result of an abandoned batch arrives while its thread is being stopped.
    const pools = solitary === undefined ? [pool] : [pool, solitary];
    await Promise.all(pools.map((one) => one.on('error', () => undefined).destroy()));
  };
  interrupt?.addEventListener('abort', () => setTimeout(() => void destroy(), INTERRUPT_GRACE_MILLIS).unref());
  return {
    width: threads * BATCHES_A_THREAD,
    batchRuns: 1,
    perform: async (batch, _signal, onEarlyFailure) => {
      if (onEarlyFailure) pool.removeAllListeners('message').on('message', onEarlyFailure);
      try {
        return await pool.run(batch);
      } catch {
        if (isClosed) return [];
        // Another batch on the same thread may have caused the crash, so retry this batch in isolation.
        solitary ??= startPool(worker, data, 1, 1);
        return performAlone(solitary, batch);
      }
    },
    recall: (task, signal) => (pool as Piscina).run(task, { name: 'recallTask', signal: signal ?? null }),
    // After an interrupt, don't wait for the threads: one may be blocked on a program that hangs.
    close: async () => (isClosed ? undefined : destroy()),
  };
}

function startPool(worker: URL, workerData: BatchWorkerData, threads: number, concurrentTasksPerWorker: number): Pool {
  return startThreads(worker, threads, {
    workerData,
    concurrentTasksPerWorker,
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
  });
}

async function performAlone(pool: Pool, batch: readonly PlanRequest[]): Promise<readonly RunOutcome[]> {
  try {
    return await pool.run(batch);
  } catch (error) {
    throw new LostBatchError(`a worker thread died: ${error instanceof Error ? error.message : String(error)}`);
  }
}
