import { checkClaim } from '../../checkers/core/claims/check-claim.ts';
import { type ClaimResult, untestedResult } from '../../checkers/core/claims/claim-result.ts';
import { type Exercised, overallVerdict, type VerdictKind } from '../../checkers/core/verdict.ts';
import type { Plan } from '../../definition/plan.ts';
import type { Run, SimulateOptions } from '../../definition/run.ts';
import type { SmallWorkload, System } from '../../definition/systems/system.ts';
import type { TimeWindow } from '../../simulation/deviations.ts';
import { drawPlan } from '../plans/draw-plan.ts';
import { simulate } from '../plans/run-plan.ts';

/** Bounds of an exhaustive search. */
export interface SmallScope {
  readonly servers: number;
  readonly operations: number;
  /** Maximum number of deviations in a schedule. */
  readonly deviations: number;
}

/** A schedule with its verdict. */
export interface CheckedSchedule {
  readonly plan: Plan;
  readonly claimResult: ClaimResult;
  /** The zero-based index of the schedule's workload, out of `workloads` in total. */
  readonly workload: number;
  readonly workloads: number;
  readonly deviations: number;
  /** The time window of possible deviations; undefined for all times before the heal. */
  readonly deviable: TimeWindow | undefined;
}

/** All schedules use the same seed, because the search varies only the deviations and not the random delays. */
const SEED = 1;

/** Thrown for a system that has no small workloads. The message estimates the number of schedules. */
export class NotSmallError extends Error {
  constructor(system: System, scope: SmallScope) {
    const { choices, schedules } = estimate(system, scope);
    super(
      `${system.name} is too large for an exhaustive search: one run of ${scope.operations} operations has ` +
        `${choices} choice points, which gives about ${Number(schedules.toPrecision(2))} schedules with at most ` +
        `${scope.deviations} faults per workload.`,
    );
    this.name = 'NotSmallError';
  }
}

/**
 * Runs every schedule of each of a system's small workloads: first with no deviation, then with every single deviation,
 * then with every pair, and so on. The first failure therefore has the fewest possible deviations. Each schedule is
 * simulated from the start. The approach follows delay bounding (Emmi, Qadeer, Rakamarić, "Delay-bounded scheduling",
 * POPL 2011).
 * @throws NotSmallError if the system has no small workloads, or SimulationError if the code under test fails
 */
export function* runEverySchedule(
  system: System,
  variant: string | null,
  scope: SmallScope,
): Generator<CheckedSchedule> {
  const workloads = system.smallWorkloads?.(scope.servers, scope.operations);
  if (workloads === undefined) throw new NotSmallError(system, scope);
  for (let depth = 0; depth <= scope.deviations; depth++)
    for (const [i, workload] of workloads.entries())
      for (const { plan, history, whyUntested } of schedules(
        system,
        planOf(system, variant, workload),
        depth,
        optionsOf(workload),
      )) {
        const checked = checkClaim(history, system.claim);
        yield {
          plan,
          claimResult: whyUntested === undefined ? checked : untestedResult(checked, whyUntested),
          deviations: depth,
          deviable: workload.deviable,
          workload: i,
          workloads: workloads.length,
        };
      }
}

/** All schedules that extend a plan by exactly `more` deviations. */
function* schedules(system: System, plan: Plan, more: number, options: SimulateOptions): Generator<Run> {
  const run = simulate(system, plan, options);
  if (more === 0) {
    yield run;
    return;
  }
  for (const choice of run.choices)
    yield* schedules(system, { ...plan, deviations: [...(plan.deviations ?? []), choice] }, more - 1, options);
}

function optionsOf({ deviable }: SmallWorkload): SimulateOptions {
  return deviable === undefined ? {} : { deviable };
}

function planOf(system: System, variant: string | null, { topology, settings, operations }: SmallWorkload): Plan {
  const drawn = { system: system.name, variant, seed: SEED, preset: 'none', outsideFaultModel: null } as const;
  return { format: 'capcheck-plan/1', ...drawn, topology, settings, operations, faults: [], deviations: [] };
}

/** Estimates the number of schedules from the possible deviations in an undisturbed run of a usual plan. */
function estimate(system: System, { operations, deviations }: SmallScope): { choices: number; schedules: number } {
  const plan = drawPlan(system, { seed: SEED, preset: 'none', operations });
  const choices = simulate(system, { ...plan, deviations: [] }).choices.length;
  let schedules = 1;
  let ofThisSize = 1;
  for (let size = 1; size <= deviations; size++) {
    ofThisSize *= (choices - size + 1) / size;
    schedules += ofThisSize;
  }
  return { choices, schedules };
}

/** Aggregated verdicts on one guarantee. */
export interface GuaranteeTally {
  readonly runs: Record<VerdictKind, number>;
  readonly exercised: Record<string, number>;
}

/** Aggregates schedules without keeping them, since there can be hundreds of thousands. */
export class ExhaustiveTally {
  schedules = 0;
  workloads = 0;
  /** `byDeviations[n]` is the number of schedules that had `n` deviations. */
  readonly byDeviations: number[] = [];
  /** See `CheckedSchedule.deviable`. */
  deviable: TimeWindow | undefined = undefined;
  readonly guarantees: Map<string, GuaranteeTally> = new Map();
  /** The first schedule that violated a guarantee. No schedule with fewer deviations fails. */
  violation: CheckedSchedule | undefined = undefined;
  /** The reason of the first vacuous verdict. */
  whyVacuous: string | undefined = undefined;
  isInterrupted = false;

  add(schedule: CheckedSchedule): void {
    const { deviations, claimResult, workloads, deviable } = schedule;
    this.schedules++;
    this.workloads = workloads;
    this.deviable = deviable;
    this.byDeviations[deviations] = (this.byDeviations[deviations] ?? 0) + 1;
    for (const { name, verdict } of claimResult.guarantees) {
      this.#count(name, verdict.verdict, verdict.exercised);
      if (verdict.verdict === 'vacuous') this.whyVacuous ??= verdict.reason;
    }
    if (claimResult.verdict === 'violated') this.violation ??= schedule;
  }

  get verdict(): VerdictKind {
    return overallVerdict([...this.guarantees.values()].map(({ runs }) => this.verdictOf(runs)));
  }

  /** The worst verdict over all schedules. After an interruption, an untried schedule might still be a violation. */
  verdictOf(runs: Readonly<Record<VerdictKind, number>>): VerdictKind {
    const seen = (['holds', 'violated', 'unknown', 'vacuous'] as const).filter((kind) => runs[kind] > 0);
    return overallVerdict(this.isInterrupted ? [...seen, 'unknown'] : seen);
  }

  #count(name: string, kind: VerdictKind, exercised: Exercised): void {
    const known = this.guarantees.get(name);
    const tally = known ?? { runs: { holds: 0, violated: 0, unknown: 0, vacuous: 0 }, exercised: {} };
    if (known === undefined) this.guarantees.set(name, tally);
    tally.runs[kind]++;
    for (const [what, times] of Object.entries(exercised)) tally.exercised[what] = (tally.exercised[what] ?? 0) + times;
  }
}
