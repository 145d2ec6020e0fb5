import { describe, expect, test } from 'vitest';
import { NO_PHANTOM_VALUES } from '../../../../src/models/dynamo/checks/agreement.ts';
import { NO_PHANTOM_VALUES as OF_ITEMS } from '../../../../src/models/dynamodb/checks/items.ts';
import { noPhantomValues } from '../../../../src/checkers/phantoms/no-phantom-values.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

const checkNoPhantomValues = NO_PHANTOM_VALUES.check;

describe('no-phantom-values', () => {
  test('values of carts, registers and lists, each written before', () => {
    const carts = new Recording()
      .perform(0, 'add', { cart: 'c', item: 'apple' })
      .perform(0, 'put', ['x', 1])
      .perform(1, 'cart', { cart: 'c', items: null }, { cart: 'c', items: ['apple'] })
      .perform(1, 'get', ['x', null], ['x', [1]]);
    expect(checkNoPhantomValues(carts.history())).toEqual({ verdict: 'holds', exercised: { reads: 2, values: 2 } });
    const items = new Recording()
      .perform(0, 'write', ['y', 2])
      .perform(0, 'txn', [['append', 'l', 3]])
      .perform(0, 'cas', ['y', [2, 4]])
      .perform(1, 'read', ['y', null], ['y', 4])
      .perform(1, 'txn', [['r', 'l', null]], [['r', 'l', [3]]]);
    // The cas counts as a read of the value that it expected.
    expect(OF_ITEMS.check(items.history())).toEqual({ verdict: 'holds', exercised: { reads: 3, values: 3 } });
    items.perform(1, 'txn', [['r', 'l', null]], [['r', 'l', [3, 4]]]);
    expect(summaryOf(OF_ITEMS.check(items.history()))).toBe('violated phantom-value');
  });

  test('a value that was never written', () => {
    const verdict = checkNoPhantomValues(new Recording().perform(0, 'get', ['x', null], ['x', [7]]).history());
    expect(summaryOf(verdict)).toBe('violated phantom-value');
    expect(messageOf(verdict)).toBe(
      "client 0's read of x (operation 1) found 7 in x, but no client had written that value there.",
    );
  });

  test('a value that was written to another place, or only afterwards', () => {
    const elsewhere = new Recording().perform(0, 'put', ['y', 7]).perform(0, 'get', ['x', null], ['x', [7]]);
    expect(summaryOf(checkNoPhantomValues(elsewhere.history()))).toBe('violated phantom-value');
    const later = new Recording().perform(0, 'get', ['x', null], ['x', [7]]).perform(0, 'put', ['x', 7]);
    expect(summaryOf(checkNoPhantomValues(later.history()))).toBe('violated phantom-value');
  });

  test('a pending write or one of unknown outcome may be seen, but a failed one may not', () => {
    const open = new Recording().invoke(0, 'put', ['x', 7]).perform(1, 'get', ['x', null], ['x', [7]]);
    expect(summaryOf(checkNoPhantomValues(open.history()))).toBe('holds');
    const failed = new Recording()
      .invoke(0, 'put', ['x', 7])
      .complete(0, 'fail')
      .perform(1, 'get', ['x', null], ['x', [7]]);
    expect(summaryOf(checkNoPhantomValues(failed.history()))).toBe('violated failed-value');
  });

  test('1 and "1" are different values', () => {
    const recording = new Recording().perform(0, 'put', ['x', 1]).perform(0, 'get', ['x', null], ['x', ['1']]);
    expect(summaryOf(checkNoPhantomValues(recording.history()))).toBe('violated phantom-value');
  });

  test('is vacuous if every read is empty', () => {
    const recording = new Recording()
      .perform(0, 'get', ['x', null], ['x', []])
      .perform(0, 'read', ['x', null], ['x', null]);
    expect(summaryOf(noPhantomValues().check(recording.history()))).toBe('vacuous');
  });
});
