import { expect, test } from 'vitest';
import { checkClaim } from '../../src/checkers/core/claims/check-claim.ts';
import { drawPlan, simulate, SYSTEMS } from '../helpers/bundled.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const SEEDS = scaled(60);
const OPERATIONS = 200;

test.each(SYSTEMS)('$name keeps every guarantee under all faults of its fault model', ({ name: system, claim }) => {
  for (const seed of seeds(SEEDS)) {
    const plan = drawPlan({
      system,
      variant: null,
      seed,
      preset: 'everything',
      outsideFaultModel: null,
      operations: OPERATIONS,
    });
    const failed = checkClaim(simulate(plan).history, claim)
      .guarantees.filter(({ verdict }) => verdict.verdict === 'violated' || verdict.verdict === 'unknown')
      .map(({ name, verdict }) => `${name} ${verdict.verdict}`);
    expect(failed, `npx capcheck replay ${system} --seed ${seed} --faults everything --ops ${OPERATIONS}`).toEqual([]);
  }
});
