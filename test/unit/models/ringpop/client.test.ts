import { expect, test } from 'vitest';
import { drawPlan, simulatePlan } from '../../../helpers/bundled.ts';

test('a phone finds a live node while half of them are down, and the others lose messages or are cut off', () => {
  const request = { system: 'ringpop', variant: null, preset: 'everything', outsideFaultModel: null, operations: 200 };
  expect(simulatePlan(drawPlan({ ...request, seed: 910_969 })).result.claimResult.verdict).toBe('holds');
});
