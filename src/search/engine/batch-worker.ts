import { workerData } from 'node:worker_threads';
import type { PlanRequest } from '../../definition/plan.ts';
import { loadCatalog, type Module } from '../../runners/catalog.ts';
import { performRecallTask, type RecallOutcome, type RecallTask } from '../recall/recall-task.ts';
import { runBatch, type RunOutcome } from './run-batch.ts';

const { systems } = await loadCatalog(workerData as readonly Module[]);

/** Entry point of a worker thread. */
export default function work(requests: readonly PlanRequest[]): Promise<readonly RunOutcome[]> {
  return runBatch(systems, requests);
}

/** The entry point for a task of `recall`. */
export function recall(task: RecallTask): Promise<RecallOutcome> {
  return performRecallTask(systems, task);
}
