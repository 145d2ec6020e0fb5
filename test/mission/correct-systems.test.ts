import { test } from 'vitest';
import { drawPlan, SYSTEMS } from '../helpers/bundled.ts';
import { expectRun, keepsClaim } from '../helpers/expect-run.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const SEEDS = scaled(60);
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
