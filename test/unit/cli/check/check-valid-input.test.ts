import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../../src/history/read.ts';
import { checkContent } from '../../../helpers/check-content.ts';
import { rejectionOf } from '../../../helpers/error-of.ts';
import { streamText } from '../../../helpers/text-stream.ts';

const fixture = (name: string): string =>
  readFileSync(new URL(`../../../fixtures/histories/${name}`, import.meta.url), 'utf8');

const codeOf = async (content: string, ...flags: readonly string[]): Promise<number> =>
  (await checkContent('history', content, ...flags)).code;

describe('an invocation that is stamped early', () => {
  const indexed = fixture('invocation-stamped-early.edn');

  test.each([
    ['with indices', indexed, []],
    ['without indices', indexed.replaceAll(/:index \d+, /g, ''), []],
    ['with its completion, if indices ascend', indexed.replace('7000000000', '2000000001'), []],
    ['with --sort', indexed, ['--sort']],
  ])('is accepted %s', async (_, content, flags) => {
    expect(await codeOf(content, '--isolation', 'strict-serializable', ...flags)).toBe(0);
  });

  test('logs that each have their own indices need --sort', async () => {
    const log = (process: number, f: string, from: number): string =>
      ['invoke', 'ok']
        .map((type, index) => `${JSON.stringify({ index, time: from + index * 10, process, type, f, value: 1 })}\n`)
        .join('');
    const content = log(0, 'read', 50) + log(1, 'write', 10);
    expect((await checkContent('h.jsonl', content, '--spec', 'register')).err).toContain('--sort');
    expect(await codeOf(content, '--spec', 'register', '--sort')).toBe(0);
  });
});

describe('an error text of several lines', () => {
  test('may contain a printed map', async () => {
    expect(await codeOf(fixture('error-text-with-a-map.txt'), '--spec', 'register')).toBe(0);
  });

  const withError = (error: string): string =>
    `0\t:invoke\t:write\t1\n0\t:info\t:write\t1\t${error}\n1\t:invoke\t:read\tnil\n`;

  test.each([
    'bad reply:\n{:code 11,\n :type :info\n :in_reply_to :any}',
    'unexpected reply\n404 :not-found',
    '500\nInternal Server Error',
    '{:type :timeout}\n\tat clojure.lang.AFn.run(AFn.java:22)',
    '[:crash #error {\n :cause :closed\n :via\n [{:type java.io.IOException}]}]',
  ])('%j', async (error) => {
    const { operations } = await readHistory(streamText(withError(error)));
    expect(operations.map(({ type }) => type)).toEqual(['invoke', 'info', 'invoke']);
  });

  test.each(['2\t:inv', '2  :okay  :read  nil', ':nemesis\t:ifno\t:start'])(
    'does not hide the damaged line %j',
    async (line) => {
      expect(await rejectionOf(readHistory(streamText(withError(`timed out\n${line}`))))).toContain(
        'line 3: is not an operation',
      );
    },
  );
});

describe("dbcop's text format", () => {
  test('write skew is snapshot isolation, but not serializable', async () => {
    expect(await codeOf(fixture('dbcop-text.hist'), '--isolation', 'serializable')).toBe(1);
    expect(await codeOf(fixture('dbcop-text.hist'), '--isolation', 'snapshot-isolation')).toBe(0);
  });

  test('has comments, empty sessions, aborted transactions and initial reads', async () => {
    const text = '// jepsen is not involved\r\n-\r\n\r\n[x:=0 größe:=2]! [x==?]\r\n ---\r\n// last\r\n[y==0\tx==0]';
    const { operations, hasRealTime } = await readHistory(streamText(text));
    const completions = operations.filter(({ type }) => type !== 'invoke');
    expect(hasRealTime).toBe(false);
    expect(completions.map(({ process, type, value }) => `${process} ${type} ${JSON.stringify(value)}`)).toEqual([
      '1 fail [["w","x",0],["w","größe",2]]',
      '1 ok [["r","x",null]]',
      '2 ok [["r","y",null],["r","x",0]]',
    ]);
  });

  test.each([
    ['[x:=1]\n[x=1]', 'line 2: invalid event "x=1"; expected x:=1, x==1 or x==?'],
    ['[x:=1]\n[x:=?]', 'line 2: invalid event "x:=?"'],
    ['[x:=1] [y:=2', 'line 1: invalid line "[x:=1] [y:=2"'],
  ])('%j is an error', async (text, message) => {
    expect(await rejectionOf(readHistory(streamText(text)))).toContain(message);
  });
});
