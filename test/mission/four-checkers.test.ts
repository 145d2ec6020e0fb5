import { expect, test } from 'vitest';
import { variantNamed } from '../../src/definition/systems/look-up.ts';
import { drawPlan, simulatePlan, systemNamed } from '../helpers/bundled.ts';

const SEEDS = Array.from({ length: 50 }, (_, i) => i + 1);

test.each([
  ['linearizable-regions', 'dynamodb', 'consistent-read-at-follower'],
  ['external-consistency', 'spanner', 'no-commit-wait'],
  ['exactly-once-charge', 'stripe', 'check-then-set-key'],
  ['convergence', 'dynamo', 'no-anti-entropy'],
])('%s catches the bug %s/%s in random runs, and holds without it', (guarantee, system, bug) => {
  const { preset } = variantNamed(systemNamed(system), bug);
  const verdictOf = (variant: string | null, seed: number): string | undefined => {
    const plan = drawPlan({ system, variant, seed, preset, outsideFaultModel: null, operations: 200 });
    return simulatePlan(plan).result.claimResult.guarantees.find(({ name }) => name === guarantee)?.verdict.verdict;
  };
  const failing = SEEDS.find((seed) => verdictOf(bug, seed) === 'violated');
  expect(failing).toBeDefined();
  expect(verdictOf(null, failing!)).toBe('holds');
});
