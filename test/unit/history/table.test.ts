import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { detectFormat } from '../../../src/history/formats/format.ts';
import { readHistory } from '../../../src/history/read.ts';
import { readTable } from '../../../src/history/formats/table/read-table.ts';

const lines = (...rows: readonly string[]) => rows.map((row) => `${row}\n`).join('');

async function recordsOf(...chunks: readonly string[]) {
  const records: Record<string, unknown>[] = [];
  const bytes = Readable.from(chunks.map((chunk) => Buffer.from(chunk)));
  await readTable(bytes, (record) => records.push(record as Record<string, unknown>));
  return records;
}

/** The cells of the last column. */
async function cellsOf(header: string, ...rows: readonly string[]) {
  const name = /(\w+)"?$/.exec(header)![1]!;
  return (await recordsOf(lines(header, ...rows))).map((record) => record[name] ?? null);
}

const written = (...cells: readonly string[]) => cellsOf('f,value', ...cells.map((cell) => `write,${cell}`));

describe('quotes', () => {
  test('keep spaces, and tell an empty text from null', async () => {
    expect(await written('" a "', ' a ', '""', '', '"NULL"', 'NULL')).toEqual([' a ', 'a', '', null, 'NULL', null]);
  });

  test('are found behind a cell with quotes and delimiters in it', async () => {
    expect(await cellsOf('f,key,value', 'write,"a"",""b" ,""', 'write,"""a"",",')).toEqual(['', null]);
  });

  test('mean nothing if the writer has no other way to say null', async () => {
    expect(await cellsOf('"f","value"', '"read",""', '"write",1')).toEqual([null, 1]);
    expect(await cellsOf('"f","value"', '"write",""', '"read",NA')).toEqual(['', null]);
  });

  test.each(['"a "b" c"', '"a', '"a"b'])('are refused in the last row: %s', async (cell) => {
    await expect(written('1', cell)).rejects.toThrow('line 3: a quote in this row');
  });

  test('may span chunks', async () => {
    expect(await recordsOf('f,value\nwrite,"a\n', 'b""\n', 'c"\nread,x')).toMatchObject([
      { value: 'a\nb"\nc' },
      { value: 'x' },
    ]);
  });
});

describe('backslashes', () => {
  test.each([
    ["PostgreSQL's text", 'f\tvalue', [String.raw`write	"a" \\ b\tc\nd `, 'read\t\\N'], ['"a" \\ b\tc\nd ', null]],
    ['a null beside an empty text', 'f\tvalue', ['write\t', 'read\t\\N'], ['', null]],
    ["MySQL's text", 'f\tvalue', ['write\ta\\\tb\\\nc\\0'], ['a\tb\nc\0']],
    ["MySQL's quotes", 'f,value', [String.raw`"write","say \"hi\" \\"`, '"read",\\N'], ['say "hi" \\', null]],
    ['a path', 'f\tvalue', [String.raw`write	\\host\dir\new`], [String.raw`\\host\dir\new`]],
    ['JSON in CSV', 'f,value', [String.raw`write,"[""a\""b\\""]"`], [['a"b\\']]],
    ['JSON between bars', 'f|value', [String.raw`write|["a \"b\" c"]`], [['a "b" c']]],
  ])('in %s', async (_, header, rows, values) => expect(await cellsOf(header, ...rows)).toEqual(values));
});

describe('a column has one type', () => {
  test.each([
    [
      ['1.10', '1.1', '2'],
      [1.1, 1.1, 2],
    ],
    [
      ['1.10', '1.1', '1.2.3'],
      ['1.10', '1.1', '1.2.3'],
    ],
    [
      ['12', '"[""12""]"'],
      ['12', ['12']],
    ],
    [
      ['12', 'a', '"[12,""a""]"'],
      [12, 'a', [12, 'a']],
    ],
    [
      ['t', 'f'],
      [true, false],
    ],
    [
      ['t', 'f', 'g'],
      ['t', 'f', 'g'],
    ],
    [
      ['[draft] a', 'b'],
      ['[draft] a', 'b'],
    ],
    [
      ['{}', '"{1,NULL}"', '"{{1},{2}}"'],
      [[], [1, null], [[1], [2]]],
    ],
    [
      ['a', '7', String.raw`"{7,""a\"" b""}"`],
      ['a', '7', ['7', 'a" b']],
    ],
    [
      ['{}', '"{""a"":1}"'],
      [{}, { a: 1 }],
    ],
    [
      ['$5', '"$1,200.50"', '"$1,200"', '-$2'],
      [5, 1200.5, 1200, -2],
    ],
    [['"1 200,50 €"'], [1200.5]],
    [
      ['$5', '€5'],
      ['$5', '€5'],
    ],
  ])('%j', async (cells, values) => expect(await written(...cells)).toEqual(values));

  test('which its last cell may decide', async () => {
    const records = await recordsOf('f,key\n', ...Array<string>(30).fill('read,1\n'.repeat(1000)), 'read,1a\n');
    expect(records[0]).toEqual({ f: 'read', key: '1' });
  });

  test('which results share with values, whatever words they have', async () => {
    expect(await cellsOf('f,value,result', 'write,1,', 'write,a,', 'read,,1')).toEqual([null, null, '1']);
    expect(await cellsOf('f,value,result', 'add,1,QUEUED', 'read,,1')).toEqual(['QUEUED', 1]);
  });

  test('but a growing table is read at its first pause', async () => {
    const records: unknown[] = [];
    async function* growing() {
      yield* [Buffer.from('f,value\nwrite,1\n'), Buffer.alloc(0)];
      expect(records).toHaveLength(1);
      yield Buffer.from('write,2\n');
    }
    await readTable(growing(), (record) => records.push(record));
    expect(records).toHaveLength(2);
  });
});

test('comments and sums are skipped, but not operations that look like them', async () => {
  const rows = ['# a, b', '#1,write,1', 'Total,write,2', 'Total,,3', '-- end,,'];
  expect(await cellsOf('key,f,value', ...rows)).toEqual([1, 2]);
});

describe('times', () => {
  const nanosBetween = async (from: string, to: string, options = {}) => {
    const table = Readable.from([lines('process,f,call,return', `0,read,${from},${to}`)]);
    return (await readHistory(table, options)).operations[1]!.time;
  };
  const DAY = 86_400e9;

  test.each([
    ['3.000004010', '3.000004081', { timeUnit: 's' }, 71],
    ['1e-7', '3e-7', { timeUnit: 's' }, 200],
    ['2400013.5000000005', '2400013.8750000005', { timeUnit: 'ms' }, 375_000],
    ['45415.4274305556', '45415.4274421296', { timeUnit: 'd' }, 1e9],
    ['3.5.24 10:00', '04.05.2024 10:00', {}, DAY],
    ['5/12/2024 11:59 PM', '5/13/2024 12:00 AM', {}, 60e9],
    ['12/05/2024 10:00', '13/05/2024 10:00', {}, DAY],
    ['03/05/2024 10:00', '03/05/2024 10:01', {}, 60e9],
    ['03/05/2024 10:00', '04/05/2024 10:00', { dateOrder: 'mdy' }, 31 * DAY],
    ['2024/05/03 10:00:00', '2024/05/04 10:00:00', {}, DAY],
  ])('from %s to %s', async (from, to, options, nanos) => expect(await nanosBetween(from, to, options)).toBe(nanos));

  test('are refused if both orders of day and month fit', async () => {
    await expect(nanosBetween('03/05/2024 10:00', '04/05/2024 10:00')).rejects.toThrow('--date-order dmy or');
  });
});

test.each([
  ['{\n  "log": {\n    "version": "1.2",', 'HAR'],
  ['┌────┬───┐\n│ f  │ v │\n', 'aligned table'],
  ['--\n-- PostgreSQL database dump\n--\n', 'SQL dump'],
  ['PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n', 'SQL dump'],
  ["INSERT INTO log (a, b, c) VALUES ('x', 'y', 'z');\n", 'SQL dump'],
])('another export is named: %j', (text, name) => {
  expect(() => detectFormat(Buffer.from(text))).toThrow(name);
});
