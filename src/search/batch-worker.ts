import type { PlanRequest } from './plan.ts';
import { runBatch, type RunOutcome } from './run-batch.ts';
import { loadOwnSystems } from './own-code.ts';

await loadOwnSystems();

/** Entry point of a worker thread. */
export default function work(requests: readonly PlanRequest[]): readonly RunOutcome[] {
  return runBatch(requests);
}
