import { describe, expect, test } from 'vitest';
import { findCorpus } from '../helpers/corpora.ts';
import { checkLabelledOnline, labelledHistories } from '../helpers/linearizability/labelled-histories.ts';

const missing = findCorpus('porcupine').missing;

// `npm run soak -- online` checks all of them.
describe.skipIf(missing !== undefined)(`every third history of Knossos and Porcupine, online ${missing ?? ''}`, () => {
  const labelled = labelledHistories();

  test.each(labelled.filter((_, i) => i % 3 === 0))('$file', async (history) => {
    const { found, expected } = await checkLabelledOnline(history);
    expect(found).toBe(expected);
  });
});
