import { test } from 'vitest';
import { describeSkipped } from '../../checkers/core/claims/claim-result.ts';
import type { Run } from '../../definition/run.ts';
import type { System } from '../../definition/systems/system.ts';
import { type DrawOptions, drawPlan } from '../../search/plans/draw-plan.ts';
import { simulate as runPlan } from '../../search/plans/run-plan.ts';
import { accountForFaults, NO_FAULT } from '../../search/plans/skipped-faults.ts';

/** Options of `simulate`. */
export interface SimulateTestOptions extends Omit<DrawOptions, 'seed'> {
  readonly system: System;
  /** First and last seed, inclusive. */
  readonly seeds: readonly [first: number, last: number];
}

/**
 * Declares one Vitest test per seed. Each test runs the system and passes the run to `checkRun`. Requested faults that
 * did not occur are reported as test annotations. If none of them occurred in any seed, the last test fails.
 *
 * @example
 * ```ts
 * import { type System } from 'capcheck';
 * import { simulate } from 'capcheck/vitest';
 * import { expect } from 'vitest';
 *
 * declare const system: System; // The result of defineSystem.
 *
 * simulate('survives partitions', { system, preset: 'split-brain', seeds: [1, 2] }, ({ history }) => {
 *   expect(history).toSatisfyClaim(system.claim);
 * });
 * ```
 */
export function simulate(name: string, options: SimulateTestOptions, checkRun: (run: Run) => void): void {
  const { system, seeds, preset = 'everything', ...others } = options;
  const [first, last] = seeds;
  let untested = 0;
  for (let seed = first; seed <= last; seed++) {
    test(`${name} (${system.name}, ${preset}, seed ${seed})`, async ({ annotate }) => {
      const run = runPlan(system, drawPlan(system, { ...others, preset, seed }));
      const { skipped, isUntested } = accountForFaults(system, run);
      const notes = describeSkipped(skipped);
      for (const note of notes) await annotate(note, 'warning');
      checkRun(run);
      if (isUntested && ++untested > last - first) throw new Error([NO_FAULT, ...notes].join('\n  '));
    });
  }
}
