import { expect, test } from 'vitest';
import { UNIQUE_IDS } from '../../../../src/checkers/unique-ids/check-unique-ids.ts';
import { History } from '../../../../src/history/history.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';

function generated(...ids: readonly unknown[]): History {
  const operations = ids.flatMap((value, process): Operation[] => [
    { index: 2 * process, time: 2 * process, process, type: 'invoke', f: 'generate', value: null },
    { index: 2 * process + 1, time: 2 * process + 1, process, type: 'ok', f: 'generate', value },
  ]);
  return new History(operations);
}

test.each<readonly [what: string, verdict: string, ids: readonly unknown[]]>([
  ['all differ', 'holds', [1, 2, 3]],
  ['a number and its text', 'holds', [1, '1']],
  ['one came twice', 'violated', [1, 2, 1]],
  [
    'an id of parts came twice',
    'violated',
    [
      [1, 'a'],
      [1, 'a'],
    ],
  ],
  ['beyond 2^53', 'holds', [9_007_199_254_740_993n, 9_007_199_254_740_992n]],
  ['a single one', 'vacuous', [1]],
  ['none', 'vacuous', []],
])('%s: %s', (_, verdict, ids) => {
  expect(UNIQUE_IDS.check(generated(...ids)).verdict).toBe(verdict);
});

test('counts the ids that were repeated, and reports the first', () => {
  const verdict = UNIQUE_IDS.check(generated(1, 2, 1, 2));
  expect(verdict).toMatchObject({
    exercised: { generated: 4, ids: 2 },
    anomalies: [{ kind: 'repeated-id', operations: [1, 5], count: 2, occurrences: [5, 7] }],
  });
});
