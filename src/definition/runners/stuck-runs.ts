import { declareOperations } from '../../checkers/core/claims/history-claim.ts';
import { Cluster } from '../../checkers/core/cluster/cluster.ts';
import { checkLiveness, LIVENESS } from '../../checkers/recovery/liveness.ts';
import { isAnswer } from '../../checkers/recovery/recovery.ts';
import { History, type Invocation } from '../../history/history.ts';
import { STUCK, type Stuck, type WaitingTask } from '../../history/observations.ts';
import type { Phases } from '../../simulation/phases.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import { serverWaits, waitGraph } from '../../simulation/wait-graph.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';
import type { Claim } from '../systems/claim.ts';

const MAX_PATIENCE_MICROS = 60_000_000;
const STEPS_PER_CHECK = 25_000;

/** How long a client may go without an answer in the final phase, even if that phase lasts for hours. */
function patienceOf({ finalMicros, endMicros }: Phases): number {
  return Math.min(endMicros - finalMicros, MAX_PATIENCE_MICROS);
}

/** The earliest time at which a run can count as stuck, as far as it is known yet. */
export function stuckDeadlineOf({ phases, delayedFinal, kernel }: Simulation): number {
  if (phases === undefined) return Infinity;
  const startMicros = delayedFinal === undefined ? phases.finalMicros : (delayedFinal.value ?? kernel.nowMicros);
  return startMicros + patienceOf(phases);
}

/** Watches the final phase of a model for clients that no longer get the answers that `liveness` owes them. */
export class StuckWatch {
  readonly #simulation: Simulation;
  readonly #claim: Claim;
  readonly #patienceMicros: number;
  #nextCheckMicros: number;
  #nextCheckSteps = 0;
  #checkedEntries = 0;

  /** Create it when the final phase begins. */
  constructor(simulation: Simulation, claim: Claim, phases: Phases) {
    this.#simulation = simulation;
    this.#claim = claim;
    this.#patienceMicros = patienceOf(phases);
    const isLive = claim.guarantees.some(({ name }) => name === LIVENESS.name);
    this.#nextCheckMicros = isLive ? simulation.kernel.nowMicros + MAX_PATIENCE_MICROS : Infinity;
  }

  /** Call it between events. If the run is stuck, it records that and returns true. */
  endsRun(): boolean {
    return this.#endsAtDeadline() || this.#endsAtStepLimit();
  }

  /**
   * Whether the run should end here, since it has violated the `liveness` that it claims, and nothing has succeeded for
   * a minute. A pending operation is no reason to stop: the plan may allow it to take hours.
   */
  #endsAtDeadline(): boolean {
    const { kernel, recorder } = this.#simulation;
    if (kernel.nowMicros < this.#nextCheckMicros) return false;
    const success = recorder.operations.findLast(({ type }) => type === 'ok');
    const deadlineMicros = (success?.time ?? 0) / NANOS_PER_MICRO + MAX_PATIENCE_MICROS;
    const isOver = kernel.nowMicros >= deadlineMicros;
    this.#nextCheckMicros = isOver ? kernel.nowMicros + MAX_PATIENCE_MICROS : deadlineMicros;
    if (!isOver || recorder.operations.length === this.#checkedEntries) return false;
    this.#checkedEntries = recorder.operations.length;
    const history = this.#history();
    const failed = history.invocations.filter(({ completion }) => (completion?.index ?? -1) > (success?.index ?? -1));
    return this.#record(history, failed);
  }

  /** Whether a run that has used up its steps is stuck, and not merely long. */
  #endsAtStepLimit(): boolean {
    const { nowMicros, tally } = this.#simulation.kernel;
    if (tally.steps <= Math.max(tally.maxSteps, this.#nextCheckSteps)) return false;
    if (nowMicros < stuckDeadlineOf(this.#simulation)) return false;
    this.#nextCheckSteps = tally.steps + STEPS_PER_CHECK;
    const history = this.#history();
    const tasks = waitGraph(this.#simulation);
    // Not every client begins with the final phase, so half of the time must do.
    const unanswered = this.#unanswered(history, (nowMicros - this.#patienceMicros / 2) * NANOS_PER_MICRO);
    const overdue = unanswered.filter(({ invoke }) => !this.#isAsleep(tasks, invoke.index));
    return this.#record(history, overdue);
  }

  #history(): History {
    return new History(declareOperations(this.#simulation.recorder.operations, this.#claim));
  }

  /** Records the event `stuck`, unless the liveness checker excuses all overdue operations. */
  #record({ operations }: History, overdue: readonly Invocation[]): boolean {
    const { kernel, recorder } = this.#simulation;
    if (overdue.length === 0) return false;
    const stuck: Stuck = { overdue: overdue.map(({ invoke }) => invoke.index), servers: serverWaits(this.#simulation) };
    const ending = [
      { f: 'wait-for', value: { tasks: waitGraph(this.#simulation) } },
      { f: STUCK, value: stuck },
    ];
    const common = { time: kernel.nowMicros * NANOS_PER_MICRO, process: 'nemesis', type: 'info' } as const;
    const entries = ending.map((entry, i) => ({ index: operations.length + i, ...common, ...entry }));
    if (checkLiveness(new History([...operations, ...entries])).verdict !== 'violated') return false;
    for (const { f, value } of ending) recorder.observe('nemesis', f, value);
    kernel.trace?.abridge();
    return true;
  }

  /** The operations since each client's last answer, for the clients that have tried in vain since `sinceNanos`. */
  #unanswered(history: History, sinceNanos: number): readonly Invocation[] {
    const byClient = Map.groupBy(history.invocations, (invocation) => Cluster.of(history)?.clientOf(invocation));
    return [...byClient.values()].flatMap((own) => {
      const last = own.findLastIndex(({ invoke, outcome }) =>
        isAnswer(outcome, this.#claim.operations[invoke.f] ?? {}),
      );
      return (own[last + 1]?.invoke.time ?? Infinity) <= sinceNanos ? own.slice(last + 1) : [];
    });
  }

  /** Whether an operation waits, directly or not, for a long sleep to end, as it would for a workflow's timer. */
  #isAsleep(tasks: readonly WaitingTask[], operation: number): boolean {
    const chain = new Set(tasks.filter((task) => task.operation === operation));
    for (const { next } of chain) for (const task of tasks) if (next.includes(task.task)) chain.add(task);
    return [...chain].some(
      ({ next, nodes, sinceMicros, untilMicros }) =>
        next.length + nodes.length === 0 && untilMicros !== null && untilMicros - sinceMicros >= this.#patienceMicros,
    );
  }
}
