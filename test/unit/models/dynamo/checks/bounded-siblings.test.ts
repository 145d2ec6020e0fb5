import { expect, test } from 'vitest';
import { checkBoundedSiblings } from '../../../../../src/models/dynamo/checks/bounded-siblings.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

function written(): Recording {
  return new Recording().perform(0, 'put', ['x', 1]).perform(1, 'put', ['x', 2]);
}

test('each concurrent value once', () => {
  const verdict = checkBoundedSiblings(
    written()
      .perform(0, 'get', ['x', null], ['x', [1, 2]])
      .history(),
  );
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({
    reads: 1,
    readsAfterSeveralWrites: 1,
    readsWithSiblings: 1,
    maxSiblings: 2,
    lastValues: 0,
  });
});

test('a value that is its own sibling', () => {
  const verdict = checkBoundedSiblings(
    written()
      .perform(0, 'get', ['x', null], ['x', [1, 2, 1]])
      .history(),
  );
  expect(summaryOf(verdict)).toBe('violated sibling-explosion');
  expect(messageOf(verdict)).toBe(
    "client 0's read of x (operation 5) returned 3 siblings, among which the value 1 is repeated.",
  );
});

test('more siblings than writes had begun', () => {
  const verdict = checkBoundedSiblings(
    written()
      .perform(0, 'get', ['x', null], ['x', [1, 2, 3]])
      .history(),
  );
  expect(summaryOf(verdict)).toBe('violated sibling-explosion');
  expect(messageOf(verdict)).toMatch(/returned 3 siblings, although only 2 writes had begun/);
});

test('without two writes to a register that is read nothing is shown', () => {
  const recording = new Recording().perform(0, 'put', ['x', 1]).perform(0, 'get', ['x', null], ['x', [1]]);
  expect(summaryOf(checkBoundedSiblings(recording.history()))).toBe('vacuous');
});

const get = (...siblings: number[]): readonly [string, unknown, unknown] => ['get', ['x', null], ['x', siblings]];

test('a value returned with the one that replaced it', () => {
  const recording = new Recording().perform(0, 'put', ['x', 1]).perform(1, ...get(1));
  const verdict = checkBoundedSiblings(
    recording
      .perform(1, 'put', ['x', 2])
      .perform(0, ...get(1, 2))
      .history(),
  );
  expect(summaryOf(verdict)).toBe('violated false-sibling');
  expect(messageOf(verdict)).toBe(
    "client 0's read of x (operation 7) returned the value of client 0's write of 1 to x (operation 1) as a sibling of a value that had replaced it.",
  );
});

test('a value returned with one written two writes later', () => {
  const recording = new Recording().perform(0, 'put', ['x', 1]).perform(0, 'put', ['x', 2]).perform(0, 'put', ['x', 3]);
  expect(summaryOf(checkBoundedSiblings(recording.perform(1, ...get(1, 3)).history()))).toBe('violated false-sibling');
});

test('a writer that has not heard of its own write replaces nothing', () => {
  const recording = new Recording().invoke(0, 'put', ['x', 1]).complete(0, 'info').perform(3, 'put', ['x', 2]);
  expect(summaryOf(checkBoundedSiblings(recording.perform(1, ...get(1, 2)).history()))).toBe('holds');
});

test('a value that is gone although its successor had never seen it', () => {
  const verdict = checkBoundedSiblings(
    written()
      .final()
      .perform(0, ...get(2))
      .history(),
  );
  expect(summaryOf(verdict)).toBe('violated lost-sibling');
  expect(messageOf(verdict)).toMatch(
    /^client 0's write of 1 to x .* was acknowledged, and no client that had seen the value overwrote it/,
  );
});

test.each([
  { outcome: 'ok', left: [2], summary: 'holds' },
  { outcome: 'ok', left: [1, 2], summary: 'violated resurrected-value' },
  { outcome: 'ok', left: [], summary: 'violated lost-sibling' },
  { outcome: 'info', left: [2], summary: 'holds' },
  { outcome: 'info', left: [1, 2], summary: 'holds' },
  { outcome: 'fail', left: [2], summary: 'violated lost-sibling' },
] as const)(
  'a deletion by the writer of 1 ends as $outcome, and $left is left: $summary',
  ({ outcome, left, summary }) => {
    const recording = written().invoke(0, 'delete', ['x', null]).complete(0, outcome).final();
    expect(summaryOf(checkBoundedSiblings(recording.perform(1, ...get(...left)).history()))).toBe(summary);
  },
);
