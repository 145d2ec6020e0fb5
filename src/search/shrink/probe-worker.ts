import { workerData } from 'node:worker_threads';
import { systemNamed } from '../../definition/systems/look-up.ts';
import { loadCatalog, type Module } from '../../runners/catalog.ts';
import { type Probe, probe, type ProbeTask } from './probe.ts';

const { systems } = await loadCatalog(workerData as readonly Module[]);

/** Entry point of a worker thread. */
export default function work(task: ProbeTask): Promise<Probe> {
  return probe(systemNamed(systems, task.plan.system), task);
}
