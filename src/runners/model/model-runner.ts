import { describeUncalled } from '../../checkers/core/claims/claim-result.ts';
import type { Plan } from '../../definition/plan.ts';
import { withOverrides } from '../../definition/systems/overrides.ts';
import type { Runner } from '../../definition/systems/system.ts';
import { supportsInSimulation } from '../../nemesis/faults/catalogue.ts';
import { withGuards } from '../../simulation/guards.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import { MICROS_PER_SECOND } from '../../support/units.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import { runPhases } from '../run-phases.ts';
import { withTimeLimit } from './time-limit.ts';

const STEPS_PER_OPERATION = 5_000;
const STEPS_PER_SECOND = 100_000;
const MIN_STEPS = 1_000_000;

function defaultMaxSteps({ operations, durationMicros = 0 }: Plan): number {
  const seconds = Math.ceil(durationMicros / MICROS_PER_SECOND);
  return Math.max(MIN_STEPS, STEPS_PER_OPERATION * operations.length, STEPS_PER_SECOND * seconds);
}

/** @throws UnknownNameError for an operation that no client would perform */
function checkClients({ topology, operations }: Plan, { nodes }: Simulation): void {
  const clients = topology.clients.map(({ name }) => name);
  // A model may add clients of its own, and a service adds those of the topology only after its setup.
  const known = new Set([...clients, ...nodes.map(({ name }) => name)]);
  const stray = operations.find(({ client }) => !known.has(client));
  if (stray !== undefined) throw new UnknownNameError('client', stray.client, clients);
}

/** The runner of systems whose nodes are handlers and tasks on the kernel. */
export const MODEL_RUNNER: Runner = {
  replay: 'exact',
  capabilities: { usesKernelNetwork: true, canInspect: true },
  supports: supportsInSimulation,
  run: (plan, context) => {
    let uncalledOverrides: readonly string[] = [];
    const maxSteps = context.system.maxSteps ?? defaultMaxSteps(plan);
    const timeFactor = context.breakpoint === undefined ? Math.max(1, maxSteps / MIN_STEPS) : Infinity;
    const output = runPhases(plan, context, (simulation, phases) => {
      const run = (): void => {
        simulation.kernel.tally.maxSteps = maxSteps;
        simulation.swapsCode = context.system.upgrade?.by === 'hot-swap';
        context.system.build(simulation, plan);
        checkClients(plan, simulation);
        phases({ renewsTimeLimit: true });
      };
      const overrides = context.system.overridesOf?.(plan.variant) ?? [];
      withOverrides(overrides, (uncalled) => {
        withGuards(
          () => withTimeLimit(run, timeFactor),
          () => simulation.kernel.digest.events,
        );
        uncalledOverrides = [...uncalled];
      });
    });
    if (uncalledOverrides.length === 0) return output;
    return { ...output, uncalledOverrides, whyUntested: describeUncalled(uncalledOverrides) };
  },
};
