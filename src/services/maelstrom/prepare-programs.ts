// Runs the plans of a test of programs in this thread, with the deployment and life cycle of services.
import type { Plan } from '../../definition/plan.ts';
import type { RunOutput } from '../../definition/run.ts';
import { SimulationError } from '../../definition/runners/run-phases.ts';
import type { RunContext } from '../../definition/systems/system.ts';
import { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { withHealAt } from '../../simulation/phases.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import { ModuleError } from '../../support/errors.ts';
import { memoized } from '../../support/memoized.ts';
import { ownFaultsOf } from '../definition/tests/defined-faults.ts';
import { NotSimulatedError, ServiceError } from '../definition/tests/service-error.ts';
import { type ResolvedTest, roleOf } from '../definition/tests/test.ts';
import type { Engine } from '../hosts/engine.ts';
import { Deployment, type Watcher } from '../simulated/deployment.ts';
import { runClients } from '../simulated/run-clients.ts';
import type { EngineChoice } from './engines/choose-engine.ts';
import {
  firstEnginesOf,
  type OpenedProgram,
  type ProgramTest,
  whyEngineIgnores,
  withoutNodeHost,
} from './program-test.ts';
import { type StdioOptions, StdioTransport } from './stdio-transport.ts';

/** For plans with a duration. An ambush may let no operation succeed before the heal. */
export const LOAD_AFTER_HEAL_MICROS = 3_000_000;

export interface ProgramContext extends RunContext, Pick<StdioOptions, 'isPreflight'> {}

type RunPrograms = (plan: Plan, context: ProgramContext) => RunOutput;

/** The Node host and the functions of a fault need the simulated platform, which only a `RunThread` has. */
export function needsPlatform(test: ResolvedTest, programs: readonly OpenedProgram[]): boolean {
  return programs.some(({ engine }) => engine.name === 'node') || ownFaultsOf(test).length > 0;
}

/**
 * Returns a function that runs a plan. A run that needs more than the Node host offers is repeated on another engine.
 * The next one starts on the Node host again, so that no run depends on the runs before it.
 *
 * @param sharedModules see `loadSharedModules`. Only the test's own faults need them.
 */
export function preparePrograms(
  opened: ProgramTest,
  watcher: Watcher,
  sharedModules: Deployment['sharedModules'],
): RunPrograms {
  const { programs } = opened;
  const runFirst = deployOn(firstEnginesOf(opened), opened, watcher, sharedModules);
  const runNatively = memoized(() => deployOn(withoutNodeHost(programs), opened, watcher, sharedModules));
  return (plan, context) => {
    try {
      return runFirst(plan, context);
    } catch (error) {
      const cause = error instanceof SimulationError ? error.cause : undefined;
      if (cause instanceof NotSimulatedError && programs.some(({ fallback }) => fallback !== undefined))
        return noteFallback({ plan, ...runNatively()(plan, context) }, withoutNodeHost(programs), cause.message);
      throw cause instanceof ServiceError ? new ModuleError(cause.message) : error;
    }
  };
}

function deployOn(
  programs: readonly OpenedProgram[],
  { resolved: test, options, workload }: ProgramTest,
  watcher: Watcher,
  sharedModules: Deployment['sharedModules'],
): RunPrograms {
  const nodes = new Map(
    programs.map((one) => [one.role, { engine: `${one.engine.name} ${one.hash}`, caveats: [describeEngine(one)] }]),
  );
  const close = (): void => undefined;
  const deployment = new Deployment({ test, nodes, supervised: new Map(), sharedModules, watcher, close });
  const engineOf = (node: string): Engine => programs.find(({ role }) => role === roleOf(test, node))!.engine;
  const stdio = { options, workload, engineOf, skipsPlatform: !needsPlatform(test, programs) };
  return (plan, context) => {
    const { healMicros } = context.system.phases;
    const later = withHealAt(context.system.phases, healMicros + (plan.durationMicros ? LOAD_AFTER_HEAL_MICROS : 0));
    const system = { ...context.system, phases: { ...later, healMicros } };
    const open = (simulation: Simulation): StdioTransport =>
      new StdioTransport(simulation, deployment, plan, { ...context, ...stdio });
    try {
      return deployment.withDependencies(() => runClients(deployment, plan, { ...context, system }, open));
    } catch (error) {
      // Unwrap errors caused by the program, since the list of recent kernel events would not help the user.
      throw error instanceof SimulationError && error.cause instanceof ModuleError ? error.cause : error;
    }
  };
}

function describeEngine({ engine, reason }: EngineChoice): string {
  const replay = engine.isExact ? 'Runs are in virtual time, and replay exactly.' : 'Runs cannot be replayed exactly.';
  return [`Engine: ${engine.name}.`, replay, ...(reason === undefined ? [] : [`Reason: ${reason}.`])].join(' ');
}

/** Adds to a run why it has left the Node host, and what that cost. The digest stays that of the other engine. */
function noteFallback(run: RunOutput, programs: readonly OpenedProgram[], cause: string): RunOutput {
  const { operations } = run.history;
  const skipped = run.plan!.faults.flatMap(({ kind }) => {
    const reason = whyEngineIgnores(programs, kind);
    return reason === undefined ? [] : [[kind, reason] as const];
  });
  const [what] = cause.replace(/^\S+ /, '').split(/\.(?:\s|$)|\n/);
  const notes = {
    caveats: [`The faster Node host cannot run this program: ${what}.`],
    skipped: Object.fromEntries(skipped),
  };
  const entries = Object.entries(notes).map(([f, value], i): Operation => {
    return { index: operations.length + i, time: operations.at(-1)!.time, process: 'nemesis', type: 'info', f, value };
  });
  const isExact = programs.every(({ engine }) => engine.isExact);
  const unreplayable = 'The history is real, but cannot be replayed: the program ran in real time';
  return { ...run, history: new History([...operations, ...entries]), ...(!isExact && { unreplayable }) };
}
