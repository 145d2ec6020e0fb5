import { setImmediate } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import type { PlanRequest } from '../../definition/plan.ts';
import { systemNamed } from '../../definition/systems/look-up.ts';
import type { BatchWorkerData } from '../../search/executors/executor.ts';
import { runBatch, type RunOutcome } from '../../search/executors/run-batch.ts';
import { performRecallTask, type RecallOutcome, type RecallTask } from '../../search/recall/recall-task.ts';
import { type Probe, probe, type ProbeTask } from '../../search/shrink/probe.ts';
import { loadCatalogue } from '../../services/load-catalogue.ts';
import { hasPassed } from '../../support/deadline.ts';
import { mapStackTraces } from '../../support/source-positions.ts';

mapStackTraces();
const { modules, deadline } = workerData as BatchWorkerData;
const { systems } = await loadCatalogue(modules);

/** Entry point of a worker thread. */
export default async function work(requests: readonly PlanRequest[]): Promise<readonly RunOutcome[]> {
  // Yield so that the previous batch's result is sent first, in case this batch gets stuck.
  await setImmediate();
  return runBatch(systems, hasPassed(deadline) ? [] : requests, undefined, undefined, (failure) =>
    parentPort!.postMessage(failure, []),
  );
}

/** The entry point for a task of `recall`. */
export function recallTask(task: RecallTask): Promise<RecallOutcome> {
  return performRecallTask(systems, task);
}

/** The entry point for a run of `shrink` or `explain`. */
export function probeTask(task: ProbeTask): Promise<Probe> {
  return probe(systemNamed(systems, task.plan.system), task);
}
