import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { readPlume } from '../../../src/history/formats/plume.ts';

/** Each transaction as "line: session outcome steps". */
async function read(...chunks: string[]): Promise<string[]> {
  const transactions: string[] = [];
  await readPlume(Readable.from(chunks.map((chunk) => Buffer.from(chunk))), (record, line) => {
    const { process, type, value } = record as { process: number; type: string; value: unknown[][] };
    transactions.push(`${line}: ${process} ${type} ${value.map((step) => step.map(String).join()).join(' ')}`);
  });
  return transactions;
}

test('joins the lines of interleaved transactions, wherever a chunk ends', async () => {
  const text = 'w(1,10,0,7)\r\n\r\n r(1, 10,\t1, 7) \nw(2,20,0,7)\nw(3,30,0,8)\nw(4,40,0,-1)\nw(5,50,0,-1)';
  const expected = [
    '1: 0 ok w,1,10 w,2,20',
    '3: 1 ok r,1,10',
    '5: 0 ok w,3,30',
    '6: 0 fail w,4,40',
    '7: 0 fail w,5,50',
  ];
  for (let cut = 0; cut < text.length; cut++) expect(await read(text.slice(0, cut), text.slice(cut))).toEqual(expected);
});

test('0 is the initial value, unless any line writes it to that key', async () => {
  expect(await read('r(1,0,0,0)\nr(2,0,0,0)\nw(2,0,1,1)\n')).toEqual(['1: 0 ok r,1,null r,2,0', '3: 1 ok w,2,0']);
});

test.each([2n ** 31n - 1n, 2n ** 31n, 2n ** 32n, 2n ** 53n - 1n, 2n ** 53n, 2n ** 64n - 2n])(
  'reads %s exactly',
  async (n) => {
    expect(await read(`w(${n},${n + 1n},0,${n})\nr(1,1,0,${n + 1n})`)).toEqual([
      `1: 0 ok w,${n},${n + 1n}`,
      '2: 0 ok r,1,1',
    ]);
  },
);

test.each([
  'x(1,2,3,4)',
  'r(1,2,3)',
  'r(1,,3,4)',
  'r(1,-1,3,4)',
  'r(1,2,3,-2)',
  'r(1,2,3,4',
  'r(1,2,3,4)r',
  'r(1,2,\n3,4)',
])('rejects %j', async (text) => {
  await expect(read(`w(1,2,0,0)\n${text}`)).rejects.toMatchObject({ place: { line: 2 } });
});
