import { workerData } from 'node:worker_threads';
import type { PlanRequest } from './plan.ts';
import { runBatch, type RunOutcome } from './run-batch.ts';
import { loadCatalog } from './catalog.ts';

const { systems } = await loadCatalog(workerData as readonly string[]);

/** Entry point of a worker thread. */
export default function work(requests: readonly PlanRequest[]): readonly RunOutcome[] {
  return runBatch(systems, requests);
}
