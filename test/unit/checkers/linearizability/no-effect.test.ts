import { expect, test } from 'vitest';
import { checkLinearizability } from '../../../../src/checkers/linearizability/check-linearizability.ts';
import { checkWithPorcupine } from '../../../../src/checkers/linearizability/second-opinion.ts';
import { historyOf } from '../../../helpers/linearizability/history-of.ts';

const write = (outcome: string): string[] => ['0 invoke write 1', `0 ${outcome} write 1`];
const read = (value: string): string[] => ['1 invoke read', `1 ok read ${value}`];

test.each([
  ['nothing was written', read('null'), 'vacuous'],
  ['the only write failed', [...write('fail'), ...read('null')], 'vacuous'],
  ['a write of unknown outcome was never seen', [...write('info'), ...read('null')], 'vacuous'],
  ['a write of unknown outcome was seen', [...write('info'), ...read('1')], 'holds'],
  ['a write succeeded', [...write('ok'), ...read('1')], 'holds'],
])('a register on which %s', (_, lines, expected) => {
  const history = historyOf(...lines);
  expect(checkLinearizability(history, { spec: 'register' }).verdict).toBe(expected);
  expect(checkWithPorcupine(history, { spec: 'register' }).verdict.verdict).toBe(expected);
});

test('a queue that was always empty is vacuous', () => {
  const history = historyOf('0 invoke enqueue 1', '0 info enqueue 1', '1 invoke dequeue', '1 ok dequeue null');
  expect(checkLinearizability(history, { spec: 'fifo-queue' }).verdict).toBe('vacuous');
});
