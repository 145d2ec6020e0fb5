import { setImmediate } from 'node:timers/promises';
import { entryFile, PROGRAMS } from '../../package-files.ts';
import { startThreads } from '../thread-pool.ts';
import { type Probe, probe, type ProbeTask } from './probe.ts';
import type { System } from '../../system/system.ts';

/** Runs probes, possibly in parallel. */
export interface Prober {
  readonly workers: number;
  probe(task: ProbeTask): Promise<Probe>;
  close(): Promise<void>;
}

/** A prober that runs in the calling thread. */
export function inPlaceProber(system: System): Prober {
  return {
    workers: 1,
    probe: async (task) => {
      // Gives signal handlers a chance to run.
      await setImmediate();
      return probe(system, task);
    },
    close: () => Promise.resolve(),
  };
}

/**
 * A prober that runs on threads. The caller must close it.
 *
 * @param modules the files that export the systems, as for `loadCatalog`
 */
export function threadProber(modules: readonly string[], workers: number): Prober {
  const pool = startThreads<ProbeTask, Probe>(entryFile(PROGRAMS.probeWorker), workers, { workerData: modules });
  return { workers, probe: (task) => pool.run(task), close: () => pool.close() };
}
