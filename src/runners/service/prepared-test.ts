import { dirname } from 'node:path';
import { PROBE, type ProbeResult } from '../../checkers/recovery/probes.ts';
import { CallLayer } from '../../definition/calls/call-layer.ts';
import { httpProtocol } from '../../definition/calls/http-protocol.ts';
import type { Protocol } from '../../definition/calls/protocol.ts';
import type { PreparedNode } from '../../definition/nodes/node-implementation.ts';
import type { Plan } from '../../definition/plan.ts';
import type { RunOptions, RunOutput, SimulateOptions } from '../../definition/run.ts';
import type { System } from '../../definition/systems/system.ts';
import { buildTestTopology } from '../../definition/tests/describe-test.ts';
import { loadTest } from '../../definition/tests/load-test.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';
import {
  aliasesOf,
  allHosts,
  hostsOf,
  isAtomic,
  type ServiceTest,
  supervisedRolesOf,
  type TestOrigin,
} from '../../definition/tests/test.ts';
import { describeUnresolved } from '../../definition/tests/unresolved-names.ts';
import { LastOutput } from '../../history/text/last-output.ts';
import { isCallFault } from '../../nemesis/faults/catalogue.ts';
import type { Host } from '../../simulation/host.ts';
import { Simulation } from '../../simulation/simulation.ts';
import type { TracedRun } from '../../simulation/trace.ts';
import { addClients, type Client } from '../../workloads/client-program.ts';
import { probeOptionsOf } from '../recovery-probes.ts';
import { runPhases } from '../run-phases.ts';
import { SimulatedProbes } from '../simulated-probes.ts';
import { CallWatch } from './call-watch.ts';
import { Cluster, type ClusterOptions } from './cluster.ts';
import { prepareSupervised } from './commands/supervised-role.ts';
import { describeTraffic } from './describe-traffic.ts';
import { finalQueries } from './final-queries.ts';
import { awaitStart, type Start } from './readiness.ts';
import { HOOK_HOST, RoleOperator } from './role-operator.ts';
import { ServiceClient } from './service-client.ts';
import { serviceSystem } from './service-system.ts';
import { runTask, SETUP_HOST, SetupPhase } from './setup-phase.ts';
import { simulateExperiments } from './simulated-experiments.ts';
import { loadSharedModules } from './test-process.ts';
import type { PlainRun } from './thread-protocol.ts';
import { checkColdStart, coldSetupMicros, servicePhases, type Survey, turnsOf } from './timing.ts';

/** A shorter first start is repeated in each run. */
const MIN_MIGRATION_MICROS = 100_000;
/** Runs begin this long after the migration, so that its timestamps lie in the past and its leases have expired. */
const MIGRATED_AGE_MICROS = 3_600_000_000;

interface WatchedOptions extends SimulateOptions, Pick<RunOptions, 'onProgress'> {
  readonly onEvent: () => void;
}

/** Loads a test file, and prepares its nodes for runs in this thread. */
export async function prepareTest(origin: TestOrigin): Promise<PreparedTest> {
  const test = withSupervisedProcesses(await loadTest(origin));
  const nodes = new Map<string, PreparedNode>();
  process.on('exit', () => {
    for (const node of nodes.values()) node.close?.();
  });
  const supervised = prepareSupervised(test);
  for (const [role, definition] of Object.entries(test.nodes)) {
    nodes.set(role, supervised.get(role) ?? (await definition.prepare!({ role, directory: dirname(test.file) })));
  }
  return new PreparedTest(test, nodes, await loadSharedModules(test));
}

function withSupervisedProcesses(test: ServiceTest): ServiceTest {
  const nodes = Object.entries(test.nodes).map(([role, node]) => {
    const processes = node.supervised?.processes;
    return [role, processes === undefined ? node : { ...node, live: { ...node.live, processes } }] as const;
  });
  return { ...test, nodes: Object.fromEntries(nodes) };
}

/** Whether some operation did not succeed after the faults, or in a run without any. */
function mayHang({ faults }: Plan, { recorder: { operations } }: Simulation): boolean {
  const final = operations.findIndex(({ process, f }) => process === 'nemesis' && f === 'final');
  return operations
    .slice(faults.length === 0 ? 0 : final)
    .some(({ process, type, f, value }) =>
      typeof process === 'number'
        ? type === 'info' || type === 'fail'
        : f === PROBE && (value as ProbeResult).outcome === 'failed',
    );
}

class PreparedTest {
  /** That of the latest simulation. */
  output: LastOutput = new LastOutput();
  readonly #test: ServiceTest;
  readonly #system: System;
  /** By role. */
  readonly #nodes: ReadonlyMap<string, PreparedNode>;
  readonly #sharedModules: Readonly<Record<string, unknown>>;
  #survey: Survey | undefined;

  constructor(
    test: ServiceTest,
    nodes: ReadonlyMap<string, PreparedNode>,
    sharedModules: Readonly<Record<string, unknown>>,
  ) {
    this.#test = test;
    this.#system = serviceSystem(test);
    this.#nodes = nodes;
    this.#sharedModules = sharedModules;
  }

  /**
   * Starts the services without clients, once for this thread, and measures them. If they start much faster a second
   * time, the first start was spent on migrations, and runs begin with the migrated database.
   *
   * @throws ServiceError if a service cannot start
   */
  survey(onEvent: () => void): Survey {
    if (this.#survey !== undefined) return this.#survey;
    const first = this.#measureStart(false, onEvent);
    const databases = [...this.#nodes.values()].filter((node) => node.keepMigrated !== undefined);
    const unprepared = { first, restart: first, isMigrated: false };
    // The data of supervised hosts cannot be kept with that of the databases.
    if (supervisedRolesOf(this.#test).length > 0) return (this.#survey = unprepared);
    if (databases.length === 0 || first.micros < MIN_MIGRATION_MICROS) return (this.#survey = unprepared);
    for (const database of databases) database.keepMigrated!();
    const restart = this.#measureRestart(onEvent);
    const isMigrated = restart?.listeners.join() === first.listeners.join() && 2 * restart.micros < first.micros;
    return (this.#survey = isMigrated ? { first, restart, isMigrated } : unprepared);
  }

  /** @throws SimulationError when the run failed. If the user's code is at fault, its cause is a ServiceError. */
  run(plan: Plan, options: WatchedOptions): PlainRun {
    const { history, trace, ...run } = isAtomic(this.#test)
      ? this.#runExperiments(plan, options)
      : this.#runClients(plan, options);
    const engines = [...this.#nodes].flatMap(([role, { engine }]) =>
      engine === undefined ? [] : [[role, engine] as const],
    );
    return {
      ...run,
      operations: history.operations,
      trace: trace && this.#readable(trace),
      ...(engines.length > 0 && { engines: Object.fromEntries(engines) }),
    };
  }

  #runExperiments(plan: Plan, options: WatchedOptions): RunOutput {
    const test = this.#test;
    const { onProgress } = options;
    onProgress?.(`starting ${Object.keys(test.nodes).join(', ')}`);
    const run = runPhases(plan, { ...options, system: this.#system }, (simulation) => {
      const calls = new CallLayer(test);
      const { cluster, operator } = this.#assemble(simulation, plan, false, { ...options, calls });
      cluster.run(() => {
        operator?.start();
        simulateExperiments(simulation, cluster, { test, plan, calls, onProgress, sharedModules: this.#sharedModules });
      });
      this.#noteWiring(simulation, cluster);
    });
    return { ...run, output: this.output.lines };
  }

  #runClients(plan: Plan, options: WatchedOptions): RunOutput {
    const test = this.#test;
    const isColdStart = plan.isColdStart === true;
    if (isColdStart) checkColdStart(test);
    // Supervised roles say themselves when they are ready.
    const survey = supervisedRolesOf(test).length === this.#nodes.size ? undefined : this.survey(options.onEvent);
    const isMigrated = survey?.isMigrated === true && !isColdStart;
    const system = { ...this.#system, phases: { ...servicePhases(test, plan.durationMicros), marksFinal: true } };
    const calls =
      plan.interceptsCalls || plan.faults.some(({ kind }) => isCallFault(kind)) ? new CallLayer(test) : undefined;
    let watch: CallWatch | undefined;
    let waits: readonly string[] = [];
    const run = runPhases(plan, { ...options, system }, (simulation, phases) => {
      system.build(simulation, plan);
      simulation.hasRemoteClients = turnsOf(test) !== undefined;
      const { cluster, operator } = this.#assemble(simulation, plan, isMigrated, { ...options, calls });
      const sharedModules = this.#sharedModules;
      const clients = plan.topology.clients.reduce((count, { name }) => Math.max(count, Number(name.slice(1))), 0);
      const listeners = operator === undefined ? survey!.first.listeners : undefined;
      const setup = new SetupPhase(simulation, cluster, { test, sharedModules, listeners, clients });
      cluster.run(() => {
        operator?.start(survey?.first.listeners);
        if (isColdStart) setup.schedule(coldSetupMicros(test, plan));
        else setup.run();
        this.output.endStartUp(simulation.kernel.setupMicros);
        for (const node of this.#nodes.values()) node.syncDisks?.();
        const queries = finalQueries(test, plan.topology.clients.length, simulation.recorder);
        const inputs = test.workload.inputs?.();
        const probes = new SimulatedProbes(simulation, { ...probeOptionsOf(test), plan, inputs });
        const makeClient = (host: Host): Client => {
          const machine = cluster.machineOf(host);
          const client = new ServiceClient(machine, test, sharedModules, setup.result, probes);
          return Object.assign(
            client,
            { finalPhase: operator?.finalPhase },
            queries && { finish: () => queries(machine) },
          );
        };
        addClients(simulation, plan, system.phases, makeClient, inputs);
        watch = calls && new CallWatch(simulation, calls, system.phases.finalMicros);
        phases(operator && (() => operator.recover(plan.core === undefined)));
        cluster.ignoreEffects();
        if (plan.core === undefined) probes.start();
        probes.finish();
        if (mayHang(plan, simulation)) waits = cluster.describeWaits();
      });
      this.#noteWiring(simulation, cluster);
    });
    const counted = plan.faults.some(({ kind }) => kind === 'lost-call') && { calls: watch!.counts() };
    return {
      ...run,
      ...counted,
      ...(waits.length > 0 && { waits }),
      ...(options.keepsOutput && { output: this.output.lines }),
    };
  }

  /** A service that misses its store, for example because it reads another variable, may still answer. */
  #noteWiring({ recorder }: Simulation, cluster: Cluster): void {
    const unused = Object.entries(this.#test.nodes)
      .flatMap(([role, { isStore }]) => (isStore === true ? hostsOf(this.#test, role) : []))
      .filter((host) => !cluster.hasAccepted(host))
      .map(
        (host) => `Nothing connected to "${host}". Check the service's env, and that some operation uses this store.`,
      );
    const ofNodes = [...this.#nodes.values()].flatMap((node) => node.caveatsOfRun?.() ?? []);
    const caveats = [
      ...cluster.describeWrongPorts(),
      ...cluster.unresolvedNames().map(describeUnresolved),
      ...unused,
      ...ofNodes,
      ...cluster.describeLimits(),
    ];
    if (caveats.length > 0) recorder.observe('nemesis', 'caveats', caveats);
  }

  #readable({ messages, annotations }: TracedRun): TracedRun {
    const test = this.#test;
    const roles = new Map(Object.keys(test.nodes).flatMap((role) => hostsOf(test, role).map((host) => [host, role])));
    const protocolOf = (host: string): Protocol => test.nodes[roles.get(host) ?? '']?.protocol ?? httpProtocol;
    // Behind a front, each request would appear a second time.
    const hasFront = (host: string): boolean => test.nodes[roles.get(host) ?? '']?.supervised?.front !== undefined;
    const shown = messages.filter(({ from, to }) => ![from, to].includes(HOOK_HOST) && !(from === to && hasFront(to)));
    const commands = supervisedRolesOf(test).filter((role) => test.nodes[role]!.isStore !== true);
    const isCommand = (host: string): boolean => commands.includes(roles.get(host) ?? '');
    const described = describeTraffic(shown, protocolOf, dirname(test.file), isCommand);
    return {
      messages: described.filter(({ sentMicros, from, to }) => sentMicros >= 0 && ![from, to].includes(SETUP_HOST)),
      annotations,
    };
  }

  #measureStart(isMigrated: boolean, onEvent: () => void): Start {
    const simulation = new Simulation(0);
    const { cluster, operator } = this.#assemble(simulation, undefined, isMigrated, { onEvent });
    if (operator !== undefined) return cluster.run(() => operator.start());
    return cluster.run(() => runTask(simulation, (host) => awaitStart(host, cluster, allHosts(this.#test), true)));
  }

  /** Undefined for a service that cannot start twice on one database. The fault `crash` reports that bug. */
  #measureRestart(onEvent: () => void): Start | undefined {
    try {
      return this.#measureStart(true, onEvent);
    } catch (error) {
      if (error instanceof ServiceError) return undefined;
      throw error;
    }
  }

  /** Adds the servers to the simulation of a plan, or of the survey. A test with supervised nodes also gets their operator. */
  #assemble(
    simulation: Simulation,
    plan: Plan | undefined,
    isMigrated: boolean,
    { onEvent, interrupt = false, calls }: WatchedOptions & Pick<ClusterOptions, 'calls'>,
  ): { cluster: Cluster; operator?: RoleOperator } {
    const test = this.#test;
    const output = (this.output = new LastOutput());
    const hasOperator = supervisedRolesOf(test).length > 0;
    const cluster = new Cluster(simulation, {
      // The operator has seen its hosts ready, however soon a fault follows.
      mayNeverStart: plan !== undefined && (plan.isColdStart === true || hasOperator),
      isInterrupted: interrupt,
      aliases: aliasesOf(test),
      ...(calls && { calls, recordsCalls: isAtomic(test) }),
      onOutput(node, stream, lines) {
        for (const text of lines.match(/.+/g) ?? []) output.add(node, text, stream, simulation.kernel.nowMicros);
      },
    });
    this.#addServers(simulation, cluster, plan?.seed ?? 0, isMigrated, onEvent);
    if (!hasOperator) return { cluster };
    return {
      cluster,
      operator: new RoleOperator(simulation, cluster, { test, sharedModules: this.#sharedModules, output }),
    };
  }

  #addServers(simulation: Simulation, cluster: Cluster, seed: number, isMigrated: boolean, onEvent: () => void): void {
    simulation.kernel.watch(onEvent);
    if (isMigrated) simulation.kernel.runUntil(MIGRATED_AGE_MICROS);
    const { servers } = buildTestTopology(this.#test);
    for (const [role, node] of this.#nodes) {
      node.reset?.(seed, isMigrated);
      const hosts = hostsOf(this.#test, role);
      const { protocol, supervised } = this.#test.nodes[role]!;
      const boot: PreparedNode['boot'] = (machine) => {
        const store = supervised?.front?.(machine);
        return node.boot(machine) ?? store;
      };
      const prepared = { ...node, boot };
      for (const server of servers)
        if (hosts.includes(server.name)) cluster.addServer(server.name, server, prepared, protocol);
    }
    const caveats = [...new Set([...this.#nodes.values()].flatMap((node) => node.caveats ?? []))];
    if (caveats.length > 0) simulation.recorder.observe('nemesis', 'caveats', caveats);
  }
}
