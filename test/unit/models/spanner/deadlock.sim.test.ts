import { expect, test } from 'vitest';
import { drawPlan } from '../../../helpers/bundled.ts';
import { expectRun, keepsClaim } from '../../../helpers/expect-run.ts';

// In this run, a participant waits for an older transaction, which needs the locks of the coordinator's own group.
test('a coordinator that waits for its participants yields to an older transaction', () => {
  const { result } = expectRun(drawPlan({ system: 'spanner', seed: 10_277, preset: 'everything' }), keepsClaim);
  const served = result.claimResult.guarantees.find(({ name }) => name === 'majority-serves');
  expect(served?.verdict.verdict).toBe('holds');
});
