import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { entryFile, PROGRAMS } from '../../src/support/package-files.ts';
import { calls, jsonLinesOf } from '../helpers/calls.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

function checkInSmallHeap(lines: readonly string[], ...flags: string[]) {
  const file = join(temporaryFolder(), 'history.jsonl');
  writeFileSync(file, lines.map((line) => jsonLinesOf(calls(line))).join(''));
  const command = [fileURLToPath(entryFile(PROGRAMS.command)), 'check', file, '--spec', 'register', ...flags];
  return spawnSync(process.execPath, ['--max-old-space-size=32', ...command], { encoding: 'utf8' });
}

test('a check that fills the heap is unknown', () => {
  const lines = Array.from({ length: 4000 }, (_, i) => `write [${i}${',{}'.repeat(500)}]`);
  const { status, stdout, stderr } = checkInSmallHeap(lines, '--json');
  expect(stderr).not.toContain('GCs');
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringContaining('--max-old-space-size') as unknown,
  });
  expect(status).toBe(2);
});

test('a check that fits keeps its output and exit code', () => {
  expect(checkInSmallHeap(['write 1', 'read → 2'])).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('thin-air-read') as unknown,
  });
  expect(checkInSmallHeap(['wrote 1'])).toMatchObject({
    status: 254,
    stderr: expect.stringContaining('unknown operation') as unknown,
  });
});

const COMMAND = fileURLToPath(entryFile(PROGRAMS.command));

/** A history whose values take far more heap than text. */
function largeFile(): string {
  const file = join(temporaryFolder(), 'history.jsonl');
  const lines = Array.from({ length: 40_000 }, (_, i) => `add [${i}${',{}'.repeat(30)}]`);
  writeFileSync(file, lines.map((line) => jsonLinesOf(calls(line))).join(''));
  return file;
}

test.each([
  ['standard input', 'cat "$2" | "$0" --max-old-space-size=32 "$1" check - --workload set'],
  ['a substituted pipe', '"$0" --max-old-space-size=32 "$1" check /dev/fd/5 --workload set 5< <(cat "$2")'],
  ['a followed file', '"$0" --max-old-space-size=32 "$1" check "$2" --follow --idle-timeout 1s --workload set'],
])('a check of %s that fills the heap is unknown', (_, script) => {
  const { status, stdout } = spawnSync('bash', ['-c', script, process.execPath, COMMAND, largeFile()], {
    encoding: 'utf8',
  });
  expect([status, stdout]).toEqual([2, expect.stringMatching(/^unknown: .*--max-old-space-size/)]);
});

test('readHistory throws an error that a program can catch', () => {
  const program = `const { readHistory } = await import(${JSON.stringify(entryFile('api/index'))});
    await readHistory(${JSON.stringify(largeFile())}).catch(({ message }) => console.log(message));`;
  const args = ['--max-old-space-size=64', '--input-type=module', '--eval', program];
  expect(spawnSync(process.execPath, args, { encoding: 'utf8' })).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('--max-old-space-size'),
  });
});

/** The overlapping additions to a log have exponentially many states. */
const LARGE_STATES = `
  const spec = { name: 'log', operations: ['add', 'read'], initial: [], step: (log, { f, argument }) => f === 'add' ? [[...log, argument]] : [] };
  const adds = (type) => Array.from({ length: 14 }, (_, process) => ({ process, type, f: 'add', value: process }));
  const reads = ['invoke', 'ok'].map((type) => ({ process: 0, type, f: 'read', value: 1 }));
  const history = historyFrom([...adds('invoke'), ...adds('ok'), ...reads]);
  const guarantees = [linearizable({ spec, memoryBytes: 2 ** 32 })];`;

/** Each key is small in the history, and has a copy in the checker. */
const MANY_KEYS = `
  const key = 'k'.repeat(4000);
  const records = Array.from({ length: 30_000 }, (_, i) => ({ process: 0, f: 'write', value: [[key, i], i] }));
  const history = historyFrom(records.flatMap((record) => ['invoke', 'ok'].map((type) => ({ ...record, type }))));
  const { guarantees } = workloads.named('session-guarantees');`;

const ENDLESS = `
  const history = historyFrom([]);
  const guarantees = [{ name: 'endless', check() { for (const all = []; ; ) all.push(identityOf([all.length])); } }];`;

test.each([
  ['a search', LARGE_STATES, 'guarantees[0].check(history)'],
  ['a guarantee', MANY_KEYS, 'guarantees[0].check(history)'],
  ['a claim', ENDLESS, 'checkClaim(history, { guarantees, tradeoffs: [] }).guarantees[0].verdict'],
])("%s that fills the heap of a user's program is unknown", (_, setup, check) => {
  const program = `const { historyFrom, linearizable, workloads } = await import(${JSON.stringify(entryFile('api/index'))});
    const { checkClaim, identityOf } = await import(${JSON.stringify(entryFile('api/unstable/checkers'))});
    ${setup}
    const { verdict, reason } = ${check};
    console.log(verdict, reason);`;
  const args = ['--max-old-space-size=64', '--input-type=module', '--eval', program];
  expect(spawnSync(process.execPath, args, { encoding: 'utf8' })).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^unknown .*--max-old-space-size/),
  });
});

/** Follows a short file in a process group of its own, as a shell would. */
async function follow() {
  const file = join(temporaryFolder(), 'history.jsonl');
  writeFileSync(file, jsonLinesOf(calls('write 1')));
  const child = spawn(process.execPath, [COMMAND, 'check', file, '--follow', '--spec', 'register'], { detached: true });
  await once(child.stderr, 'data');
  return child;
}

test('Ctrl-C, which reaches a whole process group, still gets a report', async () => {
  const child = await follow();
  const [out, exit] = [child.stdout.toArray(), once(child, 'exit')];
  process.kill(-child.pid!, 'SIGINT');
  expect((await out).join('')).toContain('was interrupted');
  expect(await exit).toEqual([130, null]);
});

test('no process stays behind if the command is killed', async () => {
  const child = await follow();
  child.kill('SIGKILL');
  // Standard output ends only when the guarded process has ended too.
  expect(await child.stdout.toArray()).toEqual([]);
});
