import { workerData } from 'node:worker_threads';
import { performRecallTask, type RecallOutcome, type RecallTask } from './recall-task.ts';
import { loadCatalog } from '../catalog.ts';

const { systems } = await loadCatalog(workerData as readonly string[]);

/** Entry point of a worker thread. */
export default function work(task: RecallTask): Promise<RecallOutcome> {
  return performRecallTask(systems, task);
}
