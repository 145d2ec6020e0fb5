// A failure depends on timing, so almost any edit can make its case pass. Before we call it fixed, its plan must also pass
// under other timings.
import { withImplicit } from '../../checkers/core/claims/history-claim.ts';
import type { VerdictKind } from '../../checkers/core/verdict.ts';
import { hasTriggers, type Plan } from '../../definition/plan.ts';
import type { Run } from '../../definition/run.ts';
import { capabilitiesOf, costOf } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { observedFaultsIn } from '../../history/observed-faults.ts';
import { asOccurred } from '../../nemesis/fault-model.ts';
import { isCallFault } from '../../nemesis/faults/catalogue.ts';
import { whyInvalid } from '../../nemesis/invalid-faults.ts';
import { KeyedRandom, purposeOf } from '../../simulation/keyed-random.ts';
import { unlessStopped } from '../../support/stop.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import { drawPlan } from '../plans/draw-plan.ts';
import { execute } from '../plans/run-plan.ts';
import { checkOne } from '../shrink/probe.ts';
import { withinLimitsOf } from '../shrink/shrink-plan.ts';
import type { CaseFile } from './case-file.ts';

/** The runs of each plan: `min` if they take `MAX_EVENTS`. Unlike a time limit, this gives the same answer everywhere. */
const BUDGETS = { fast: { min: 20, max: 200 }, medium: { min: 8, max: 16 }, slow: { min: 4, max: 4 } };
const MAX_EVENTS = 1_500_000;
/** The range by which a schedule is stretched, in percent. */
const STRETCH = { min: 50, max: 200 };

/** How a plan fared under other timings. */
export interface Recheck {
  /** `violated` if a run failed, `unknown` if some could not be judged, and `vacuous` if none tested the guarantee. */
  readonly verdict: VerdictKind;
  /** The number of runs in which the case happened. */
  readonly runs: number;
  /** The number of runs that were judged, and had no violation. */
  readonly passed: number;
  /** The number of further runs, which prove nothing because a fault or an operation waited for its event in vain. */
  readonly missed: number;
  /** Set if that was so in every run of the case's own plan: what the first one lacked. */
  readonly whyUntested?: string;
  /** The plan of the last run, if that failed. */
  readonly failing?: Plan;
}

/** Runs the plan of a case under other timings, until one violates the guarantee, or one that every claim implies. */
export async function recheck(system: System, recorded: CaseFile, guarantee: string): Promise<Recheck> {
  const budget = BUDGETS[costOf(system)];
  const verdicts: VerdictKind[] = [];
  const misses: string[] = [];
  const count = (verdict: VerdictKind): Recheck => {
    const passed = verdicts.filter((one) => one === 'holds' || one === 'vacuous').length;
    return { verdict, runs: verdicts.length, passed, missed: misses.length };
  };
  let hasHappened = false;
  for (const plan of plansOf(system, recorded))
    for (let runs = 0, events = 0; runs < (events < MAX_EVENTS ? budget.max : budget.min); runs++) {
      const other = runs === 0 ? plan : retimed(system, plan, runs);
      const run = await execute(system, other).catch(unlessStopped);
      events += run?.events ?? MAX_EVENTS;
      const verdict = run === undefined ? 'unknown' : judge(system, plan, run, guarantee);
      const miss = run === undefined || verdict === 'violated' ? undefined : whyNotHappened(other, run);
      if (miss === undefined) verdicts.push(verdict);
      else misses.push(miss);
      if (verdict === 'violated') return { ...count(verdict), failing: run!.plan };
      hasHappened ||= plan === recorded.plan && miss === undefined;
    }
  if (!hasHappened) return { ...count('vacuous'), whyUntested: misses[0]! };
  // Stand-ins for the recorded faults can show the bug, but not that it is gone.
  if (recorded.migrated !== undefined) return count('unknown');
  return count((['unknown', 'holds'] as const).find((kind) => verdicts.includes(kind)) ?? 'vacuous');
}

/** Names an event or a call that the plan waited for in vain. */
function whyNotHappened({ faults }: Plan, { history, whyUntested }: Run): string | undefined {
  const begun = new Set(observedFaultsIn(history).map(({ fault }) => fault));
  const [call] = faults.flatMap((fault) =>
    isCallFault(fault.kind) && 'message' in fault && !begun.has(fault.id) ? [fault.message] : [],
  );
  return whyUntested ?? (typeof call === 'string' ? `the plan waits for a call that was not made: ${call}` : undefined);
}

function judge(system: System, original: Plan, run: Run, guarantee: string): VerdictKind {
  // Faults that wait for events may now come closer together than the fault model allows.
  const faults = asOccurred(run.plan.faults, observedFaultsIn(run.history));
  if (!withinLimitsOf(system, original)({ ...run.plan, faults })) return 'vacuous';
  const { verdict, guarantees } = checkOne(system, run, guarantee);
  if (verdict === 'violated') return verdict;
  // An implicit guarantee has a result only if it is violated. One that the claim no longer has is not fixed either.
  const isClaimed = withImplicit(system.claim.guarantees).some(({ name }) => name === guarantee);
  return guarantees.find(({ name }) => name === guarantee)?.verdict.verdict ?? (isClaimed ? 'holds' : 'unknown');
}

/**
 * A shrunk plan has only one chance at its race, and the events that a plan waits for may no longer occur. So a model also
 * gets the whole plan of the same seed.
 */
function plansOf(system: System, { plan, shrunk }: CaseFile): readonly Plan[] {
  if ((shrunk === undefined && !hasTriggers(plan)) || !capabilitiesOf(system).isFast) return [plan];
  const { variant, preset, outsideFaultModel, scenario, seed } = plan;
  try {
    return [plan, drawPlan(system, { variant, preset, outsideFaultModel, seed, ...(scenario && { scenario }) })];
  } catch (error) {
    // A case may outlive its preset.
    if (error instanceof UnknownNameError) return [plan];
    throw error;
  }
}

/**
 * The same operations and faults with new random delays, and new choices for an ambush. Every other plan is also
 * stretched or compressed, since a changed timeout moves the moments at which a fault matters.
 */
function retimed(system: System, plan: Plan, attempt: number): Plan {
  const random = new KeyedRandom(plan.seed);
  const percent =
    attempt % 2 === 1 ? 100 : STRETCH.min + random.below(STRETCH.max - STRETCH.min, attempt, purposeOf('stretch'));
  const stretched = stretch(system, plan, percent);
  const isValid = withinLimitsOf(system, plan)(stretched) && whyInvalid(stretched.faults, system.upgrade) === undefined;
  const ambush = plan.ambush && { ambush: { ...plan.ambush, salt: attempt } };
  return { ...(isValid ? stretched : plan), ...ambush, reseed: { atMicros: 0, salt: attempt } };
}

function stretch({ phases }: System, plan: Plan, percent: number): Plan {
  const scale = (micros: number): number => Math.floor((micros * percent) / 100);
  return {
    ...plan,
    durationMicros: scale(plan.durationMicros ?? phases.healMicros),
    operations: plan.operations.map((operation) => {
      const { phase, thinkMicros, earliestMicros } = operation;
      const earliest = earliestMicros !== undefined && { earliestMicros: scale(earliestMicros) };
      return phase === 'chaos' ? { ...operation, thinkMicros: scale(thinkMicros), ...earliest } : operation;
    }),
    faults: plan.faults.map((fault) => {
      const atMicros = scale(fault.atMicros);
      return { ...fault, atMicros, durationMicros: scale(fault.atMicros + fault.durationMicros) - atMicros };
    }),
  };
}
