import { workerData } from 'node:worker_threads';
import { loadCatalog, type Module } from '../catalog.ts';
import { performRecallTask, type RecallOutcome, type RecallTask } from './recall-task.ts';

const { systems } = await loadCatalog(workerData as readonly Module[]);

/** Entry point of a worker thread. */
export default function work(task: RecallTask): Promise<RecallOutcome> {
  return performRecallTask(systems, task);
}
