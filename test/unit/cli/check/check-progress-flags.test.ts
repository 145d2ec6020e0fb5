import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkContent, linesOf, readBack } from '../../../helpers/check-content.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';
import { timedRecords } from '../../../helpers/timed-records.ts';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const STALLED = read('../../../fixtures/histories/no-success-under-the-fault.jsonl');

const check = (content: string, flags: string) => checkContent('history', content, ...flags.split(' '));
const timed = (...lines: readonly string[]): string =>
  timedRecords('start-partition 100', 'stop-partition 200', ...lines)
    .map((record) => `${JSON.stringify(record)}\n`)
    .join('');

test.each([
  '--spec cas-register',
  '--spec cas-register --checker porcupine',
  '--workload session-guarantees --only write',
  '--progress',
])('a fault without a success is noted with %s', async (flags) => {
  const content = flags.includes('sessions') ? STALLED.replace(/"value":(\d)/g, '"value":["k",$1]') : STALLED;
  const { out } = await check(content, flags);
  expect(out).toContain('note: no operation succeeded during the partition at 0.060 s');
  expect(out.includes('note: never succeeded: cas (4 invoked: 4 failed)')).toBe(!flags.includes('--only'));
});

test('transactions are counted while they are streamed', async () => {
  const content = `${linesOf('0 invoke txn [["append",1,1]]', '0 ok txn [["append",1,1]]', '"nemesis" info kill')}${linesOf('0 invoke txn [["append",1,2]]', '0 fail txn [["append",1,2]]')}`;
  expect((await check(content, '--isolation serializable')).out).toContain('during the kill at operation 2');
});

test('a history with progress has no note', async () => {
  expect((await check(readBack, '--spec register')).out).not.toContain('note');
});

test('the tables are those of the docs', async () => {
  const { out } = await check(STALLED, '--spec cas-register --progress');
  expect(out).toMatch(/write +5 +1 +0 +4 +0 of 4/);
  expect(out).toMatch(/1 partition +0.060 s +0.400 s +8 +0 +4 +4 +0 +40 ms/);
  expect(read('../../../../docs/reference/progress.md')).toContain(out.slice(out.indexOf('  note')));
});

test('--json and the page have the numbers, whichever way the file is read', async () => {
  const folder = temporaryFolder();
  for (const flags of ['', ` --out ${folder}`])
    expect(JSON.parse((await check(STALLED, `--spec cas-register --json${flags}`)).out)).toMatchObject({
      results: [{ progress: { faults: [{ kind: 'partition', toNanos: 4e8, during: { ok: 0, fail: 4, info: 4 } }] } }],
    });
  const page = readFileSync(join(folder, readdirSync(folder)[0]!), 'utf8');
  expect(page).toContain('no operation succeeded during the partition');
  expect(page).toContain('<td>0 of 4</td>');
});

test.each([
  [STALLED, '--spec cas-register --require-success overall', 1, 'never-succeeded: no cas succeeded'],
  [STALLED, '--require-success under-faults --only write', 1, 'no write succeeded during a fault'],
  [STALLED, '--progress --only write', 0, 'operations-succeed: holds'],
  [timed('read 201 280'), '--max-recovery 50ms', 1, 'the first operation succeeded 80 ms after fault 1 (partition)'],
  [timed('read 201 280'), '--max-recovery 80ms', 0, 'timely-recovery: holds'],
  [timed('pay 201 210 fail declined'), '--max-recovery 5ms', 1, 'not-recovered'],
  [timed('pay 201 204 fail declined'), '--max-recovery 5ms --expected-error declined', 0, 'holds'],
  [readBack, '--spec register --max-recovery 1s', 2, 'the history records no fault'],
  [timed('read 201 210'), '--spec register --max-recovery 1s', 2, 'timely-recovery: holds'],
  [readBack + linesOf('"nemesis" info shrink'), '--require-success under-faults', 2, 'rename shrink'],
  [readBack + linesOf('"nemesis" info kill'), '--max-recovery 1s', 254, 'history: the history has no times'],
  [readBack, '--require-success always', 254, 'each-fault'],
  [readBack, '--progress --initial 0', 254, 'does not apply'],
])('verdict %#', async (content, flags, code, text) => {
  const result = await check(content, flags);
  expect(result.out + result.err).toContain(text);
  expect(result.code).toBe(code);
});
