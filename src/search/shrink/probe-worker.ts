import { type Probe, probe, type ProbeTask } from './probe.ts';
import { loadOwnSystems } from '../own-code.ts';

await loadOwnSystems();

/** Entry point of a worker thread. */
export default function work(task: ProbeTask): Probe {
  return probe(task);
}
