import { expect, test } from 'vitest';
import { runLiveTest } from '../../../src/live-search/run-live-test.ts';

test.each<[object, string]>([
  [{ seed: 3 }, 'Did you mean "seeds"?'],
  [{ seeds: 3 }, 'invalid seeds 3'],
  [{ seeds: [1, 2, 3] }, 'invalid seeds [ 1, 2, 3 ]'],
  [{ durationMillis: '5s' }, "invalid durationMillis '5s'"],
  [{ durationMillis: Infinity }, 'invalid durationMillis Infinity'],
  [{ faults: 'crash' }, "invalid faults 'crash'"],
])('runLiveTest rejects %o before it loads the test', async (options, message) => {
  await expect(runLiveTest('./missing.ts', options)).rejects.toThrow(message);
});
