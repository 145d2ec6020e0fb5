import { History } from '../history/history.ts';
import type { System } from '../system/system.ts';
import { type Miss, Nemesis } from '../nemesis/nemesis.ts';
import type { EventLog } from '../simulation/digest.ts';
import { type Deviation, Deviations, type TimeWindow } from '../simulation/deviations.ts';
import { withGuards } from '../simulation/guards.ts';
import { LinkPriorities } from '../simulation/link-priorities.ts';
import { Simulation } from '../simulation/simulation.ts';
import type { TracedRun } from '../simulation/trace.ts';
import { waitGraph } from '../simulation/wait-graph.ts';
import { type Breakpoint, setBreakpoint } from './breakpoint.ts';
import type { Plan } from './plan.ts';
import { placeInModel } from './stack-frames.ts';
import { declarationsFor } from '../claims/declare.ts';
import { withDeclarations } from '../history/declarations.ts';

/** The result of a run. */
export interface Run {
  readonly plan: Plan;
  readonly history: History;
  /** Digest of all events and all lines of the history: sixteen hexadecimal digits. */
  readonly digest: string;
  /** The digests after each 1,024 events. */
  readonly checkpoints: readonly string[];
  readonly events: number;
  readonly coverage: Readonly<Record<string, number>>;
  /** Maxima of recorded values, by name. */
  readonly maxima: Readonly<Record<string, number>>;
  readonly misses?: readonly Miss[];
  readonly trace: TracedRun | undefined;
  /** For a test of services: name and version of the software behind each store, by role. For a program: its engine and its hash. */
  readonly engines?: Readonly<Record<string, string>>;
  /**
   * Index of each operation's invocation in the history, by its id in the plan. Operations that were not invoked are
   * missing.
   */
  readonly invokedAt: ReadonlyMap<number, number>;
  /** The stack trace of each broken invariant, by its index in the history. */
  readonly stacks?: ReadonlyMap<number, string>;
  /** Possible deviations after the plan's last one; empty for a plan without `deviations`. */
  readonly choices: readonly Deviation[];
}

/** Thrown when a model or the kernel failed. The message has the position in the run and the last events. */
export class SimulationError extends Error {
  constructor(plan: Plan, simulation: Simulation, cause: unknown) {
    const { kernel, nodes } = simulation;
    const names = nodes.map((node) => node.name);
    const what = cause instanceof Error ? cause.message + placeInModel(cause) : String(cause);
    const where = `${plan.system} seed ${plan.seed}, event ${kernel.digest.events}, ${kernel.nowMicros} µs`;
    super(`${what}\n  in ${where}; last events:\n    ${kernel.describeRecentEvents(names, 8).join('\n    ')}`, {
      cause,
    });
    this.name = 'SimulationError';
  }
}

/** Time that a run continues after its last operation, so that messages in flight arrive. */
const SETTLE_MICROS = 1_000_000;

/** Options of a run. */
export interface SimulateOptions {
  /** Records all messages for a replay. Doesn't influence the run. */
  readonly trace?: boolean;
  /** Receives a text for every event, to compare two runs. Doesn't influence the run. */
  readonly log?: EventLog;
  /** Time window for `Run.choices`; default: until the heal. Doesn't influence the run. */
  readonly deviable?: TimeWindow;
  /** Stops the run in a debugger. Doesn't influence the run. */
  readonly breakpoint?: Breakpoint;
}

/** A system whose nodes cannot run in the caller's thread under the guards, such as real Node services. */
export interface HostedSystem extends System {
  /** Runs a plan elsewhere, with `runPhases`. */
  simulate(plan: Plan, options: SimulateOptions): Run;
}

export function isHosted(system: System): system is HostedSystem {
  return 'simulate' in system;
}

/**
 * Runs a plan: faults, heal, quiet phase, reports of all servers, final operations.
 *
 * @throws SimulationError when the code under test failed. A NondeterminismError is its cause.
 */
export function simulate(system: System, plan: Plan, options: SimulateOptions = {}): Run {
  if (isHosted(system)) return system.simulate(plan, options);
  return runPhases(system, plan, options, (simulation, phases) => {
    const run = (): void => {
      system.build(simulation, plan);
      phases();
    };
    withGuards(run, () => simulation.kernel.digest.events);
  });
}

/**
 * Like `simulate`, in an environment of the caller's choice.
 *
 * @param enclose adds the nodes to the simulation, and calls `phases` once
 */
export function runPhases(
  system: System,
  plan: Plan,
  options: SimulateOptions,
  enclose: (simulation: Simulation, phases: () => void) => void,
): Run {
  const simulation = new Simulation(plan.seed, options);
  const { kernel, recorder } = simulation;
  // If a run changed its plan, the next run of this plan would differ.
  kernel.share(plan);
  kernel.network.hasSteadyLatency = plan.steadyLatency === true;
  kernel.network.isOrdered = plan.links === 'ordered';
  kernel.network.releaseMicros = system.phases.quietMicros;
  if (plan.priorities !== undefined) kernel.network.priorities = new LinkPriorities(kernel.random, plan.priorities);
  let { reseed } = plan;
  const runUntil = (micros: number): void => {
    if (reseed !== undefined && reseed.atMicros < micros) {
      kernel.runUntil(reseed.atMicros);
      kernel.random.reseed(reseed.salt);
      kernel.network.hasSteadyLatency = false;
      reseed = undefined;
    }
    kernel.runUntil(micros);
  };
  const deviations = plan.deviations && new Deviations(simulation, plan.deviations, options.deviable);
  kernel.hooks = deviations;
  const closeInspector = options.breakpoint && setBreakpoint(kernel, options.breakpoint);
  let misses: readonly Miss[] = [];
  try {
    enclose(simulation, () => {
      const { topology, settings } = plan;
      const hasSettings = Object.keys(settings).length > 0;
      recorder.record('nemesis', 'info', 'topology', topology, hasSettings ? { settings } : undefined);
      const nemesis = new Nemesis(simulation, plan.faults, system.faults);
      simulation.start();
      runUntil(system.phases.healMicros);
      nemesis.heal(plan.core);
      deviations?.end();
      runUntil(system.phases.finalMicros);
      if (plan.core !== undefined) {
        recordLastCopies(simulation, plan.core);
        recordWaits(simulation);
      }
      recorder.observe('nemesis', 'final', null);
      simulation.report(plan.core);
      const hasFinalOperations = plan.operations.some(({ phase }) => phase === 'final');
      if (hasFinalOperations && system.phases.isEndFixed !== true) runUntilDone(simulation, system.phases.endMicros);
      else runUntil(system.phases.endMicros);
      recordWaits(simulation);
      misses = nemesis.misses();
    });
  } catch (cause) {
    throw new SimulationError(plan, simulation, cause);
  } finally {
    closeInspector?.();
  }
  return {
    plan,
    history: new History(withDeclarations(recorder.operations, declarationsFor(system.claim))),
    digest: kernel.digest.text(),
    checkpoints: kernel.digest.checkpoints,
    events: kernel.digest.events,
    coverage: kernel.coverage.counts(),
    maxima: kernel.coverage.maxima(),
    ...(misses.length > 0 && { misses }),
    trace: kernel.trace && { messages: kernel.trace.messages, annotations: kernel.trace.annotations },
    invokedAt: recorder.invokedAt,
    ...(recorder.stacks.size > 0 && { stacks: recorder.stacks }),
    choices: deviations?.choices ?? [],
  };
}

/**
 * Runs until the clients are done and their effects have settled, or until the given time. Only for plans with final
 * operations: without them (`shrink` may remove them), the violation may come from later background work of the
 * servers.
 */
function runUntilDone({ kernel, nodes }: Simulation, endMicros: number): void {
  const isBusy = (): boolean => nodes.some(({ program }) => program?.isBusy?.() === true);
  while (kernel.nowMicros < endMicros && isBusy()) {
    // Clients may sleep for days, and nothing changes between events.
    const periods = Math.max(1, Math.ceil((kernel.nextEventMicros - kernel.nowMicros) / SETTLE_MICROS));
    kernel.runUntil(Math.min(kernel.nowMicros + periods * SETTLE_MICROS, endMicros));
  }
  kernel.runUntil(Math.min(kernel.nowMicros + SETTLE_MICROS, endMicros));
}

/**
 * Records which tasks are still blocked, and on whom, so that the liveness checker can decide whether each wait is
 * justified.
 */
function recordWaits(simulation: Simulation): void {
  const tasks = waitGraph(simulation);
  if (tasks.length > 0) simulation.recorder.observe('nemesis', 'wait-for', { tasks });
}

/** Records which servers the core names as possible holders of a last copy. */
function recordLastCopies({ nodes, recorder }: Simulation, core: readonly string[]): void {
  const copies = nodes.flatMap(({ name, program }) => (core.includes(name) ? (program?.lastCopies?.() ?? []) : []));
  if (copies.length > 0) recorder.observe('nemesis', 'last-copies', { servers: [...new Set(copies)].sort() });
}
