import { test } from 'vitest';
import { drawPlan, SYSTEMS } from '../helpers/bundled.ts';
import { expectRun, keepsClaim } from '../helpers/expect-run.ts';
import { seeds } from '../helpers/seeds.ts';

/** The full run checks ten times as many seeds, in variants/claims.long.test.ts. */
const SEEDS = 6;
const OPERATIONS = 200;

test.each(SYSTEMS)('$name keeps every guarantee under all faults of its fault model', ({ name: system }) => {
  for (const seed of seeds(SEEDS)) {
    const plan = drawPlan({
      system,
      variant: null,
      seed,
      preset: 'everything',
      outsideFaultModel: null,
      operations: OPERATIONS,
    });
    expectRun(plan, keepsClaim);
  }
});
