import { expect, test } from 'vitest';
import { reshardingProgress } from '../../../../../src/models/spanner/checks/resharding-progress.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';
import type { Verdict } from '../../../../../src/checkers/verdict.ts';

/** Records orders such as `split b`, each of which fails. */
function refuse(recording: Recording, ...orders: string[]): Recording {
  for (const [f = '', at] of orders.map((order) => order.split(' ')))
    recording.invoke(0, f, { at }).complete(0, 'fail');
  return recording;
}

const refused = (...orders: string[]): Recording => refuse(new Recording(), ...orders);
const check = (recording: Recording): Verdict =>
  reshardingProgress({ toleratedRefusals: 1 }).check(recording.history());

const TWO_PAIRS = ['split b', 'merge b', 'split d', 'merge d'];

test('of a split and a merge at one key, one is possible', () => {
  const verdict = check(refused(...TWO_PAIRS));
  expect(summaryOf(verdict)).toBe('violated refused-resharding');
  expect(messageOf(verdict)).toContain('at least 2 were valid before the first fault');
  expect(summaryOf(check(refused('split b', 'split b', 'merge b', 'merge b')))).toBe('violated refused-resharding');
});

test.each([
  ['only one was certainly possible', refused('split b', 'merge b', 'split b')],
  ['all may have been impossible', refused('split b', 'merge d', 'split b', 'merge d')],
  ['another order succeeded', refused(...TWO_PAIRS).perform(0, 'split', { at: 'w' })],
  [
    'another order may have changed the tablets',
    refuse(new Recording().invoke(2, 'split', { at: 'b' }).complete(2, 'info'), ...TWO_PAIRS),
  ],
  ['a fault came first', refuse(new Recording().start('crash', 1, { targets: ['s1'] }).stop('crash', 1), ...TWO_PAIRS)],
  ['they name no key', refused('split', 'merge', 'split', 'merge')],
])('refusals are allowed if %s', (reason, recording) => {
  expect(summaryOf(check(recording))).toBe(reason === 'another order succeeded' ? 'holds' : 'vacuous');
});
