import { expect, test } from 'vitest';
import type { Verdict } from '../../../../src/checkers/core/verdict.ts';
import { counterBounds } from '../../../../src/checkers/counter/check-counter.ts';
import { historyOf } from '../../../helpers/linearizability/history-of.ts';

const add = (amount: number, outcome = 'ok', process = 1): string[] => [
  `${process} invoke add ${amount}`,
  `${process} ${outcome} add ${amount}`,
];
const read = (sum: number): string[] => ['8 invoke read', `8 ok read ${sum}`];
const kindsOf = (verdict: Verdict): unknown =>
  verdict.verdict === 'violated' ? verdict.anomalies.map(({ kind }) => kind) : verdict.verdict;

test.each<readonly [what: string, expected: unknown, reads: 'all' | 'final', lines: readonly string[]]>([
  ['the sum', 'holds', 'all', [...add(2), ...add(3), ...read(5)]],
  ['less than the sum', ['lost-addition'], 'all', [...add(2), ...add(3), ...read(4)]],
  ['more than the sum', ['excess'], 'all', [...add(2), ...read(3)]],
  ['an unknown outcome may count', 'holds', 'all', [...add(2), ...add(3, 'info', 2), ...read(5), ...read(2)]],
  ['a failed one does not', ['excess'], 'all', [...add(2), ...add(3, 'fail'), ...read(5)]],
  ['what is taken away', 'holds', 'all', [...add(5), ...add(-2), ...read(3)]],
  ['what may be taken away', 'holds', 'all', [...add(5), ...add(-2, 'info', 2), ...read(3), ...read(5)]],
  [
    'an addition during the read may count or not',
    'holds',
    'all',
    ['8 invoke read', ...add(2), '8 ok read 0', '8 invoke read', ...add(-2), '8 ok read 0'],
  ],
  [
    'a replica that is behind, when all reads count',
    ['lost-addition'],
    'all',
    [...add(2), ...read(0), ...add(1), ...read(3)],
  ],
  ['and when only the last ones do', 'holds', 'final', [...add(2), ...read(0), ...add(1), ...read(3)]],
  ['one that may yet catch up', 'unknown', 'final', [...add(2), ...read(0), ...add(1), ...read(2)]],
  ['a replica that catches up after the last addition', 'holds', 'final', [...add(2), ...read(0), ...read(2)]],
  ['one that is ahead of every addition', ['excess'], 'final', [...add(2), ...read(4)]],
  ['no last read', 'vacuous', 'final', [...read(0), ...add(2)]],
])('%s: %j', (_, expected, reads, lines) => {
  expect(kindsOf(counterBounds({ eventual: reads === 'final' }).check(historyOf(...lines)))).toEqual(expected);
});
