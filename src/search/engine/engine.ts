import { setFlagsFromString } from 'node:v8';
import { Piscina } from 'piscina';
import type { PlanRequest } from '../plan.ts';
import { runBatch, type RunOutcome } from '../run-batch.ts';

/** Runs and judges plans: in this thread, in other threads, or on other machines. */
export interface Engine {
  /** Number of concurrent batches that keep the engine busy. */
  readonly width: number;
  /** Number of runs in a batch: large enough to make the transfer cheap, small enough to make a lost batch cheap. */
  readonly batchRuns: number;
  /**
   * Runs a batch and returns an outcome for each request, in any order. After an abort, a batch that has not started
   * may return fewer.
   *
   * @throws LostBatchError when the thread or process that ran the batch died; any other error ends the campaign
   */
  perform(batch: readonly PlanRequest[], signal: AbortSignal): Promise<readonly RunOutcome[]>;
  close(): Promise<void>;
}

/** A batch without result, since its thread or process died. The message has the cause. */
export class LostBatchError extends Error {
  override readonly name = 'LostBatchError';
}

/** Runs of one system in one thread, below which V8 spends more time on its best code than that code saves. */
export const FEW_RUNS = 400;

/** Sets up V8 for a process of the command that simulates. docs/speed.md has what the flags gain. */
export function tuneV8({ hasFewRuns = false }: { readonly hasFewRuns?: boolean } = {}): void {
  // V8 takes objects that live as long as a run for permanent, and would allocate their like in the old generation.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // Helper threads mostly wait for each other: few objects survive, and every core has work.
  setFlagsFromString('--no-parallel-scavenge');
  // Versions after Node 20 have a quicker compiler for such code, and other flags.
  if (!hasFewRuns || !process.versions.v8.startsWith('11.')) return;
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=400');
  setFlagsFromString('--interrupt-budget=200000');
  setFlagsFromString('--no-turbo-inline-array-builtins');
  setFlagsFromString('--no-turbo-loop-peeling');
}

/** An engine that runs all plans in the calling thread. */
export function inPlaceEngine(): Engine {
  return {
    width: 1,
    batchRuns: 1,
    perform: async (batch) => {
      await breathe();
      return runBatch(batch);
    },
    close: () => Promise.resolve(),
  };
}

/** Gives timers and signal handlers a chance to run. */
function breathe(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}

/** One running and one waiting batch, so that no thread is idle between batches. */
const BATCHES_A_THREAD = 2;

/** Hardly any object outlives its run. With memory for several runs, a garbage collection finds few live objects. */
const YOUNG_GENERATION_MB = 64;

const WORKER: URL = new URL('../batch-worker.js', import.meta.url);

type Pool = Piscina<readonly PlanRequest[], readonly RunOutcome[]>;

/**
 * An engine that runs batches on threads of this process. Each run is its own batch: a run takes tens of milliseconds,
 * so the transfer is cheap, and results arrive early. `worker` is the module of the threads.
 */
export function threadEngine(threads: number, worker: URL = WORKER): Engine {
  const pool = startPool(worker, threads, BATCHES_A_THREAD);
  let solitary: Pool | undefined;
  return {
    width: threads * BATCHES_A_THREAD,
    batchRuns: 1,
    perform: async (batch) => {
      try {
        return await pool.run(batch);
      } catch {
        // A concurrent batch may have killed the thread, so this one runs again alone.
        solitary ??= startPool(worker, 1, 1);
        return performAlone(solitary, batch);
      }
    },
    close: async () => {
      await Promise.all([pool.close(), solitary?.close()]);
    },
  };
}

function startPool(worker: URL, threads: number, concurrentTasksPerWorker: number): Pool {
  return new Piscina<readonly PlanRequest[], readonly RunOutcome[]>({
    filename: worker.href,
    minThreads: threads,
    maxThreads: threads,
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
