import * as fc from 'fast-check';
import type { ClaimResult } from '../../../src/checkers/core/claims/claim-result.ts';
import type { System } from '../../../src/definition/systems/system.ts';
import { simulatePlan } from '../../../src/search/plans/run-plan.ts';
import { keepsClaim } from '../expect-run.ts';
import { buildPlan } from './build-plan.ts';
import { type Outline, outlineOf } from './outline.ts';

/** Under any plan that a system supports, none of its guarantees is violated or undecided, and the run does not fail. */
export function holdsUnderAnyPlan(
  system: System,
  onPass?: (result: ClaimResult, outline: Outline) => void,
): fc.Property<[Outline]> {
  return fc.property(fc.noBias(outlineOf(system)), (outline) => {
    const checked = simulatePlan(system, buildPlan(system, outline));
    keepsClaim(checked);
    onPass?.(checked.result.claimResult, outline);
  });
}
