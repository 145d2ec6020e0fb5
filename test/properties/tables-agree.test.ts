// However a history is written as a table, it gets the verdict of its JSON lines, or none.
import Papa from 'papaparse';
import { expect, test } from 'vitest';
import type { History } from '../../src/history/history.ts';
import { jsonLinesOf } from '../helpers/calls.ts';
import { checkContent } from '../helpers/check-content.ts';
import { Random } from '../helpers/linearizability/random.ts';
import { randomHistory } from '../helpers/linearizability/random-history.ts';
import { subjects } from '../helpers/linearizability/subjects.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const SHAPE = { operations: 12, clients: 3, unknown: 10, failing: 8, wrong: 8 };

type Row = Record<string, unknown>;

const TIMES = [
  (tick: number) => 1000 * tick,
  (tick: number) => (3 + tick / 1e9).toFixed(9),
  (tick: number) => new Date(1_714_731_330_000 + 10 * tick).toISOString(),
  (tick: number) => `13.05.2024 10:15:30.${String(tick).padStart(6, '0')}`,
  (tick: number) => (45_415 + tick / 86_400).toFixed(10),
];

const OUTCOMES: readonly (readonly [column: string, words: Record<string, string>])[] = [
  ['type', { ok: 'ok', fail: 'fail', info: 'info' }],
  ['Status', { ok: 'OK', fail: 'FAILED', info: 'TIMEOUT' }],
  ['http_status', { ok: '200', fail: '409', info: '504' }],
  ['Ausgang', { ok: 'gut', fail: 'schlecht', info: 'offen' }],
];

/** Texts that differ only in what a careless reader drops. */
const TEXTS = [
  'a',
  ' a',
  'a ',
  '',
  'NULL',
  '7',
  '7.0',
  '07',
  't',
  'a,b',
  'a\tb',
  'a\nb',
  'say "a"',
  'a\\b',
  'a;b',
  'é',
];

function rowsOf({ operations, invocations }: History, random: Random): Row[] {
  const timeOf = random.pick(TIMES);
  if (random.chance(50)) return operations.map(({ index, time: _, ...entry }) => ({ ...entry, time: timeOf(index) }));
  const [column, words] = random.pick(OUTCOMES);
  return invocations.map(({ invoke: { process, f, value, index }, completion, outcome }) => ({
    process,
    f,
    value,
    call: timeOf(index),
    return: completion && timeOf(completion.index),
    result: outcome === 'ok' ? completion!.value : null,
    [column]: words[outcome],
  }));
}

function shuffled<T>(items: readonly T[], random: Random): T[] {
  const left = [...items];
  return items.map(() => left.splice(random.below(left.length), 1)[0]!);
}

const textOf = (cell: unknown) => (typeof cell === 'string' ? cell : JSON.stringify(cell));
const inQuotes = (text: string) => `"${text.replaceAll('"', '""')}"`;

/** Each writer can tell all texts from each other and from null. */
const WRITERS: readonly (readonly [delimiter: string, write: (text: string) => string, nothing: string])[] = [
  [',', (text) => Papa.unparse([[text]], { quotes: text === '' || text === 'NULL' }), ''],
  [';', inQuotes, ''],
  ['\t', inQuotes, 'NULL'],
  ['\t', (text) => text.replaceAll('\\', '\\\\').replaceAll('\t', '\\t').replaceAll('\n', '\\n'), '\\N'],
  [',', (text) => `"${text.replace(/["\\\n]/g, '\\$&')}"`, '\\N'],
];

function tableOf(history: History, random: Random): string {
  const inOrder = rowsOf(history, random);
  const byClient = () => inOrder.toSorted((a, b) => Number(b['process']) - Number(a['process']));
  const rows = random.pick([() => inOrder, byClient, () => shuffled(inOrder, random)])();
  const columns = shuffled([...new Set(rows.flatMap(Object.keys))], random);
  const [delimiter, write, nothing] = random.pick(WRITERS);
  const cellOf = (cell: unknown = null) => (cell === null ? nothing : write(textOf(cell)));
  const lines = [columns, ...rows.map((row) => columns.map((column) => cellOf(row[column])))];
  return lines.map((cells) => `${cells.join(delimiter)}\n`).join('');
}

const texts = {
  spec: 'register',
  name: 'register, texts',
  subject: {
    initial: null,
    request: (random: Random, unique: number) =>
      unique > 0 && random.chance(50)
        ? { f: 'read', argument: null }
        : { f: 'write', argument: unique === 0 ? 'a' : random.pick(TEXTS) },
    answer: (state: unknown, { f, argument }: { f: string; argument: unknown }) => {
      const next = f === 'write' ? argument : state;
      return { state: next, result: next };
    },
    wrong: (random: Random, { f }: { f: string }, result: unknown) => (f === 'read' ? random.pick(TEXTS) : result),
  },
};

/** A column of texts cannot have the number 7 beside the text "7". */
const writable = subjects.filter(({ name }) => name !== 'key-value, confusable texts');

test.for([...writable, texts])('$name', async ({ spec, subject }) => {
  const decided: boolean[] = [];
  for (const seed of seeds(scaled(subject === texts.subject ? 3000 : 150))) {
    const history = randomHistory(subject, SHAPE, seed);
    const lines = jsonLinesOf(history.operations.map((entry) => ({ ...entry, time: undefined })));
    const expected = await checkContent('h.jsonl', lines, '--spec', spec);
    const table = tableOf(history, new Random(seed));
    for (const flags of [[], ['--sort']]) {
      const { code } = await checkContent('h.csv', table, '--spec', spec, ...flags);
      expect([expected.code, 2, 254], table).toContain(code);
      if (flags.length > 0) decided.push(code === expected.code);
    }
  }
  expect(decided.filter(Boolean).length).toBeGreaterThan(decided.length / 2);
});
