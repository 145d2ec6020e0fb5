import { expect, test } from 'vitest';
import { idempotentReplies } from '../../../../src/checkers/exactly-once/idempotent-replies.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { answer, order } from '../../../helpers/charges.ts';
import { Recording } from '../../../helpers/recording.ts';

const checkIdempotentReplies = idempotentReplies({
  f: ['charge', 'reserve'],
  key: ({ key, request }: { key?: string; request?: string }) => key ?? request,
  finalErrors: ['sold out'],
}).check;

function charged(): Recording {
  return new Recording().perform(0, 'charge', order('a'), answer('a'));
}

test('the same answer again, and a refusal for another amount', () => {
  const recording = charged().perform(1, 'charge', order('a'), answer('a')).invoke(2, 'charge', order('a', 7));
  const verdict = checkIdempotentReplies(recording.complete(2, 'fail').history());
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ repeatedKeys: 1, repliesCompared: 1, mismatchesRefused: 1 });
});

test.each([
  [
    'before the success',
    new Recording()
      .invoke(2, 'charge', order('a', 7))
      .complete(2, 'fail')
      .perform(0, 'charge', order('a'), answer('a')),
  ],
  [
    'concurrent with the success',
    new Recording()
      .invoke(2, 'charge', order('a', 7))
      .perform(0, 'charge', order('a'), answer('a'))
      .complete(2, 'fail'),
  ],
])('a failure %s is no refused mismatch', (_, recording) => {
  expect(checkIdempotentReplies(recording.history())).toMatchObject({
    verdict: 'vacuous',
    exercised: { mismatchesRefused: 0 },
  });
});

test('another answer under the same key', () => {
  const recording = charged().perform(1, 'charge', order('a'), answer('a', 100, 'ch_2'));
  expect(summaryOf(checkIdempotentReplies(recording.history()))).toBe('violated differing-replies');
});

test('another amount is answered with success', () => {
  const verdict = checkIdempotentReplies(charged().perform(1, 'charge', order('a', 7), answer('a')).history());
  expect(summaryOf(verdict)).toBe('violated mismatch-accepted answer-unlike-request');
  expect(messageOf(verdict)).toMatch(/both succeeded, although they are different requests with the same key/);
});

test('a reply that contradicts its request', () => {
  const recording = charged().perform(1, 'reserve', { request: 'r', item: 'a', units: 2 }, { request: 'r', units: 3 });
  const verdict = checkIdempotentReplies(recording.history());
  expect(summaryOf(verdict)).toBe('violated answer-unlike-request');
  expect(messageOf(verdict)).toMatch(/specified units 2, but its reply has 3\.$/);
});

test('is vacuous if each key is used once', () => {
  const recording = charged().perform(1, 'charge', order('b'), answer('b'));
  expect(summaryOf(checkIdempotentReplies(recording.history()))).toBe('vacuous');
});

test.each([
  ['sold out', 'violated refused-and-accepted'],
  ['no shop accepted the request', 'vacuous'],
])('a success after the refusal "%s": %s', (error, summary) => {
  const wish = { request: 'r', item: 'a', units: 2 };
  const recording = new Recording().invoke(0, 'reserve', wish).complete(0, 'fail', wish, { error });
  expect(summaryOf(checkIdempotentReplies(recording.perform(1, 'reserve', wish).history()))).toBe(summary);
});
