// Exports as tools write them. The first command that `check` prints for each must give the right verdict.
import { describe, expect, test } from 'vitest';
import { checkContent } from '../../../helpers/check-content.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';

async function check(content: string, flags: string) {
  const words = flags.match(/'[^']*'|\S+/g)!.map((word) => word.replaceAll("'", ''));
  const { code, out, err } = await checkContent('log', content, ...words);
  return { code, text: out + err };
}

async function second(content: string, flags: string) {
  const { text } = await check(content, flags);
  const command = /try: npx capcheck check \S+ (.*)/.exec(text)?.[1];
  expect(command, text).toBeDefined();
  return check(content, command!);
}

const result = (code: number, text: string) => ({ code, text: expect.stringContaining(text) as unknown });
const linesOf = (...lines: string[]) => `${lines.join('\n')}\n`;
const jsonLines = (...records: object[]) => linesOf(...records.map((record) => JSON.stringify(record)));

const psql = (read: number | string, footer = '(3 rows)') =>
  linesOf(
    ' client | op  | value | started_at | finished_at ',
    '--------+-----+-------+------------+-------------',
    ' a      | PUT |     1 |          1 |           2',
    ' a      | PUT |     2 |          3 |           4',
    ` b      | GET |     ${read} |          5 |           6`,
    footer,
    '',
    'Time: 0.4 ms',
  );

const mysql = (bob: number) =>
  linesOf(
    'mysql> SELECT * FROM log;',
    '+---------+----------+------+------+--------+------------------+--------------------+-------+-----+',
    '| session | op       | src  | dst  | amount | balances         | outcome            | start | end |',
    '+---------+----------+------+------+--------+------------------+--------------------+-------+-----+',
    '|       1 | read     | NULL | NULL |   NULL | {"a": 5, "b": 5} | committed          |     1 |   2 |',
    '|       1 | transfer | a    | b    |      2 | NULL             | committed          |     3 |   4 |',
    '|       2 | transfer | a    | b    |      9 | NULL             | insufficient_funds |     5 |   6 |',
    `|       2 | read     | NULL | NULL |   NULL | {"a": 3, "b": ${bob}} | committed          |     7 |   8 |`,
    '+---------+----------+------+------+--------+------------------+--------------------+-------+-----+',
    '4 rows in set (0.001 sec)',
  );

const accessLog = (read: number) =>
  linesOf(
    ...[1, 2, read].map((value, i) => {
      const request = `"${i < 2 ? 'PUT' : 'GET'} /kv/x?trace=${i} HTTP/1.1" 200 3 "-" "curl/8"`;
      return `10.0.0.${i} - - [09/Jan/2027:13:06:40 +0000] ${request} msec=1799500000.${i}61 rt=0.054 value="${value}"`;
    }),
  );

const sqliteJson = (...calls: [string, unknown, string][]) =>
  JSON.stringify(
    calls.map(([command, arg, reply], i) => ({ conn: 1, command, arg, reply, start: 2 * i, end: 2 * i + 1 })),
  );

const pino = (id: string) => {
  const request = { worker: 'w', orderId: 'o', idempotencyKey: 'k', amount: 5 };
  const sent = { ...request, msg: 'charge request sent' };
  const paid = { ...request, statusCode: 200, status: 'succeeded', msg: 'charge succeeded' };
  const timedOut = { ...request, err: { code: 'ETIMEDOUT' }, msg: 'charge request timed out' };
  const started = { port: 3000, msg: 'checkout service started' };
  return jsonLines(started, sent, timedOut, sent, { ...paid, chargeId: 'ch_1' }, sent, { ...paid, chargeId: id });
};

const attempts = (id: string) =>
  linesOf(
    'id,invoice_no,idempotency_key,amount,result,http_status,gateway_ref',
    '1,I,k,5,GATEWAY_ERROR,502,',
    '2,I,k,5,APPROVED,201,p1',
    `3,I,k,5,APPROVED,201,${id}`,
  );

const provider = (...more: string[]) =>
  linesOf(
    'id,Type,Amount,Status,Charge ID,order_id (metadata)',
    'po_1,payout,-90,succeeded,,',
    're_1,refund,-5,succeeded,ch_1,7',
    'ch_1,charge,5,succeeded,,7',
    'ch_2,charge,9,succeeded,,7',
    ...more,
  );

const events = (first: string) =>
  linesOf('event_type,payment_id,order_id,amount', `payment.${first},p,o,5`, 'payment.succeeded,q,o,5');

const objects = (order: string) =>
  jsonLines(
    ...['a', order].map((order_id, id) => ({
      id,
      object: 'charge',
      amount: 5,
      metadata: { order_id },
      outcome: { type: 'authorized' },
    })),
  );

const returned = (amount: number) => linesOf('order_id,amount,refunded,amount_refunded', `o,5,true,${amount}`);

const books = (side: string) => linesOf('order_id,side,amount', 'o,DEBIT,5', 'p,DEBIT,5', 'o,CREDIT,5', `o,${side},5`);

const lock = (reply: string, ttl = 'ttl_seconds') =>
  linesOf(
    `requested_at,responded_at,owner,action,result,${ttl}`,
    '2027-01-09T13:00:00.1Z,2027-01-09T13:00:00.2Z,ann,acquire,acquired,30',
    `2027-01-09T13:00:01.1Z,2027-01-09T13:00:01.2Z,bob,acquire,${reply},30`,
    '2027-01-09T13:00:02.1Z,2027-01-09T13:00:02.2Z,ann,release,released,',
    '2027-01-09T13:00:03.1Z,2027-01-09T13:00:03.2Z,bob,acquire,acquired,30',
  );

// If its time were the end of each call, a's second call would begin before its first had ended.
const stampedAtStart = (read: number) =>
  linesOf(
    'client,op,value,ts,latency_ms',
    'a,set,1,2027-01-09T13:00:00.000Z,10',
    'a,set,2,2027-01-09T13:00:00.020Z,500',
    `b,get,${read},2027-01-09T13:00:02.000Z,10`,
  );

const withDelete = (read: number | '') =>
  linesOf(
    'session,op,item_key,item_value,start,end',
    'a,PUT,x,101,1,2',
    'a,PUT,y,102,3,4',
    'b,GET,x,101,5,6',
    'a,DELETE,x,,7,8',
    `b,GET,x,${read},9,10`,
  );

const register = (reply: string) => sqliteJson(['SET', 1, 'OK'], ['SET', 2, 'OK'], ['GET', null, reply]);
const set = (reply: string) => sqliteJson(['SADD', 'a', '1'], ['SMEMBERS', null, reply]);

test.each([
  ["psql's table", '--spec register', psql(2), psql(1), 'line 5'],
  ['the start of each call, with its latency', '--spec register', stampedAtStart(2), stampedAtStart(1), 'stale-read'],
  ['one column for what is written and read', '-w key-value', withDelete(''), withDelete(101), 'violated'],
  ["mysql's table", '-w bank', mysql(7), mysql(8), 'wrong-total'],
  ['an access log', '-w lin-kv', accessLog(2), accessLog(1), 'stale-read'],
  ['lists as text in JSON', '-w set', set('["a"]'), set('["a", "b"]'), 'violated'],
  ['numbers as text in JSON', '--spec register', register('2'), register('1'), 'stale-read'],
  ['a log of requests and replies', '-w payments', pino('ch_1'), pino('ch_2'), 'ch_1 on line 5 and 5 with id ch_2'],
  ['a table of attempts', '-w payments', attempts('p1'), attempts('p2'), 'key k was charged twice'],
  ["a provider's export", '-w payments', provider(), provider('re_2,refund,-5,succeeded,ch_1,7'), 'over-refund'],
  ['events of payments', '-w payments', events('failed'), events('succeeded'), 'order o was charged twice'],
  ["a provider's objects", '-w payments', objects('b'), objects('a'), 'order a was charged twice'],
  ['the amount of a refund beside a yes', '-w payments', returned(5), returned(10), 'over-refund'],
  ['debits and credits', '-w payments', books('DEBIT'), books('CREDIT'), 'over-refund'],
  ['leases with their duration', '-w leased-lock', lock('busy'), lock('acquired'), 'granted the lock to bob'],
])('%s', async (_, flags, valid, violated, text) => {
  expect(await second(valid, flags)).toEqual(result(0, 'holds'));
  expect(await second(violated, flags)).toEqual(result(1, text));
});

test.each([
  ['a bar in a cell', psql('|'), 'line 5: has a cell with a bar'],
  ['a cell of several lines', psql(2).replace('2 |    ', '2+|    '), 'line 4: has a cell with a bar or a line break'],
  ['missing rows', psql(2, '(4 rows)'), 'counts 4 rows, but the table has 3'],
])('an aligned table with %s is refused', async (_, content, text) => {
  const flags =
    '--spec register --map client=process,op=f,started_at=call,finished_at=return --rename PUT=write,GET=read';
  expect(await check(content, flags)).toEqual(result(254, text));
});

describe('a unit in a name decides no verdict', () => {
  const flags = '-w lin-kv --rename GET=read,PUT=write --map method=f,client=process,path=key,msec=return';
  test('of a time', async () => {
    expect(await check(accessLog(1), `${flags},rt=duration_s`)).toEqual(result(2, '--time-unit s'));
  });

  test('of a duration that looks like seconds', async () => {
    const overlapping = accessLog(1).replaceAll('rt=0.054', 'rt_ms=0.154');
    expect(await check(overlapping, `${flags},rt_ms=duration --time-unit s`)).toEqual(result(2, 'rt_ms=duration_s'));
  });
});

test('the line of a request and that of its reply are no retry', async () => {
  const once = linesOf(...pino('ch_1').trim().split('\n').slice(3, 5));
  const flags = '-w payments --rows requests --map orderId=order,chargeId=id';
  expect(await check(once, flags)).toEqual(result(2, 'no request was repeated'));
});

test('the lines of requests may be marked as invocations', async () => {
  const rename = "'charge request sent=invoke,charge succeeded=ok,charge request timed out=info'";
  const flags = `-w payments --rows requests --map orderId=order,chargeId=id,msg=type,worker=process --rename ${rename}`;
  expect(await check(pino('ch_1'), flags)).toEqual(result(0, 'holds'));
});

test('a missing bound is left blank in the command', async () => {
  expect(await check(lock('busy', 'size'), '-w leased-lock')).toEqual(result(254, "--ttl DURATION --map 'action=f"));
});

test('a refusal is proposed as a call without an effect', async () => {
  expect(await check(mysql(7), '-w bank')).toEqual(result(254, 'insufficient_funds had no effect, try:'));
});

test('the preview shows what became of a payment', async () => {
  const content = linesOf('order_id,amount,status', 'o,5,declined', 'o,5,paid');
  expect(await check(content, '-w payments')).toEqual(result(254, 'line 2: charge(order: "o", amount: 5) → failed'));
});

test('the help lists the workloads', async () => {
  expect((await runCliHere('check', '--help')).out).toMatch(/Workloads: [^:]*leased-lock/);
});
