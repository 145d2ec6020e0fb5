import { type SkippedFault, untestedResult } from '../claims/claim-result.ts';
import { definitionOf, type FaultKind } from '../nemesis/faults/catalogue.ts';
import { presetNamed } from '../system/look-up.ts';
import type { System } from '../system/system.ts';
import { isFields } from '../text/values.ts';
import type { Plan } from './plan.ts';
import type { CheckedRun } from './run-plan.ts';
import type { Run } from './simulate.ts';

export const NO_FAULT = 'none of the requested faults occurred';
const NO_TARGET = 'no server is a possible target (in a test file, a store is one only if `targets` names it)';

/** The requested faults that a run lacks. */
export interface FaultAccount {
  readonly skipped: readonly SkippedFault[];
  /** Whether faults were requested, and none occurred. */
  readonly isUntested: boolean;
}

/** Compares the faults in a run with those that its preset or scenario requests. Its plan must come from `drawPlan`. */
export function accountForFaults(system: System, run: Run): FaultAccount {
  const { plan } = run;
  const { kinds, rareKinds, liveOnlyKinds = [] } = presetNamed(system, plan.preset);
  const isDrawn = plan.scenario === undefined && plan.pastContract === null;
  const listed = isDrawn ? [...kinds, ...rareKinds] : (plan.scenario?.steps.map(({ fault }) => fault) ?? []);
  const planned = plan.faults.map(({ kind }) => kind);
  // This preset names no kind: it asks for a mix of whatever the system allows.
  const isAnyMix = plan.preset === 'everything' && planned.length > 0;
  const requested = [...new Set([...(isAnyMix ? [] : listed), ...planned])];
  const skipped = requested.flatMap((kind) => {
    const reason =
      system.whyImmune?.(kind) ??
      (planned.includes(kind) ? whyWithoutEffect(kind, run) : whyUnplanned(kind, system, plan));
    return reason === undefined ? [] : [{ kind, reason }];
  });
  const liveOnly = liveOnlyKinds.map((kind) => ({ kind, reason: 'only `capcheck live` has it' }));
  return {
    skipped: [...skipped, ...liveOnly],
    isUntested: requested.length + liveOnly.length > 0 && skipped.length === requested.length,
  };
}

/** Adds the skipped faults to the result of a run from `drawPlan`. If all were skipped, nothing holds. */
export function withSkippedFaults(system: System, { run, result }: CheckedRun): CheckedRun {
  const { skipped, isUntested } = accountForFaults(system, run);
  if (skipped.length === 0) return { run, result };
  const claimResult = { ...result.claimResult, skippedFaults: skipped };
  return { run, result: { ...result, claimResult: isUntested ? untestedResult(claimResult, NO_FAULT) : claimResult } };
}

function whyUnplanned(kind: FaultKind, system: System, { topology }: Plan): string {
  if (!system.claim.contract.faults.includes(kind)) return `not in the fault model of ${system.name}`;
  if (system.faultTargets?.(kind, topology).length === 0) return NO_TARGET;
  return 'not drawn; run more seeds, or make faults more frequent';
}

function whyWithoutEffect(kind: FaultKind, { history, coverage }: Run): string | undefined {
  const starts = history.nemesis().flatMap(({ f, value }) => (f === `start-${kind}` && isFields(value) ? [value] : []));
  if (starts.length === 0) return 'planned after the end of the faults';
  const { takesEffect } = definitionOf(kind);
  if (takesEffect !== undefined) return (coverage[takesEffect.mark] ?? 0) > 0 ? undefined : takesEffect.otherwise;
  if (kind === 'partition') {
    const cutsLink = starts.some(({ deaf }) => Object.values(Object(deaf) as object).flat().length > 0);
    return cutsLink ? undefined : 'no link was cut, since all servers were on one side';
  }
  return starts.every(({ targets }) => Array.isArray(targets) && targets.length === 0) ? NO_TARGET : undefined;
}
