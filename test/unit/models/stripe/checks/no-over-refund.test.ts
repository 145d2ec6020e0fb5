import { expect, test } from 'vitest';
import { checkNoOverRefund } from '../../../../../src/models/stripe/checks/no-over-refund.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { capture, refund, refunded } from '../../../../helpers/charges.ts';
import { Recording } from '../../../../helpers/recording.ts';

test('refunds up to the whole charge', () => {
  const paid = refunded(refunded(capture(new Recording(), 0, 'a'), 1, 'r', 60), 2, 's', 40);
  const verdict = checkNoOverRefund(capture(paid, 3, 'b').history());
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ charges: 2, refunds: 2 });
});

test('a cent more than was charged', () => {
  const asked = capture(new Recording(), 0, 'a').perform(0, 'refund', refund('r', 60));
  const verdict = checkNoOverRefund(refunded(refunded(asked, 1, 'r', 60), 2, 's', 41).history());
  expect(summaryOf(verdict)).toBe('violated over-refund');
  expect(messageOf(verdict)).toMatch(/charged 100, but .* refunded 60 and .* refunded 41/);
});

test('an entry that is reported again, as after a crash, counts once', () => {
  const paid = refunded(refunded(capture(new Recording(), 0, 'a'), 1, 'r', 60), 1, 'r', 60);
  expect(summaryOf(checkNoOverRefund(paid.history()))).toBe('holds');
});

test('a refund that is paid twice counts twice', () => {
  const paid = refunded(refunded(capture(new Recording(), 0, 'a'), 1, 'r', 60), 2, 'r', 60);
  expect(summaryOf(checkNoOverRefund(paid.history()))).toBe('violated over-refund');
});

test('money is given back only after it was taken', () => {
  const early = capture(refunded(new Recording(), 0, 'r'), 1, 'a');
  expect(summaryOf(checkNoOverRefund(early.history()))).toBe('violated over-refund');
});

test('without refunds there is nothing to check', () => {
  expect(summaryOf(checkNoOverRefund(capture(new Recording(), 0, 'a').history()))).toBe('vacuous');
});
