import { FINAL_ATTEMPTS, RETRY_MICROS } from '../../checkers/recovery/recovery.ts';
import type { Host } from '../../simulation/host.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { Task } from '../../simulation/task.ts';
import { zonePlace } from '../../simulation/topology.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import {
  type CallOutcome,
  describeSetupFailure,
  SETUP_TIMEOUT_MILLIS,
} from '../definition/clients/client-functions.ts';
import { namingFailedRequest } from '../definition/clients/http/failed-request.ts';
import { allHosts, type ServiceTest } from '../definition/tests/test.ts';
import type { SimulatedCluster } from './cluster.ts';
import { awaitStart } from './readiness.ts';
import { spawnTestProcess, type TestProcess } from './test-process.ts';

/** The host that calls the test's `setup`. Clients are numbered from 1. */
export const SETUP_HOST = 'c0';

/** Time for the connections of `setup` to close. */
const CLOSE_MICROS = 20_000;

export interface SetupOptions {
  readonly test: ServiceTest;
  readonly sharedModules: Readonly<Record<string, unknown>>;
  /** The hosts that listen once they are ready; undefined if they have been started and awaited already. */
  readonly listeners: readonly string[] | undefined;
  readonly clients: number;
}

/** Waits until the services are ready, and calls the test's `setup`. */
export class SetupPhase {
  readonly #simulation: Simulation;
  readonly #cluster: SimulatedCluster;
  readonly #options: SetupOptions;
  #result: unknown;
  #whyNoResult: string | undefined = 'the services have not started';

  constructor(simulation: Simulation, cluster: SimulatedCluster, options: SetupOptions) {
    this.#simulation = simulation;
    this.#cluster = cluster;
    this.#options = options;
  }

  /** The result of `setup`. @throws Error while there is none */
  readonly result = (): unknown => {
    if (this.#options.test.setup !== undefined && this.#whyNoResult !== undefined) throw new Error(this.#whyNoResult);
    return this.#result;
  };

  /**
   * Starts the servers and runs the whole phase. Its end becomes time 0.
   *
   * @throws ServiceError if `setup` fails
   */
  run(): void {
    runTask(this.#simulation, (host) => this.#perform(host, false));
    this.#simulation.resetTime();
  }

  /**
   * Schedules the setup phase for after a cold start's faults. If `setup` keeps failing with the same error, the
   * services haven't recovered, and the operations fail with that error.
   */
  schedule(atMicros: number): void {
    addSetupHost(this.#simulation, (host) => this.#performLater(host, atMicros));
  }

  *#performLater(host: Host, atMicros: number): Task<void> {
    yield* host.sleep(atMicros);
    yield* this.#perform(host, true);
  }

  *#perform(host: Host, isAfterFaults: boolean): Task<void> {
    const { test, sharedModules, listeners } = this.#options;
    if (listeners !== undefined) yield* awaitStart(test, host, this.#cluster, listeners, false);
    this.#cluster.markReady(allHosts(test));
    if (test.setup === undefined) return;
    const caller = spawnTestProcess(this.#cluster.machineOf(host), test, sharedModules);
    let outcome = yield* this.#call(host, caller);
    const firstFailure = failureOf(outcome);
    for (
      let attempt = 1;
      isAfterFaults && firstFailure !== undefined && failureOf(outcome) === firstFailure;
      attempt++
    ) {
      this.#whyNoResult = firstFailure;
      if (attempt === FINAL_ATTEMPTS) return;
      yield* host.sleep(RETRY_MICROS);
      outcome = yield* this.#call(host, caller);
    }
    this.#result = caller.contract.setupResultOf(outcome);
    this.#whyNoResult = undefined;
    this.#simulation.recorder.observe('nemesis', 'setup', structuredClone(this.#result ?? null));
  }

  *#call(host: Host, { process, contract, load }: TestProcess): Task<CallOutcome> {
    const { pick, hosts } = contract.context(0, undefined, (names) => names[host.randomBelow(names.length)]!);
    const setup = async (): Promise<unknown> => (await load()).setup!({ pick, hosts, clients: this.#options.clients });
    const call = process.call(() => namingFailedRequest(setup));
    return yield* host.wait(call, SETUP_TIMEOUT_MILLIS * MICROS_PER_MILLI, 'setup to return');
  }
}

function failureOf(outcome: CallOutcome): string | undefined {
  return outcome?.status === 'fulfilled' ? undefined : describeSetupFailure(outcome);
}

/** Starts the servers, and simulates until a task on the setup host has ended. Returns its result. */
export function runTask<T>(simulation: Simulation, task: (host: Host) => Task<T>): T {
  const { kernel } = simulation;
  const results: T[] = [];
  addSetupHost(simulation, function* (host) {
    results.push(yield* task(host));
  });
  simulation.start();
  while (results.length === 0) kernel.runUntil(kernel.nextEventMicros);
  simulation.crash(simulation.nodeNamed(SETUP_HOST));
  kernel.runUntil(kernel.nowMicros + CLOSE_MICROS);
  return results[0]!;
}

function addSetupHost(simulation: Simulation, task: (host: Host) => Task<void>): void {
  simulation.addNode(SETUP_HOST, zonePlace(0), 'client', (host) => ({
    start: () => void host.spawn('setup', task(host)),
    receive: () => undefined,
  }));
}
