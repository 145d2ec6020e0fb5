import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Columns, ColumnsBuilder, columnsOf } from '../../src/history/columns.ts';
import type { History } from '../../src/history/history.ts';
import { Intake } from '../../src/history/intake.ts';
import { formatOperation } from '../../src/history/json/exact-json.ts';
import { parseLine } from '../../src/history/formats/read-jsonl.ts';
import { formatEdnHistory } from '../../src/history/formats/edn/format-edn.ts';
import { readColumns, readHistory } from '../../src/history/read.ts';
import { anyHistory } from '../helpers/arbitrary-history.ts';
import { errorOf, rejectionOf } from '../helpers/error-of.ts';
import { streamText } from '../helpers/text-stream.ts';
import { scaled } from '../helpers/scale.ts';

/** A conversion, even an empty one, sends every line through the parser. */
const PARSER = { names: {} };

/** The reference implementation of the byte scanner: every line through JSON.parse and an operation object. */
function readSlowly(text: string, independent: boolean): Columns {
  const builder = new ColumnsBuilder();
  const intake = new Intake({ renumber: false, independent });
  for (const [at, line] of text.split('\n').entries())
    if (line.trim() !== '') builder.push(intake.accept(parseLine(line, at + 1, true)));
  return builder.finish();
}

test('the columns of a history match its operations', async () => {
  await fc.assert(
    fc.property(anyHistory, (history) => {
      const columns = columnsOf(history);
      expect(rowsOf(columns)).toEqual(
        history.operations.map(({ index, process, type, f, value }) => [index, process, type, f, value]),
      );
      expect(columns.pair).toEqual(history.pairs);
    }),
  );
});

function rowsOf(columns: Columns): unknown[][] {
  const names = ['invoke', 'ok', 'fail', 'info'];
  return [...columns.type].map((type, row) => {
    const process = columns.process[row] ?? 0;
    const name = process >= 0 ? columns.clients[process] : columns.observers[-1 - process];
    const value = columns.values[columns.value[row] ?? -1];
    return [columns.index[row], name, names[type], columns.fNames[columns.f[row] ?? -1], value];
  });
}

test('reading into columns is the same as reading a history and taking its columns', async () => {
  await fc.assert(
    fc.property(anyHistory, fc.integer({ min: 1, max: 500 }), async (history, chunkBytes) => {
      const text = history.operations.map((operation) => `${formatOperation(operation)}\n`).join('');
      expect(await readColumns(streamText(text, chunkBytes))).toEqual(columnsOf(history));
    }),
  );
});

const plainValues = [
  'null',
  '0',
  '-1',
  '-0',
  '1.0',
  '12345678901',
  '9007199254740993',
  '007',
  '1e3',
  '"x"',
  '"1"',
  '"\\u0078"',
  '"ä"',
];
const otherValues = ['[]', '[1,2,3]', '[[1],[2],3]', '{"a":1}', 'true', '[1,{"a":2},3]'];
const pairs = [
  '[1,2]',
  '[1, 2]',
  '["x",null]',
  '[1,[2,"a]"]]',
  '["\\"",1]',
  '[[1],[2]]',
  '[1,{"a":2}]',
  '[2,-5]',
  '[" ",7]',
  '["k",[]]',
];

/** Lines that are the usual ones, nearly, or not at all. */
const lineWith = (values: readonly string[]) =>
  fc.record({
    process: fc.constantFrom('0', '1', '2', '-3', '"n1"', '1.0'),
    f: fc.constantFrom('read', 'write', 'f\\u0061', 'ü', 'a b'),
    value: fc.constantFrom(...values),
    index: fc.boolean(),
    time: fc.boolean(),
    layout: fc.constantFrom(
      'usual',
      'usual',
      'usual',
      'spaces',
      'order',
      'error',
      'key',
      'key and node',
      'value twice',
      'return',
      'blank line',
    ),
  });

const anyLines = fc.oneof(
  fc.record({ independent: fc.constant(false), lines: fc.array(lineWith([...plainValues, ...otherValues, ...pairs])) }),
  fc.record({ independent: fc.constant(true), lines: fc.array(lineWith(pairs)) }),
  fc.record({ independent: fc.constant(true), lines: fc.array(lineWith([...pairs, ...plainValues])) }),
);

type Line = ReturnType<typeof lineWith> extends fc.Arbitrary<infer Fields> ? Fields : never;

/** Types follow what each process may do next, and most completions match their invocations, so that most of the file is read. */
function textOf(lines: readonly Line[]): string {
  const open = new Map<string, Line>();
  return lines
    .map((line, position) => {
      const { process, index, time } = line;
      const client = String(Number(process));
      const invoke = open.get(client);
      const type = invoke === undefined ? 'invoke' : position % 3 === 0 ? 'fail' : 'ok';
      const { f, value, layout } = invoke === undefined || position % 16 === 7 ? line : invoke;
      if (invoke === undefined) open.set(client, line);
      else open.delete(client);
      const numbers = `${index ? `"index":${position},` : ''}${time ? `"time":${position * 10},` : ''}`;
      const start = `{${numbers}"process":${process},"type":"${process === '"n1"' ? 'info' : type}"`;
      if (layout === 'spaces') return `${start}, "f": "${f}" ,"value":${value} } \n`;
      if (layout === 'order') return `${start},"value":${value},"f":"${f}"}\n`;
      if (layout === 'error') return `${start},"f":"${f}","value":${value},"error":"x"}\n`;
      if (layout === 'key') return `${start},"f":"${f}","value":${value},"key":${Number(client) === 1 ? 1 : 0}}\n`;
      if (layout === 'key and node')
        return `${start}, "key": ${value}, "node": "n1", "f": "${f}", "value": ${value}}\n`;
      if (layout === 'value twice') return `${start},"f":"${f}","value":77,"value":${value}}\n`;
      const end = layout === 'return' ? '\r\n' : layout === 'blank line' ? '\n\n' : '\n';
      return `${start},"f":"${f}","value":${value}}${end}`;
    })
    .join('');
}

test('the byte scanner and JSON.parse give the same columns, or the same error', async () => {
  let whole = 0;
  await fc.assert(
    fc.property(anyLines, fc.integer({ min: 1, max: 300 }), async ({ lines, independent }, chunkBytes) => {
      const text = textOf(lines);
      const fast = readColumns(streamText(text, chunkBytes), { independent, format: 'jsonl' });
      const slow = errorOf(() => readSlowly(text, independent));
      if (slow === undefined) expect(await fast).toEqual(readSlowly(text, independent));
      else expect(await rejectionOf(fast)).toContain(slow.replace(/^HistoryError: (operation \d+, )?/, ''));
      if (slow === undefined && lines.length > 2) whole++;
    }),
    { numRuns: scaled(500) },
  );
  expect(whole).toBeGreaterThan(scaled(100));
});

test('the byte scanner and JSON.parse give the same operations, or the same error', async () => {
  await fc.assert(
    fc.property(anyLines, async ({ lines, independent }) => {
      const read = (options = {}) =>
        readHistory(streamText(textOf(lines)), { ...options, independent, format: 'jsonl' }).catch(String);
      expect(await read()).toEqual(await read(PARSER));
    }),
    { numRuns: scaled(200) },
  );
});

function isWhole(history: History): boolean {
  return history.operations.length > 0;
}

test('a history of which any line is cut short is rejected, never read as a shorter one', async () => {
  await fc.assert(
    fc.property(anyHistory.filter(isWhole), fc.nat(), async (history, at) => {
      const text = history.operations.map((operation) => `${formatOperation(operation)}\n`).join('');
      const lastLine = text.lastIndexOf('\n', text.length - 2) + 1;
      const cut = text.slice(0, lastLine + 1 + (at % (text.length - lastLine - 2)));
      expect(await rejectionOf(readColumns(streamText(cut)))).toMatch(
        /the last line is truncated|unexpected end of file; expected/,
      );
    }),
  );
});

test('the EDN scanner and parser give the same columns, even for multi-line maps', async () => {
  await fc.assert(
    fc.property(anyHistory, fc.integer({ min: 1, max: 500 }), fc.boolean(), async (history, chunkBytes, isBroken) => {
      const lines = [...formatEdnHistory(history)].map((line, at) =>
        isBroken && at % 3 === 1 ? line.replaceAll(/, (?=:)/g, ',\n ') : line,
      );
      const text = lines.map((line) => `${line}\n`).join('');
      const parsed = await readHistory(streamText(text, chunkBytes), PARSER);
      expect(await readHistory(streamText(text, chunkBytes))).toEqual(parsed);
      expect(await readColumns(streamText(text, chunkBytes))).toEqual(columnsOf(parsed));
    }),
  );
});

test.each([
  '{:process 0, :type :ok, :f :read, :value 1}',
  '{:process 0, :type :ok, :f :read, :value [1 "a" nil]}',
  '{:process 0, :type :ok, :f :read, :value [:r 1 {:a 2}]}',
  '{:process 0, :type :ok, :f :read, :value "a,b}"}',
  '{:process 0, :type :ok, :f :read, :value "ä\\n"}',
  '{:process 0, :type :ok, :f :read, :value "two \n\n lines"}',
  '{:process 0, :type :ok, :f :read, :value :ns/word}',
  '{:process 0, :type :ok, :f :read, :value ::word}',
  '{:process 0, :type :ok, :f :read, :value nil, :error [:x]}',
  '{:process 0, :type :ok, :f :read, :value 12N}',
  '{:process 0, :type :ok, :f :read, :value 007}',
  '{:process 0, :type :ok, :f :read, :value nil} ; a comment',
  '{:process 0, :type :ok, :f :read, :value nilly}',
  '{:process 0 :type :ok :f :read :value true}',
  '{:process 0, :type :ok, :f :read, :value nil, :value nil}',
  '{:process 0, :type :okay, :f :read, :value nil}',
  '{:process 0, :type :ok, :f :read, :value #{2 1}}',
  '#jepsen.history.Op{:process 0, :type :ok, :f :read, :value 1}',
  '{:process 0, :type :ok, :f :read, :value [1 2}',
])('a line is read or rejected as by the parser: %s', async (line) => {
  const text = `{:process 0, :type :invoke, :f :read, :value nil}\n${line}\n`;
  const outcome = async (read: () => Promise<Columns>): Promise<unknown> => {
    const error = await rejectionOf(read());
    return error ?? (await read());
  };
  const parsed = await outcome(async () => columnsOf(await readHistory(streamText(text), PARSER)));
  expect(await outcome(() => readColumns(streamText(text)))).toEqual(parsed);
});
