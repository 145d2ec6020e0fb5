import { describe, expect, test } from 'vitest';
import { annotatedHistory, History, pairOperations } from '../../../src/history/history.ts';
import { errorOf } from '../../helpers/error-of.ts';
import { operationsOf } from '../../helpers/operations.ts';

const history = new History(
  operationsOf(
    [0, 'invoke', 'write', 1],
    ['nemesis', 'info', 'kill', 'n1'],
    [1, 'invoke', 'read'],
    [0, 'info', 'write', 1],
    ['n1', 'info', 'state', [1]],
    ['n1', 'invoke', 'state', [1]],
    [1, 'ok', 'read', 1],
    [2, 'invoke', 'cas', [1, 2]],
  ),
);

test('invocations come in their order, with completion and outcome; without completion the outcome is info', () => {
  expect(
    history.invocations.map(({ invoke, completion, outcome }) => [invoke.index, completion?.index, outcome]),
  ).toEqual([
    [0, 3, 'info'],
    [2, 6, 'ok'],
    [7, undefined, 'info'],
  ]);
});

test('of() takes the invocations of the given names', () => {
  expect(history.of('cas', 'write').map(({ invoke }) => invoke.index)).toEqual([0, 7]);
});

test('distinguishes the nemesis from other observers', () => {
  expect(history.nemesis().map(({ index }) => index)).toEqual([1]);
  expect(history.observations('state').map(({ index }) => index)).toEqual([4, 5]);
  expect(history.observations('kill')).toEqual([]);
});

describe('pairOperations', () => {
  test('pairs by process, across other processes', () => {
    const operations = operationsOf(
      [0, 'invoke', 'read'],
      [1, 'invoke', 'write', 1],
      [0, 'ok', 'read', 1],
      [1, 'fail', 'write', 1],
      [0, 'invoke', 'read'],
    );
    expect([...pairOperations(operations)]).toEqual([2, 3, 0, 1, -1]);
  });

  test('never pairs entries of non-clients', () => {
    const operations = operationsOf(['nemesis', 'info', 'kill'], ['nemesis', 'info', 'kill'], ['n1', 'ok', 'state']);
    expect([...pairOperations(operations)]).toEqual([-1, -1, -1]);
  });

  test('an unknown outcome pairs with its invocation', () => {
    expect([...pairOperations(operationsOf([3, 'invoke', 'read'], [3, 'info', 'read']))]).toEqual([1, 0]);
  });

  test.each([
    [
      'a completion without invocation',
      operationsOf([4, 'ok', 'read']),
      'operation 0, field "type": process 4 completes (ok) without an invocation',
    ],
    [
      'a second completion',
      operationsOf([4, 'invoke', 'read'], [4, 'ok', 'read'], [4, 'fail', 'read']),
      'operation 2, field "type": process 4 completes (fail) without an invocation',
    ],
    [
      'a second invocation while one is open',
      operationsOf([4, 'invoke', 'read'], [4, 'invoke', 'read']),
      'operation 1, field "process": process 4 invokes an operation while operation 0 is pending',
    ],
    [
      'a process that goes on after info',
      operationsOf([4, 'invoke', 'read'], [4, 'info', 'read'], [4, 'invoke', 'read']),
      'operation 2, field "process": process 4 continues after an info completion',
    ],
    [
      'a late completion after info',
      operationsOf([4, 'invoke', 'read'], [4, 'info', 'read'], [4, 'ok', 'read']),
      'operation 2, field "process": process 4 continues after an info completion',
    ],
  ])('rejects %s', (_, operations, message) => {
    expect(errorOf(() => pairOperations(operations))).toBe(`HistoryError: ${message}`);
  });

  test('rejects time that goes backwards, unless time is approximate', () => {
    const operations = operationsOf([0, 'invoke', 'read'], [0, 'ok', 'read']).map((operation, position) => ({
      ...operation,
      time: 10 - position,
    }));
    expect(errorOf(() => pairOperations(operations))).toBe(
      'HistoryError: operation 1, field "time": time goes backwards from 10 to 9',
    );
    expect([...pairOperations(operations, { approximateTime: true })]).toEqual([1, 0]);
  });
});

test.each([0, 3])('an annotated history shares all invocations but that of the changed entry %i', (position) => {
  const operations = history.operations.with(position, { ...history.operations[position]!, node: 'n2' });
  const { invocations } = annotatedHistory(history, operations);
  expect(invocations).toEqual(new History(operations).invocations);
  expect(invocations.map((call, i) => call === history.invocations[i])).toEqual([false, true, true]);
});
