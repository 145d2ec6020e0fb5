import { expect, test } from 'vitest';
import { type Columns, columnsOf } from '../../../../src/history/columns.ts';
import { historyFrom, type OperationRecord } from '../../../../src/history/read.ts';
import { checkInParts } from '../../../../src/search/parallel-check/check-in-parts.ts';

const KEYS = 16;
/** Enough for a history to be divided. */
const READS_A_KEY = 1_600;
const STEPS = 200_000;

/** Counters. On a hard one, no subset of the crashed even additions explains the odd read. */
function counters(hard: number, additions: number): Columns {
  const records = Array.from({ length: KEYS }, (_, key): OperationRecord[] => {
    const read = (sum: number): OperationRecord[] => [
      { process: 0, type: 'invoke', f: 'read', value: [key, null] },
      { process: 0, type: 'ok', f: 'read', value: [key, sum] },
    ];
    const easy = Array.from({ length: READS_A_KEY }, () => read(0)).flat();
    const crashed = Array.from({ length: additions }, (_, i): OperationRecord => {
      return { process: 1 + key * additions + i, type: 'invoke', f: 'add', value: [key, 2 * (i + 1)] };
    });
    return key < hard ? [...easy, ...crashed, ...read(1)] : easy;
  });
  return columnsOf(historyFrom(records.flat()), { independent: true });
}

test('all parts together keep to the step budget', async () => {
  const verdict = await checkInParts(counters(KEYS, 30), { spec: 'counter', stepBudget: STEPS }, 1);
  expect(verdict).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringMatching(/^16 keys are undecided; .*budget of 200000 steps/) as string,
  });
  expect(verdict.exercised['searchSteps']).toBeLessThan(1.1 * STEPS);
});

test('a hard part gets the steps that the others leave', async () => {
  const verdict = await checkInParts(counters(1, 11), { spec: 'counter', stepBudget: STEPS }, 1);
  expect(verdict.verdict).toBe('violated');
  expect(verdict.exercised['searchSteps']).toBeGreaterThan((2 * STEPS) / KEYS);
});
