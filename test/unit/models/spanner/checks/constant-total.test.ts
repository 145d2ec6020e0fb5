import { expect, test } from 'vitest';
import { constantTotal } from '../../../../../src/models/spanner/checks/bank.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const CONSTANT_TOTAL = constantTotal(200);
const ASKED = { a: null, b: null };
const TRANSFER = { from: 'a', to: 'b', amount: 10 };

function bank(): Recording {
  return new Recording()
    .perform(0, 'read', ['x', null], ['x', 'a register'])
    .perform(0, 'balances', ASKED, { a: 100, b: 100 });
}

test('transfers keep the total', () => {
  const recording = bank().invoke(0, 'transfer', TRANSFER).perform(1, 'balances', ASKED, { a: 100, b: 100 });
  const verdict = CONSTANT_TOTAL.check(
    recording.complete(0, 'ok').perform(1, 'balances', ASKED, { a: 90, b: 110 }).history(),
  );
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toMatchObject({ reads: 3, transfers: 1 });
});

test('half a transfer is seen', () => {
  const verdict = CONSTANT_TOTAL.check(
    bank().perform(0, 'transfer', TRANSFER).perform(1, 'balances', ASKED, { a: 90, b: 100 }).history(),
  );
  expect(summaryOf(verdict)).toBe('violated wrong-total');
  expect(messageOf(verdict)).toContain('a total of 190 instead of 200');
});

test('an account that is missing is seen, even where the total is right', () => {
  const verdict = CONSTANT_TOTAL.check(
    bank().perform(0, 'transfer', TRANSFER).perform(1, 'balances', ASKED, { a: 200 }).history(),
  );
  expect(messageOf(verdict)).toMatch(/account b vanished with 100 .* at most 10$/);
});

test('vacuous without a transfer, unless money is missing anyway', () => {
  expect(summaryOf(CONSTANT_TOTAL.check(bank().history()))).toBe('vacuous');
  const refused = bank()
    .invoke(0, 'transfer', TRANSFER)
    .complete(0, 'fail')
    .perform(1, 'balances', ASKED, { a: 1, b: 1 });
  expect(CONSTANT_TOTAL.check(refused.history()).exercised['transfers']).toBe(0);
  expect(summaryOf(CONSTANT_TOTAL.check(refused.history()))).toBe('violated wrong-total');
});
