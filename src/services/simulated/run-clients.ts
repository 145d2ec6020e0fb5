// The life cycle of a simulated run of real code, however its clients and servers talk.
import type { Plan } from '../../definition/plan.ts';
import type { RunOutput } from '../../definition/run.ts';
import { type PhaseOptions, runPhases } from '../../definition/runners/run-phases.ts';
import type { RunContext } from '../../definition/systems/system.ts';
import { COPIES_TALK } from '../../history/printed-events.ts';
import type { Host } from '../../simulation/host.ts';
import type { Message } from '../../simulation/request.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { PlannedClient } from '../../simulation/topology.ts';
import { addClients, type Client } from '../../workloads/client-program.ts';
import type { ResolvedTest } from '../definition/tests/test.ts';
import type { ProbeOptions } from '../runs/recovery-probes.ts';
import { SimulatedProbes } from '../runs/simulated-probes.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { Deployment } from './deployment.ts';
import { reportProgress } from './run-progress.ts';
import { watchForStorms } from './storm-watch.ts';

/** How the clients and servers of one run talk: over TCP, or on the standard streams of programs. */
export interface RunTransport {
  /** The servers, from `Deployment.assemble`. */
  readonly cluster: SimulatedCluster;
  readonly probeOptions: Pick<ProbeOptions, 'workload' | 'homes' | 'hasExactRejections'>;
  /** A caveat about the data with which the run begins. */
  readonly caveat?: string | undefined;
  /** Does whatever must precede the clients. */
  start(): void;
  clientOf(host: Host<Message>, client: PlannedClient, probes: SimulatedProbes): Client;
  /** Calls `phases`, and starts the probes once the load has ended. */
  simulate(phases: (options?: PhaseOptions) => void, probes: SimulatedProbes): void;
  /** Whether copies of one of the user's programs have exchanged messages. */
  haveCopiesTalked(): boolean;
  /** Called after the last event, while the servers still run. */
  finish(): Partial<RunOutput>;
  /** Releases real resources, however the run has ended. */
  close?(): void;
}

/** @throws SimulationError when the run failed. If the user's code is at fault, its cause says so. */
export function runClients(
  deployment: Deployment<ResolvedTest>,
  plan: Plan,
  context: RunContext,
  openTransport: (simulation: Simulation) => RunTransport,
): RunOutput {
  let ofTransport: Partial<RunOutput> = {};
  const run = runPhases(plan, context, (simulation, phases) => {
    const { kernel, nodes } = simulation;
    context.system.build(simulation, plan);
    const transport = openTransport(simulation);
    using _ = { [Symbol.dispose]: () => transport.close?.() };
    const { cluster } = transport;
    cluster.run(() => {
      transport.start();
      watchForStorms(simulation);
      // Migrations and `setup` have no races to find.
      deployment.takeDoubt();
      deployment.output.endStartUp(kernel.setupMicros);
      reportProgress(simulation, cluster, plan, deployment.watcher.onStep);
      for (const { disk } of nodes) disk.files?.endSetup();

      const inputs = transport.probeOptions.workload.inputs?.();
      const probes = new SimulatedProbes(simulation, { ...transport.probeOptions, plan, inputs });
      addClients(simulation, plan, (host, client) => transport.clientOf(host, client, probes), inputs);
      transport.simulate(phases, probes);
      probes.finish();
      ofTransport = transport.finish();
      if (transport.haveCopiesTalked()) kernel.coverage.reachable(COPIES_TALK);
    });
    deployment.recordCaveats(simulation, cluster, transport.caveat);
  });
  const whyUndecided = deployment.takeDoubt();
  const output = deployment.output.lines;
  return {
    ...run,
    ...ofTransport,
    ...(whyUndecided !== undefined && { whyUndecided }),
    ...(context.keepsOutput && { output }),
    ...(deployment.test.secrets !== false && { unrecorded: { output } }),
  };
}
