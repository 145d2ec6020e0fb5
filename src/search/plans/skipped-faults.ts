import { type SkippedFault, untestedResult } from '../../checkers/core/claims/claim-result.ts';
import type { Plan } from '../../definition/plan.ts';
import type { Run } from '../../definition/run.ts';
import { presetNamed, whyUnsupported } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { recordedGrudge } from '../../history/fault-event.ts';
import { faultIntervals, recordedMiss } from '../../history/fault-intervals.ts';
import { isFields } from '../../history/text/values.ts';
import { FAULT_SEPARATOR } from '../../nemesis/fault-separator.ts';
import {
  definitionOf,
  type Fault,
  type FaultKind,
  isCallFault,
  isDiskDamage,
  kindNamed,
} from '../../nemesis/faults/catalogue.ts';
import { isCustomKind } from '../../nemesis/faults/custom.ts';
import { canCutLinks, NO_LINK_CUT } from '../../nemesis/faults/partition.ts';
import { stepOf } from '../../nemesis/follow-script.ts';
import { SCHEDULE_NAMES } from '../../nemesis/schedules/catalogue.ts';
import type { CheckedRun } from './check-run.ts';

export const NO_FAULT = 'none of the requested faults occurred';
const NO_TARGET = 'no server is a possible target (in a test file, a store must be listed in `targets`)';
const NO_PRIMARY = 'no server was a primary (`isPrimary`), so the first server was hit instead';
const NO_UPGRADE = {
  kind: 'rolling-upgrade',
  reason: 'it is not among the faults, so `upgrade` was never deployed',
} as const;

/** The requested faults that a run lacks. */
export interface FaultAccount {
  readonly skipped: readonly SkippedFault[];
  /** Whether faults were requested, and none occurred. */
  readonly isUntested: boolean;
}

/** Compares the faults in a run with those that its preset or scenario requests. Its plan must come from `drawPlan`. */
export function accountForFaults(system: System, run: Run): FaultAccount {
  const { plan } = run;
  const { kinds, rareKinds } = presetNamed(system, plan.preset);
  const isDrawn = plan.scenario === undefined && plan.outsideFaultModel === null;
  const customKinds = system.faults?.map(({ kind }) => kind);
  const scripted = plan.scenario?.steps.map(({ fault }) => kindNamed(fault, customKinds)) ?? [];
  const listed = isDrawn ? [...kinds, ...rareKinds] : scripted;
  const planned = plan.faults.map(({ kind }) => kind);
  const requested = [...new Set([...(isAnyMix(plan) ? [] : listed), ...planned])];
  const skipped = requested.flatMap((kind) => {
    const reason = planned.includes(kind)
      ? whyWithoutEffect(kind, run)
      : (whyUnsupported(system, kind) ?? whyUnplanned(kind, system, plan));
    return reason === undefined ? [] : [{ kind, reason }];
  });
  const isUntested = requested.length > 0 && skipped.length === requested.length;
  if (system.hasUpgrade !== true || requested.includes(NO_UPGRADE.kind)) return { skipped, isUntested };
  return { skipped: [...skipped, NO_UPGRADE], isUntested };
}

/** Adds the skipped faults to the result of a run from `drawPlan`. If all were skipped, nothing holds. */
export function withSkippedFaults(system: System, { run, result }: CheckedRun): CheckedRun {
  const { skipped, isUntested } = accountForFaults(system, run);
  const steps = describeMissedSteps(run, skipped);
  if (skipped.length + steps.length === 0) return { run, result };
  const claimResult = {
    ...result.claimResult,
    ...(skipped.length > 0 && { skippedFaults: skipped }),
    ...(steps.length > 0 && { caveats: [...(result.claimResult.caveats ?? []), ...steps] }),
  };
  return { run, result: { ...result, claimResult: isUntested ? untestedResult(claimResult, NO_FAULT) : claimResult } };
}

/** The preset `everything` names no kind: it asks for a mix of whatever the system allows. */
function isAnyMix({ preset, runner, faults }: Plan): boolean {
  const isMix = preset
    .split(FAULT_SEPARATOR)
    .every((name) => name === 'everything' || (runner === undefined && SCHEDULE_NAMES.includes(name)));
  return isMix && faults.length > 0;
}

/** Notes on scenario steps that had no effect, even though another step of the same kind did. */
function describeMissedSteps(run: Run, skipped: readonly SkippedFault[]): readonly string[] {
  if (run.plan.scenario === undefined) return [];
  const notes = run.plan.faults.flatMap((fault) => {
    const reason = skipped.some(({ kind }) => kind === fault.kind) ? undefined : whyMissed(fault, run);
    return reason === undefined ? [] : [`step ${stepOf(fault) + 1} (${fault.kind}): ${reason}`];
  });
  return [...new Set(notes)];
}

function whyMissed(fault: Fault, { plan, misses }: Run): string | undefined {
  const isScenario = plan.scenario !== undefined;
  if (!isScenario && isAnyMix(plan)) return undefined;
  const miss = misses?.find((one) => one.fault === fault.id);
  // For a preset, `primaries` is only one way to choose a target.
  if (isScenario && miss?.lackedPrimary === true) return NO_PRIMARY;
  if (isScenario && 'amount' in fault && fault.amount === 0)
    return 'its randomly chosen amount is 0; set `amount` in `with`';
  return miss?.reason;
}

function whyUnplanned(kind: FaultKind, system: System, { topology, preset }: Plan): string {
  if (isDiskDamage(kind) && system.claim.faultModel.disksLost === 0)
    return `the fault model of ${system.name} allows no damaged disk (\`disksLost\` is 0)`;
  if (system.faultTargets?.(kind, topology).length === 0)
    return system.runner === undefined
      ? `it applies to no server of ${system.name}`
      : (definitionOf(kind).withoutTarget ?? NO_TARGET);
  const { shapes, cuts = [] } = presetNamed(system, preset);
  if (kind === 'partition' && cuts.length === 0 && !shapes.some((shape) => canCutLinks(shape, topology)))
    return whyNoCut(topology);
  if (system.turns !== undefined) return 'the time limit is too short for one fault of each kind';
  return 'never chosen at random; run more seeds, or make faults more frequent';
}

function whyWithoutEffect(kind: FaultKind, run: Run): string | undefined {
  const { plan, history, coverage } = run;
  const recorded = history.nemesis().find(({ f }) => f === 'skipped')?.value;
  if (isFields(recorded) && kind in recorded) return String(recorded[kind]);
  const starts = history.nemesis().flatMap(({ f, value }) => (f === `start-${kind}` && isFields(value) ? [value] : []));
  if (starts.length === 0 && isCallFault(kind))
    return 'there was no SQL, Redis or HTTP call between servers for it to hit';
  const isLate = plan.faults.every((one) => one.kind !== kind || one.atMicros >= (plan.durationMicros ?? 0));
  if (starts.length === 0)
    return run.isSimulated && isLate ? 'planned after the end of the faults' : 'the history does not show it starting';
  const { group, takesEffect } = definitionOf(kind);
  if (group !== 'waiting' && starts.every(({ targets }) => Array.isArray(targets) && targets.length === 0))
    return 'it found no server to hit when it began';
  const failures =
    isCustomKind(kind) || !run.isSimulated
      ? faultIntervals(history)
          .filter((one) => one.kind === kind)
          .map(recordedMiss)
      : [];
  if (failures.length > 0 && !failures.includes(undefined)) return failures[0];
  const begun = plan.faults.filter((one) => one.kind === kind && starts.some(({ fault }) => fault === one.id));
  const reasons = begun.map((fault) => whyMissed(fault, run));
  if (reasons.length > 0 && !reasons.includes(undefined)) return reasons[0];
  if (takesEffect !== undefined && run.isSimulated)
    return (coverage[takesEffect.mark] ?? 0) > 0 ? undefined : takesEffect.otherwise;
  if (kind !== 'partition') return undefined;
  // A custom runner may record only a fault's id.
  const plannedGrudge = (id: unknown) =>
    begun.flatMap((one) => (one.id === id && 'grudge' in one ? [one.grudge] : []))[0];
  const grudges = starts.map((start) => recordedGrudge(start) ?? plannedGrudge(start['fault']));
  if (grudges.some((grudge) => Object.values(Object(grudge) as object).flat().length > 0)) return undefined;
  return whyNoCut(plan.topology);
}

function whyNoCut({ servers }: Plan['topology']): string {
  return servers.length === 1 ? 'a single server has no links to other servers' : NO_LINK_CUT;
}
