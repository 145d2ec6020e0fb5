import { expect, test } from 'vitest';
import type { Verdict } from '../../../../src/checkers/core/verdict.ts';
import { totalQueue } from '../../../../src/checkers/total-queue/check-total-queue.ts';
import { historyOf } from '../../../helpers/linearizability/history-of.ts';

const enqueue = (item: number, outcome = 'ok'): string[] => [
  `${item} invoke enqueue ${item}`,
  `${item} ${outcome} enqueue ${item}`,
];
const dequeue = (item: string): string[] => ['8 invoke dequeue', `8 ok dequeue ${item}`];
const drain = (items: string): string[] => ['9 invoke drain', `9 ok drain ${items}`];
const TIMEOUT = ['7 invoke dequeue', '7 info dequeue'];
const kindsOf = (verdict: Verdict): unknown =>
  verdict.verdict === 'violated' ? verdict.anomalies.map(({ kind }) => kind) : verdict.verdict;

test.each<readonly [what: string, expected: unknown, lines: readonly string[]]>([
  ['all comes out, in any order', 'holds', [...enqueue(1), ...enqueue(2), ...dequeue('2'), ...drain('[1]')]],
  ['an item is lost', ['lost'], [...enqueue(1), ...enqueue(2), ...dequeue('2'), ...drain('[]')]],
  ['also when dequeues find nothing in the end', ['lost'], [...enqueue(1), ...dequeue('null')]],
  ['an item comes out twice', ['duplicated'], [...enqueue(1), ...dequeue('1'), ...drain('[1]')]],
  ['nobody put it in', ['unexpected'], [...enqueue(1), ...drain('[1,5]')]],
  [
    'an enqueue of unknown outcome may be recovered',
    'holds',
    [...enqueue(1), ...enqueue(2, 'info'), ...drain('[2,1]')],
  ],
  ['or not', 'holds', [...enqueue(1), ...enqueue(2, 'info'), ...drain('[1]')]],
  ['what is left may still be in it', 'vacuous', [...enqueue(1), ...enqueue(2), ...dequeue('1')]],
  ['null is an empty drain', ['lost'], [...enqueue(1), ...drain('null')]],
  ['an item may be enqueued twice', 'holds', [...enqueue(1), ...enqueue(1), ...drain('[1,1]')]],
  ['one of two copies is lost', ['lost'], [...enqueue(1), ...enqueue(1), ...drain('[1]')]],
  ['two copies come out three times', ['duplicated'], [...enqueue(1), ...enqueue(1), ...drain('[1,1,1]')]],
  [
    'the acknowledged copy came out',
    'holds',
    ['2 invoke enqueue 1', '2 info enqueue 1', ...enqueue(1), ...drain('[1]')],
  ],
  [
    'an empty dequeue before later traffic is not a drain',
    'vacuous',
    [...enqueue(1), ...dequeue('null'), ...enqueue(2), ...dequeue('2')],
  ],
  [
    'a dequeue of unknown outcome may take one item',
    'holds',
    [...enqueue(1), ...enqueue(2), ...TIMEOUT, ...drain('[2]')],
  ],
  ['but not two', ['lost', 'lost'], [...enqueue(1), ...enqueue(2), ...TIMEOUT, ...drain('[]')]],
  ['nothing was put in', 'vacuous', drain('[]')],
])('%s: %j', (_, expected, lines) => {
  expect(kindsOf(totalQueue({ lastReadsFinal: true }).check(historyOf(...lines)))).toEqual(expected);
});

test('at least once allows a redelivery, and requires one after a dequeue of unknown outcome', () => {
  const { check } = totalQueue({ atLeastOnce: true });
  const redelivered = check(historyOf(...enqueue(1), ...dequeue('1'), ...drain('[1]')));
  expect(redelivered).toMatchObject({ verdict: 'holds', exercised: { duplicates: 1 } });
  expect(kindsOf(check(historyOf(...enqueue(1), ...enqueue(2), ...TIMEOUT, ...drain('[2]'))))).toEqual(['lost']);
});
