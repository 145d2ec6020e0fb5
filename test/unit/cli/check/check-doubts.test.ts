// What a table or a log leaves open is never guessed silently.
import { describe, expect, test } from 'vitest';
import { jsonLinesOf } from '../../../helpers/calls.ts';
import { checkContent, readBack } from '../../../helpers/check-content.ts';

async function check(content: string, flags = '--spec register') {
  const { code, out, err } = await checkContent('log', content, ...flags.split(' '));
  return { code, text: out + err };
}

const result = (code: number, text: string) => ({ code, text: expect.stringContaining(text) as unknown });

/** Calls that follow each other. */
const table = (header: string, ...rows: string[]) =>
  `call,return,process,f,${header}\n${rows.map((row, i) => `${2 * i},${2 * i + 1},${i},${row}\n`).join('')}`;

/** The second write has the given cells, and is read. */
const withOutcome = (header: string, ok: string, cells: string) =>
  table(`value,${header}`, `write,1,${ok}`, `write,2,${cells}`, `read,2,${ok}`);

describe('an outcome needs no flag', () => {
  test.each([
    ['Status', 'OK', 'Rejected', 1, 'aborted-read'],
    ['outcome', 'committed', 'rolled back', 1, 'aborted-read'],
    ['http_status', '200', '409', 1, 'aborted-read'],
    ['http_status', '200', '503', 0, '1 info'],
    ['success', 't', '', 0, '1 info'],
    ['success,error', 't,', 'f,connection reset', 0, '1 info'],
    ['success,error', 't,', 'f,ECONNREFUSED', 1, 'aborted-read'],
    ['status,error', 'ok,', 'aborted,context canceled', 0, '1 info'],
    ['error', '00000', '08006', 0, '2 ok, 1 info'],
  ])('in the column %s, with %s and %s', async (header, ok, cells, code, text) => {
    expect(await check(withOutcome(header, ok, cells))).toEqual(result(code, text));
  });

  test('in payments', async () => {
    const rows = [
      'charge,k,a,5,TIMEOUT,',
      'charge,k,a,5,paid,',
      'list-charges,,a,,OK,"[{""idempotencyKey"":""k"",""amount"":5}]"',
    ];
    expect(await check(table('idempotencyKey,account,amount,status,result', ...rows), '-w payments')).toEqual(
      result(0, 'holds'),
    );
  });

  test('in a log with two lines for a call', async () => {
    const records = [
      { process: 0, type: 'sent', f: 'write', value: 1 },
      { process: 0, type: 'back', f: 'write', value: 1, status: 'rejected' },
      { process: 0, type: 'sent', f: 'read' },
      { process: 0, type: 'back', f: 'read', value: 1, status: 'ok' },
    ];
    expect(await check(jsonLinesOf(records), '--spec register --rename sent=invoke,back=ok')).toEqual(
      result(1, 'aborted-read'),
    );
  });
});

describe('an outcome that is open gets the flag that decides it', () => {
  test.each([
    [withOutcome('Status', 'OK', 'Failed'), '--rename Failed=fail', 1],
    [withOutcome('result', 'OK', 'FAILED'), '--rename result:OK=ok,result:FAILED=fail', 1],
    [withOutcome('type', 'success', 'failure'), '--rename failure=fail', 1],
    [withOutcome('is_success', '1', '0'), '--map is_success=success --rename 0=fail', 1],
    [withOutcome('failed', 'False', 'True'), '--rename true=fail', 1],
    [withOutcome('success,error', 't,', 'f,check violation'), '--rename false=fail', 1],
    [withOutcome('success,error', 't,', 'f,The operation was aborted'), '--rename false=info', 0],
    [withOutcome('success,reason', 't,', 'f,timeout'), '--map reason=error', 0],
    [withOutcome('Ergebnis', 'gut', 'schlecht'), '--map Ergebnis=type --rename gut=ok,schlecht=fail', 1],
    [withOutcome('Ergebnis', 'gut', 'schlecht'), '--ignore-field Ergebnis', 0],
    [withOutcome('status', 'OK', 'BOUNCED'), '--rename BOUNCED=fail', 1],
    [withOutcome('status', '0', '1'), '--rename 0=ok,1=fail', 1],
    [table('value,result', 'write,1,', 'read,,TIMEOUT', 'read,,1'), '--rename result:TIMEOUT=info', 0],
    [table('value,error', 'write,1,', 'read,1,', 'read,,NoSuchKey'), '--rename NoSuchKey=absent', 1],
  ])('%#: %s %s', async (content, flags, code) => {
    const first = await check(content);
    expect([2, 254], first.text).toContain(first.code);
    expect(first.text.replaceAll("'", '')).toContain(`--spec register ${flags}\n`);
    expect(await check(content, `--spec register ${flags}`)).toMatchObject({ code });
  });

  test("a cas that returns MySQL's false is not taken as applied", async () => {
    const content = table('value,result', 'write,5,', 'cas,"[5,6]",1', 'cas,"[5,7]",0');
    expect(await check(content, '--spec cas-register')).toEqual(result(2, 'result:1=ok,result:0=fail'));
    expect(await check(content, '--spec cas-register --rename result:1=ok,result:0=fail')).toEqual(result(0, '1 fail'));
  });

  test('unless the verdict is the same either way', async () => {
    const content = table('value,status', 'add,1,OK', 'add,2,FAILED', 'read,[1],OK');
    expect(await check(content, '-w set')).toEqual(result(0, 'assumed: a call that ended with FAILED may have'));
    expect(await check(withOutcome('state', 'done', 'timed_out'))).toMatchObject({ code: 0 });
  });

  test('even if only a late row has the word', async () => {
    const rows = Array.from({ length: 3000 }, (_, i) => `write,${i},fine`);
    expect(await check(table('value,ging', ...rows, 'write,-1,denied', 'read,-1,fine'))).toEqual(
      result(2, 'ging=type'),
    );
  });
});

describe('an unread column', () => {
  test.each([
    ['errors', table('value,problem', 'write,1,', 'write,2,disk full', 'read,1,'), '--map problem=error'],
    ['results', table('value,seen', 'write,1,', 'read,,1'), '--map seen=result'],
    ['keys', table('sku,value', 'write,a,1', 'write,b,2', 'read,a,1'), '--map sku=key'],
    [
      'times',
      'ts,process,type,f,value\n3,0,invoke,read,\n4,0,ok,read,\n1,1,invoke,write,1\n2,1,ok,write,1\n',
      '--map ts=time',
    ],
    ['values in JSON', readBack.replaceAll('"value"', '"val"'), '--map val=value'],
    ['nothing, although the values are missing', table('value', 'write,', 'read,'), 'No write has a value'],
  ])('may give %s', async (_, content, text) => expect(await check(content)).toEqual(result(2, text)));

  test.each([
    ['host', 'a', 'b'],
    ['latency_ms', '1', '200'],
    ['retries', '3', '4'],
  ])('is no doubt if it is like %s', async (header, one, other) => {
    expect(await check(withOutcome(header, one, other))).toEqual(result(0, 'annotations'));
  });

  test('cannot be dismissed by a wrong name', async () => {
    expect(await check(readBack, '--spec register --ignore-field vla')).toEqual(
      result(254, 'no record has the field vla'),
    );
  });
});

describe('an order that the times contradict', () => {
  const log = (...calls: [process: number, from: number, f: string, value: number][]) =>
    jsonLinesOf(
      calls.flatMap(([process, from, f, value]) =>
        ['invoke', 'ok'].map((type, i) => ({ time: `2024-05-03T10:00:${10 + from + i}Z`, process, type, f, value })),
      ),
    );

  test('is no matter if the verdict is the same', async () => {
    expect(await check(log([0, 2, 'write', 1], [0, 8, 'read', 1], [1, 5, 'read', 1]))).toMatchObject({ code: 0 });
  });

  test('is doubted even if the times are all before the first', async () => {
    const content = log([0, 20, 'read', 1], [1, 0, 'write', 1], [1, 2, 'write', 2]);
    expect(await check(content)).toMatchObject({ code: 1 });
    const stale = log([0, 20, 'write', 3], [1, 0, 'write', 1], [2, 4, 'read', 1], [1, 2, 'write', 2]);
    expect(await check(stale)).toEqual(result(2, 'otherwise it is violated'));
    expect(await check(stale, '--spec register --sort')).toMatchObject({ code: 1 });
    expect(await check(stale, '--spec register --file-order')).toMatchObject({ code: 0 });
  });
});

describe('completions without invocations', () => {
  const completions = (...calls: [process: number, f: string, value: unknown, time?: number][]) =>
    jsonLinesOf(calls.map(([process, f, value, time]) => ({ process, type: 'ok', f, value, time })));

  test('of different clients may have overlapped', async () => {
    const content = completions([0, 'add', 1], [1, 'read', 0]);
    expect(await check(content, '-w counter')).toEqual(result(2, '--file-order'));
    expect(await check(content, '-w counter --file-order')).toMatchObject({ code: 1 });
  });

  test('show what no overlap explains', async () => {
    expect(await check(completions([0, 'add', 1], [1, 'read', 5]), '-w counter')).toMatchObject({ code: 1 });
    const own = completions([1, 'read', 0, 5000], [0, 'add', 1, 10_000], [0, 'read', 0, 20_000]);
    expect(await check(own, '-w counter')).toMatchObject({ code: 1 });
  });

  test('are monotonic if each client sees them grow', async () => {
    expect(await check(completions([0, 'read', 5], [1, 'read', 1], [1, 'read', 2]), '-w monotonic')).toMatchObject({
      code: 0,
    });
    expect(await check(completions([0, 'read', 5], [1, 'read', 2], [1, 'read', 1]), '-w monotonic')).toMatchObject({
      code: 1,
    });
    expect(await check(completions([1, 'read', 2, 9000], [1, 'read', 1, 4000]), '-w monotonic')).toMatchObject({
      code: 0,
    });
  });
});

describe('lines that are no operations', () => {
  test('are counted', async () => {
    const content = `> node load.js\n{"msg":"up"}\n${readBack}# the end\n{"level":30,"msg":"down"}\n`;
    expect(await check(content)).toEqual(result(0, '4 skipped lines, from line 1'));
    expect(await check(`${readBack}// the end\n{"msg":"down"}\n`)).toEqual(result(0, '2 skipped lines, from line 5'));
  });

  test.each(['write 2 timed out', 'ss":0,"type":"ok"}', '{"process":0}', '{"msg":"lost","f":"write"}'])(
    'do not include %s',
    async (line) => expect(await check(`${readBack}${line}\n`)).toEqual(result(254, 'line 5')),
  );
});

test('times that may be serial dates need a unit', async () => {
  const rows = ['45415.25,45415.5,0,write,1', '45415.625,45415.75,0,write,2', '45415.875,45416,1,read,1'];
  const content = `call,return,process,f,value\n${rows.join('\n')}\n`;
  expect(await check(content, '--max-staleness 5s')).toEqual(result(2, '--time-unit d'));
});
