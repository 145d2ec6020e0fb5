import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../../../src/checkers/linearizability/check-linearizability.ts';
import { columnsOf } from '../../../../src/history/columns.ts';
import { historyFrom, type OperationRecord } from '../../../../src/history/read.ts';
import { checkInParts } from '../../../../src/search/parallel-check/check-in-parts.ts';
import { checkContent } from '../../../helpers/check-content.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const MAELSTROM = readFileSync(
  new URL('../../../fixtures/histories/impossible-rejection.edn', import.meta.url),
  'utf8',
);

type Records = readonly OperationRecord[];

const call = (f: string, value: unknown, completion: Partial<OperationRecord> = {}, process = 0): Records => [
  { process, type: 'invoke', f, value },
  { process, type: 'ok', f, value, ...completion },
];
const write = (value: unknown): Records => call('write', ['k', value]);
const read = (value: unknown): Records => call('read', ['k', null], { value: ['k', value] });
const cas = (old: unknown, error: unknown, type: 'fail' | 'info' = 'fail'): Records =>
  call('cas', ['k', [old, 9]], { type, error }, 1);

const check = (content: string | readonly object[], flags: string) =>
  checkContent(
    'history',
    typeof content === 'string' ? content : content.map((record) => `${JSON.stringify(record)}\n`).join(''),
    ...flags.split(' '),
  );

describe('lin-kv', () => {
  test('a key that "does not exist" between two reads of it', async () => {
    const { code, out } = await check(MAELSTROM, '--workload lin-kv');
    expect(code).toBe(1);
    expect(out).toContain(`impossible-rejection: key 0: client 1's rejected cas [4,1] → "key-does-not-exist"`);
    expect(out).toContain('the error key-does-not-exist means that the key did not exist');
  });

  test.each([
    ['--workload lin-kv --checker porcupine', 1],
    ['--workload lin-kv --initial 0', 1],
    ['--workload lin-kv --ignore-errors', 2],
    ['--workload lin-kv --only read --only write', 0],
    ['--spec cas-register --independent', 2],
    ['--spec cas-register --independent --rejection key-does-not-exist=absent', 1],
  ])('%s', async (flags, code) => {
    expect((await check(MAELSTROM, flags)).code).toBe(code);
  });

  const pendingWrite: Records = [{ process: 2, type: 'invoke', f: 'write', value: ['k', 5] }];
  const notFound = call('read', ['k', null], { type: 'fail', error: 20 });

  test.each<[string, readonly Records[], string, number]>([
    ['a matching value', [write(4), cas(4, 22), read(4)], '', 1],
    ['another value', [write(4), cas(3, 22), read(4)], '', 0],
    ['a write of unknown outcome that no read returns', [write(4), read(4), pendingWrite, cas(4, 22)], '', 0],
    ['the old value after such a write', [write(4), pendingWrite, cas(4, 22), read(4)], '', 1],
    ['an absent key', [notFound, cas(4, 20), cas(4, 22), cas(null, 22), write(4), read(4)], '', 0],
    ['a read that finds no key after a write', [write(4), notFound], '', 1],
    ['an unknown outcome', [write(4), cas(4, 22, 'info'), read(4)], '', 0],
    ['another error', [write(4), cas(4, ['temporarily-unavailable', 'key-does-not-exist']), read(4)], '', 2],
    ['a default value', [read(0), cas(0, 20), cas(0, 22), write(4), read(4)], ' --initial 0', 0],
  ])('%s', async (_, calls, flags, code) => {
    expect((await check(calls.flat(), `--workload lin-kv${flags}`)).code).toBe(code);
  });

  test("the error in Jepsen's history.txt", async () => {
    const lines = [':invoke\t:write\t[0 4]', ':ok\t:write\t[0 4]', ':invoke\t:read\t[0 nil]'];
    const text = [...lines, ":fail\t:read\t[0 nil]\t[:key-does-not-exist can't find {0]"].map((line) => `0\t${line}\n`);
    expect((await check(text.join(''), '--workload lin-kv')).code).toBe(1);
  });

  test('the page shows the orders that were tried', async () => {
    const folder = temporaryFolder();
    await check([write(4), cas(4, 22), read(4)].flat(), `--workload lin-kv --out ${folder}`);
    expect(readFileSync(join(folder, readdirSync(folder)[0]!), 'utf8')).toContain('id="linearization"');
  });
});

describe('--rejection', () => {
  const flags = '--spec cas-register --independent --rejection not-found=absent';

  test.each([
    ['NotFound'],
    ['NOT_FOUND'],
    ['not found: k'],
    [['not-found', 'k']],
    [{ code: 404, name: 'NotFound' }],
    [{ error: { type: 'not-found' } }],
  ])('matches %j', async (error) => {
    expect((await check([write(4), cas(4, error), read(4)].flat(), flags)).code).toBe(1);
  });

  test('warns of an error that does not occur', async () => {
    const { code, out } = await check([write(4), cas(4, 'leader not found'), read(4)].flat(), flags);
    expect(code).toBe(2);
    expect(out).toContain('the error not-found was not checked');
  });

  test('makes the error definite in a log without outcomes', async () => {
    const log = [
      { process: 0, f: 'put', value: 'a', call: 1, return: 2 },
      { process: 0, f: 'get', call: 3, return: 4, result: 'a' },
      { process: 0, f: 'get', call: 5, return: 6, error: 'not found' },
    ];
    expect((await check(log, '--spec key-value')).code).toBe(2);
    expect((await check(log, '--spec key-value --rejection not-found=absent')).code).toBe(1);
  });

  test.each([
    ['--spec cas-register --rejection gone=missing', 'absent, present, mismatch, absent-or-mismatch'],
    ['--spec cas-register --rejection gone', 'not-found=absent'],
    ['--spec counter --rejection gone=absent', 'unknown counter condition "absent". Available: none.'],
    ['--spec register --rejection gone=absent --ignore-errors', 'mutually exclusive'],
    ['--workload set --rejection gone=absent', 'does not apply'],
  ])('%s is rejected', async (wrong, message) => {
    const { code, err } = await check(MAELSTROM, wrong);
    expect(code).toBe(254);
    expect(err).toContain(message);
  });
});

test('the library refuses an unknown condition', () => {
  const options = { spec: 'register', rejections: { gone: 'mismatch' } } as const;
  expect(() => checkLinearizability(historyFrom(write(1)), options)).toThrow('mismatch');
});

test('a history that is divided for threads keeps its errors', async () => {
  const others = Array.from({ length: 25_000 }, (_, i) => call('write', [i % 2, i]));
  const columns = columnsOf(historyFrom([...others, write(4), cas(4, 22)].flat()), { independent: true });
  const verdict = await checkInParts(columns, { spec: 'cas-register', maelstromErrors: true }, 1);
  expect(verdict).toMatchObject({ anomalies: [{ kind: 'impossible-rejection' }] });
});
