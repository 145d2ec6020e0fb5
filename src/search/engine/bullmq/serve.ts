import type { Job, Worker } from 'bullmq';
import { resultVersion } from '../../code-version.ts';
import { MOST_OPERATIONS } from '../../setting.ts';
import type { Engine } from '../engine.ts';
import {
  type BatchJob,
  type BatchResult,
  LOCK_MILLIS,
  MOST_STALLS,
  QUEUE_NAME,
  STALLED_CHECK_MILLIS,
} from './bullmq-engine.ts';
import { EngineError, loadBullmq } from './redis.ts';

/** Options of a worker. */
export interface ServeOptions {
  readonly url: URL;
  /** Must use threads, so that this thread can renew the locks of its jobs in Redis. */
  readonly engine: Engine;
  /** Ends the worker, after its running jobs. */
  readonly signal: AbortSignal;
  readonly onReady: () => void;
  readonly onTrouble: (text: string) => void;
}

/**
 * Runs jobs of campaigns until the signal is aborted. Returns the number of runs.
 *
 * @throws EngineError when a campaign has another code version. Its job returns to the queue, for workers with that
 * version.
 */
export async function serve({ url, engine, signal, onReady, onTrouble }: ServeOptions): Promise<number> {
  const { bullmq, connection, onError } = await loadBullmq(url, onTrouble);
  let runs = 0;
  const refusal = new AbortController();
  const perform = async (job: Job<BatchJob, BatchResult>, token?: string): Promise<BatchResult> => {
    const { codeVersion, requests } = job.data;
    // No worker could do such a job: given back, it would end one after the other.
    if (typeof codeVersion !== 'string') throw new Error('the job has no code version');
    if (codeVersion !== resultVersion()) {
      refusal.abort(strangerError(codeVersion));
      // Without the pause, this worker would fetch the same job again.
      await worker.pause(true);
      await job.moveToWait(token);
      throw new bullmq.WaitingError();
    }
    if (requests.some(({ operations }) => operations > MOST_OPERATIONS))
      throw new Error(`the job has a run of more than ${MOST_OPERATIONS} operations`);
    const outcomes = await engine.perform(requests, signal);
    runs += outcomes.length;
    return outcomes;
  };
  const worker: Worker<BatchJob, BatchResult> = new bullmq.Worker(QUEUE_NAME, perform, {
    connection,
    concurrency: engine.width,
    lockDuration: LOCK_MILLIS,
    stalledInterval: STALLED_CHECK_MILLIS,
    maxStalledCount: MOST_STALLS,
  });
  worker.on('error', onError);
  await worker.waitUntilReady();
  onReady();
  await aborted(AbortSignal.any([signal, refusal.signal]));
  await worker.close();
  connection.disconnect();
  if (refusal.signal.aborted) throw refusal.signal.reason;
  return runs;
}

function strangerError(codeVersion: string): EngineError {
  return new EngineError(
    `a campaign asks for code version ${codeVersion}, and this worker has ${resultVersion()}: results would not be the same. The job went back; install the same version on all machines.`,
  );
}

function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener('abort', () => {
      resolve();
    });
  });
}
