import { test } from 'vitest';
import type { System } from '../system/system.ts';
import { type DrawOptions, drawPlan } from '../search/draw-plan.ts';
import { type Run, simulate as runPlan } from '../search/simulate.ts';

/** Options of `simulate`. */
export interface SimulateTestOptions extends Omit<DrawOptions, 'seed'> {
  readonly system: System;
  /** First and last seed, inclusive. */
  readonly seeds: readonly [first: number, last: number];
}

/** Declares one test for each seed, which runs the system and passes the run to `checkRun`. */
export function simulate(name: string, options: SimulateTestOptions, checkRun: (run: Run) => void): void {
  const { system, seeds, preset = 'everything', ...others } = options;
  const [first, last] = seeds;
  for (let seed = first; seed <= last; seed++) {
    test(`${name} (${system.name}, ${preset}, seed ${seed})`, () => {
      checkRun(runPlan(system, drawPlan(system, { ...others, preset, seed })));
    });
  }
}
