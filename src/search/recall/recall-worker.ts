import { performRecallTask, type RecallOutcome, type RecallTask } from './recall-task.ts';
import { loadOwnSystems } from '../own-code.ts';

await loadOwnSystems();

/** Entry point of a worker thread. */
export default function work(task: RecallTask): Promise<RecallOutcome> {
  return performRecallTask(task);
}
