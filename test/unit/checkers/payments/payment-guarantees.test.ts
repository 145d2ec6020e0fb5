import { expect, test } from 'vitest';
import { checkClaim } from '../../../../src/checkers/core/claims/check-claim.ts';
import { scoreRuns } from '../../../../src/checkers/core/claims/scorecard.ts';
import type { History } from '../../../../src/history/history.ts';
import { historyFrom } from '../../../../src/history/read.ts';
import { payments, type PaymentsOptions } from '../../../../src/workloads/catalogue/payments.ts';
import { Random } from '../../../../src/workloads/random.ts';
import { script, summaryOf, verdictsOn } from '../../../helpers/messaging/script.ts';
import { monitorAll } from '../../../helpers/online.ts';

const row = (fields: object = {}): string =>
  JSON.stringify({ idempotencyKey: 'k', account: 'a', amount: 5, ...fields });
const charge = (fields: object = {}, result = ''): string => `0 charge ${row(fields)} ${result}`.trim();
const timedOut = (fields: object = {}): string => `1 charge ${row(fields)} info`;
const list = (...rows: object[]): string => `9 list-charges {'account':'a'} [${rows.map(row).join()}]`;
const REFUND = { idempotencyKey: 'r', charge: 'k' };
const refund = (fields: object = {}, result = ''): string =>
  `2 refund ${row({ ...REFUND, ...fields })} ${result}`.trim();
const refunds = (...rows: object[]): string =>
  `9 list-refunds {'account':'a'} [${rows.map((fields) => row({ ...REFUND, ...fields })).join()}]`;

const DECLINE = 'fail card declined';
const FAILED = { status: 'failed' };
const PENDING = { status: 'pending' };
const OTHER = { idempotencyKey: 'other' };
/** A charge that is retried, so that a history which lists it is not vacuous. */
const RETRIED = `${charge(OTHER)}; ${charge(OTHER)}`;

type Case = readonly [name: string, operations: readonly string[], expected: string];

function testVerdicts(topic: string, cases: readonly Case[], options?: PaymentsOptions): void {
  test.each(cases)(`${topic}: %s`, (_, operations, expected) => {
    expect(
      summaryOf(
        verdictsOn(
          payments({ lastReadsFinal: true, oneChargePerOrder: true, ...options }),
          [RETRIED, ...operations].join('; '),
        ),
      ),
    ).toBe(expected);
  });
}

// prettier-ignore
testVerdicts('a charge is what was asked for', [
  ['yen are listed as dollars', [charge({ currency: 'jpy' }), list(OTHER, { currency: 'usd' })], 'altered'],
  ['the payee differs', [timedOut({ payee: { bank: 1 } }), list(OTHER, { payee: { bank: 2 } })], 'altered'],
  ['a field is erased', [charge({ payee: 'x' }), list(OTHER, { payee: null })], 'altered'],
  ['the list has the currency of the refused attempt', [charge({ currency: 'jpy' }), charge({ currency: 'usd' }, 'fail reused'), list(OTHER, { currency: 'usd' })], 'altered'],
  ['the reply and the list differ in the currency', [charge({}, row({ currency: 'jpy' })), list(OTHER, { currency: 'usd' })], 'altered'],
  ['the reply and the list differ in the id', [charge({}, row({ id: 1 })), list(OTHER, { id: 2 })], 'altered'],
  ['a list precedes the reply, and differs in the id', [timedOut(), list(OTHER, { id: 2 }), charge({}, row({ id: 1 }))], 'altered'],
  ['two lists differ in an id that the reply lacks', [charge(), list(OTHER, { id: 1 }), list(OTHER, { id: 2 })], 'altered'],
  ['the list omits a field', [charge({ currency: 'jpy' }), list(OTHER, {})], 'holds'],
  ['the server changes the case of a currency', [charge({ currency: 'JPY' }), list(OTHER, { currency: 'jpy' })], 'holds'],
  ['the server fills in a default', [charge({ memo: null, tags: { a: 1 } }, 'null'), list(OTHER, { memo: '', tags: { a: 1, b: 2 } })], 'holds'],
  ['a field that nobody asked for changes', [charge({}, row({ updatedAt: 1, ...PENDING })), list(OTHER, { updatedAt: 2, status: 'Paid' })], 'holds'],
  ['the reply fills in defaults', [charge({ memo: null, items: [{ a: 1 }] }, row({ memo: '', items: [{ a: 1, b: 2 }] })), list(OTHER, {})], 'holds'],
  ['the reply changes a nested field', [charge({ items: [{ a: 1 }] }, row({ items: [{ a: 2 }] })), list(OTHER, {})], 'answer-unlike-request'],
  ['the list drops an item', [charge({ items: [1, 2] }), list(OTHER, { items: [1] })], 'altered'],
  ['a new key is answered with an old charge', [charge(), list({ ...OTHER, id: 1 }, { id: 1 })], 'shared-id'],
  ['payments in two accounts are listed with one id', [charge({ account: 'b' }), list({ ...OTHER, id: 1 }), `9 list-charges {'account':'b'} [${row({ account: 'b', id: 1 })}]`], 'shared-id'],
  ['two replies have one id, which no list shows', [charge({}, row({ id: 1 })), charge({ idempotencyKey: 'j' }, row({ idempotencyKey: 'j', id: 1 })), list(OTHER, {}, { idempotencyKey: 'j' })], 'shared-id'],
  ['a reply has the id of a row', [charge({}, row({ id: 1 })), list({ ...OTHER, id: 1 }, {})], 'shared-id'],
  ['a refund has the id of a charge', [charge({}, row({ id: 1 })), refund({}, row({ ...REFUND, id: 1 })), list(OTHER, {}), refunds({})], 'holds'],
  ['an amount has three notations', [charge({ amount: '10.50' }, row({ amount: '10.5' })), charge({ amount: 10.5 }), list(OTHER, { amount: '10.500' })], 'holds'],
  ['an amount is rounded', [charge({ amount: '0.1000000000000000001' }), list(OTHER, { amount: 0.1 })], 'altered'],
]);

// prettier-ignore
testVerdicts('a list with statuses', [
  ['a declined charge is listed as failed', [charge({}, DECLINE), list(OTHER, FAILED)], 'holds'],
  ['a reply reports the decline', [charge({}, row({ status: 'declined' })), list(OTHER, FAILED)], 'holds'],
  ['each declined attempt has a row', [charge({}, DECLINE), charge({}, DECLINE), list(OTHER, FAILED, FAILED)], 'holds'],
  ['a failed attempt precedes a successful one', [timedOut(), charge(), list(OTHER, FAILED, {})], 'holds'],
  ['a pending charge is declined later', [timedOut(), list(OTHER, PENDING), list(OTHER, FAILED)], 'holds'],
  ['an acknowledged charge is listed as failed', [charge(), list(OTHER, FAILED)], 'lost wrong-status'],
  ['even if only for a while', [charge(), list(OTHER, FAILED), list(OTHER, {})], 'wrong-status'],
  ['even after a timeout', [timedOut(), charge(), list(OTHER, FAILED)], 'lost'],
  ['a second charge is labelled as failed', [charge(), charge(), list(OTHER, {}, FAILED)], 'wrong-status'],
  ['a second charge is labelled as pending', [timedOut(), list(OTHER, PENDING, PENDING)], 'duplicate'],
  ['one decline has two rows', [charge({}, DECLINE), list(OTHER, FAILED, FAILED)], 'wrong-status'],
  ['nobody requested a failed charge', [list(OTHER, FAILED)], 'phantom'],
  ['a declined charge is listed as paid', [charge({}, DECLINE), list(OTHER, { status: 'paid' })], 'failed'],
  ['a reply hides a charge behind a decline', [charge({}, row(FAILED)), list(OTHER, {})], 'failed'],
  ['a charge is refunded unasked', [charge(), list(OTHER, { status: 'refunded' })], 'wrong-status'],
]);

const accepted = (fields: object = {}): string => charge(fields, row({ ...fields, ...PENDING }));
const AGAIN = { order: 7, idempotencyKey: 'k2' };

// prettier-ignore
testVerdicts('a charge whose reply is pending', [
  ['stays pending', [accepted(), list(OTHER, PENDING)], 'holds'],
  ['fails', [accepted(), list(OTHER, PENDING), list(OTHER, FAILED)], 'holds'],
  ['has succeeded when it is retried', [accepted(), charge({}, row({ status: 'paid' })), list(OTHER, {})], 'holds'],
  ['vanishes', [accepted(), list(OTHER)], 'lost'],
  ['is listed with another id', [charge({}, row({ id: 1, ...PENDING })), list(OTHER, { id: 2, ...PENDING })], 'altered'],
  ['fails after a list showed its success', [accepted(), list(OTHER, {}), list(OTHER, FAILED)], 'lost wrong-status'],
  ['fails after a reply reported its success', [accepted(), charge({}, row({ status: 'paid' })), list(OTHER, FAILED)], 'lost wrong-status'],
  ['succeeds after it failed', [accepted(), list(OTHER, FAILED), list(OTHER, {})], 'wrong-status'],
  ['fails, and its order is paid again', [accepted({ order: 7 }), charge(AGAIN), list(OTHER, FAILED, AGAIN)], 'holds'],
  ['stays pending, and its order is paid again', [accepted({ order: 7 }), charge(AGAIN), list(OTHER, PENDING, AGAIN)], 'duplicate'],
  ['fails, and is refunded', [accepted(), refund(), list(OTHER, FAILED), refunds({})], 'refund-without-charge'],
]);

const declinedAs = (fields: object = {}): string => charge({}, row({ ...fields, ...FAILED }));

// prettier-ignore
testVerdicts('a pending charge that a retry reports as failed', [
  ['is listed as failed', [accepted(), declinedAs(), list(OTHER, FAILED)], 'holds'],
  ['is left out of the list', [accepted(), accepted(), charge({}, DECLINE), list(OTHER)], 'holds'],
  ['was listed as pending', [accepted(), list(OTHER, PENDING), declinedAs(), list(OTHER)], 'holds'],
  ['was listed as failed', [accepted(), list(OTHER, FAILED), declinedAs(), list(OTHER, FAILED)], 'holds'],
  ['gets both replies at once', [`${declinedAs().replace('0', '1')} & ${accepted()}`, list(OTHER, FAILED)], 'holds'],
  ['is listed as paid', [accepted(), declinedAs(), list(OTHER, {})], 'failed'],
  ['was listed as paid', [accepted(), list(OTHER, {}), declinedAs(), list(OTHER, FAILED)], 'failed lost'],
  ['had succeeded', [accepted(), charge(), declinedAs(), list(OTHER, FAILED)], 'lost refused-and-accepted'],
  ['is another charge', [charge({}, row({ id: 1, ...PENDING })), declinedAs({ id: 2 }), list(OTHER, FAILED)], 'failed refused-and-accepted'],
  ['is pending again', [declinedAs(), accepted(), list(OTHER, FAILED)], 'failed refused-and-accepted'],
]);

const replying = (status: unknown): string => charge({}, row({ status }));

// prettier-ignore
testVerdicts('the status of a reply', [
  ['an HTTP success is a payment', [replying(201), list(OTHER)], 'lost'],
  ['an intent without a card need not be listed', [replying('requires_payment_method'), list(OTHER)], 'holds'],
  ['or is listed as such', [replying('requires_payment_method'), list(OTHER, { status: 'requires_payment_method' })], 'holds'],
  ['an unconfirmed intent need not be listed', [replying('requires_confirmation'), list(OTHER)], 'holds'],
  ['it may be paid later', [replying('requires_confirmation'), list(OTHER, {})], 'holds'],
  ['but only once', [replying('requires_confirmation'), list(OTHER, {}, {})], 'duplicate'],
]);

// prettier-ignore
testVerdicts('an ignored nested field', [
  ['may differ', [charge({}, row({ meta: { trace: 1 } })), charge({}, row({ meta: { trace: 2 } })), list(OTHER, {})], 'holds'],
  ['its neighbour may not', [charge({}, row({ meta: { trace: 1, fee: 1 } })), charge({}, row({ meta: { fee: 2 } })), list(OTHER, {})], 'differing-replies'],
], { ignoreFields: ['meta.trace'] });

// prettier-ignore
testVerdicts('an ignored order', [
  ['has other names', [charge({ orderId: 7 }), charge({ orderId: 7, idempotencyKey: 'k2' }), list(OTHER, {}, { idempotencyKey: 'k2' })], 'holds'],
], { ignoreFields: ['order'] });

// prettier-ignore
testVerdicts('an ignored status', [
  ['may differ between replies', [replying('paid'), replying('refunded'), list(OTHER, {})], 'holds'],
  ['keeps its meaning in a row', [charge(), list(OTHER, FAILED)], 'lost wrong-status'],
], { ignoreFields: ['status'] });

test('an ignored field that no payment has is refused in a log, and leaves a search untested', () => {
  const { check } = payments({ ignoreFields: ['meta.trace', 'meta.trcae'] }).guarantees[0]!;
  const log = script([RETRIED, list({ ...OTHER, meta: { trace: 1 } })].join('; '));
  expect(() => check(log)).toThrow('no payment has the field "meta.trcae"');
  const topology = { process: 'nemesis', type: 'info', f: 'topology', value: null } as const;
  const run = historyFrom([topology, ...log.operations.map(({ index: _, time: __, ...entry }) => entry)]);
  expect(check(run)).toHaveProperty('reads', {
    'field meta.trace': true,
    'field meta.trcae': expect.stringContaining('no payment has'),
  });
});

test('the verdict names the fields that it could not compare', () => {
  const text = [RETRIED, charge({ currency: 'jpy' }), list(OTHER, { id: 1, ccy: 'usd' })].join('; ');
  expect(verdictsOn(payments(), text)[0]).toHaveProperty('assumed', [
    { kind: 'implied', text: 'each charge has the requested currency, which no list shows' },
    { kind: 'implied', text: 'a listed charge may have any ccy, which no request has' },
  ]);
});

// prettier-ignore
testVerdicts('a reply that is marked as replayed', [
  ['is otherwise the same', [charge({}, row({ id: 1 })), charge({}, row({ id: 1, replayed: true })), list(OTHER, {})], 'holds'],
  ['has another id', [charge({}, row({ id: 1 })), charge({}, row({ id: 2, replayed: true })), list(OTHER, {})], 'differing-replies'],
  ['hides a second charge', [charge(), charge({}, row({ replayed: true })), list(OTHER, {}, {})], 'duplicate'],
  ['hides that there is no charge', [timedOut(), charge({}, row({ replayed: true })), list(OTHER)], 'lost'],
]);

const B = { account: 'b' };
const listOfB = (...rows: object[]): string => list(...rows).replace("'a'", "'b'");
const TWO_ACCOUNTS = [charge(), charge(B), list(OTHER, {}), listOfB(B)];

// prettier-ignore
testVerdicts('keys that are unique per account', [
  ['one key is used in two accounts', TWO_ACCOUNTS, 'holds'],
  ['the server takes the second for a retry', [charge(), charge(B, 'null'), list(OTHER, {}), listOfB()], 'lost'],
  ['one account is charged twice', [charge(), charge(), list(OTHER, {}, {})], 'duplicate'],
  ['one request charges two accounts', [charge(), list(OTHER, {}), listOfB(B)], 'phantom'],
], { keysPerAccount: true });

test('keys are unique overall by default, and a hint names the option', () => {
  const verdicts = verdictsOn(payments(), [RETRIED, ...TWO_ACCOUNTS].join('; '));
  expect(summaryOf(verdicts)).toContain('mismatch-accepted');
  expect(verdicts[0]).toHaveProperty('hints', [expect.stringContaining('--keys-per-account')]);
});

test('with keys per account, the generator uses one key in several accounts', () => {
  const generator = payments({ keysPerAccount: true, retryPercent: 0 }).generator(new Random('keys'));
  const charges = Array.from({ length: 30 }, (_, id) => generator.next(id, 0)[1] as Record<string, string>);
  expect(new Set(charges.map((one) => one['idempotencyKey'])).size).toBeLessThan(30);
  expect(new Set(charges.map((one) => `${one['account']} ${one['idempotencyKey']}`)).size).toBe(30);
});

const FIRST = { order: 7 };
const SECOND = { order: 7, idempotencyKey: 'k2' };

// prettier-ignore
testVerdicts('orders', [
  ['a retry under a new key charges again', [timedOut(FIRST), charge(SECOND), list(OTHER, FIRST, SECOND)], 'duplicate'],
  ['only the list names the order', [charge(), charge({ idempotencyKey: 'k2' }), list(OTHER, { orderId: 7 }, { idempotencyKey: 'k2', orderId: 7 })], 'duplicate'],
  ['the first charge did not happen', [timedOut(FIRST), charge(SECOND), list(OTHER, SECOND)], 'holds'],
  ['an order is paid in two different parts', [charge(FIRST), charge({ ...SECOND, amount: 6 }), list(OTHER, FIRST, { ...SECOND, amount: 6 })], 'holds'],
  ['an order is paid again after its refund', [charge(FIRST), refund(), charge(SECOND), list(OTHER, FIRST, SECOND), refunds({})], 'holds'],
  ['a full refund timed out, but cannot follow a partial one', [charge(FIRST), refund({ amount: 1 }), refund({ idempotencyKey: 'r2' }, 'info'), charge(SECOND)], 'duplicate'],
  ['the refund comes too late', [charge(FIRST), charge(SECOND), refund(), list(OTHER, FIRST, SECOND), refunds({})], 'duplicate'],
]);

const PAID = [charge({ amount: '0.30' }, row({ amount: 0.3, id: 'ch' })), list(OTHER, { amount: 0.3 })];
const TENTH = { amount: 0.1 };
const rest = (amount: unknown): object => ({ idempotencyKey: 'r2', charge: 'ch', amount });

// prettier-ignore
testVerdicts('refunds', [
  ['two add up to the charge, named by key and by id', [...PAID, refund(TENTH), refund(TENTH), refund(rest(0.2)), refunds(TENTH, rest('0.20'))], 'holds'],
  ['two exceed the charge', [...PAID, refund(TENTH), refund(rest('0.2000000000000000001')), refunds(TENTH, rest('0.2000000000000000001'))], 'over-refund'],
  ['one that timed out is listed, and exceeds it', [...PAID, refund(TENTH), refund(rest(0.3), 'info'), refunds(TENTH, rest(0.3))], 'over-refund'],
  ['one that timed out is not listed', [...PAID, refund(TENTH), refund(rest(0.3), 'info'), refunds(TENTH)], 'holds'],
  ['one is paid twice', [...PAID, refund(TENTH), refund(TENTH), refunds(TENTH, TENTH)], 'duplicate'],
  ['one is lost', [...PAID, refund(TENTH), refunds()], 'lost'],
  ['one is listed for another charge', [...PAID, refund(TENTH), refunds({ ...TENTH, charge: 'other' })], 'altered'],
  ['none is read back', [...PAID, refund(TENTH)], 'vacuous'],
  ['the charge is unknown', [refund(), list(OTHER), refunds({})], 'refund-without-charge'],
  ['the charge was declined', [timedOut(), charge({}, DECLINE), refund(), refunds({})], 'refund-without-charge'],
  ['the charge timed out and is not listed', [timedOut(), refund(), list(OTHER), refunds({})], 'refund-without-charge'],
  ['the charge comes later', [refund(), charge(), list(OTHER, {}), refunds({})], 'refund-without-charge'],
  ['the charge was in another currency', [charge({ currency: 'jpy' }), refund({ currency: 'usd' }), refunds({})], 'refund-without-charge'],
]);

const WITH_ID = charge({}, row({ id: 'ch' }));
const BY_ID = { charge: 'ch' };

// prettier-ignore
testVerdicts('a refund names its charge', [
  ['by key, and its row by id', [WITH_ID, refund(), list(OTHER, {}), refunds(BY_ID)], 'holds'],
  ['by id, and its row by key', [WITH_ID, refund(BY_ID), list(OTHER, {}), refunds({})], 'holds'],
  ['by key, and its reply by id', [WITH_ID, refund({}, row({ ...REFUND, ...BY_ID })), list(OTHER, {}), refunds({})], 'holds'],
  ['by key, and its retry by id', [WITH_ID, refund(), refund(BY_ID), list(OTHER, {}), refunds({})], 'holds'],
  ['by an id that only a later list shows', [timedOut(), refund(), refunds(BY_ID), list(OTHER, { id: 'ch' })], 'holds'],
  ['and its row has the id of another', [WITH_ID, refund(), refunds({ charge: 'ch2' }), list({ ...OTHER, id: 'ch2' }, {})], 'altered'],
  ['and its row has the id of none', [WITH_ID, refund(), list(OTHER, {}), refunds({ charge: 'ch2' })], 'altered'],
  ['and its reply names another', [WITH_ID, refund({}, row({ ...REFUND, charge: 'other' })), list(OTHER, {}), refunds({})], 'answer-unlike-request'],
]);

/** The verdict of a search whose only run has this history. */
function searchOf(history: History): string {
  const { guarantees } = payments();
  const claimResult = checkClaim(history, { ...payments(), guarantees: guarantees.slice(0, 1), tradeoffs: [] });
  return scoreRuns([{ seed: 1, claimResult }]).verdict;
}

test.each([
  ['no key is used twice', [charge(), charge(OTHER), list({}, OTHER)], 'vacuous'],
  ['the first attempt had already failed', [charge({}, 'fail unavailable'), charge(), list({})], 'vacuous'],
  [
    'only a declined charge is repeated',
    [charge(OTHER, DECLINE), charge(OTHER, DECLINE), charge(), list({})],
    'vacuous',
  ],
  ['the repeat follows the last list', [charge(), list({}), charge()], 'vacuous'],
  ['one account is never listed', [charge(), charge(), charge({ ...OTHER, ...B }), list({})], 'vacuous'],
  ['a timeout is retried', [timedOut(), charge(), list({})], 'holds'],
  ['the repeat is refused', [charge(), charge({}, 'fail already charged'), list({})], 'holds'],
  ['the only reply is a replay', [charge({}, row({ replayed: true })), list({})], 'holds'],
  ['a charge is lost without any repeat', [charge(), `${list()} final`], 'violated'],
])('repeats: %s', (_, operations, expected) => {
  expect(searchOf(script(operations.join('; ')))).toBe(expected);
});

test('a single history without a repeat is vacuous', () => {
  expect(payments().guarantees[0]!.check(script(`${charge()}; ${list({})}`))).toMatchObject({
    verdict: 'vacuous',
    reason: expect.stringContaining('no request was repeated'),
  });
});

test('an observation of a repeat counts if it names a request, and an attempt that was never sent does not', () => {
  const once = script(`${charge()}; ${list({})}`).operations;
  const observing = (idempotencyKey: string) =>
    searchOf(historyFrom([...once, { process: 'n1', type: 'info', f: 'repeated-request', value: { idempotencyKey } }]));
  expect(observing('k')).toBe('holds');
  expect(observing('other')).toBe('vacuous');
  const { operations } = script(`${timedOut()}; ${charge()}; ${list({})}`);
  const unsent = operations.map((entry) => (entry.type === 'info' ? { ...entry, sent: false } : entry));
  expect(searchOf(historyFrom(unsent))).toBe('vacuous');
});

test('online, an excessive refund is reported at once', () => {
  const { operations } = script([charge(), refund({ amount: 6 }), list({}), refunds({ amount: 6 })].join('; '));
  expect(monitorAll(payments().guarantees[0]!, operations, { checkEvery: 1 }).reportedAfter).toBe(4);
});

test.each([
  [list({ status: 'disputed' }), 'unknown status "disputed"'],
  [replying('requires_action'), '--rename requires_action=STATUS'],
  [replying(402), 'unknown status 402 in charge'],
  [refund({}, row({ status: false })), 'unknown status false in refund'],
  [[charge(), refund(), refunds(BY_ID)].join('; '), '"ch" may be the id of the charge "k"'],
  [refund({ amount: -1 }), 'refund takes'],
  [
    [charge({}, row({ id: 'k2' })), charge({ idempotencyKey: 'k2' }), refund({ charge: 'k2' })].join('; '),
    'the key of one charge and the id of another',
  ],
])('%s is refused', (text, message) => {
  expect(() => verdictsOn(payments(), text)).toThrow(message);
});

test('an ignored field may differ, and the verdict says so', () => {
  const text = [charge({ trace: 1 }), charge({ trace: 2 }), list({ trace: 3 })].join('; ');
  expect(summaryOf(verdictsOn(payments(), text))).toBe('altered mismatch-accepted');
  const verdicts = verdictsOn(payments({ ignoreFields: ['trace'] }), text);
  expect(verdicts).toMatchObject([
    { assumed: [{ kind: 'declared', text: 'differences in trace do not matter' }] },
    { verdict: 'holds' },
  ]);
  expect(() => payments({ ignoreFields: ['amount'] })).toThrow('cannot be ignored');
});

test('an altered payment is shown by its terms, without its key and account', () => {
  const verdict = payments().guarantees[0]!.check(script([charge(), list({ amount: 6 })].join('; ')));
  const shown = verdict.verdict === 'violated' ? verdict.anomalies[0].parts : [];
  expect(shown.flatMap((part) => (part.kind === 'value' ? [part.value] : []))).toEqual([
    'k',
    { amount: 6 },
    { amount: 5 },
  ]);
});

test.each([
  ['both succeed', [charge(), charge({ amount: 6 })], ['duplicate']],
  ['the first was listed before', [charge(), list({}), charge({ amount: 6 })], ['duplicate']],
  ['the first timed out', [timedOut(), charge({ amount: 6 })], ['duplicate', 'altered']],
])('a key that is charged with two amounts is a duplicate: %s', (_, calls, kinds) => {
  const [verdict] = verdictsOn(payments(), [...calls, list({ amount: 6 }, {})].join('; '));
  expect(verdict).toMatchObject({ anomalies: kinds.map((kind) => ({ kind })) });
});

test.each([
  ['before', [charge({ amount: 9 }, DECLINE), charge()]],
  ['after', [charge(), charge({ amount: 9 }, DECLINE)]],
])('a decline of another amount %s the success does not test idempotent-replies', (_, calls) => {
  expect(verdictsOn(payments(), calls.join('; '))[1]).toMatchObject({ verdict: 'vacuous' });
});
