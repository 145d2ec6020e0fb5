import { expect, test } from 'vitest';
import { runBatch } from '../../../../src/search/executors/run-batch.ts';
import { systemNamed } from '../../../helpers/bundled.ts';
import { SPLIT_BRAIN } from '../../../helpers/campaign/sample-outcomes.ts';

test('an unknown replica group makes the test invalid, and is not an internal error', async () => {
  const spanner = systemNamed('spanner');
  const misspelled = Object.entries(spanner.claim.operations).map(
    ([f, declaration]) => [f, { ...declaration, needs: () => ['votrs'] }] as const,
  );
  const system = { ...spanner, claim: { ...spanner.claim, operations: Object.fromEntries(misspelled) } };
  expect(await runBatch([system], [{ ...SPLIT_BRAIN, seed: 1 }])).toMatchObject([
    { broken: { isInvalidTest: true, message: expect.stringContaining('unknown replica group "votrs"') as string } },
  ]);
});
