import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import type { ShrinkDocument } from '../../src/actions/cases/shrink.ts';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const JOBS = resolve('test/fixtures/services/calls/jobs.ts');

test('the default faults lose the reply that carries a job, and the case shrinks to it and replays', async () => {
  const cwd = temporaryFolder();
  const json = async (...args: string[]): Promise<unknown> =>
    JSON.parse((await runBuiltCli([...args, '--workers', '1', '--json'], { cwd })).out);
  const { failures } = (await json('run', JOBS, '--seeds', '2..2', '--no-shrink')) as RunDocument;
  const shrunk = (await json('shrink', failures[0]!.caseFile!, '--module', JOBS)) as ShrinkDocument;
  expect(shrunk.after).toMatchObject({ faults: 1, operations: 2 });
  expect(shrunk.scenario.join().match(/loses the [^"]*"[^"]*"/g)).toEqual(['loses the reply to "POST /take"']);
  const replayed = await runBuiltCli(['replay', shrunk.caseFile, '--module', JOBS], { cwd });
  expect(replayed).toMatchObject({ code: 1, out: expect.stringContaining('identical to the previous run') });
});

test('a pass names the call that never failed', async () => {
  const cwd = temporaryFolder();
  const flags = ['--variant', 'fixed', '--faults', 'lost-call,stalled-call', '--seeds', '1..4', '--workers', '1'];
  const { code, out } = await runBuiltCli(['run', JOBS, ...flags, '--out', 'reports'], { cwd });
  expect([code, out]).toEqual([0, expect.stringContaining('1 of 3 distinct calls never failed: "POST /metrics"')]);
  expect(readFileSync(join(cwd, 'reports/index.html'), 'utf8')).toContain('<code>POST /metrics</code>');
});
