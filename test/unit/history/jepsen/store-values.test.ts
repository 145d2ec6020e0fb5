// A value in a store file equals the same value in EDN.
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { crc32 } from '../../../../src/history/bytes.ts';
import { readHistory } from '../../../../src/history/read.ts';

const NIL = 0xf7;
const count = (n: number) => [0x68 + (n >> 16), (n >> 8) & 0xff, n & 0xff];
const list = (...items: number[][]) => [0xec, ...count(items.length), ...items.flat()];
const bytes = (...content: number[]) => [0xd9, ...count(content.length), ...content];
const struct = (tag: string, ...fields: number[][]) => [0xef, ...text(tag), fields.length, ...fields.flat()];
const keyword = (name: string) => [0xca, NIL, ...text(name)];
const map = (fields: Record<string, number[]>) => [
  0xc0,
  ...list(...Object.entries(fields).flatMap(([name, value]) => [keyword(name), value])),
];

/** Encodes each UTF-16 code unit on its own. */
function text(content: string): number[] {
  const encoded = content.split('').flatMap((unit) => {
    const code = unit.charCodeAt(0);
    return code < 0x800 ? [...Buffer.from(unit)] : [0xe0 | (code >> 12), 0x80 | ((code >> 6) & 63), 0x80 | (code & 63)];
  });
  return [0xe3, ...count(encoded.length), ...encoded];
}

function block(type: number, data: Buffer): Buffer {
  const header = Buffer.alloc(28);
  header.writeBigUInt64BE(BigInt(28 + data.length));
  header.writeUInt16BE(type, 12);
  header.writeUInt32BE(crc32(header, crc32(data)), 8);
  return Buffer.concat([header, data]);
}

function storeOf(value: number[]): Buffer {
  const write = map({ process: [0], type: keyword('invoke'), f: keyword('write'), value });
  const root = block(2, Buffer.from(map({ history: list(write) })));
  const header = Buffer.from('JEPSEN\0\0\0\x01'.padEnd(18, '\0'));
  header.writeBigUInt64BE(BigInt(header.length + root.length), 10);
  const index = Buffer.alloc(16);
  index.writeInt32BE(1, 0);
  index.writeInt32BE(1, 4);
  index.writeBigInt64BE(BigInt(header.length), 8);
  return Buffer.concat([header, root, block(1, index)]);
}

const valueIn = async (content: Buffer) => (await readHistory(Readable.from([content]))).operations[0]!.value;

test.each([
  ['"a😀한🙁é"', text('a😀한🙁é')],
  ['#{1 2 3}', struct('persistent-hash-set', list([3], [1], [2]))],
  ['#{2 1}', struct('persistent-sorted-set', list([2], [1]))],
  ['#{}', struct('persistent-hash-set', [NIL])],
  ['1.5M', [0xc7, ...bytes(0, 150), 2]],
  ['-10M', [0xc7, ...bytes(0xff), 0xff]],
  ['1/3', struct('ratio', [0xc6, ...bytes(1)], [0xc6, ...bytes(3)])],
  [String.raw`\A`, struct('char', count(65))],
  ['#"a+"', [0xc4, ...text('a+')]],
  ['#inst "1970-01-01T01:00:00.005+01:00"', [0xc8, 5]],
  ['#inst "2020"', struct('instant', text('2020-01-01T00:00:00Z'))],
  ['#uuid "00010203-0405-0607-0809-0A0B0C0D0E0F"', [0xc3, ...bytes(...Array(16).keys())]],
  ['#shop.Item{:id 7}', struct('record', [0xc9, NIL, ...text('shop.Item')], map({ id: [7] }))],
  ['"0102ff"', [0xd8, 1, 1, 0xd8, 1, 2, ...bytes(0xff)]],
])('%s', async (edn, fressian) => {
  const printed = Buffer.from(`{:process 0, :type :invoke, :f :write, :value ${edn}}\n`);
  expect(await valueIn(storeOf(fressian))).toEqual(await valueIn(printed));
});
