import { expect, test } from 'vitest';
import {
  EXACTLY_ONCE_CHARGE,
  EXACTLY_ONCE_REFUND,
} from '../../../../../src/models/stripe/checks/exactly-once-payments.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { answer, capture, order, refund, refunded } from '../../../../helpers/charges.ts';
import { Recording } from '../../../../helpers/recording.ts';

test('one capture between request and answer, seen by a retry too', () => {
  const recording = capture(new Recording().invoke(0, 'charge', order('a')), 0, 'a').complete(0, 'info');
  const verdict = EXACTLY_ONCE_CHARGE.check(recording.perform(1, 'charge', order('a'), answer('a')).history());
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toMatchObject({ requests: 1, retried: 1, effects: 1 });
});

test('two captures for one order', () => {
  const recording = capture(capture(new Recording().invoke(0, 'charge', order('a')), 0, 'a'), 1, 'a');
  const verdict = EXACTLY_ONCE_CHARGE.check(recording.complete(0, 'ok', answer('a')).history());
  expect(summaryOf(verdict)).toBe('violated duplicate');
  expect(messageOf(verdict)).toMatch(/^payment a was charged twice \(observations 2 and 3\)/);
  expect(verdict).toMatchObject({
    anomalies: [{ headline: { message: expect.stringMatching(/^payment a was charged twice\.?$/) } }],
  });
});

test('a network entry that is reported twice is one capture', () => {
  const recording = capture(capture(new Recording().invoke(0, 'charge', order('a')), 0, 'a'), 0, 'a');
  expect(
    summaryOf(
      EXACTLY_ONCE_CHARGE.check(
        recording.complete(0, 'ok', answer('a')).perform(0, 'charge', order('a'), answer('a')).history(),
      ),
    ),
  ).toBe('holds');
});

test('a success without a capture, or before it', () => {
  const none = new Recording().perform(0, 'charge', order('a'), answer('a'));
  expect(summaryOf(EXACTLY_ONCE_CHARGE.check(none.history()))).toBe('violated lost');
  const late = capture(new Recording().perform(0, 'charge', order('a'), answer('a')), 0, 'a');
  expect(messageOf(EXACTLY_ONCE_CHARGE.check(late.history()))).toMatch(
    /acknowledged .* before payment a was charged \(observation 3\)/,
  );
});

test('a capture that was not requested, or not yet', () => {
  const alone = capture(new Recording(), 0, 'a');
  expect(summaryOf(EXACTLY_ONCE_CHARGE.check(alone.history()))).toBe('violated phantom');
  const early = capture(new Recording(), 0, 'a').perform(0, 'charge', order('a'), answer('a'));
  expect(summaryOf(EXACTLY_ONCE_CHARGE.check(early.history()))).toBe('violated phantom');
});

test('every attempt was refused, and the money moved', () => {
  const recording = capture(new Recording().invoke(0, 'charge', order('a')), 0, 'a').complete(0, 'fail');
  expect(summaryOf(EXACTLY_ONCE_CHARGE.check(recording.history()))).toBe('violated failed');
  const unknown = capture(new Recording().invoke(0, 'charge', order('a')), 0, 'a').complete(0, 'info');
  expect(summaryOf(EXACTLY_ONCE_CHARGE.check(unknown.history()))).toBe('vacuous');
});

test('a different amount than was requested', () => {
  const recording = capture(new Recording().invoke(0, 'charge', order('a')), 0, 'a', 101);
  expect(summaryOf(EXACTLY_ONCE_CHARGE.check(recording.complete(0, 'info').history()))).toBe('violated altered');
});

test('the amount of a refused attempt is wrong, too', () => {
  const recording = new Recording().invoke(0, 'charge', order('a', 101)).complete(0, 'fail');
  const verdict = EXACTLY_ONCE_CHARGE.check(
    capture(recording.invoke(1, 'charge', order('a')), 0, 'a', 101)
      .complete(1, 'info')
      .history(),
  );
  expect(summaryOf(verdict)).toBe('violated altered');
});

test('the amount of an attempt with an unknown outcome is wrong if another attempt succeeded', () => {
  const recording = capture(new Recording().invoke(0, 'charge', order('a', 101)), 0, 'a', 101).complete(0, 'info');
  const verdict = EXACTLY_ONCE_CHARGE.check(recording.perform(1, 'charge', order('a'), answer('a')).history());
  expect(summaryOf(verdict)).toBe('violated altered');
  expect(messageOf(verdict)).toMatch(/with \{amount: 101, .* but .*\(operation 4\) specified \{amount: 100/);
});

test('without captures nothing is shown', () => {
  const refused = new Recording().invoke(0, 'charge', order('a')).complete(0, 'fail');
  expect(summaryOf(EXACTLY_ONCE_CHARGE.check(refused.history()))).toBe('vacuous');
});

test('an entry without a number is refused', () => {
  const recording = new Recording().observe('card-network', 'network-entry', { type: 'capture' });
  expect(() => EXACTLY_ONCE_CHARGE.check(recording.history())).toThrow(
    /deliveries.distinctBy is "entry", which is not a field/,
  );
});

test('a refund is paid once, as requested', () => {
  const paid = refunded(new Recording().invoke(0, 'refund', refund('r')), 0, 'r');
  const verdict = EXACTLY_ONCE_REFUND.check(paid.complete(0, 'ok').perform(0, 'refund', refund('r')).history());
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toMatchObject({ requests: 1, retried: 1, effects: 1 });
  expect(summaryOf(EXACTLY_ONCE_REFUND.check(refunded(paid, 1, 'r').history()))).toBe('violated duplicate');
  const none = new Recording().perform(0, 'refund', refund('r'));
  expect(summaryOf(EXACTLY_ONCE_REFUND.check(none.history()))).toBe('violated lost');
  const refused = refunded(new Recording().invoke(0, 'refund', refund('r')), 0, 'r').complete(0, 'fail');
  expect(summaryOf(EXACTLY_ONCE_REFUND.check(refused.history()))).toBe('violated failed');
  const more = refunded(new Recording().invoke(0, 'refund', refund('r')), 0, 'r', 101).complete(0, 'info');
  expect(summaryOf(EXACTLY_ONCE_REFUND.check(more.history()))).toBe('violated altered');
});

test('refunds are no captures, and captures no refunds', () => {
  const recording = capture(new Recording().invoke(0, 'charge', order('a')), 0, 'a').complete(0, 'ok', answer('a'));
  expect(summaryOf(EXACTLY_ONCE_REFUND.check(recording.history()))).toBe('vacuous');
  const both = refunded(recording.invoke(0, 'refund', refund('r')), 1, 'r').complete(0, 'ok');
  expect(summaryOf(EXACTLY_ONCE_CHARGE.check(both.perform(0, 'charge', order('a'), answer('a')).history()))).toBe(
    'holds',
  );
});
