import type { Job, Worker } from 'bullmq';
import { resultVersion } from '../../code-version.ts';
import { MOST_OPERATIONS } from '../../setting.ts';
import type { Engine } from '../engine.ts';
import {
  type BatchJob,
  type BatchResult,
  LOCK_MILLIS,
  MOST_STALLS,
  queueName,
  STALLED_CHECK_MILLIS,
} from './bullmq-engine.ts';
import { loadBullmq } from './redis.ts';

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

/** Runs jobs of campaigns with this code version until the signal is aborted. Returns the number of runs. */
export async function serve({ url, engine, signal, onReady, onTrouble }: ServeOptions): Promise<number> {
  const { bullmq, connection, onError } = await loadBullmq(url, onTrouble);
  let runs = 0;
  const perform = async (job: Job<BatchJob, BatchResult>): Promise<BatchResult> => {
    const { codeVersion, requests } = job.data;
    if (codeVersion !== resultVersion()) throw new Error('the job lacks the code version of its queue');
    if (requests.some(({ operations }) => operations > MOST_OPERATIONS))
      throw new Error(`the job has a run of more than ${MOST_OPERATIONS} operations`);
    const outcomes = await engine.perform(requests, signal);
    runs += outcomes.length;
    return outcomes;
  };
  const worker: Worker<BatchJob, BatchResult> = new bullmq.Worker(queueName(), perform, {
    connection,
    concurrency: engine.width,
    lockDuration: LOCK_MILLIS,
    stalledInterval: STALLED_CHECK_MILLIS,
    maxStalledCount: MOST_STALLS,
  });
  worker.on('error', onError);
  await worker.waitUntilReady();
  onReady();
  await aborted(signal);
  await worker.close();
  connection.disconnect();
  return runs;
}

function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener('abort', () => {
      resolve();
    });
  });
}
