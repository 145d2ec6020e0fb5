import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { writeProject } from '../helpers/project.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';

const JUNIT = ['--reporter', 'junit=junit.xml'];

test.each(['SIGINT', 'SIGKILL'])('the JUnit file of an earlier run does not survive %s', async (signal) => {
  const cwd = writeProject({ 'junit.xml': '<testsuites/>', 'test.mjs': `process.kill(process.pid, '${signal}');` });
  expect((await runBuiltCli(['run', 'test.mjs', ...JUNIT], { cwd })).code).toBeNull();
  expect(existsSync(join(cwd, 'junit.xml'))).toBe(false);
});

// In each test, a folder or a file is in the way.
test.each(['reports/index.html/file', 'reports/cases'])('run reports a violation despite %s', async (obstacle) => {
  const cwd = writeProject({ [obstacle]: '' });
  const args = ['run', 'dynamo', '--variant', 'equal-clocks-concurrent', '--seed', '1', '--ops', '60', '--no-shrink'];
  expect(await runBuiltCli([...args, ...JUNIT], { cwd })).toMatchObject({
    code: 1,
    err: expect.stringMatching(/EISDIR|EEXIST/),
  });
  expect(readFileSync(join(cwd, 'junit.xml'), 'utf8')).toContain('<failure');
});

test('explain reports a violation without its page', async () => {
  const cwd = writeProject({ 'why.html/file': '' });
  const args = [
    'explain',
    resolve('histories/spanner/no-commit-wait.case.json'),
    '--explanation',
    'why.json',
    '--workers',
    '1',
  ];
  expect(await runBuiltCli(args, { cwd })).toMatchObject({
    code: 1,
    out: expect.stringContaining('report: not written'),
  });
});

test('check reports a violation without its page', async () => {
  const entries = ['invoke', 'ok'].map((type) => JSON.stringify({ process: 0, type, f: 'read', value: 7 }));
  const cwd = writeProject({ 'page.html/file': '', 'history.jsonl': entries.join('\n') });
  const args = ['check', 'history.jsonl', '--spec', 'register', '--checker', 'porcupine', '--visualize', 'page.html'];
  expect(await runBuiltCli(args, { cwd })).toMatchObject({ code: 1, err: expect.stringContaining('EISDIR') });
});
