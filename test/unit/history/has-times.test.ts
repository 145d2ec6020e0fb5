import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { History } from '../../../src/history/history.ts';
import { readHistory } from '../../../src/history/read.ts';

const read = (text: string): Promise<History> => readHistory(Readable.from([text]));

const edn = (invoke: string, ok: string): string =>
  `{${invoke} :process 0 :type :invoke :f :read}\n{${ok} :process 0 :type :ok :f :read}\n`;

test.each([
  ['history.txt', '0\t:invoke\t:read\tnil\n:nemesis\t:info\t:start\tnil\n0\t:ok\t:read\t1\n'],
  ['a console log without timestamps', 'INFO  jepsen.util - 0\t:invoke\t:read\tnil\n'],
  ['indices with gaps', edn(':index 4', ':index 9')],
  ['times of -1', edn(':time -1', ':time -1')],
  ['completions only', 'w(1,1,0,0)\nr(1,1,1,1)\n'],
])('%s: no times', async (_, text) => {
  expect((await read(text)).hasTimes).toBe(false);
});

test('a history with times has times', async () => {
  expect((await read(edn(':time 0', ':time 2500'))).hasTimes).toBe(true);
});

test('a subset of a history without times has none', async () => {
  const { operations } = await read(edn('', '') + edn('', ''));
  expect(new History(operations.slice(2)).hasTimes).toBe(false);
});
