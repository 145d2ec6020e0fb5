// Logs and tables as other programs save them.
import { describe, expect, test } from 'vitest';
import { jsonLinesOf } from '../../../helpers/calls.ts';
import { checkContent } from '../../../helpers/check-content.ts';

async function check(content: string | Buffer, flags: string) {
  const { code, out, err } = await checkContent('log', content, ...flags.split(' '));
  return { code, text: out + err };
}

const result = (code: number, text: string) => ({ code, text: expect.stringContaining(text) as unknown });

describe('a log with one record for each call', () => {
  const MAP = '--spec register --map from=call,to=return,who=process,did=f,with=value,got=result';
  /** Two writes, and a read that returns the given value. */
  const log = (got: unknown, change: (record: Record<string, unknown>, i: number) => object = () => ({})) =>
    jsonLinesOf(
      [
        { did: 'write', with: 'old' },
        { did: 'write', with: 'new' },
        { did: 'read', got },
      ].map((call, i) => {
        const record = { from: 10 * i, to: 10 * i + 5, who: i, ...call };
        return { ...record, ...change(record, i) };
      }),
    );

  test.each([
    ['a name', (key: string) => ({ 'row.id': key })],
    ['a path', (key: string) => ({ row: { id: key } })],
  ])('a dot may be part of %s', async (_, keyed) => {
    const content = log('new', (_, i) => keyed(i < 2 ? 'a' : 'b'));
    expect(await check(content, `${MAP},row.id=key`)).toEqual(result(1, 'thin-air-read: key b'));
  });

  test.each([0, '0', [], {}, 'OK', '<nil>', { code: 0, message: '' }])('the error %j is none', async (status) => {
    expect(
      await check(
        log('old', () => ({ status })),
        `${MAP},status=error`,
      ),
    ).toEqual(result(1, 'stale-read'));
  });

  test.each([110, ['timeout'], { code: 4 }])('the error %j leaves the outcome unknown', async (status) => {
    const content = log('old', (_, i) => (i === 1 ? { status } : {}));
    expect(await check(content, `${MAP},status=error`)).toEqual(result(0, '1 info'));
  });

  test('a name that the file never uses is refused', async () => {
    const keyed = log('new', () => ({ bucket: 'a' }));
    expect(await check(keyed, `${MAP},buckt=key`)).toEqual(
      result(254, 'field buckt, which --map names. Its other fields are bucket'),
    );
    expect(await check(keyed, `${MAP},oops=error`)).toEqual(result(254, 'field oops'));
    expect(await check(keyed, `${MAP} --rename lookup=read`)).toEqual(result(254, 'is called lookup'));
  });

  test('a healthy log need not use the names for errors', async () => {
    expect(await check(log('new'), `${MAP},oops=error --rename timeout=info`)).toEqual(result(0, 'holds'));
  });

  test('a result is unwrapped, unless such documents were written', async () => {
    expect(await check(log({ value: 'new' }), MAP)).toEqual(result(0, 'holds'));
    const documents = (got: string) =>
      log({ value: got }, (call, i) => (i < 2 ? { with: { value: call['with'] } } : {}));
    expect(await check(documents('new'), MAP)).toEqual(result(0, 'holds'));
    expect(await check(documents('old'), MAP)).toEqual(result(1, 'stale-read'));
  });

  test('steps are renamed in results too', async () => {
    const steps = [[['set', 'k', 1]], [['set', 'k', 2]], [['get', 'k', null]]];
    const content = log([['get', 'k', 2]], (_, i) => ({ did: 'txn', with: steps[i] }));
    const flags = `${MAP.replace('--spec register', '--workload rw-register')} --rename get=r,set=w`;
    expect(await check(content, flags)).toEqual(result(0, 'holds'));
  });

  test.each([
    (n: number) => `2021-03-04 05:06:07.0000000${10 + n}+01`,
    (n: number) => `1614834367.0000000${10 + n}`,
    (n: number) => ({ $date: { $numberLong: String(1_614_834_367_000 + n) } }),
  ])('times keep their precision, form %#', async (timeOf) => {
    const content = log('old', ({ from, to }) => ({ from: timeOf(from as number), to: timeOf(to as number) }));
    expect(await check(content, `${MAP} --time-unit s`)).toEqual(result(1, 'stale-read'));
  });

  test('dates with and without a zone are not mixed', async () => {
    const content = log('old', (_, i) => ({ from: `2021-03-04 05:0${i}:00${i === 1 ? '' : 'Z'}`, to: null }));
    expect(await check(content, MAP)).toEqual(
      result(254, 'line 2, field "call": "2021-03-04 05:01:00" has no time zone'),
    );
  });
});

describe('a ledger', () => {
  const FLAGS =
    '--workload payments --map sent=call,answered=return,till=process,action=f,ref=idempotencyKey,rows=result';
  const row = '{""ref"":""r1"",""amount"":1200.5}';
  const ledger = (amount: string, rows = row, delimiter = ',') =>
    [
      ['sent', 'answered', 'till', 'action', 'ref', 'account', 'amount', 'rows'],
      ['1', '2', 'a', 'charge', 'r1', 'Zoë', amount, ''],
      ['3', '4', 'b', 'charge', 'r1', 'Zoë', amount, 'NULL'],
      ['5', '6', 'c', 'list-charges', '', 'Zoë', '', `"[${rows}]"`],
    ]
      .map((cells) => `${cells.join(delimiter)}\n`)
      .join('');
  const clean = ledger('1200.50');

  test.each([
    ['as it is', clean],
    ['with tabs', ledger('1200.50', row, '\t')],
    ['with semicolons and decimal commas', ledger('1.200,50', row, ';')],
    ['from Windows', `\uFEFF${clean.replaceAll('\n', '\r\n')}`],
    ['from an old Mac', clean.replaceAll('\n', '\r')],
    ['with a title and empty rows', `# Payments, March\n,,,,,,,\n${clean.replace('\n3', '\n\n,,,,,,,\n3')}\n`],
    ['with capitals and spaces in its header', clean.replace('sent,answered', 'Sent , ANSWERED')],
    ['with row numbers', clean.replace(/^(?=.)/gm, (_, at) => `${at === 0 ? '' : at},`)],
    ['from psql', `${ledger('1200.50', row, '|')}(3 rows)\n`],
    ['with a line break in a cell', ledger('1200.50', `\n${row}\n`)],
  ])('holds %s', async (_, content) => {
    expect(await check(content, FLAGS)).toEqual(result(0, 'exactly-once: holds (1 request, 1 retried'));
  });

  test('shows a double charge, with its line', async () => {
    const { code, text } = await check(`Title\n${ledger('1200.50', `${row},${row}`)}`, FLAGS);
    expect([code, text]).toEqual([1, expect.stringMatching(/duplicate[^]*line 5/)]);
  });

  test.each([
    ['line 2, field "sent": 1.61483E+18 has been rounded', clean.replace('\n1,', '\n1.61483E+18,')],
    ['line 3, field "amount": 1.200 is ambiguous', ledger('7,50', row, ';').replace(/7,50(?=;NULL)/, '1.200')],
    ['line 2: has 9 cells, but the header has 8', clean.replace('1200.50,', '1,200.50,7')],
    ['line 4: a quote in this row is not closed', clean.replace(']"', ']')],
    ['line 4, field "rows": "[{]" is not JSON', ledger('1', '{')],
    ['has two columns named "amount"', clean.replace('account', 'Amount')],
    ['is not UTF-8', Buffer.from(clean, 'latin1')],
  ])('is refused: %s', async (message, content) => {
    expect(await check(content, FLAGS)).toEqual(result(254, message));
  });

  test('says which columns it has if none is known', async () => {
    expect(await check('when,who,what\n1,2,3\n', '--spec register')).toEqual(result(254, 'It has when, who, what'));
  });
});

describe('an unclosed bracket is reported where it opens', () => {
  const entries = (format: (type: string) => string) =>
    Array.from({ length: 40 }, (_, i) => format(i % 2 === 0 ? 'invoke' : 'ok').replace(i === 3 ? /\}/ : /$^/, ''));
  const edn = entries((type) => `{:process 0 :type :${type} :f :write :value 1}`);
  const json = entries((type) => `{"process":0,"type":"${type}","f":"write","value":1}`);

  test.each([
    ['EDN', edn.join('\n')],
    ['a vector of EDN', `[${edn.join('\n')}]`],
    ['a JSON array', `[${json.join(',\n')}]`],
    ['JSON lines', `${json.join('\n')}\n`],
  ])('in %s', async (_, content) => expect(await check(content, '--spec register')).toEqual(result(254, 'line 4: ')));
});

describe('a table', () => {
  const table = (header: string, ...rows: string[]) =>
    `call,return,process,f,${header}\n${rows.map((row, i) => `${2 * i},${2 * i + 1},${row}\n`).join('')}`;

  test('may have a mapped column that is always empty', async () => {
    const content = table('key,value,got,at', '0,write,x,1,,', '1,write,y,1,,', '0,read,y,,,', '1,read,x,,,');
    expect(await check(content, '--isolation sequential --map got=result,at=node')).toEqual(
      result(1, 'No serial order'),
    );
  });

  test.each([
    [60, 0],
    [70, 1],
  ])('may have the fields of a value in columns: balance %i', async (balance, code) => {
    const read = (a: number, b: number) => `0,read,,,,"{""a"":${a},""b"":${b}}"`;
    const content = table('src,dst,sum,result', read(50, 50), '0,transfer,a,b,10,', read(40, balance));
    const map = '--map src=value.from,dst=value.to,sum=value.amount';
    expect(await check(content, `--workload bank ${map}`)).toMatchObject({ code });
  });

  test('has digits that are appended as text', async () => {
    const content = (quotes: string) =>
      table('value,result', '0,put,<12>,', '0,append,<3>,', '0,get,,<123>').replaceAll(/[<>]/g, quotes);
    expect(await check(content(''), '--spec key-value')).toEqual(result(0, 'holds'));
    expect(await check(content('"""'), '--spec key-value')).toEqual(result(0, 'holds'));
  });

  test.each([
    ['ch_1', 0],
    ['ch_2', 1],
  ])('tests replies with a retry after a timeout: %s', async (id, code) => {
    const content = table(
      'idempotencyKey,account,amount,error,result',
      '0,charge,k,ann,"1,019.90",timeout,',
      `1,charge,k,ann,1019.9,,"{""id"":""${id}""}"`,
      '1,list-charges,,ann,,,"[{""idempotencyKey"":""k"",""amount"":1019.9,""id"":""ch_1""}]"',
    );
    expect(await check(content, '--workload payments')).toMatchObject({ code });
  });
});
