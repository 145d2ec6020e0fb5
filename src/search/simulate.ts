import { History } from '../history/history.ts';
import { ALL_SYSTEMS, systemNamed } from '../models/registry.ts';
import type { System } from '../models/system.ts';
import { Nemesis } from '../nemesis/nemesis.ts';
import type { EventLog } from '../simulation/digest.ts';
import { type Deviation, Deviations, type TimeWindow } from '../simulation/deviations.ts';
import { withGuards } from '../simulation/guards.ts';
import { LinkPriorities } from '../simulation/link-priorities.ts';
import { Simulation } from '../simulation/simulation.ts';
import type { Trace } from '../simulation/trace.ts';
import { waitGraph } from '../simulation/wait-graph.ts';
import type { Plan } from './plan.ts';
import { placeInOwnCode } from './own-code.ts';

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
  readonly trace: Trace | undefined;
  /**
   * Index of each operation's invocation in the history, by its id in the plan. Operations that were not invoked are
   * missing.
   */
  readonly invokedAt: ReadonlyMap<number, number>;
  /** Possible deviations after the plan's last one; empty for a plan without `deviations`. */
  readonly choices: readonly Deviation[];
}

/** Thrown when a model or the kernel failed. The message has the position in the run and the last events. */
export class SimulationError extends Error {
  constructor(plan: Plan, simulation: Simulation, cause: unknown) {
    const { kernel, nodes } = simulation;
    const names = nodes.map((node) => node.name);
    const what = cause instanceof Error ? cause.message + placeInOwnCode(cause) : String(cause);
    const where = `${plan.system} seed ${plan.seed}, event ${kernel.digest.events}, ${kernel.nowMicros} µs`;
    super(`${what}\n  in ${where}; last events:\n    ${kernel.describeRecentEvents(names, 8).join('\n    ')}`, {
      cause,
    });
    this.name = 'SimulationError';
  }
}

/** Time that a run continues after its last operation, so that messages on their way arrive. */
const SETTLE_MICROS = 1_000_000;

/** Options of a run. */
export interface SimulateOptions {
  /** Records all messages for a replay. Doesn't influence the run. */
  readonly trace?: boolean;
  /** Receives a text for every event, to compare two runs. Doesn't influence the run. */
  readonly log?: EventLog;
  /** Time window for `Run.choices`; default: until the heal. Doesn't influence the run. */
  readonly deviable?: TimeWindow;
  /**
   * For one of many runs in a search. The values of a reference implementation are then not frozen, which is faster; its
   * tests and replays show that it changes none. Those of other systems always are. Doesn't influence the run.
   */
  readonly isSearch?: boolean;
  /** The system; by default, the reference implementation that the plan names. */
  readonly system?: System;
}

/**
 * Runs a plan: faults, heal, quiet phase, reports of all servers, final operations.
 *
 * @throws SimulationError when the code under test failed. A NondeterminismError is its cause.
 */
export function simulate(plan: Plan, options: SimulateOptions = {}): Run {
  const system = options.system ?? systemNamed(plan.system);
  const simulation = new Simulation(plan.seed, options);
  const { kernel, recorder } = simulation;
  kernel.isFreezing = options.isSearch !== true || !ALL_SYSTEMS.includes(system);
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
  if (plan.deviations !== undefined) kernel.deviations = new Deviations(simulation, plan.deviations, options.deviable);
  try {
    withGuards(
      () => {
        system.build(simulation, plan);
        recorder.observe('nemesis', 'topology', plan.topology);
        const nemesis = new Nemesis(simulation, plan.faults);
        simulation.start();
        runUntil(system.phases.healMicros);
        nemesis.heal(plan.core);
        kernel.deviations?.end();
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
      },
      () => kernel.digest.events,
    );
  } catch (cause) {
    throw new SimulationError(plan, simulation, cause);
  }
  return {
    plan,
    history: new History(recorder.operations),
    digest: kernel.digest.text(),
    checkpoints: kernel.digest.checkpoints,
    events: kernel.digest.events,
    coverage: kernel.coverage.counts(),
    maxima: kernel.coverage.maxima(),
    trace: kernel.trace,
    invokedAt: recorder.invokedAt,
    choices: kernel.deviations?.choices ?? [],
  };
}

/**
 * Runs until the clients are done and what they caused has settled, or until the given time. Only for plans with final
 * operations: without them, as `shrink` may leave a plan, what breaks can be what servers do by themselves later.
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

/** Records which tasks are still blocked, and on whom, so that the liveness checker can tell whether each wait is justified. */
function recordWaits(simulation: Simulation): void {
  const tasks = waitGraph(simulation);
  if (tasks.length > 0) simulation.recorder.observe('nemesis', 'wait-for', { tasks });
}

/** Records which servers the core names as possible holders of a last copy. */
function recordLastCopies({ nodes, recorder }: Simulation, core: readonly string[]): void {
  const copies = nodes.flatMap(({ name, program }) => (core.includes(name) ? (program?.lastCopies?.() ?? []) : []));
  if (copies.length > 0) recorder.observe('nemesis', 'last-copies', { servers: [...new Set(copies)].sort() });
}
