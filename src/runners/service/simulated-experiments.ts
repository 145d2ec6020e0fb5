import type { CallSource } from '../../definition/calls/interceptor.ts';
import type { Plan } from '../../definition/plan.ts';
import type { RunOptions } from '../../definition/run.ts';
import { allHosts, type ServiceTest, supervisedRolesOf } from '../../definition/tests/test.ts';
import { isEffect } from '../../history/effects.ts';
import { outside } from '../../hosts/node/process/context.ts';
import type { Host } from '../../simulation/host.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { Task } from '../../simulation/task.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import type { Workload } from '../../workloads/workload.ts';
import type { Environment } from '../experiments/environment.ts';
import { Stopped } from '../experiments/experimenter.ts';
import { runExperiments } from '../experiments/run-experiments.ts';
import { ServiceUnderTest } from '../experiments/service-under-test.ts';
import { runSetup } from '../run-setup.ts';
import type { Cluster } from './cluster.ts';
import type { SupervisedHosts } from './commands/supervised-role.ts';
import { awaitStart } from './readiness.ts';
import { runTask } from './setup-phase.ts';
import { spawnTestProcess } from './test-process.ts';

interface Options {
  readonly test: ServiceTest;
  readonly plan: Plan;
  readonly sharedModules: Readonly<Record<string, unknown>>;
  readonly calls: CallSource;
  readonly supervised: ReadonlyMap<string, SupervisedHosts>;
  readonly onProgress: RunOptions['onProgress'];
  readonly isStopped: () => boolean;
}

/**
 * Simulates the `setup` and the experiments of an atomicity test. Both run in one process, so
 * that they can share a client with its cookies.
 *
 * @throws ServiceError as `runExperiments`, and if `setup` fails
 */
export function simulateExperiments(
  simulation: Simulation,
  cluster: Cluster,
  { test, plan, sharedModules, calls, supervised, onProgress, isStopped }: Options,
): void {
  const { kernel, recorder } = simulation;
  let seen = 0;
  const perform = function* (host: Host): Task<PromiseSettledResult<void>> {
    if (supervisedRolesOf(test).length === 0) yield* awaitStart(test, host, cluster, allHosts(test), true);
    const listeners = cluster.listeners();
    const { process, load } = spawnTestProcess(cluster.machineOf(host), test, sharedModules);
    const enter = (action: () => void): void => outside(() => void process.call(action));
    const environment: Environment = {
      calls,
      enter,
      isStopped,
      nowMillis: () => kernel.nowMicros / MICROS_PER_MILLI,
      record: (...entry) => outside(() => void recorder.record(...entry)),
      takeEffects: () =>
        recorder.operations.slice(seen, (seen = recorder.operations.length)).filter(({ f }) => isEffect(f)),
      async awaitReady() {
        if (listeners.every((name) => cluster.listeners().includes(name))) return;
        await new Promise<void>((resolve) =>
          outside(() =>
            host.spawn('restart', awaitStart(test, host, cluster, listeners, false)).onResolved(() => enter(resolve)),
          ),
        );
      },
      sqliteHosts: () => outside(() => [...supervised.values()].flatMap((hosts) => hosts.sqliteHosts())),
      progress: (message) => outside(() => onProgress?.(message)),
    };
    const done = process.call(async () => {
      const { workload, setup } = await load();
      const result = await runSetup({ ...test, ...(setup && { setup }) }, plan);
      await runExperiments(new ServiceUnderTest(test, (workload as Workload).atomic!, result, environment), plan);
    });
    return (yield* host.wait(done, Infinity, 'the experiments to end'))!;
  };
  recorder.record('nemesis', 'info', 'topology', plan.topology);
  const outcome = runTask(simulation, perform);
  if (outcome.status === 'rejected' && !(outcome.reason instanceof Stopped)) throw outcome.reason;
}
