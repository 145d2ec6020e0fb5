import { readdirSync, readlinkSync, realpathSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { columnsOf } from '../../../src/history/columns.ts';
import { findOperations, readColumns, readHistory } from '../../../src/history/read.ts';
import { rejectionOf } from '../../helpers/error-of.ts';
import { streamText } from '../../helpers/text-stream.ts';

const expected = [
  { index: 0, time: 0, process: 0, type: 'invoke', f: 'write', value: [1, 2] },
  { index: 1, time: 1, process: 'nemesis', type: 'info', f: 'start', value: null },
  { index: 2, time: 2, process: 0, type: 'ok', f: 'write', value: [1, 2] },
];

const sameHistory: readonly (readonly [name: string, text: string])[] = [
  [
    'h.jsonl',
    '\uFEFF{"process":0,"type":"invoke","f":"write","value":[1,2]}\r\n{ "f":"start", "type":"info", "process":"nemesis" }\r\n\r\n{"process":0,"type":"ok","f":"write","value":[1,2]}',
  ],
  [
    'h.json',
    '[{"process":0,"type":"invoke","f":"write","value":[1,2]},\n{"process":"nemesis","type":"info","f":"start"},{"process":0,"type":"ok","f":"write","value":[1,2]}]',
  ],
  [
    'h.edn',
    '[{:process 0 :type :invoke :f :write :value [1 2]}\n{:process :nemesis :type :info :f :start}\n{:process 0 :type :ok :f :write :value (1 2)}]',
  ],
  ['history.txt', '0\t:invoke\t:write\t[1 2]\n:nemesis\t:info\t:start\tnil\n0\t:ok\t:write\t[1 2]\n'],
  [
    'jepsen.log',
    'INFO jepsen.util - 0 :invoke :write [1 2]\nINFO jepsen.core - hello\nINFO jepsen.util - :nemesis :info :start nil\nINFO jepsen.util - 0 :ok :write [1 2]\n',
  ],
];

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'capcheck-read-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function fileOf(name: string, content: string | Uint8Array): Promise<string> {
  const path = join(folder, name);
  await writeFile(path, content);
  return path;
}

describe.each(sameHistory)('%s', (name, text) => {
  test('is recognised and read, compressed or not, as a history and as columns', async () => {
    for (const path of [await fileOf(name, text), await fileOf(`${name}.gz`, gzipSync(text))]) {
      const history = await readHistory(path);
      expect(history.operations).toEqual(expected);
      expect([...history.pairs]).toEqual([2, -1, 0]);
      expect(await readColumns(path)).toEqual(columnsOf(history));
    }
  });
});

const read = (text: string, options = {}): Promise<unknown> => readHistory(streamText(text), options);

test('a client by name whose first line completes something gets its invocation in both readers', async () => {
  const text = '{"process":"a","type":"ok","f":"write","value":1}\n{"process":"a","type":"ok","f":"read","value":1}\n';
  const history = await readHistory(streamText(text));
  expect(history.operations.map(({ type }) => type)).toEqual(['invoke', 'ok', 'invoke', 'ok']);
  expect(await rejectionOf(readColumns(streamText(text)))).toMatch(/has no invocations/);
});

test('a bracket after a first EDN map does not open a list, in either reader', async () => {
  const text = '{:type :invoke, :process 1, :f :write, :value 3}\n[{:type :ok, :process 1, :f :write, :value 3}]\n';
  for (const read of [readHistory, readColumns])
    expect(await rejectionOf(read(streamText(text)))).toMatch(
      /^HistoryError: <stream>, line 2: .* is not an operation/,
    );
});

test.each([
  ['[[{"events":7}]]', '{ events: 7 } is not a transaction with a list of events'],
  ['[[null]]', 'null is not a transaction with a list of events'],
  ['{"data":7}', '{ data: 7 } has no list of sessions'],
  ['[[{"events":[{"Read":3}]}]]', '{ Read: 3 } is not a valid event; expected {"Read": …} or {"Write": …}'],
])("dbcop's %s is rejected", async (text, message) => {
  expect(await rejectionOf(readHistory(streamText(text), { format: 'dbcop' }))).toBe(
    `HistoryError: <stream>, line 1: ${message}`,
  );
});

describe('errors have file, line and field', () => {
  const good = '{"process":0,"type":"invoke","f":"read"}\n';

  const strict = { renumber: false };

  test.each([
    [
      'an unknown type',
      good + '{"process":0,"type":"okay","f":"read"}',
      'line 2, field "type": "okay" is not a type; expected invoke, ok, fail or info. To translate it, use --rename okay=NAME',
    ],
    [
      'a completion without invocation',
      good + '{"process":1,"type":"ok","f":"read"}',
      'line 2, field "type": process 1 completes (ok) without an invocation',
    ],
    [
      'a second invocation',
      good + '\n' + good,
      'line 3, field "process": process 0 invokes an operation while operation 0 is pending',
    ],
    [
      'a process that goes on after info',
      good + '{"process":0,"type":"info","f":"read"}\n' + good,
      'line 3, field "process": process 0 continues after an info completion',
    ],
    [
      'time that goes back',
      '{"time":5,"process":0,"type":"invoke","f":"read"}\n{"time":4,"process":0,"type":"ok","f":"read"}',
      'line 2, field "time": time goes backwards from 5 to 4',
    ],
    [
      'an index twice',
      good + '{"index":0,"process":0,"type":"ok","f":"read"}',
      'line 2, field "index": 0 comes after 0; expected 1',
    ],
    [
      'a gap in the indices',
      '{"index":1,"process":0,"type":"invoke","f":"read"}',
      'line 1, field "index": 1 leaves a gap; expected 0',
    ],
    [
      'a last line that is cut off',
      good + '{"process":0,"ty',
      'line 2: the last line is truncated: it has no newline and is not valid JSON',
    ],
    [
      'a line that is no object',
      good + '[1]\n',
      'line 2: [ 1 ] is not an operation; expected an object with operation fields',
    ],
    ['a line of one digit', good + '7\n', 'line 2: 7 is not an operation; expected an object with operation fields'],
  ])('%s', async (_, text, message) => {
    expect(await rejectionOf(readHistory(streamText(text), strict))).toBe(`HistoryError: <stream>, ${message}`);
    expect(await rejectionOf(readColumns(streamText(text), strict))).toBe(`HistoryError: <stream>, ${message}`);
    const usual = text.replaceAll('"f":"read"}', '"f":"read","value":null}');
    expect(await rejectionOf(readColumns(streamText(usual), strict))).toBe(`HistoryError: <stream>, ${message}`);
    const path = await fileOf('bad.jsonl', text);
    expect(await rejectionOf(readHistory(path, strict))).toBe(`HistoryError: ${path}, ${message}`);
  });

  test('a line that is not JSON', async () => {
    expect(await rejectionOf(read(`${good}{"process":0,}\n`))).toMatch(
      /^HistoryError: <stream>, line 2: is not JSON: /,
    );
  });

  test('a pairing error in another format', async () => {
    expect(await rejectionOf(read('[{:process 0 :type :ok :f :read}]', strict))).toBe(
      'HistoryError: <stream>, line 1, field "type": process 0 completes (ok) without an invocation',
    );
  });

  test('a file that is missing, not compressed, truncated or corrupt', async () => {
    for (const name of ['missing.jsonl', 'missing.jsonl.gz']) {
      const missing = join(folder, name);
      expect(await rejectionOf(readHistory(missing))).toBe(`HistoryError: ${missing}: no such file`);
    }
    const plain = await fileOf('plain.jsonl.gz', good);
    expect(await rejectionOf(readHistory(plain))).toBe(
      `HistoryError: ${plain}: is not gzip-compressed, although its name ends in .gz`,
    );
    const packed = gzipSync(good);
    for (const length of [0, 30, packed.length - 1]) {
      const cut = await fileOf('cut.jsonl.gz', packed.subarray(0, length));
      expect(await rejectionOf(readHistory(cut))).toBe(
        `HistoryError: ${cut}: the file is truncated: unexpected end of gzip data`,
      );
    }
    // The last eight bytes are the checksum and the length.
    packed[packed.length - 8]! ^= 1;
    const damaged = await fileOf('damaged.jsonl.gz', packed);
    expect(await rejectionOf(readHistory(damaged))).toBe(
      `HistoryError: ${damaged}: is corrupt and can't be decompressed: incorrect data check`,
    );
  });

  test('a format that is not the one of the file', async () => {
    expect(await rejectionOf(read('7', { format: 'json' }))).toBe(
      'HistoryError: <stream>, line 1: is neither a JSON array nor an object; expected "[" or "{"',
    );
  });
});

describe('renumber', () => {
  const lives = ['invoke', 'info', 'invoke', 'ok']
    .map((type) => `{"process":3,"type":"${type}","f":"read"}\n`)
    .join('');

  test.each([
    ['of any shape', lives],
    ['of the usual one', lives.replaceAll('}', ',"value":null}')],
  ])('is the rule for JSON lines %s', async (_, text) => {
    const { operations } = await readHistory(streamText(text));
    expect(operations.map(({ process }) => process)).toEqual([3, 3, 4, 4]);
    const columns = await readColumns(streamText(text));
    expect([...columns.process].map((process) => columns.clients[process])).toEqual([3, 3, 4, 4]);
  });

  test('is the rule in every format, and can be forbidden', async () => {
    const edn = lives.replaceAll(/"(\w+)":/g, ':$1 ').replaceAll(/"(\w+)"/g, ':$1');
    const { operations } = await readHistory(streamText(edn));
    expect(operations.map(({ process }) => process)).toEqual([3, 3, 4, 4]);
    expect(await rejectionOf(readHistory(streamText(edn), { renumber: false }))).toMatch(
      /continues after an info completion$/,
    );
  });

  test('time that goes backwards is preserved, and so is the order', async () => {
    const { operations } = await readHistory(
      streamText(
        '[{:index 7 :time 9 :process 0 :type :invoke :f :read}{:index 9 :time 3 :process 0 :type :ok :f :read}]',
      ),
    );
    expect(operations.map(({ index, time }) => [index, time])).toEqual([
      [7, 9],
      [9, 3],
    ]);
  });
});

test('independent keys are split identically in a history and in columns', async () => {
  const text =
    '{"process":0,"type":"invoke","f":"write","value":["x",1]}\n{"process":1,"type":"invoke","f":"read","value":[2,null]}\n' +
    '{"process":0,"type":"info","f":"write","value":"?"}\n{"process":1,"type":"ok","f":"read", "value":[2,[3]]}\n';
  const history = await readHistory(streamText(text), { independent: true });
  expect(history.operations.map((operation) => [operation['key'], operation.value])).toEqual([
    ['x', 1],
    [2, null],
    [undefined, '?'],
    [2, [3]],
  ]);
  expect(await readColumns(streamText(text), { independent: true })).toEqual(columnsOf(history));
});

test('a history of more than a mebibyte keeps its order, compressed or not', async () => {
  const adds = Array.from({ length: 20_000 }, (_, at) => `{"process":${at},"type":"invoke","f":"add","value":${at}}\n`);
  const text = adds.join('');
  expect(text.length).toBeGreaterThan(2 ** 20);
  for (const path of [await fileOf('long.jsonl', text), await fileOf('long.jsonl.gz', gzipSync(text))]) {
    const { operations } = await readHistory(path);
    expect(operations.map(({ value }) => value)).toEqual(adds.map((_, at) => at));
    expect(await readColumns(path)).toMatchObject({ length: 20_000, values: [null, ...adds.keys()] });
  }
});

test('typical lines are distinguished by their full names and values', async () => {
  const text = [
    ['read', '[1]'],
    ['reads', '5'],
    ['rea', '[1]'],
    ['read', '5'],
  ]
    .map(([f, value], process) => `{"process":${process},"type":"invoke","f":"${f}","value":${value}}\n`)
    .join('');
  const columns = await readColumns(streamText(text));
  expect(columns).toEqual(columnsOf(await readHistory(streamText(text))));
  expect([...columns.f].map((f) => columns.fNames[f])).toEqual(['read', 'reads', 'rea', 'read']);
  expect([...columns.value].map((value) => columns.values[value])).toEqual([[1], 5, [1], 5]);
});

test.each(['[[1 2],null]', '[null,[1 2]]'])('of a pair %s both parts must be JSON', async (value) => {
  const text = `{"process":0,"type":"invoke","f":"read","value":${value}}\n`;
  expect(await rejectionOf(readColumns(streamText(text), { independent: true }))).toMatch(/line 1: is not JSON: /);
});

test('a byte order mark inside the file is a character like others', async () => {
  const { operations } = await readHistory(streamText('{"process":0,"type":"invoke","f":"read","value":"\uFEFF"}\n'));
  expect(operations[0]?.value).toBe('\uFEFF');
});

test('a stream may be of text', async () => {
  const { operations } = await readHistory(Readable.from(['{"process":0,"type":"inv', 'oke","f":"ü"}\n']));
  expect(operations).toMatchObject([{ process: 0, f: 'ü' }]);
});

test('an empty file is an empty history', async () => {
  expect((await readHistory(streamText(''))).operations).toEqual([]);
  expect((await readColumns(streamText(''))).length).toBe(0);
});

test.each(['jsonl', 'json', 'edn', 'jepsen-text'] as const)(
  'an operation of more than 32 MiB is rejected in %s',
  async (format) => {
    const pieces = ['["', ...Array.from({ length: 40 }, () => 'a'.repeat(2 ** 20)), '"]'];
    const error = await rejectionOf(readHistory(Readable.from(pieces), { format }));
    expect(error).toContain('an operation is longer than 32 MiB');
  },
);

test.runIf(process.platform === 'linux')('a file that is rejected is closed at once', async () => {
  const texts = ['neither of the formats\n', '{"process":0,"type":"invoke","f":"write"}\n{"process":0}\n'];
  for (const [i, text] of texts.entries()) {
    const path = join(folder, `refused-${i}.jsonl`);
    // Longer than the part of a file that is read to recognise its format.
    await writeFile(path, text + '\n'.repeat(100_000));
    expect(await rejectionOf(readHistory(path))).toMatch(/^HistoryError/);
    const open = readdirSync('/proc/self/fd').flatMap((fd) => {
      try {
        return readlinkSync(`/proc/self/fd/${fd}`);
      } catch {
        return [];
      }
    });
    expect(open).not.toContain(realpathSync(path));
  }
});

describe('findOperations', () => {
  const jsonl = [
    '{"time":10,"process":0,"type":"invoke","f":"write","value":1}',
    '',
    '{"time":20,"process":0,"type":"info","f":"write","value":1}',
    '{"time":30,"process":"nemesis","type":"info","f":"start","value":null}\r',
    '{"time":40,"process":0,"type":"invoke","f":"read","value":null}\r',
    '{"time":50,"process":0,"type":"ok","f":"read","value":1,"node":"n1"}',
    '{"time":60,"process":0,"type":"invoke","f":"read","value":null}',
    '{"process":"nemesis","type":"info","f":"stop","value":null}',
  ].join('\n');
  const edn = [
    '{:time 10 :process 0 :type :invoke :f :write :value 1}',
    '; a comment',
    '{:time 20 :process 0 :type :info :f :write :value 1}',
    '{:time 30 :process :nemesis :type :info :f :start :value nil}',
    '{:time 40 :process 0 :type :invoke :f :read :value nil}',
    '{:time 50 :process 0 :type :ok :f :read :value 1, :node "n1"}',
    '{:time 60 :process 0 :type :invoke :f :read :value nil}',
    '{:process :nemesis :type :info :f :stop}',
  ].join('\n');

  test.each([
    ['found.jsonl', jsonl],
    ['found.edn', edn],
    [
      'found.json',
      `[${jsonl
        .trim()
        .split(/\r?\n+/)
        .join(',')}]`,
    ],
  ])('gives operations of %s as a reading of all does', async (name, text) => {
    const path = await fileOf(name, text);
    const { operations } = await readHistory(path);
    const found = await findOperations(path, {}, [0, 4]);
    expect(found.operations.map(({ operation }) => operation)).toEqual([operations[0], operations[4]]);
    // The client continues after an unknown outcome, as a new process.
    expect(found.operations[1]!.operation.process).toBe(1);
    expect(found.events).toEqual([operations[2]]);
    expect(found.isTimed).toBe(true);
    if (name !== 'found.json') expect(found.operations.map(({ line }) => line)).toEqual([1, 6]);
  });

  test('knows a file without times', async () => {
    const path = await fileOf('untimed.jsonl', jsonl.replaceAll(/"time":\d+,/g, ''));
    expect((await findOperations(path, {}, [3])).isTimed).toBe(false);
  });
});
