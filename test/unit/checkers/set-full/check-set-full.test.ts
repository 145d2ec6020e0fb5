import { expect, test } from 'vitest';
import type { Verdict } from '../../../../src/checkers/core/verdict.ts';
import { setFull } from '../../../../src/checkers/set-full/check-set-full.ts';
import { historyOf } from '../../../helpers/linearizability/history-of.ts';

const add = (item: number, outcome = 'ok'): string[] => [
  `${item} invoke add ${item}`,
  `${item} ${outcome} add ${item}`,
];
const read = (process: number, items: string): string[] => [`${process} invoke read`, `${process} ok read ${items}`];
const kindsOf = (verdict: Verdict): unknown =>
  verdict.verdict === 'violated' ? verdict.anomalies.map(({ kind }) => kind) : verdict.verdict;

test.each<readonly [what: string, expected: unknown, lines: readonly string[]]>([
  ['a read may be behind as long as the last one is not', 'holds', [...add(1), ...read(8, '[]'), ...read(8, '[1]')]],
  [
    'what was acknowledged is in the last read of each process',
    ['lost'],
    [...add(1), ...read(8, '[1]'), ...read(9, '[]')],
  ],
  ['an addition of unknown outcome may be there or not', 'holds', [...add(1), ...add(2, 'info'), ...read(8, '[1]')]],
  ['unless it was seen', ['lost'], [...add(1), ...add(2, 'info'), ...read(8, '[1,2]'), ...read(9, '[1]')]],
  ['nobody added it', ['unexpected'], [...add(1), ...read(8, '[1,5]')]],
  ['its addition failed', ['aborted-read'], [...add(1), ...add(2, 'fail'), ...read(8, '[1,2]')]],
  ['it is there twice', ['duplicate'], [...add(1), ...read(8, '[1,1]')]],
  ['nothing is read at the end', 'vacuous', [...read(8, '[]'), ...add(1)]],
  ['null is an empty read', 'holds', [...read(8, 'null'), ...add(1), ...read(8, '[1]')]],
  ['a final null is an empty read too', ['lost'], [...add(1), ...read(8, 'null')]],
  [
    'the last read counts although an addition follows',
    ['lost'],
    [...add(1), ...read(8, '[1]'), ...read(8, '[]'), ...add(2)],
  ],
  [
    'an addition after the last read is unconfirmed',
    'vacuous',
    [...add(1), ...read(9, '[]'), ...read(8, '[1]'), ...add(2)],
  ],
  [
    'a retry of unknown outcome does not undo an acknowledgement',
    ['lost'],
    [...add(1), ...add(1, 'info'), ...read(8, '[]')],
  ],
  ['nothing is added', 'vacuous', read(8, '[]')],
])('%s: %j', (_, expected, lines) => {
  expect(kindsOf(setFull({ lastReadsFinal: true }).check(historyOf(...lines)))).toEqual(expected);
});
