import { dirname } from 'node:path';
import type { Plan } from '../../definition/plan.ts';
import type { RunOptions, RunOutput } from '../../definition/run.ts';
import { runPhases } from '../../definition/runners/run-phases.ts';
import type { System } from '../../definition/systems/system.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { TracedMessage, TracedRun } from '../../simulation/trace.ts';
import { memoized } from '../../support/memoized.ts';
import { phasesFor } from '../../workloads/workload.ts';
import { CallLayer } from '../definition/calls/call-layer.ts';
import { httpProtocol, httpProtocolOf } from '../definition/calls/http-protocol.ts';
import type { Protocol } from '../definition/calls/protocol.ts';
import { commandRolesOf, hostsOf, isAtomic, isSupervised, type ServiceTest } from '../definition/tests/test.ts';
import { type Deployment, EMPTY_STATE } from './deployment.ts';
import { describeTraffic } from './describe-traffic.ts';
import { migrate } from './preparation/migrate.ts';
import { surveyStart } from './preparation/survey.ts';
import { HOOK_HOST } from './role-operator.ts';
import { runClients } from './run-clients.ts';
import { serviceSystem } from './service-system.ts';
import { SETUP_HOST } from './setup-phase.ts';
import { simulateExperiments } from './simulated-experiments.ts';
import { TcpTransport } from './tcp-transport.ts';
import { checkColdStart, servicePhases, type Survey, turnsOf } from './timing.ts';

/** Runs the plans of a test of services in this thread. */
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
  run(plan: Plan, options: RunOptions): RunOutput {
    const { trace, unrecorded, ...run } = this.#deployment.withDependencies(() =>
      isAtomic(this.#test) ? this.#runExperiments(plan, options) : this.#runClients(plan, options),
    );
    const traffic = trace && this.#readable(trace);
    const isShown = ({ sentMicros, from, to }: TracedMessage): boolean =>
      sentMicros >= 0 && ![from, to].includes(SETUP_HOST);
    return {
      ...run,
      trace: trace && { messages: traffic!.filter(isShown), annotations: trace.annotations, cuts: trace.cuts },
      ...(unrecorded && { unrecorded: { ...unrecorded, traffic: traffic?.filter((one) => !isShown(one)) } }),
    };
  }

  #runExperiments(plan: Plan, options: RunOptions): RunOutput {
    const test = this.#test;
    const { onProgress } = options;
    const state = this.#migrated();
    onProgress?.(`starting ${Object.keys(test.nodes).join(', ')}`);
    const run = runPhases(plan, { ...options, system: this.#system }, (simulation) => {
      const calls = new CallLayer(test, httpProtocolOf(plan));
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
      this.#deployment.recordCaveats(simulation, cluster, state.caveat);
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
    const tcp = {
      ...options,
      state: isColdStart ? EMPTY_STATE : state,
      caveat: this.#migrated().caveat,
      listeners: survey?.first.listeners,
      finalMicros: system.phases.finalMicros,
    };
    const open = (simulation: Simulation): TcpTransport => new TcpTransport(simulation, this.#deployment, plan, tcp);
    return runClients(this.#deployment, plan, { ...options, system }, open);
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
