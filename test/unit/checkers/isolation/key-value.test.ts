import { describe, expect, it } from 'vitest';
import type { Verdict } from '../../../../src/checkers/core/verdict.ts';
import { checkIsolation } from '../../../../src/checkers/isolation/check-isolation.ts';
import type { IsolationLevel } from '../../../../src/checkers/isolation/level.ts';
import { History } from '../../../../src/history/history.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import { timeline, type Step } from '../../../helpers/timeline.ts';

/** Transactions of clients of their own, which overlap unless a time is given. */
function txn(client: number, value: readonly unknown[], from = 0, to = 9): Step {
  return { client, from, to, f: 'txn', value };
}

function check(level: IsolationLevel, ...steps: readonly Step[]): Verdict {
  return checkIsolation(timeline(...steps), { level, workload: 'key-value' });
}

/** Two transactions look for rows, find none, and each inserts one that the other should have seen. */
const PHANTOMS = [
  txn(0, [['range', 1, 10, []], ['w', 3, 30]]), // prettier-ignore
  txn(1, [
    ['predicate', { '>=': 20, '%': [10, 0] }, []],
    ['w', 4, 40],
  ]),
];

describe('transactions of keys and values', () => {
  it.each([
    ['serializable', 'violated G2'],
    ['repeatable-read', 'holds'],
    ['snapshot-isolation', 'holds'],
  ] as const)('phantoms under %s: %s', (level, expected) => {
    expect(summaryOf(check(level, ...PHANTOMS))).toBe(expected);
  });

  it.each([
    ['one of two increments is lost', [['r', 'c', 1]], 'violated G-single-realtime'],
    ['both are there', [['r', 'c', 2]], 'holds'],
    ['more than was added', [['r', 'c', 3]], 'violated thin-air'],
  ])('a counter: %s', (_, value, expected) => {
    const counts = [txn(0, [['inc', 'c', 1]]), txn(1, [['inc', 'c', 1]])];
    expect(summaryOf(check('strict-serializable', ...counts, txn(2, value, 10, 11)))).toBe(expected);
  });

  it('a key that returns to an earlier value gets a new version each time', () => {
    const changes = [txn(0, [['w', 'x', 1]], 0, 1), txn(0, [['delete', 'x']], 2, 3), txn(0, [['w', 'x', 1]], 4, 5)];
    const reads = [txn(1, [['r', 'x', null]], 6, 7), txn(1, [['r', 'x', 1]], 8, 9)];
    expect(check('serializable', ...changes, ...reads).verdict).toBe('holds');
    expect(check('strict-serializable', ...changes, ...reads).verdict).toBe('violated');
  });

  it('two comparisons cannot both have seen a value that one of them replaced', () => {
    const verdict = check('snapshot-isolation', txn(0, [['cas', 'x', null, 1]]), txn(1, [['cas', 'x', null, 2]]));
    expect(summaryOf(verdict)).toBe('violated G-single');
  });

  it('a range ends before its end, unless the history shows otherwise', () => {
    const write = txn(0, [['w', 2, 1], ['w', 3, 1]], 0, 1); // prettier-ignore
    const misses = txn(1, [['range', 1, 3, [[2, 1]]]], 2, 3);
    expect(check('strict-serializable', write, misses).verdict).toBe('holds');
    expect(check('strict-serializable', write, misses, txn(1, [['range', 1, 3, [[3, 1]]]], 4, 5)).verdict).toBe(
      'violated',
    );
  });

  it('increments beyond 2^53 are exact', () => {
    const large = 2n ** 60n;
    const steps = [txn(0, [['w', 'c', large]], 0, 1), txn(0, [['inc', 'c', 1]], 2, 3)];
    expect(check('strict-serializable', ...steps, txn(0, [['r', 'c', large + 1n]], 4, 5)).verdict).toBe('holds');
    expect(check('strict-serializable', ...steps, txn(0, [['r', 'c', large]], 4, 5)).verdict).toBe('violated');
  });

  it('a history of thousands of transactions of a correct store is proved by replay', () => {
    const steps = Array.from({ length: 3_000 }, (_, i) => txn(0, [['inc', 'c', 1], ['r', 'c', i + 1]], 2 * i, 2 * i + 1)); // prettier-ignore
    expect(check('serializable', ...steps)).toMatchObject({ verdict: 'holds', certificate: { kind: 'serial-order' } });
  });

  it.each([
    [[['append', 'x', 1]], "unknown step [ 'append', 'x', 1 ]; key-value supports r, w, delete"],
    [[['w', 'x', null]], 'expected ["w", key, value] with a value; "delete" removes a key'],
    [[['inc', 'x', 0.5]], 'expected ["inc", key, integer]'],
    [[['range', 1, 5, [['a', 1]]]], 'bounds and keys are all numbers, strings or lists'],
    [[['predicate', { '~': 1 }, []]], 'comparisons are'],
  ])('%j is rejected', (value, message) => {
    expect(() => check('serializable', txn(0, value))).toThrow(message);
  });

  it('rejects a completion that differs from its invocation', () => {
    const history = timeline(txn(0, [['range', 1, 5, []]]));
    const [invoke, done] = history.operations;
    const operations = [{ ...invoke!, value: [['range', 1, 6]] }, done!];
    expect(() => checkIsolation(new History(operations), { level: 'serializable', workload: 'key-value' })).toThrow(
      'where its invocation has',
    );
  });
});
