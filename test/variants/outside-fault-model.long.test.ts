// The variants are covered elsewhere: `capcheck recall` finds each of them in CI, and e2e/golden-cases replays them.
import { describe, expect, test } from 'vitest';
import { checkClaim } from '../../src/checkers/core/claims/check-claim.ts';
import { drawPlan, simulate, SYSTEMS } from '../helpers/bundled.ts';

const SEEDS = Array.from({ length: 300 }, (_, i) => i + 1);
const OPERATIONS = 200;

describe.each(SYSTEMS.filter(({ claim }) => claim.outsideFaultModel.length > 0))('$name', ({ name: system, claim }) => {
  test.each(claim.outsideFaultModel)('$name is outside the fault model, and violates $breaks', ({ name, breaks }) => {
    const isViolated = (seed: number): boolean => {
      const plan = drawPlan({
        system,
        variant: null,
        seed,
        preset: 'none',
        outsideFaultModel: name,
        operations: OPERATIONS,
      });
      const { guarantees } = checkClaim(simulate(plan).history, claim);
      return guarantees.some((result) => result.name === breaks && result.verdict.verdict === 'violated');
    };
    expect(SEEDS.some(isViolated)).toBe(true);
  });
});
