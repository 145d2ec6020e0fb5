import { describe, expect, test } from 'vitest';
import { checkLinearizability, checkColumns } from '../../../../src/checkers/linearizability/check-linearizability.ts';
import { historyOf } from '../../../helpers/linearizability/history-of.ts';
import { columnsOf } from '../../../../src/history/columns.ts';
import type { History } from '../../../../src/history/history.ts';

const call = (f: string, key: string, argument: unknown, result: unknown): string[] => [
  `0 invoke ${f} ${JSON.stringify([key, argument])}`,
  `0 ok ${f} ${JSON.stringify([key, result])}`,
];
const wrote = (key: string, value: number): string[] => call('write', key, value, value);
const read = (key: string, value: number | null): string[] => call('read', key, null, value);

const options = { spec: 'register', independent: true } as const;

describe('without explanation', () => {
  const wrong = historyOf(...read('x', 7), ...read('y', 8));

  test.each([false, true])('nothing is checked after the first object that is wrong (generic: %s)', (generic) => {
    expect(checkLinearizability(wrong, { ...options, generic })).toMatchObject({ anomalies: [{}, {}] });
    const verdict = checkLinearizability(wrong, { ...options, generic, explain: false });
    expect(verdict.verdict === 'violated' && verdict.anomalies).toHaveLength(1);
  });

  test('nor is anything searched', () => {
    const repeated = historyOf(...wrote('x', 1), ...wrote('x', 1), ...read('x', 1), ...read('y', 8));
    const checked = (explain: boolean): number =>
      checkLinearizability(repeated, { ...options, explain }).exercised['searchSteps']!;
    expect(checked(true)).toBeGreaterThan(0);
    expect(checked(false)).toBe(0);
  });

  test('reports the violating object, and the return up to which no order exists', () => {
    const late = historyOf(...wrote('x', 1), ...read('x', 7), ...read('x', 1));
    expect(checkLinearizability(late, { ...options, generic: true, explain: false })).toMatchObject({
      anomalies: [
        {
          kind: 'non-linearizable',
          message:
            "key x: the operations that were invoked before client 0's read (operation 2) returned have no valid order",
          operations: [2],
        },
      ],
    });
    expect(checkLinearizability(late, { ...options, explain: false })).toMatchObject({
      anomalies: [{ kind: 'thin-air-read', message: 'key x: the operations have no valid order', operations: [] }],
    });
  });
});

test('reports how many objects were searched', () => {
  const twice = ['x', 'y'].flatMap((key) => [...wrote(key, 1), ...wrote(key, 1)]);
  expect(checkLinearizability(historyOf(...twice, ...wrote('z', 1), ...read('z', 1)), options)).toMatchObject({
    verdict: 'holds',
    exercised: { polynomialKeys: 1, searchedKeys: 2 },
  });
});

test('an object has no order when a part of it has none', () => {
  const txn = (name: string, value: number): string[] =>
    ['invoke', 'ok'].map((type) => `0 ${type} txn ${JSON.stringify([['r', name, type === 'ok' ? value : null]])}`);
  const written = ['0 invoke txn [["w","x",1]]', '0 ok txn [["w","x",1]]'];
  const columns = columnsOf(historyOf(...written, ...txn('x', 1), ...txn('y', 2)));
  const { orders, violations, exercised } = checkColumns(columns, { spec: 'multi-register' });
  expect(exercised['searchedKeys']).toBe(2);
  expect(violations).toHaveLength(1);
  expect(orders).toEqual([]);
});

describe('objects that are hard to search', () => {
  const clients = Array.from({ length: 10 }, (_, client) => client);
  /** In every order of ten items, three of them different, something is left for the last call. */
  const hard = (key: string): string[] => [
    ...['invoke', 'ok'].flatMap((type) =>
      clients.map((client) => `${client} ${type} enqueue ["${key}",${client % 3}]`),
    ),
    ...call('dequeue', key, null, null),
  ];
  const violatedOf = (history: History, memoryBytes: number): number => {
    const verdict = checkLinearizability(history, { spec: 'fifo-queue', independent: true, memoryBytes });
    return verdict.verdict === 'violated' ? verdict.anomalies.length : 0;
  };
  const enoughForOne = 11_000_000;

  test('share the memory budget, even between their turns', () => {
    expect(violatedOf(historyOf(...hard('x')), enoughForOne)).toBe(1);
    const both = historyOf(...hard('x'), ...hard('y'));
    expect(violatedOf(both, enoughForOne)).toBe(1);
    expect(violatedOf(both, 2 * enoughForOne)).toBe(2);
  });

  test('report how far they were verified: any order explains all but the last call', () => {
    const question = { spec: 'fifo-queue', independent: true, stepBudget: 1_000 } as const;
    expect(checkLinearizability(historyOf(...hard('x')), question)).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining('verified up to the return of operation 9, with a frontier of') as string,
    });
  });
});
