import { dirname } from 'node:path';
import { PROBE, type ProbeResult } from '../../checkers/recovery/probes.ts';
import type { Plan } from '../../definition/plan.ts';
import type { RunOptions, RunOutput } from '../../definition/run.ts';
import { runPhases } from '../../definition/runners/run-phases.ts';
import type { System } from '../../definition/systems/system.ts';
import { COPIES_TALK } from '../../history/printed-events.ts';
import { isCallFault } from '../../nemesis/faults/catalogue.ts';
import type { Host } from '../../simulation/host.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { TracedMessage, TracedRun } from '../../simulation/trace.ts';
import { memoized } from '../../support/memoized.ts';
import { describeVariables } from '../../support/variables.ts';
import { addClients, type Client } from '../../workloads/client-program.ts';
import { phasesFor } from '../../workloads/workload.ts';
import { CallLayer } from '../definition/calls/call-layer.ts';
import { httpProtocol } from '../definition/calls/http-protocol.ts';
import type { Protocol } from '../definition/calls/protocol.ts';
import {
  commandRolesOf,
  describeUnresolved,
  hostsOf,
  isAtomic,
  isSupervised,
  type ServiceTest,
} from '../definition/tests/test.ts';
import { describeReadFiles } from '../hosts/node/process/read-files.ts';
import { probeOptionsOf } from '../runs/recovery-probes.ts';
import { SimulatedProbes } from '../runs/simulated-probes.ts';
import { CallWatch } from './call-watch.ts';
import type { SimulatedCluster } from './cluster.ts';
import { type Deployment, EMPTY_STATE } from './deployment.ts';
import { describeTraffic } from './describe-traffic.ts';
import { finalChecks } from './final-checks.ts';
import { migrate } from './preparation/migrate.ts';
import { surveyStart } from './preparation/survey.ts';
import { HOOK_HOST } from './role-operator.ts';
import { reportProgress } from './run-progress.ts';
import { ServiceClient } from './service-client.ts';
import { serviceSystem } from './service-system.ts';
import { SETUP_HOST, SetupPhase } from './setup-phase.ts';
import { simulateExperiments } from './simulated-experiments.ts';
import { usedVariables } from './test-process.ts';
import type { PlainRun } from './thread-protocol.ts';
import { checkColdStart, coldSetupMicros, servicePhases, type Survey, turnsOf } from './timing.ts';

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

/** Runs the plans of a test in this thread. */
export class PreparedTest {
  readonly #deployment: Deployment;
  readonly #test: ServiceTest;
  readonly #system: System;
  readonly #isStopped: () => boolean;
  readonly #migrated = memoized(() => migrate(this.#deployment));
  readonly #surveyed = memoized(() => surveyStart(this.#deployment, this.#migrated()));

  /** @param isStopped whether the user has interrupted the run */
  constructor(deployment: Deployment, isStopped: () => boolean) {
    this.#isStopped = isStopped;
    this.#deployment = deployment;
    this.#test = deployment.test;
    this.#system = serviceSystem(deployment.test);
  }

  /** @throws ServiceError if a migration fails or a service cannot start */
  survey(): Survey {
    return this.#surveyed().survey;
  }

  /** @throws SimulationError when the run failed. If the user's code is at fault, its cause is a ServiceError. */
  run(plan: Plan, options: RunOptions): PlainRun {
    usedVariables.clear();
    const { history, trace, ...run } = isAtomic(this.#test)
      ? this.#runExperiments(plan, options)
      : this.#runClients(plan, options);
    const engines = [...this.#deployment.nodes].flatMap(([role, { engine }]) =>
      engine === undefined ? [] : [[role, engine] as const],
    );
    const ofNodes = [...this.#deployment.nodes.values()].map((node) => node.environment ?? {});
    const environment = [describeReadFiles(this.#test.file), ...ofNodes, describeVariables(usedVariables)].flatMap(
      (part) => Object.entries(part),
    );
    const traffic = trace && this.#readable(trace);
    const isShown = ({ sentMicros, from, to }: TracedMessage): boolean =>
      sentMicros >= 0 && ![from, to].includes(SETUP_HOST);
    const unrecorded = { output: this.#deployment.output.lines, traffic: traffic?.filter((one) => !isShown(one)) };
    return {
      ...run,
      operations: history.operations,
      trace: trace && { messages: traffic!.filter(isShown), annotations: trace.annotations },
      ...(this.#test.secrets !== false && !isAtomic(this.#test) && { unrecorded }),
      ...(engines.length > 0 && { engines: Object.fromEntries(engines) }),
      ...(environment.length > 0 && { environment: Object.fromEntries(environment) }),
    };
  }

  #runExperiments(plan: Plan, options: RunOptions): RunOutput {
    const test = this.#test;
    const { onProgress } = options;
    const state = this.#migrated();
    onProgress?.(`starting ${Object.keys(test.nodes).join(', ')}`);
    const run = runPhases(plan, { ...options, system: this.#system }, (simulation) => {
      const calls = new CallLayer(test);
      const { cluster, operator } = this.#deployment.assemble(simulation, state, { ...options, plan, calls });
      cluster.run(() => {
        operator?.start();
        simulateExperiments(simulation, cluster, {
          test,
          plan,
          calls,
          operator,
          onProgress,
          isStopped: this.#isStopped,
          supervised: this.#deployment.supervised,
          sharedModules: this.#deployment.sharedModules,
        });
      });
      this.#noteWiring(simulation, cluster);
    });
    return { ...run, output: this.#deployment.output.lines, ...(this.#isStopped() && { ending: { type: 'stopped' } }) };
  }

  #runClients(plan: Plan, options: RunOptions): RunOutput {
    const test = this.#test;
    const isColdStart = plan.isColdStart === true;
    if (isColdStart) checkColdStart(test);
    // A cluster's plans are not fitted to its startup time, and its roles report their own readiness.
    const isCluster = turnsOf(test) !== undefined && Object.values(test.nodes).every(isSupervised);
    const { survey, state } = isCluster ? { survey: undefined, state: this.#migrated() } : this.#surveyed();
    const system = { ...this.#system, phases: phasesFor(test.workload, servicePhases(test, plan.durationMicros)) };
    const calls =
      plan.interceptsCalls || plan.faults.some(({ kind }) => isCallFault(kind)) ? new CallLayer(test) : undefined;
    let watch: CallWatch | undefined;
    let waits: readonly string[] = [];
    let socketWrites = 0;
    const run = runPhases(plan, { ...options, system }, (simulation, phases) => {
      system.build(simulation, plan);
      simulation.hasRemoteClients = turnsOf(test) !== undefined;
      const { cluster, operator } = this.#deployment.assemble(simulation, isColdStart ? EMPTY_STATE : state, {
        ...options,
        plan,
        calls,
      });
      const sharedModules = this.#deployment.sharedModules;
      const clients = plan.topology.clients.reduce((count, { name }) => Math.max(count, Number(name.slice(1))), 0);
      const listeners = operator === undefined ? survey!.first.listeners : undefined;
      const setup = new SetupPhase(simulation, cluster, { test, sharedModules, listeners, clients });
      cluster.run(() => {
        operator?.start(survey?.first.listeners);
        if (isColdStart) setup.schedule(coldSetupMicros(test, plan));
        else setup.run();
        // Migrations and `setup` have no races to find.
        this.#takeDoubts();
        this.#deployment.output.endStartUp(simulation.kernel.setupMicros);
        reportProgress(simulation, cluster, plan, this.#deployment.watcher.onStep);
        for (const { disk } of simulation.nodes) disk.files?.endSetup();
        const remaining = (host: string): boolean => (plan.core?.includes(host) ?? true) && !operator?.isLost(host);
        const finish = finalChecks(test, plan.topology.clients.length, simulation.recorder, remaining);
        const inputs = test.workload.inputs?.();
        const probes = new SimulatedProbes(simulation, { ...probeOptionsOf(test), plan, inputs });
        const makeClient = (host: Host): Client => {
          const machine = cluster.machineOf(host);
          const client = new ServiceClient(machine, test, sharedModules, setup.result, probes, plan);
          return Object.assign(
            client,
            { finalPhase: operator?.finalPhase },
            finish && { finish: finish(machine, client) },
          );
        };
        addClients(simulation, plan, makeClient, inputs);
        watch = calls && new CallWatch(simulation, calls, system.phases.finalMicros);
        phases({ recover: operator && (() => operator.recover(plan.core === undefined)), endsWhenIdle: true });
        cluster.ignoreEffects();
        if (plan.core === undefined) probes.start();
        probes.finish();
        if (mayHang(plan, simulation)) waits = cluster.describeWaits();
        socketWrites = cluster.socketWrites();
        const copies = Object.entries(test.nodes).map(([role, { isStore }]) => (isStore ? [] : hostsOf(test, role)));
        if (copies.some((hosts) => cluster.haveTalked(hosts))) simulation.kernel.coverage.reachable(COPIES_TALK);
      });
      this.#noteWiring(simulation, cluster);
    });
    const counted = plan.faults.some(({ kind }) => kind === 'lost-call') && { calls: watch!.counts() };
    const [whyUndecided] = this.#takeDoubts();
    return {
      ...run,
      ...counted,
      socketWrites,
      ...(whyUndecided !== undefined && { whyUndecided }),
      ...(waits.length > 0 && { waits }),
      ...(options.keepsOutput && { output: this.#deployment.output.lines }),
    };
  }

  #takeDoubts(): readonly string[] {
    return [...this.#deployment.nodes.values()].flatMap((node) => node.takeDoubt?.() ?? []);
  }

  /**
   * Warns about stores that nothing connected to. A misconfigured service, such as one that reads the wrong variable,
   * may still answer requests.
   */
  #noteWiring({ recorder }: Simulation, cluster: SimulatedCluster): void {
    const unused = Object.entries(this.#test.nodes)
      .flatMap(([role, { isStore }]) => (isStore === true ? hostsOf(this.#test, role) : []))
      .filter((host) => !cluster.tcpOf(host).hasAccepted)
      .map(
        (host) => `Nothing connected to "${host}". Check the service's env, and that some operation uses this store.`,
      );
    const ofNodes = [...this.#deployment.nodes.values()].flatMap((node) => node.caveatsOfRun?.() ?? []);
    const caveats = [
      ...cluster.describeWrongPorts(),
      ...cluster.unresolvedNames().map(describeUnresolved),
      ...unused,
      ...ofNodes,
      ...[this.#migrated().caveat ?? []].flat(),
      ...cluster.describeLimits(),
    ];
    if (caveats.length > 0) recorder.observe('nemesis', 'caveats', caveats);
  }

  #readable({ messages }: TracedRun): readonly TracedMessage[] {
    const test = this.#test;
    const roles = new Map(Object.keys(test.nodes).flatMap((role) => hostsOf(test, role).map((host) => [host, role])));
    const protocolOf = (host: string): Protocol => test.nodes[roles.get(host) ?? '']?.protocol ?? httpProtocol;
    // Hide the traffic between a store's front and its server, which would show each request twice.
    const hasFront = (host: string): boolean => test.nodes[roles.get(host) ?? '']?.supervised?.front !== undefined;
    const shown = messages.filter(({ from, to }) => ![from, to].includes(HOOK_HOST) && !(from === to && hasFront(to)));
    const commands = commandRolesOf(test);
    const isCommand = (host: string): boolean => commands.includes(roles.get(host) ?? '');
    return describeTraffic(shown, protocolOf, dirname(test.file), isCommand, test.nameFrame);
  }
}
