import { describeUncalled } from '../../checkers/core/claims/claim-result.ts';
import { supportsInSimulation } from '../../nemesis/faults/catalogue.ts';
import { withGuards } from '../../simulation/guards.ts';
import { LivelockWatch } from '../../simulation/livelock-watch.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import {
  NO_STEP_TIMEOUT,
  type StepTimeout,
  TIMEOUTS_PER_RUN,
  withStepTimeout,
} from '../../support/endless-loops/step-timeout.ts';
import { StuckError } from '../../support/endless-loops/stuck-error.ts';
import { MICROS_PER_SECOND } from '../../support/units.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import type { Plan } from '../plan.ts';
import type { RunOutput } from '../run.ts';
import { withOverrides } from '../systems/overrides.ts';
import type { RunContext, Runner } from '../systems/system.ts';
import { type Batches, runPhases } from './run-phases.ts';
import { stuckDeadlineOf } from './stuck-runs.ts';

const STEPS_PER_OPERATION = 5_000;
const STEPS_PER_SECOND = 100_000;
const STEPS_PER_IDLE_SECOND = 10_000;
const MIN_STEPS = 1_000_000;
const SLICES_PER_TIMEOUT = 10;

/** Saved here because the real clock is forbidden during a run. */
const realMillis = Date.now;

function defaultMaxSteps({ operations, durationMicros = 0 }: Plan): number {
  const seconds = Math.ceil(durationMicros / MICROS_PER_SECOND);
  return Math.max(MIN_STEPS, STEPS_PER_OPERATION * operations.length, STEPS_PER_SECOND * seconds);
}

/** @throws UnknownNameError if the plan assigns an operation to a client that doesn't exist */
function checkClients({ topology, operations }: Plan, { nodes }: Simulation): void {
  const clients = topology.clients.map(({ name }) => name);
  // A model may add its own clients, and a service adds the topology's clients only after setup.
  const known = new Set([...clients, ...nodes.map(({ name }) => name)]);
  const stray = operations.find(({ client }) => !known.has(client));
  if (stray !== undefined) throw new UnknownNameError('client', stray.client, clients);
}

/** The runner of systems whose nodes are handlers and tasks on the kernel. */
export const MODEL_RUNNER: Runner = {
  replay: 'exact',
  capabilities: {
    isFast: true,
    isWhiteBox: true,
    followsFaultModel: true,
    usesKernelNetwork: true,
    emitsEvents: true,
    canInspect: true,
  },
  supports: supportsInSimulation,
  run: (plan, context) =>
    context.breakpoint === undefined
      ? withStepTimeout(plan.operations.length, (timeout) => runModel(plan, context, timeout))
      : runModel(plan, context, NO_STEP_TIMEOUT),
  guard: (compute, operations, multiple) => withStepTimeout(operations, (timeout) => timeout.run(compute), multiple),
};

function runModel(plan: Plan, context: RunContext, timeout: StepTimeout): RunOutput {
  const { system } = context;
  let uncalledOverrides: readonly string[] = [];
  const idleSteps = ((context.extraRecoveryMicros ?? 0) / MICROS_PER_SECOND) * STEPS_PER_IDLE_SECOND;
  const maxSteps = (system.maxSteps ?? defaultMaxSteps(plan)) + idleSteps;
  const output = runPhases(plan, context, (simulation, phases) => {
    const run = (): void => {
      const { kernel } = simulation;
      kernel.tally.limit(
        maxSteps,
        () => kernel.nowMicros,
        (early) => new LivelockWatch(simulation, early, () => stuckDeadlineOf(simulation)),
      );
      simulation.swapsCode = system.upgrade?.by === 'hot-swap';
      timeout.run(() => system.build(simulation, plan));
      checkClients(plan, simulation);
      phases({ isModel: true, drive: (batches) => runInSlices(batches, timeout, maxSteps) });
      kernel.trace?.nameMessages((kind, body) => system.claim.messages?.[kind]?.describe(body));
    };
    const runGuarded = (uncalled: ReadonlySet<string>): void => {
      withGuards(run, () => simulation.kernel.digest.events);
      uncalledOverrides = [...uncalled];
    };
    const overrides = system.overridesOf?.(plan.variant) ?? [];
    withOverrides(overrides, runGuarded, (name) => simulation.kernel.observer?.runOverride?.(name));
  });
  if (uncalledOverrides.length === 0) return output;
  return { ...output, uncalledOverrides, whyUntested: describeUncalled(uncalledOverrides) };
}

/**
 * Runs the simulation in short time slices, each with a fresh timeout. Setting a timeout per event would be too slow.
 * @throws StuckError if an event hangs, or if the whole run takes too long (a livelock may be too slow to reach
 *   `maxSteps`)
 */
function runInSlices(batches: Batches, timeout: StepTimeout, maxSteps: number): void {
  const sliceMillis = timeout.millis / SLICES_PER_TIMEOUT;
  const limitMillis = Math.ceil(Math.max(1, maxSteps / MIN_STEPS) * TIMEOUTS_PER_RUN * timeout.millis);
  const runSlice = (): boolean => {
    const end = realMillis() + sliceMillis;
    while (batches.next().done !== true) if (realMillis() > end) return false;
    return true;
  };
  for (let slices = 1; !timeout.run(runSlice); slices++) {
    if (slices * sliceMillis > limitMillis)
      throw new StuckError(
        `timeout: the run took more than ${limitMillis / 1000} s. Look for an endless retry, or raise CAPCHECK_MAX_STEP_SECONDS.`,
      );
  }
}
