import { expect, test } from 'vitest';
import { runTest } from '../../../../src/actions/run/run-test.ts';

test.each<[object, string]>([
  [{ seed: 3 }, 'Did you mean "seeds"?'],
  [{ workers: 0 }, '"workers" of runTest() must be'],
  [{ seeds: 3 }, '"seeds" of runTest() must be a list'],
  [{ seeds: [1, 2, 3] }, 'invalid "seeds" [1, 2, 3]'],
  [{ timeLimitMillis: '5s' }, 'invalid "timeLimitMillis" 5s'],
  [{ timeLimitMillis: Infinity }, 'invalid "timeLimitMillis" Infinity'],
  [{ maxTimeMillis: 0 }, 'invalid "maxTimeMillis" 0'],
  [{ faults: 'crash' }, '"faults" of runTest() must be a list'],
])('runTest rejects %o before it loads the test', async (options, message) => {
  await expect(runTest('./missing.ts', options)).rejects.toThrow(message);
});
