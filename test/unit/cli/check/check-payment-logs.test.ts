import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { parseReadOptions } from '../../../../src/cli/check/check-options.ts';
import { readHistory } from '../../../../src/history/read.ts';
import { checkContent } from '../../../helpers/check-content.ts';

const textOf = (records: readonly object[]): string => records.map((record) => `${JSON.stringify(record)}\n`).join('');
const check = (records: readonly object[], flags: string) =>
  checkContent('log.jsonl', textOf(records), '--workload', 'payments', ...flags.split(' '));

const ASKED = { idem: 'k1', customer: 'c', total: { value: '10.50', unit: 'JPY' } };
const DECLINED = { ...ASKED, idem: 'k2' };
const rowsIn = (unit: string): readonly object[] => [
  { reference: 'k1', total: { value: 10.5, unit }, state: 'done' },
  { reference: 'k2', total: { value: 10.5, unit: 'jpy' }, state: 'bounced' },
];
const NAMES =
  '--map idem=idempotencyKey,reference=idempotencyKey,customer=account,total.value=amount,total.unit=currency ' +
  '--map state=status,cached=replayed --rename pay=charge,statement=list-charges,done=succeeded,bounced=failed';

const nested = (unit: string): readonly object[] => [
  { process: 0, type: 'invoke', f: 'pay', value: ASKED },
  { process: 0, type: 'ok', f: 'pay', value: { ...ASKED, cached: false } },
  { process: 0, type: 'invoke', f: 'pay', value: ASKED },
  { process: 0, type: 'ok', f: 'pay', value: { ...ASKED, cached: true } },
  { process: 0, type: 'invoke', f: 'pay', value: DECLINED },
  { process: 0, type: 'ok', f: 'pay', value: { ...DECLINED, state: 'bounced' } },
  { process: 0, type: 'invoke', f: 'statement', value: { customer: 'c' } },
  { process: 0, type: 'ok', f: 'statement', value: { data: rowsIn(unit), hasMore: false } },
];

const flat = (unit: string): readonly object[] =>
  [
    { f: 'pay', ...ASKED, cached: false, state: 'done' },
    { f: 'pay', ...ASKED, cached: true, state: 'done' },
    { f: 'pay', ...DECLINED, state: 'bounced' },
    { f: 'statement', customer: 'c', response: rowsIn(unit) },
  ].map((record, i) => ({ process: 0, from: 2 * i, to: 2 * i + 1, ...record }));

describe.each([
  ['payments in the values', nested, `${NAMES} --map value.data=value`],
  ['one flat record for each call', flat, `${NAMES} --map from=call,to=return,response=result`],
])('a log with %s', (_, recordsIn, flags) => {
  test('holds', async () => {
    const { code, out, err } = await check(recordsIn('jpy'), flags);
    expect([code, err, out]).toEqual([0, '', expect.not.stringContaining('--map')]);
  });

  test('is violated if yen are listed as dollars', async () => {
    const { code, out } = await check(recordsIn('usd'), flags);
    expect([code, out]).toEqual([1, expect.stringMatching(/altered: .*usd.* specified .*jpy/)]);
  });

  test('refuses a mapped field that no payment has', async () => {
    const { err } = await check(recordsIn('jpy'), `${flags} --map ordr=order`);
    expect(err).toContain('no record has the field ordr');
  });
});

test('a path may start at the record', async () => {
  const records = nested('usd').map(({ value, ...rest }: { value?: unknown }) => ({ ...rest, body: value }));
  const flags = `${NAMES.replace('idem=', 'body.idem=')} --map body=value,body.data=value`;
  expect((await check(records, flags)).out).toContain('altered');
});

test('--keys-per-account and --ignore-field reach the check, and refunds are accepted', async () => {
  const charge = (account: string, trace: number) => ({ idempotencyKey: 'k', account, amount: 1, trace });
  const refund = { ...charge('a', 0), charge: 'k' };
  const records = [
    ...[charge('a', 1), charge('a', 2), charge('b', 3)].map((value) => ({ f: 'charge', value })),
    { f: 'refund', value: refund },
    { f: 'list-refunds', value: { account: 'a' }, result: [refund] },
    ...['a', 'b'].map((account) => ({ f: 'list-charges', value: { account }, result: [charge(account, 4)] })),
  ].map((record, i) => ({ process: 0, call: 2 * i, return: 2 * i + 1, ...record }));
  expect((await check(records, '--keys-per-account')).code).toBe(1);
  expect((await check(records, '--ignore-field amount')).code).toBe(254);
  expect((await check(records, '--ignore-field trace')).code).toBe(1);
  expect((await check(records, '--keys-per-account --ignore-field trace')).code).toBe(0);
});

test("--map passes a store's timestamps on unchanged", async () => {
  const text = `{"process":0,"type":"invoke","f":"txn","value":[["w","x",1]]}
{"process":0,"type":"ok","f":"txn","value":[["w","x",1]],"meta":{"commit":1700000000000000001.0000000002},"snapshot":1700000000000000001}
`;
  const options = parseReadOptions({ map: ['meta.commit=commitTimestamp,snapshot=readTimestamp'] });
  const { operations } = await readHistory(Readable.from([Buffer.from(text)]), options);
  expect(operations[1]).toMatchObject({
    commitTimestamp: '1700000000000000001.0000000002',
    readTimestamp: 1_700_000_000_000_000_001n,
  });
});
