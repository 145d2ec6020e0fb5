import { expect, test } from 'vitest';
import { Copies } from '../../../../src/checkers/total-queue/copies.ts';
import { historyOf } from '../../../helpers/linearizability/history-of.ts';

/** The entries at which the count raises an alarm, each of which costs a comparison of all that the check keeps. */
function alarmsIn(lines: readonly string[], mayRepeat = false): number[] {
  const { operations, invocations } = historyOf(...lines);
  const copies = new Copies();
  return operations.flatMap((entry) => {
    const call = invocations.find(({ invoke, completion }) => invoke === entry || completion === entry)!;
    if (entry.f === 'dequeue') return entry.type === 'invoke' || copies.deliver(mayRepeat) ? [] : [entry.index];
    if (entry.type !== 'invoke') return copies.complete(call) ? [] : [entry.index];
    copies.invoke(call);
    return [];
  });
}

const ENQUEUE = ['0 invoke enqueue 1', '0 ok enqueue 1'];
const DEQUEUE = ['1 invoke dequeue', '1 ok dequeue 1'];
const [BEGIN, FAIL] = ['2 invoke enqueue 1', '2 fail enqueue 1'];

test.each<readonly [string, number[], readonly string[]]>([
  ['a failure after another copy was dequeued', [], [...ENQUEUE, ...DEQUEUE, BEGIN, FAIL]],
  ['a failure while another copy was dequeued', [], [BEGIN, ...ENQUEUE, ...DEQUEUE, FAIL]],
  ['a failure of the only copy that had begun', [5], [BEGIN, ...DEQUEUE, ...ENQUEUE, FAIL]],
  [
    'a failure of a copy that was needed while a later enqueue was open',
    [9],
    [BEGIN, '3 invoke enqueue 1', ...DEQUEUE, ...DEQUEUE, '3 ok enqueue 1', ...ENQUEUE, FAIL],
  ],
  [
    'the second failure of two copies of which one was needed',
    [5],
    [BEGIN, '3 invoke enqueue 1', ...DEQUEUE, FAIL, '3 fail enqueue 1'],
  ],
  ['one delivery too many', [5], [...ENQUEUE, ...DEQUEUE, ...DEQUEUE]],
])('%s raises the alarms %j', (_, expected, lines) => {
  expect(alarmsIn(lines)).toEqual(expected);
});

test('a redelivery needs no copy of its own, but one that did not fail', () => {
  expect(alarmsIn([...ENQUEUE, ...DEQUEUE, ...DEQUEUE], true)).toEqual([]);
  expect(alarmsIn([BEGIN, ...DEQUEUE, ...DEQUEUE, FAIL], true)).toEqual([5]);
});
