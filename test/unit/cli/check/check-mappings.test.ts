// Logs and tables whose meaning a reader could easily guess wrong.
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { checkContent } from '../../../helpers/check-content.ts';

async function check(content: string, flags: string) {
  const { code, out, err } = await checkContent('log', content, ...flags.split(' '));
  return { code, text: out + err };
}

const result = (code: number, text: string) => ({ code, text: expect.stringContaining(text) as unknown });
const fixture = (name: string) =>
  readFileSync(new URL(`../../../fixtures/tables/meanings/${name}`, import.meta.url), 'utf8');

const REGISTER = '--spec register';
const PYTHON = `${REGISTER} --map op=f,took_ms=duration,client=process`;
const PINO = `${REGISTER} --map msg=f,client=process,took_ms=duration`;
const STORED = '-w payments --rows charges';

test.each([
  ['read-404.csv', REGISTER, 2, '--rename 404=absent'],
  ['read-404.csv', `${REGISTER} --rename 404=absent`, 1, 'stale-read'],
  ['read-404-control.csv', REGISTER, 0, 'holds'],
  ['millisecond-log.log', PYTHON, 0, 'holds'],
  ['millisecond-log-control.log', PYTHON, 1, 'stale-read'],
  ['cancelled-write.csv', REGISTER, 0, '1 info'],
  ['cancelled-write-control.csv', REGISTER, 0, '1 info'],
  ['timed-out.csv', `${REGISTER} --map timed_out=type`, 254, "'false=ok,true=info'"],
  ['timed-out.csv', `${REGISTER} --map timed_out=type`, 254, ",true=ok'"],
  ['timed-out-control.csv', `${REGISTER} --map timed_out=type --rename true=info,false=ok`, 0, '2 info'],
  ['unpaid-attempt.csv', '-w payments', 2, '--rows charges --map paid=success'],
  ['unpaid-attempt.csv', STORED, 2, '--map paid=success'],
  ['unpaid-attempt.csv', `${STORED} --map paid=success`, 0, 'holds'],
  ['unpaid-attempt-control.csv', STORED, 1, 'duplicate'],
  ['refunded-row.csv', STORED, 0, 'holds'],
  ['clean-ledger.csv', `${STORED} --guarantee exactly-once`, 0, 'holds'],
  ['empty-amount.csv', STORED, 254, 'line 2'],
  ['order-id.csv', '-w payments', 254, '--rows charges --map order_id=order'],
  ['attempts.csv', '-w payments', 2, '--rows requests'],
  ['attempts.csv', '-w payments --rows requests', 2, 'lack the ids of their charges'],
  ['pino-startup.log', PINO, 0, '1 skipped line'],
  ['pino-startup-control.log', PINO, 0, 'holds'],
  ['python-list.csv', '-w set', 0, 'holds'],
  ['word-null.tsv', REGISTER, 1, 'violated'],
  [
    'comma-in-header.csv',
    REGISTER,
    254,
    "--map 'Operation=f,Start (UTC, ms)=call,End (UTC, ms)=return,Client=process'",
  ],
  ['unit.jsonl', '--max-staleness 5s', 2, '--time-unit s'],
  ['unit.jsonl', '--max-staleness 5s --time-unit s', 1, 'violated'],
  ['unit-lock.jsonl', '-w leased-lock --ttl 10s', 2, '--time-unit s'],
  ['skipped.jsonl', REGISTER, 2, "--map 'start=call,end=return,op=f,got=result'"],
  ['skipped.jsonl', `${REGISTER} --skip-messages`, 0, '1 skipped line'],
])('%s %s exits with %i', async (name, flags, code, text) => {
  expect(await check(fixture(name), flags)).toEqual(result(code, text));
});

test('returns in whole seconds are not ordered against finer calls', async () => {
  const table = (read: string) =>
    `call,return,process,f,value\n9.100,9,0,write,1\n10.100,10,0,write,2\n${read},1,read,1\n`;
  expect(await check(table('10.300,10'), REGISTER)).toMatchObject({ code: 0 });
  expect(await check(table('11.300,11'), REGISTER)).toMatchObject({ code: 1 });
});

test('a file that no proposal can read is told what it lacks, and gets no command', async () => {
  const { code, text } = await check('id,total,state\n1,5,paid\n2,5,paid\n', '-w payments');
  expect({ code, text }).toEqual(result(254, 'nothing says what this payment is for'));
  expect(text).not.toContain('npx capcheck');
});

describe('stored charges', () => {
  test.each([
    ['one key twice', 'idempotencyKey,amount', ['k,5', 'k,5'], 1],
    ['one key twice, one of them refunded', 'idempotencyKey,amount,status', ['k,5,paid', 'k,5,refunded'], 1],
    ['different keys', 'idempotencyKey,amount', ['k,5', 'l,5'], 0],
    ['a void and a declined row', 'order,amount,status', ['o,5,void', 'o,5,declined', 'o,5,paid'], 0],
    ['an order paid again after its refund', 'order,amount,status', ['o,5,refunded', 'o,5,paid'], 0],
    ['... after a partial refund', 'order,amount,status', ['o,5,Partially refunded', 'o,5,paid'], 1],
    ['... after the refund of its amount', 'order,amount,refunded', ['o,5,5.00', 'o,5,0.00'], 0],
    ['... after the refund of less', 'order,amount,refunded', ['o,5,2', 'o,5,0'], 1],
    ['... after a row for the refund', 'order,amount,f', ['o,5,charge', 'o,5,refund', 'o,5,charge'], 0],
    ['... after a negative row', 'order,amount', ['o,5', 'o,-5', 'o,5'], 0],
    ['parts of one price', 'order,amount', ['o,5', 'o,7'], 0],
    ['what may be instalments', 'order,amount,idempotencyKey', ['o,5,k', 'o,5,l'], 2],
    ['a second charge that is pending', 'order,amount,status', ['o,5,pending', 'o,5,paid'], 2],
    ['an unread column that tells two rows apart', 'order,amount,storniert', ['o,5,t', 'o,5,f'], 2],
    ['no payment', 'order,amount,status', ['o,5,failed'], 2],
    ['a refund in two parts', 'order,amount', ['o,5', 'o,-2', 'o,-3'], 0],
    ['... and a new charge', 'order,amount', ['o,5', 'o,-2', 'o,-3', 'o,5'], 0],
    ['the refund of another part', 'order,amount', ['o,5', 'o,5', 'o,7', 'o,-7'], 1],
    ['a double refund', 'order,amount', ['o,5', 'o,-5', 'o,-5'], 1],
    ['... without an order', 'id,f,amount,charge', ['c,charge,5,', 'r,refund,5,c', 's,refund,5,c'], 1],
    ['... of one of two charges', 'id,order,amount,charge', ['c,o,5,', 'd,o,7,', 'r,o,-5,c', 's,o,-5,c'], 1],
    ['... by the key of the charge', 'idempotencyKey,amount', ['k,5', 'k,-5', 'k,-5'], 1],
    ['... of a half, under one key', 'idempotencyKey,amount,charge', ['k,4,', 'r,-2,k', 'r,-2,k'], 1],
    ['... that is pending', 'order,amount,status', ['o,5,paid', 'o,-5,paid', 'o,-5,pending'], 2],
    ['... that failed', 'order,amount,status', ['o,5,paid', 'o,-5,paid', 'o,-5,failed'], 0],
    ['a column that refunds too much', 'order,amount,refunded', ['o,5,10'], 1],
    ['a column with the time of the refund', 'order,amount,refunded', ['o,5,1800000000', 'o,5,'], 0],
    ['a refund without its charge', 'order,amount', ['o,5', 'p,-5'], 2],
    ['a refund in another currency', 'order,amount,currency', ['o,5,EUR', 'o,-6,USD'], 2],
    ['an unread result', 'order,amount,result', ['o,5,DECLINED', 'o,5,APPROVED'], 2],
    ['one id twice', 'id,order,amount', ['1,o,5', '1,o,5'], 254],
  ])('%s', async (_, header, rows, code) => {
    const found = await check([`${header},time`, ...rows.map((row) => `${row},1`), ''].join('\n'), STORED);
    expect(found.code, found.text).toBe(code);
  });

  test.each([
    ['Failed', '0.00', 0],
    ['Refunded', '20.00', 0],
    ['Paid', '0.00', 1],
  ])("in the columns of Stripe's export, after a row that is %s", async (status, refunded, code) => {
    const content = `id,Created date (UTC),Amount,Amount Refunded,Currency,Captured,Converted Amount,Description,Decline Reason,Fee,Status,Seller Message,Card ID,Customer ID,Customer Email,order_id (metadata)
ch_1,2027-02-01 10:00:00,20.00,${refunded},eur,${status !== 'Failed'},20.00,Lamp,,0.55,${status},,pm_1,cus_1,a@example.com,71
ch_2,2027-02-01 10:00:09,20.00,0.00,eur,true,20.00,Lamp,,0.55,Paid,Payment complete.,pm_2,cus_1,a@example.com,71
ch_3,2027-02-01 11:00:00,35.00,5.00,eur,true,35.00,Desk,,0.78,Paid,Payment complete.,pm_3,cus_2,b@example.com,72
`;
    const { text } = await check(content, '-w payments');
    const words = /try: npx capcheck check \S+ (.*--rows charges.*)/.exec(text)![1]!.match(/'[^']*'|\S+/g)!;
    const second = await checkContent('log', content, ...words.map((word) => word.replaceAll("'", '')));
    expect(second.code, text).toBe(code);
  });
});

test.each([
  ['ch_1', 'k', 0],
  ['ch_2', 'k', 1],
  ['ch_2', 'l', 2],
])('requests: the retry gets %s under the key %s', async (id, key, code) => {
  const content = `idempotencyKey,amount,status,charge_id\nk,5,201,ch_1\nm,5,402,\n${key},5,200,${id}\n`;
  expect(await check(content, '-w payments --rows requests --map charge_id=id')).toMatchObject({ code });
});

describe('a table that quotes every value, and writes ""', () => {
  const table = (...calls: readonly string[]): string =>
    `call,return,process,f,value\n${calls.map((call, i) => `${2 * i},${2 * i + 1},0,${call}\n`).join('')}`;
  const FIRST_IS_EMPTY = ['read,""', 'write,"a"', 'read,"a"', 'write,""'];

  test.each([
    [FIRST_IS_EMPTY, '', 2, `if a read's "" is null, try: `],
    [FIRST_IS_EMPTY, '--empty-reply text', 1, 'future-read'],
    [FIRST_IS_EMPTY, '--empty-reply null', 0, 'holds'],
    [FIRST_IS_EMPTY, '--empty-reply nil', 254, 'either'],
    [[...FIRST_IS_EMPTY, 'read,""'], '', 2, '--empty-reply either'],
    [[...FIRST_IS_EMPTY, 'read,""'], '--empty-reply either', 0, 'holds'],
    // The read may have lost both writes.
    [['write,"a"', 'write,""', 'read,""'], '', 2, '--empty-reply text'],
    [['write,""', 'write,"a"', 'read,""'], '', 1, 'stale-read'],
    [['write,""', 'write,"a"', 'read,"a"'], '', 0, 'holds'],
    [['read,', 'write,"a"', 'write,""', 'read,""'], '', 0, 'holds'],
  ])('%j %s', async (calls, flags, code, text) => {
    expect(await check(table(...calls), `${REGISTER} ${flags}`.trim())).toEqual(result(code, text));
  });
});

test('an unknown verdict states its guess once, and once more beside the command that confirms it', async () => {
  const table = 'call,return,process,f,value,outcome\n0,1,0,write,1,ok\n2,3,0,write,2,FAILED\n4,5,0,read,2,ok\n';
  const { text } = await check(table, REGISTER);
  expect(text.match(/FAILED may have taken effect/g)).toHaveLength(2);
  expect(text).toContain('To confirm the guess, add --rename FAILED=info. If a call that ended with FAILED had no');
});
