import { expect, test } from 'vitest';
import { payments } from '../../../src/workloads/catalogue/payments.ts';
import { script, summaryOf, verdictsOn } from '../../helpers/messaging/script.ts';
import { monitorAll } from '../../helpers/online.ts';

const charge = (account = 'a', amount = 5): string =>
  `{'idempotencyKey':'k','account':'${account}','amount':${amount}}`;
const list = (account: string, ...charges: string[]): string =>
  `9 list-charges {'account':'${account}'} [${charges.join()}]`;
const PAID = `0 charge ${charge()}`;
const RETRIED = `${PAID}; ${PAID}`;
const OMITS_FIRST = `${PAID}; ${list('a')} final; ${list('a', charge())} final`;
const TWO_ACCOUNTS = `0 charge ${charge('a')} info; 1 charge ${charge('b')} info`;

// prettier-ignore
test.each([
  ['a marked read lacks a charge that a later one has', OMITS_FIRST, 'lost'],
  ['an unmarked read lags behind a marked one', `${RETRIED}; ${list('a', charge())} final; ${list('a')}`, 'holds'],
  ['without marks, only the last read is final', `${RETRIED}; ${list('a')}; ${list('a', charge())}`, 'holds'],
  ['a listed charge names another account', `${PAID}; ${list('a', charge('b'))}`, 'misplaced'],
  ['a listed charge may have further fields', `${RETRIED}; ${list('a', "{'idempotencyKey':'k','amount':5,'id':1}")}`, 'holds'],
  ['a declined charge is listed', `${PAID} info; 1 charge ${charge()} fail card declined; ${list('a', charge())}`, 'failed'],
  ['either attempt of unknown outcome may win', `${TWO_ACCOUNTS}; ${list('b', charge('b'))}; ${list('a')}; ${list('b', charge('b'))}`, 'holds'],
  ['but not both', `${TWO_ACCOUNTS}; ${list('b', charge('b'))}; ${list('a', charge('a'))}`, 'duplicate'],
  ['nor one after the other', `${PAID} info; 1 charge ${charge('a', 6)} info; ${list('a', charge())}; ${list('a', charge('a', 6))}`, 'altered'],
])('%s', (_, text, expected) => {
  expect(summaryOf(verdictsOn(payments(), text))).toBe(expected);
});

test('online, a marked read that lacks a charge is reported at once', () => {
  const { operations } = script(OMITS_FIRST);
  expect(monitorAll(payments().guarantees[0]!, operations, { checkEvery: 1 }).reportedAfter).toBe(4);
});

test('an unmarked last list may lag, unless it is declared final', () => {
  const lagging = `${PAID}; ${list('a')}`;
  expect(verdictsOn(payments(), lagging)[0]).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringContaining('--last-reads-final'),
  });
  expect(verdictsOn(payments({ lastReadsFinal: true }), lagging)[0]).toHaveProperty('anomalies.0.kind', 'lost');
});

test.each([
  "9 list-charges {'account':'a','limit':1} []",
  '9 list-charges null []',
  "9 list-charges {'account':'a'} {}",
  list('a', "'k'"),
  list('a', "{'idempotencyKey':'k'}"),
  "0 charge {'idempotencyKey':null,'account':'a','amount':5}",
  "0 charge {'idempotencyKey':'k','account':'a','amount':'5,00'}",
])('%s is refused', (text) => {
  expect(() => verdictsOn(payments(), text)).toThrow(
    /^operation \d, field "value": invalid value .*[:;] [\w-]+ (takes|returns) /,
  );
});
