import { expect, test } from 'vitest';
import type { Plan } from '../../src/definition/plan.ts';
import { drawPlan, simulate, SYSTEMS } from '../helpers/bundled.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const planOf = (system: string, seed: number, variant: string | null = null): Plan =>
  drawPlan({ system, variant, seed, preset: 'everything', outsideFaultModel: null, operations: 60 });

test.each(SYSTEMS)(
  'a run of $name depends on its plan alone: not on JSON, tracing or earlier runs',
  ({ name, variants }) => {
    for (const seed of seeds(scaled(3))) {
      const first = simulate(planOf(name, seed));
      expect(simulate(planOf(name, seed + 1)).digest).not.toBe(first.digest);
      simulate(planOf(name, seed, variants[0]?.name));
      const copy = JSON.parse(JSON.stringify(planOf(name, seed))) as Plan;
      const second = simulate(copy, { trace: true });
      expect(second.digest).toBe(first.digest);
      expect(second.checkpoints).toEqual(first.checkpoints);
      expect(second.history.operations).toEqual(first.history.operations);
      expect(copy).toEqual(planOf(name, seed));
    }
  },
);

test.each(SYSTEMS)('the variants of $name get the plans of the correct system', ({ name, variants }) => {
  const correct = planOf(name, 1);
  for (const { name: variant } of variants) expect(planOf(name, 1, variant)).toEqual({ ...correct, variant });
});
