import { expect, test } from 'vitest';
import { checkConstantTotal } from '../../../../../src/models/spanner/checks/constant-total.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const ASKED = { a: null, b: null };
const TRANSFER = { from: 'a', to: 'b', amount: 10 };

function bank(): Recording {
  return new Recording().perform(0, 'balances', ASKED, { a: 100, b: 100 });
}

test('transfers keep the total', () => {
  const recording = bank().invoke(0, 'transfer', TRANSFER).perform(1, 'balances', ASKED, { a: 100, b: 100 });
  const verdict = checkConstantTotal(
    recording.complete(0, 'ok').perform(1, 'balances', ASKED, { a: 90, b: 110 }).history(),
  );
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ reads: 3, transfers: 1, readsDuringTransfers: 1 });
});

test('half a transfer is seen', () => {
  const verdict = checkConstantTotal(
    bank().perform(0, 'transfer', TRANSFER).perform(1, 'balances', ASKED, { a: 90, b: 100 }).history(),
  );
  expect(summaryOf(verdict)).toBe('violated wrong-total');
  expect(messageOf(verdict)).toBe(
    "client 1's balances (operation 5) found a total of 190, but client 0's balances (operation 1) found 200. The balances were {a: 90, b: 100}.",
  );
});

test('an account that is missing is seen, even where the total is right', () => {
  const verdict = checkConstantTotal(
    bank().perform(0, 'transfer', TRANSFER).perform(1, 'balances', ASKED, { a: 200 }).history(),
  );
  expect(messageOf(verdict)).toMatch(/found the accounts a, but .* found a and b/);
});

test('vacuous without a transfer or a second read, unless money is missing anyway', () => {
  expect(summaryOf(checkConstantTotal(bank().perform(0, 'transfer', TRANSFER).history()))).toBe('vacuous');
  const refused = bank()
    .invoke(0, 'transfer', TRANSFER)
    .complete(0, 'fail')
    .perform(1, 'balances', ASKED, { a: 1, b: 1 });
  expect(checkConstantTotal(refused.history()).exercised['transfers']).toBe(0);
  expect(summaryOf(checkConstantTotal(refused.history()))).toBe('violated wrong-total');
});
