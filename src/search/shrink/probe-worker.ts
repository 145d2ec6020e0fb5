import { workerData } from 'node:worker_threads';
import { type Probe, probe, type ProbeTask } from './probe.ts';
import { loadCatalog } from '../catalog.ts';
import { systemNamed } from '../../system/look-up.ts';

const { systems } = await loadCatalog(workerData as readonly string[]);

/** Entry point of a worker thread. */
export default function work(task: ProbeTask): Probe {
  return probe(systemNamed(systems, task.plan.system), task);
}
