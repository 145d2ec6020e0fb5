import { checkClaim } from '../claims/check-claim.ts';
import { withSources } from './invariant-sources.ts';
import type { Plan } from './plan.ts';
import type { RunResult } from './run-result.ts';
import { type Run, simulate, type SimulateOptions } from './simulate.ts';
import type { System } from '../system/system.ts';

/** Options that observe a run without influencing it. */
export type ObserverOptions = Pick<SimulateOptions, 'trace' | 'breakpoint'>;

/** A run with its verdicts. */
export interface CheckedRun {
  readonly run: Run;
  readonly result: RunResult;
}

/**
 * Runs a plan and checks its history by the system's claim.
 *
 * @throws SimulationError when the code under test failed
 */
export function runPlan(system: System, plan: Plan, options: ObserverOptions = {}): CheckedRun {
  const run = simulate(system, plan, options);
  const { variant, preset, pastContract, seed, scenario } = plan;
  const { digest, checkpoints, events, coverage } = run;
  const faults = [...new Set(plan.faults.map(({ kind }) => kind))].sort();
  const claimResult = withSources(checkClaim(run.history, system.claim), run);
  return {
    run,
    result: {
      system: plan.system,
      ...{ variant, preset, pastContract, seed, digest, checkpoints, events, faults, coverage, claimResult },
      ...(scenario !== undefined && { scenario }),
    },
  };
}
