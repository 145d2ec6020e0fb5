import { expect, test } from 'vitest';
import { holdLifeCycle } from '../../../../../src/models/stripe/checks/hold-life-cycle.ts';
import { paymentRules } from '../../../../../src/models/stripe/checks/payment-rules.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const TERMS = {
  feePercent: 3,
  holdMicros: 1_000_000,
  prepaidHoldMicros: 1_000_000,
  releaseMicros: 1_000_000,
  reversalMicros: 500_000,
  clockErrorMicros: 0,
};
const ORDER = { key: 'o', merchant: 'm', card: 'good', amount: 100 };
const PART = { key: 'p', order: 'o', merchant: 'm', amount: 100 };
const [INVALID, VALID] = ['violated invalid-accepted', 'violated valid-rejected'];

const opened = (f: string): Recording => new Recording().perform(0, f, ORDER, { ...ORDER, id: 'ch' });
const check = (recording: Recording): string => summaryOf(paymentRules(TERMS).check(recording.history()));

test.each([
  ['authorize', 'capture', {}, 'no open authorization', 'holds', VALID],
  ['authorize', 'capture', {}, 'the authorization has expired', 'holds', VALID],
  ['authorize', 'capture', {}, 'conflict', 'holds', VALID],
  ['authorize', 'capture', {}, 'key reused with different parameters', 'holds', VALID],
  ['authorize', 'capture', { amount: 101 }, 'capture exceeds the authorized amount', INVALID, 'holds'],
  ['authorize', 'void', { merchant: 'other' }, 'no open authorization', INVALID, 'holds'],
  ['authorize', 'refund', {}, 'refund exceeds the remaining amount', INVALID, 'holds'],
  ['charge', 'capture', {}, 'no open authorization', INVALID, 'holds'],
  ['charge', 'refund', {}, 'refund exceeds the remaining amount', 'holds', VALID],
  ['charge', 'refund', {}, 'no such charge', 'holds', VALID],
  ['charge', 'refund', { amount: 101 }, 'refund exceeds the remaining amount', INVALID, 'holds'],
  ['charge', 'refund', { order: 'other' }, 'no such charge', INVALID, 'holds'],
])('after %s, %s with %j succeeds, or fails with "%s"', (opening, f, change, error, accepted, rejected) => {
  const request = (): Recording => opened(opening).invoke(1, f, { ...PART, ...change });
  expect(check(request().complete(1, 'ok'))).toBe(accepted);
  expect(check(request().complete(1, 'fail', undefined, { error }))).toBe(rejected);
});

test('an expired authorization is not captured', () => {
  expect(check(opened('authorize').wait(1_100).perform(1, 'capture', PART))).toBe(INVALID);
});

test('a good card is declined only by the reversal of an authorization', () => {
  const declined = (f: string, millis: number): Recording =>
    new Recording().invoke(0, f, ORDER).wait(millis).complete(0, 'fail', undefined, { error: 'card declined' });
  expect([declined('charge', 600), declined('authorize', 400), declined('authorize', 600)].map(check)).toEqual([
    VALID,
    VALID,
    'vacuous',
  ]);
});

test.each([
  ['ch', 'merchant m', 3, 'holds'],
  ['ch', 'merchant m', 4, 'violated wrong-booking'],
  ['ch', 'merchant other', 3, 'violated wrong-booking'],
  ['other', 'merchant m', 3, 'violated wrong-booking'],
])('an entry of charge %s for %s with a fee of %i: %s', (charge, account, fee, summary) => {
  const postings = Object.entries({ 'card-network': 100, [account]: fee - 100, fees: -fee });
  expect(check(opened('charge').perform(1, 'journal', null, { entries: [{ charge, reference: 'o', postings }] }))).toBe(
    summary,
  );
});

test('a hold lasts from its authorization until its expiry', () => {
  const hold = { entry: 0, type: 'authorization', reference: 'o', merchant: 'm', amount: 100 };
  const expiry = { entry: 1, type: 'void', reference: 'expiry', order: 'o', merchant: 'm', amount: 0 };
  const held = (millis: number): Recording =>
    new Recording()
      .heal()
      .final()
      .invoke(0, 'authorize', ORDER)
      .observe('net', 'network-entry', hold)
      .complete(0, 'ok')
      .wait(millis);
  const checkHolds = (recording: Recording): string =>
    summaryOf(holdLifeCycle(TERMS).check(recording.perform(1, 'balances', null, {}).history()));
  expect(checkHolds(held(1_100).observe('net', 'network-entry', expiry).wait(5_000))).toBe('holds');
  expect(checkHolds(held(900).observe('net', 'network-entry', expiry))).toBe('violated early-release');
  expect(checkHolds(held(1_900))).toBe('holds');
  expect(checkHolds(held(2_100))).toBe('violated stranded-hold');
  expect(checkHolds(opened('authorize'))).toBe('violated unrecorded-request');
});
