import { setImmediate } from 'node:timers/promises';
import type { Module } from '../../definition/catalogue.ts';
import type { System } from '../../definition/systems/system.ts';
import { entryFile, PROGRAMS } from '../../support/package-files.ts';
import { awaitUntilStopped } from '../../support/stop.ts';
import { startThreads } from '../../support/thread-pool.ts';
import { runAndSave, type SaveOptions } from '../cases/saved-run.ts';
import type { CheckedRun } from '../plans/check-run.ts';
import { violationsOf } from '../plans/run-result.ts';
import { evidenceOf, type Probe, probe, type ProbeTask } from './probe.ts';

/** Runs probes, possibly in parallel. */
export interface Prober {
  readonly workers: number;
  probe(task: ProbeTask): Promise<Probe>;
  close(): Promise<void>;
}

/** In CPU time. Each thread needs more than a second to load and optimize the code, so a small case is faster without. */
const PATIENCE_MICROS = 4_000_000;

/** A prober that runs in the calling thread. If the probes go on for long, it passes them to the prober of `start`. */
export function inPlaceProber(system: System, start?: () => Prober): Prober {
  const before = start && process.cpuUsage();
  let threads: Prober | undefined;
  return {
    get workers() {
      return threads?.workers ?? 1;
    },
    probe: async (task) => {
      // Gives signal handlers a chance to run.
      await setImmediate();
      if (start && process.cpuUsage(before).user > PATIENCE_MICROS) threads ??= start();
      return threads?.probe(task) ?? probe(system, task);
    },
    close: async () => threads?.close(),
  };
}

/**
 * A prober that runs on threads. The caller must close it.
 *
 * @param modules the files that export the systems, as for `loadCatalogue`
 */
export function threadProber(modules: readonly Module[], workers: number): Prober {
  const options = { name: 'probeTask', workerData: { modules } };
  const pool = startThreads<ProbeTask, Probe>(entryFile(PROGRAMS.batchWorker), workers, options);
  return {
    workers,
    probe: (task) => awaitUntilStopped(pool.run(task)),
    close: () => pool.on('error', () => undefined).destroy(),
  };
}

/** Options of `repeatingProber`. */
export interface RepeatOptions extends SaveOptions {
  /** A plan counts as passing after this many runs without the violation. */
  readonly attempts: number;
  /**
   * Called after each run of a plan, with the attempt number (starting at 1) and whether the run showed the violation.
   */
  readonly onAttempt: (checked: CheckedRun, attempt: number, isFailing: boolean) => void;
}

/**
 * A prober for runs that cannot be repeated exactly. Any violation of the same guarantee counts, because the kind of
 * anomaly varies between attempts. Each run stops at the violation and is saved.
 */
export function repeatingProber(system: System, { attempts, onAttempt, ...saving }: RepeatOptions): Prober {
  return {
    workers: 1,
    async probe({ plan, signature: { guarantee } }) {
      for (let attempt = 1; attempt <= attempts && saving.signal?.aborted !== true; attempt++) {
        // Gives timers and signal handlers a chance to run.
        await setImmediate();
        const checked = await runAndSave(system, plan, { ...saving, monitored: [guarantee] });
        const violation = violationsOf(checked.result).find((found) => found.guarantee === guarantee);
        onAttempt(checked, attempt, violation !== undefined);
        if (violation !== undefined) return { evidence: evidenceOf(system, checked.run, violation.anomaly) };
      }
      return { evidence: undefined };
    },
    close: () => Promise.resolve(),
  };
}
