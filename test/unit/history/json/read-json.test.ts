import { describe, expect, test } from 'vitest';
import { readJsonArray } from '../../../../src/history/formats/read-json.ts';
import { rejectionOf } from '../../../helpers/error-of.ts';
import { streamBytes, streamText } from '../../../helpers/text-stream.ts';

async function read(text: string, chunkBytes = 64): Promise<[unknown, number][]> {
  const records: [unknown, number][] = [];
  await readJsonArray(streamText(text, chunkBytes), (record, line) => records.push([record, line]));
  return records;
}

describe('readJson', () => {
  test.each([1, 2, 5, 1_000])('reads elements and their lines, whatever the chunks (%d bytes)', async (chunkBytes) => {
    const text = '\n[ {"a": "]},{\\"[", "b": [1, {"c": []}]},\n\n  {"ä": 9007199254740993}\n, 3 ]\n';
    expect(await read(text, chunkBytes)).toEqual([
      [{ a: ']},{"[', b: [1, { c: [] }] }, 2],
      [{ ä: 9007199254740993n }, 4],
      [3, 5],
    ]);
  });

  test.each(['[]', ' [ \n ] '])('%j has no element', async (text) => {
    expect(await read(text)).toEqual([]);
  });

  test.each([
    [
      '[{"a":1},\n{"b":',
      'HistoryError: line 2: the operation that begins here is not closed, or the file is truncated',
    ],
    ['["a\n\n', 'HistoryError: line 1: the operation that begins here is not closed, or the file is truncated'],
    ['[{"a":1}]\n]', 'HistoryError: line 2: unexpected content after the array'],
    ['7', 'HistoryError: line 1: is neither a JSON array nor an object; expected "[" or "{"'],
    ['{"a":1}\n{', 'HistoryError: line 2: the operation that begins here is not closed, or the file is truncated'],
    ['[}', 'HistoryError: line 1: unmatched closing brace'],
  ])('%j is rejected', async (text, error) => {
    expect(await rejectionOf(read(text))).toBe(error);
  });

  test.each([
    ['[1,]', 1],
    ['[1,\n,2]', 2],
  ])('%j has a comma too many on line %i', async (text, line) => {
    expect(await rejectionOf(read(text))).toBe(`HistoryError: line ${line}: missing operation before or after a comma`);
  });

  test.each([
    ['a byte that no character has', '[1,\n"', [0xff, 0x22, 0x5d], 2],
    ['a character that is cut off by the end of the file', '[1]\n\n', [0xc3], 3],
  ])('rejects invalid UTF-8: %s', async (_, text, bytes, line) => {
    const stream = streamBytes(Buffer.from([...Buffer.from(text), ...bytes]), 2);
    const error = `HistoryError: line ${line}: is not UTF-8, on this line or a later one; save it as UTF-8, or name its encoding, as in --encoding windows-1252 (\`encoding\`)`;
    expect(await rejectionOf(readJsonArray(stream, () => undefined))).toBe(error);
  });

  test('an element that is not JSON is reported with its line', async () => {
    expect(await rejectionOf(read('[1,\n2,\n{"a" 3}]'))).toMatch(/^HistoryError: line 3: is not JSON: /);
  });
});

test('concatenated objects, over any number of lines', async () => {
  expect(await read('{\n "a": "}"\n}\n{"b":\n[{}]}{}')).toEqual([
    [{ a: '}' }, 1],
    [{ b: [{}] }, 4],
    [{}, 5],
  ]);
});
