import { describe, expect, test } from 'vitest';
import type { Verdict } from '../../../../../src/checkers/core/verdict.ts';
import {
  checkLinearizability,
  checkColumns,
} from '../../../../../src/checkers/linearizability/check-linearizability.ts';
import type { SpecName } from '../../../../../src/checkers/linearizability/specs/catalogue.ts';
import { columnsOf } from '../../../../../src/history/columns.ts';
import { historyOf } from '../../../../helpers/linearizability/history-of.ts';
import { linesOf } from '../../../../helpers/linearizability/lines-of.ts';

function check(spec: SpecName, calls: readonly string[]): Verdict {
  return checkLinearizability(historyOf(...linesOf(...calls)), { spec });
}

/** The reasons why the polynomial checkers could not decide. */
function fallbacksOf(spec: SpecName, calls: readonly string[], initial?: unknown): unknown {
  const columns = columnsOf(historyOf(...linesOf(...calls)));
  const { fallbacks, violations } = checkColumns(columns, { spec, ...(initial === undefined ? {} : { initial }) });
  expect(violations).toEqual([]);
  return [...fallbacks];
}

describe('what a polynomial checker leaves to the search, and why', () => {
  test.each<readonly [spec: SpecName, reason: string, calls: readonly string[]]>([
    ['register', 'the initial value null is written', ['write null → null']],
    ['counter', 'a counter is incremented by 2', ['add 2 → 2']],
    // The first calls would be a violation if all later ones were increments by 1.
    [
      'counter',
      'a counter is incremented by -1',
      [
        '1 invoke increment-and-get 1',
        'increment-and-get 1 → 1',
        'decrement-and-get 1 → 0',
        '1 ok increment-and-get 1',
      ],
    ],
    ['counter', 'a counter is incremented by -5', ['1 invoke get-and-add 1', 'add -5 → -5', '1 ok get-and-add -5']],
    ['fifo-queue', 'item 1 is inserted twice', ['enqueue 1 → 1', 'enqueue 1 → 1']],
    [
      'stack',
      'a pop of unknown outcome may have taken some of the remaining items',
      [
        'push 1 → 1',
        '1 invoke push 2',
        '2 invoke push 3',
        '3 invoke pop',
        '1 ok push 2',
        '4 invoke push 5',
        '2 ok push 3',
        '1 invoke pop',
        '4 ok push 5',
        '1 ok pop 2',
        'pop null → 3',
      ],
    ],
    [
      'priority-queue',
      'a delete-min of unknown outcome may have taken some of the remaining items',
      [
        'insert 99 → 99',
        '1 invoke delete-min',
        '2 invoke delete-min',
        'insert 1 → 1',
        'insert 9 → 9',
        '2 ok delete-min 9',
      ],
    ],
    [
      'versioned-register',
      'two writes of unknown outcome have the same value',
      ['1 invoke write [null,"a"]', '2 invoke write [null,"a"]'],
    ],
    ['owner-mutex', 'owner "a" has concurrent calls', ['1 invoke acquire "a"', 'acquire "a" → "a"']],
    ['set', 'all items are read at once, and some may be removed', ['read null → []', 'remove 1 → false']],
    [
      'set',
      'all items are read at once, and additions report whether they changed the set',
      ['add 1 → true', 'read null → [1]'],
    ],
    ['set', 'remove does not report whether it removed an item', ['remove 1 → "done"']],
    [
      'set',
      '1 is added twice, and add does not report whether it changed the set',
      ['add 1 → "done"', 'add 1 → false'],
    ],
    ['set', '1 is added twice, and add does not report whether it changed the set', ['add 1 → true', 'add 1 → "done"']],
    ['append-only-log', 'an entry is appended twice', ['append 1 → 1', 'append 1 → 1']],
  ])('%s: %s', (spec, reason, calls) => {
    expect(fallbacksOf(spec, calls)).toEqual([reason]);
  });

  test.each<readonly [spec: SpecName, reason: string, calls: readonly string[], initial: unknown]>([
    ['counter', "a counter's initial value is not an integer", ['add 1 → 1'], 0.5],
    ['bag', 'the collection is not initially empty', ['add 1 → 1'], [2]],
    ['owner-mutex', 'the lock is initially held', ['release "a" → "a"'], 'a'],
    ['append-only-log', 'the log is not initially empty', ['append 1 → 1'], [0]],
  ])('%s: %s', (spec, reason, calls, initial) => {
    expect(fallbacksOf(spec, calls, initial)).toEqual([reason]);
  });
});

describe('cases that it decides despite a call of unknown outcome', () => {
  test.each<readonly [spec: SpecName, calls: readonly string[]]>([
    ['counter', ['1 invoke read', 'add 1 → 1', 'read null → 1']],
    ['stack', ['push 1 → 1', 'pop null → 1', '1 invoke pop']],
    ['priority-queue', ['insert 1 → 1', 'delete-min null → 1', '1 invoke delete-min']],
    ['fifo-queue', ['enqueue 1 → 1', '1 invoke dequeue', 'dequeue null → null']],
    ['fenced-lease', ['1 invoke acquire', 'acquire null → 1', 'use 1 → 1']],
    ['set', ['1 invoke read', '2 invoke contains 1', '3 invoke remove 1', 'add 1 → "done"', 'contains 1 → false']],
    ['set', ['1 invoke add 1', 'add 1 → false', 'contains 1 → true']],
  ])('%s: %j', (spec, calls) => {
    expect(check(spec, calls)).toMatchObject({ verdict: 'holds', exercised: { polynomialKeys: 1 } });
  });
});
