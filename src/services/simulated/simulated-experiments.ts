import type { Plan } from '../../definition/plan.ts';
import type { RunOptions } from '../../definition/run.ts';
import { isEffect } from '../../history/effects.ts';
import type { Host } from '../../simulation/host.ts';
import type { Kernel } from '../../simulation/kernel.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { Task } from '../../simulation/task.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import type { Environment } from '../atomicity/experiments/environment.ts';
import { Stopped } from '../atomicity/experiments/experimenter.ts';
import { runExperiments } from '../atomicity/experiments/run-experiments.ts';
import { ServiceUnderTest } from '../atomicity/experiments/service-under-test.ts';
import type { AtomicWorkload } from '../atomicity/workload.ts';
import type { CallLayer } from '../definition/calls/call-layer.ts';
import { startOrderOf } from '../definition/nodes/role-life.ts';
import { ServiceError } from '../definition/tests/service-error.ts';
import {
  allHosts,
  hostsOf,
  isDependency,
  isSupervised,
  type ServiceTest,
  supervisedRolesOf,
  type TestContent,
} from '../definition/tests/test.ts';
import { outside } from '../hosts/node/process/context.ts';
import { Patience } from '../runs/patience.ts';
import { runSetup } from '../runs/run-setup.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { SupervisedHosts } from './commands/supervised-role.ts';
import { awaitStart } from './readiness.ts';
import type { RoleOperator } from './role-operator.ts';
import { runTask } from './setup-phase.ts';
import { spawnTestProcess } from './test-process.ts';

/**
 * The longest wait for the system to go idle. Computing takes no virtual time, so reaching this limit takes thousands
 * of round trips or disk writes.
 */
const MAX_SETTLE_MILLIS = 2_000;
const MIN_SETTLE_MILLIS = 20;

interface Options {
  readonly test: ServiceTest;
  readonly plan: Plan;
  readonly sharedModules: Readonly<Record<string, unknown>>;
  readonly calls: CallLayer;
  readonly supervised: ReadonlyMap<string, SupervisedHosts>;
  readonly operator: RoleOperator | undefined;
  readonly onProgress: RunOptions['onProgress'];
  readonly isStopped: () => boolean;
}

/**
 * Simulates the `setup` and the experiments of an atomicity test. Both run in one process, so
 * that they can share a client with its cookies.
 *
 * @throws ServiceError as `runExperiments`, and if `setup` fails
 */
export function simulateExperiments(simulation: Simulation, cluster: SimulatedCluster, options: Options): void {
  const { test, plan } = options;
  simulation.recorder.record('nemesis', 'info', 'topology', plan.topology);
  withEnvironment(simulation, cluster, options, async (environment, { workload, setup }) => {
    const result = await runSetup({ ...test, ...(setup && { setup }) }, plan);
    await runExperiments(new ServiceUnderTest(test, (workload as AtomicWorkload).atomic, result, environment), plan);
  });
}

/**
 * Runs the simulation until `use` finishes. `use` runs in a simulated process, and receives that process's copy of the
 * test.
 */
export function withEnvironment(
  simulation: Simulation,
  cluster: SimulatedCluster,
  { test, sharedModules, calls, supervised, operator, onProgress, isStopped }: Omit<Options, 'plan'>,
  use: (environment: Environment, content: TestContent) => Promise<void>,
): void {
  const { kernel, recorder } = simulation;
  let seen = 0;
  const patience = new Patience(MIN_SETTLE_MILLIS, MAX_SETTLE_MILLIS);

  /** Restarts the services. Returns an error message if a host doesn't become ready. */
  const restart = function* (host: Host, listeners: readonly string[]): Task<string | undefined> {
    // Yield first, so that the hosts don't boot in the middle of one of the test process's events.
    yield* host.sleep(0);
    const roles = startOrderOf(test).filter((role) => !isDependency(test.nodes[role]!));
    const services = roles.flatMap((role) => hostsOf(test, role));
    for (const name of services) simulation.crash(simulation.nodeNamed(name));
    // Follow the initial startup order: one role at a time if there is a `RoleOperator`, and otherwise all at once.
    for (const group of operator === undefined ? [roles] : roles.map((role) => [role])) {
      const hosts = group.flatMap((role) => hostsOf(test, role));
      for (const name of hosts) simulation.restart(simulation.nodeNamed(name));
      const command = group.find((role) => isSupervised(test.nodes[role]!));
      if (command === undefined) {
        const awaited = hosts.filter((name) => listeners.includes(name));
        const start = yield* awaitStart(test, host, cluster, awaited, false, hosts);
        const missing = awaited.find((name) => !start.listeners.includes(name));
        if (missing !== undefined) return `${missing} does not listen.`;
      } else {
        const failure = yield* host.wait(operator!.awaitRestart(command), Infinity, 'a restart');
        if (failure !== undefined) return failure.message;
      }
    }
    return undefined;
  };

  const perform = function* (host: Host): Task<PromiseSettledResult<void>> {
    if (supervisedRolesOf(test).length === 0) yield* awaitStart(test, host, cluster, allHosts(test), true);
    cluster.markReady(allHosts(test));
    const listeners = cluster.listeners();
    const { process, load } = spawnTestProcess(cluster.machineOf(host), test, sharedModules);
    const enter = (action: () => void): void => outside(() => void process.call(action));
    const run = <T>(name: string, task: Task<T>): Promise<T> =>
      new Promise((resolve) =>
        outside(() => host.spawn(name, task).onResolved((result) => enter(() => resolve(result)))),
      );
    const environment: Environment = {
      calls,
      isSimulated: true,
      enter,
      isStopped,
      nowMillis: () => kernel.nowMicros / MICROS_PER_MILLI,
      realMillis: () => outside(() => Date.now()),
      record: (...entry) => outside(() => void recorder.record(...entry)),
      takeEffects: () =>
        recorder.operations.slice(seen, (seen = recorder.operations.length)).filter(({ f }) => isEffect(f)),
      async awaitReady() {
        if (listeners.every((name) => cluster.listeners().includes(name))) return;
        await run('restart', awaitStart(test, host, cluster, listeners, false));
      },
      settle: async () => patience.learn(await run('settle', settle(kernel, host, patience.millis))),
      async restart() {
        const problem = await run('restart', restart(host, listeners));
        if (problem !== undefined) throw new ServiceError(`after a restart, ${problem}`);
      },
      sqliteHosts: () => outside(() => [...supervised.values()].flatMap((hosts) => hosts.sqliteHosts())),
      progress: (message) => outside(() => onProgress?.(message)),
    };
    const done = process.call(async () => use(environment, await load()));
    return (yield* host.wait(done, Infinity, 'the experiments to end'))!;
  };
  const outcome = runTask(simulation, perform);
  if (outcome.status === 'rejected' && !(outcome.reason instanceof Stopped)) throw outcome.reason;
}

/** Waits until no scheduled work is left. Returns false on timeout. */
function* settle(kernel: Kernel, host: Host, maxMillis: number): Task<boolean> {
  const { activity } = kernel;
  const deadline = kernel.nowMicros + maxMillis * MICROS_PER_MILLI;
  while (kernel.nowMicros < deadline) {
    const { count } = activity;
    yield* host.sleep(activity.untilMicros - kernel.nowMicros);
    if (activity.count === count) return true;
  }
  return false;
}
