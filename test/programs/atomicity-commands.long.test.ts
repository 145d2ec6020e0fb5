import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { hasRealPostgres } from '../../src/services/stores/postgres/server.ts';
import { BUILT_MAIN } from '../helpers/campaign/built-process.ts';
import { CAUSES, copyCourses } from '../helpers/courses.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

test('a case still finds its race when the statements have changed', async ({ skip }) => {
  skip(!hasRealPostgres(), 'needs PostgreSQL');
  const { cli, read, write } = copyCourses();
  const { failures, results } = JSON.parse(
    (await cli('campaign --seeds 1..2 --workers 1 --faults none --json')).out,
  ) as RunDocument;
  expect(failures.map(({ cause, runs }) => [cause, runs])).toEqual(CAUSES.map((cause) => [cause, 2]));
  expect(results[0]!.guarantees[0]!.exercised['interruptions']).toBe(0);
  expect((await cli('report reports')).code).toBe(0);
  write(
    'server.mjs',
    read('server.mjs').replace('title = $1, room = $2', () => 'room = $2, title = $1'),
  );
  expect(await cli(`replay ${failures[0]!.caseFile}`)).toMatchObject({
    code: 1,
    out: expect.stringContaining('lost-update'),
  });
});

test('PGlite, which hides the races, gives no pass', async () => {
  expect(await copyCourses('embedded').cli('run')).toMatchObject({
    code: 2,
    out: expect.stringContaining('transactions cannot race'),
  });
});

test.each(['--ops 5', '--clients 3', '--faults crash'])('%s is refused', async (flag) => {
  expect(await copyCourses().cli(`run ${flag}`)).toMatchObject({
    code: 254,
    err: expect.stringContaining('an atomicity test'),
  });
});

test('an unknown operation and an invalid baseline are refused', async () => {
  const { cli, write } = copyCourses();
  expect(await cli('run --select enrol')).toMatchObject({
    code: 254,
    err: expect.stringContaining('unknown operation "enrol"'),
  });
  write('atomic.baseline.json', '{ "format": "capcheck-baseline/1", "accept": [{ "table": "courses" }] }');
  expect(await cli('run')).toMatchObject({
    code: 254,
    err: expect.stringMatching(/atomic.baseline.json: accept\[0\] needs a "reason"/),
  });
});

test.for(['run', 'live'])('Ctrl-C keeps what %s has found', async (command, { skip }) => {
  skip(!hasRealPostgres(), 'needs PostgreSQL');
  const args = [BUILT_MAIN, command, resolve('examples/courses/atomic.ts'), '--exhaustive'];
  const child = spawn(process.execPath, args, { cwd: temporaryFolder(), detached: true });
  let progress = '';
  child.stderr.on('data', (chunk: Buffer) => {
    if (!progress.includes('found [') && String(chunk).includes('found [')) process.kill(-child.pid!, 'SIGINT');
    progress += String(chunk);
  });
  const [out] = await Promise.all([text(child.stdout), once(child, 'close')]);
  expect(progress).not.toContain('injecting faults');
  expect(out, progress).toMatch(/^1\. \[lost or repeated\].*report: /s);
});
