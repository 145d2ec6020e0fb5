import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { createMonitor } from '../../../src/checkers/core/online/monitor.ts';
import { specNames, specOf } from '../../../src/checkers/linearizability/specs/catalogue.ts';
import { columnsOf } from '../../../src/history/columns.ts';
import { mayBeNote } from '../../../src/history/notes.ts';
import { historyFrom, type OperationRecord, readColumns, readHistory } from '../../../src/history/read.ts';
import { CATALOGUE, workloadNamed } from '../../../src/workloads/catalogue/catalogue.ts';
import { REQUIRED_OPTIONS } from '../../helpers/catalogue-samples.ts';
import { checkContent, linesOf } from '../../helpers/check-content.ts';

const recordsOf = (text: string): OperationRecord[] =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as OperationRecord);
const streamOf = (text: string): Readable => Readable.from([Buffer.from(text)]);

const WRITE = ['0 invoke write 3', '0 ok write 3'];
const READ = ['1 invoke read', '1 ok read 3'];

describe.each([
  ['before all operations', ['1 info prepare', '1 info prepare', ...WRITE, ...READ]],
  ['between operations', [...WRITE, '0 info dump 7', '1 info dump 7', ...READ]],
  ['during an operation', [...WRITE, '1 invoke read', '1 info reconnect', '1 ok read 3']],
  ['of a named client', [...WRITE, '"a" invoke read', '"a" info reconnect', '"a" ok read 3']],
])('a note %s', (_, lines) => {
  const text = linesOf(...lines);

  test('leaves the operations as they are, in every reader', async () => {
    const history = await readHistory(streamOf(text));
    expect(history.invocations.map(({ invoke, outcome }) => `${invoke.process} ${outcome}`)).toEqual(['0 ok', '1 ok']);
    expect(historyFrom(recordsOf(text)).operations).toEqual(history.operations);
    expect(await readColumns(streamOf(text))).toEqual(columnsOf(history));
    const monitor = createMonitor({ spec: 'register' });
    for (const record of recordsOf(text)) monitor.add(record);
    expect(monitor.end().verdict).toBe('holds');
  });

  test('is named in the result, and hides no violation', async () => {
    const { code, out } = await checkContent('h.jsonl', text, '--spec', 'register');
    expect([code, out]).toEqual([0, expect.stringContaining('are notes that changed nothing')]);
    const stale = linesOf(...lines.map((line) => line.replace('ok read 3', 'ok read 4')));
    expect((await checkContent('h.jsonl', stale, '--spec', 'register')).code).toBe(1);
  });
});

test("Jepsen's notes have no value, and need not be listed in --only", async () => {
  const text = `{:type :info, :f :warm-up, :process 2}
{:type :invoke, :f :write, :value 8, :process 2}
{:type :ok, :f :write, :value 8, :process 2}
{:type :invoke, :f :read, :value nil, :process 0}
{:type :ok, :f :read, :value 8, :process 0}
`;
  expect((await checkContent('h.edn', text, '--spec', 'register', '--only', 'read', '--only', 'write')).code).toBe(0);
});

test.each([
  ['its name was invoked before', ['0 invoke swap 3', '0 ok swap 3', '1 info swap 4']],
  ['its name is invoked later', ['0 invoke read', '0 ok read', '1 info swap 4', '0 invoke swap 3']],
  ['it is a standard operation', ['0 invoke read', '0 ok read', '1 info write 3', ...READ]],
  ['it is a transaction', ['0 invoke read', '0 ok read', '1 info batch [["w",1,2]]']],
])('an info entry without an invocation is refused if %s', async (_, lines) => {
  const text = linesOf(...lines);
  await expect(readHistory(streamOf(text))).rejects.toThrow('without an invocation');
  await expect(readColumns(streamOf(text))).rejects.toThrow('without an invocation');
  expect(() => historyFrom(recordsOf(text))).toThrow('without an invocation');
});

test('the exact reader refuses a note', async () => {
  const text = linesOf('1 info prepare', ...WRITE);
  await expect(readHistory(streamOf(text), { renumber: false })).rejects.toThrow('without an invocation');
});

test('a note does not stand in for a lost completion', async () => {
  const text = linesOf('0 invoke write 3', '0 info reconnect', '0 invoke write 4');
  await expect(readHistory(streamOf(text))).rejects.toThrow('while operation 0 is pending');
});

test('no operation of a built-in spec or workload can be a note', () => {
  const names = [
    ...specNames.flatMap((name) => specOf(name).operations),
    ...CATALOGUE.flatMap(({ name }) => Object.keys(workloadNamed(name, REQUIRED_OPTIONS[name]?.[0]).operations)),
  ];
  expect(names.filter((f) => mayBeNote({ type: 'info', f }))).toEqual([]);
});
