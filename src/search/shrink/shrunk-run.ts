import type { Plan } from '../../definition/plan.ts';
import type { System } from '../../definition/systems/system.ts';
import { markUnreplayable } from '../cases/confirm-failure.ts';
import type { CheckedRun } from '../plans/check-run.ts';
import { runPlan } from '../plans/run-plan.ts';
import { type Shrunk, shrunkFrom, type ShrunkFrom } from './shrunk-from.ts';
import { findAnomaly, type Signature } from './signature.ts';

/** The run of a shrunk plan, with the record of its search. */
export interface ShrunkRun extends CheckedRun {
  readonly shrunk: ShrunkFrom;
}

/** The default path of the case to which a case shrinks. */
export function shrunkFile(caseFile: string): string {
  return `${caseFile.replace(/(\.case|\.shrunk)?\.json$/, '')}.shrunk.json`;
}

/**
 * Reruns the shrunk plan with tracing for its report, and checks that the run is repeatable. Returns undefined if the
 * rerun doesn't show the anomaly.
 */
export async function traceShrunk(
  system: System,
  original: Plan,
  found: Shrunk,
  signature: Signature,
): Promise<ShrunkRun | undefined> {
  const checked = await runPlan(system, found.plan, { trace: true });
  if (findAnomaly(checked.result.claimResult, signature) === undefined) return undefined;
  const confirmed = checked.run.digest === found.digest ? checked : markUnreplayable(checked, 'had a different digest');
  return { ...confirmed, shrunk: shrunkFrom(original, found, signature) };
}
