import { test } from 'vitest';
import { describeSkipped } from '../../checkers/core/claims/claim-result.ts';
import type { Run } from '../../definition/run.ts';
import type { System } from '../../definition/systems/system.ts';
import { type DrawOptions, drawPlan } from '../../search/plans/draw-plan.ts';
import { simulate as runPlan } from '../../search/plans/run-plan.ts';
import { accountForFaults, NO_FAULT } from '../../search/plans/skipped-faults.ts';
import { checkOptions, is, type Schema } from '../../support/options.ts';

/** Options of `simulate`. */
export interface SimulateTestOptions extends Omit<DrawOptions, 'seed'> {
  readonly system: System;
  /** First and last seed, inclusive. */
  readonly seeds: readonly [first: number, last: number];
}

const OPTIONS: Schema<SimulateTestOptions> = {
  system: is.required(is.object),
  seeds: is.required({
    expected: '[first, last], with first at most last, such as [1, 20]',
    fits: (seeds) =>
      Array.isArray(seeds) && seeds.length === 2 && seeds.every(is.wholeNumber.fits) && seeds[0] <= seeds[1],
  }),
  preset: is.string,
  operations: is.positiveInteger,
  variant: is.anything,
  outsideFaultModel: is.anything,
  scenario: is.anything,
};

/**
 * Declares one Vitest test per seed. Each test runs the system and passes the run to `checkRun`, which may be
 * asynchronous. Requested faults that did not occur are reported as test annotations. If none of them occurred in any
 * seed, the last test fails.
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
export function simulate(name: string, options: SimulateTestOptions, checkRun: (run: Run) => unknown): void {
  checkOptions('simulate()', options, OPTIONS);
  const { system, seeds, preset = 'everything', ...others } = options;
  const [first, last] = seeds;
  let untested = 0;
  for (let seed = first; seed <= last; seed++) {
    test(`${name} (${system.name}, ${preset}, seed ${seed})`, async ({ annotate }) => {
      const run = runPlan(system, drawPlan(system, { ...others, preset, seed }));
      const { skipped, isUntested } = accountForFaults(system, run);
      const notes = describeSkipped(skipped);
      for (const note of notes) await annotate(note, 'warning');
      await checkRun(run);
      if (isUntested && ++untested > last - first) throw new Error([NO_FAULT, ...notes].join('\n  '));
    });
  }
}
