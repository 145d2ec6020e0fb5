import { spawn } from 'node:child_process';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { beforeEach, expect, test } from 'vitest';
import { requireHosts } from '../helpers/programs.ts';
import { runStarting, STARTING } from '../helpers/starting.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

beforeEach((context) => requireHosts(context, '/usr/bin/python3', 'redis-server'));

test.each([
  ['run', 'slow-server'],
  ['live', 'slow-server'],
  ['run', 'unnamed-server'],
  ['live', 'unnamed-server'],
  ['live --proxies', 'unnamed-server'],
])('%s: the %s is awaited, although it is as idle as a worker', async (command, variant) => {
  expect(await runStarting(command, variant)).toMatchObject({ code: 0 });
});

test.each(['run', 'live'])('%s: a worker that keeps exiting is not ready', async (command) => {
  const { out, err } = await runStarting(command, 'crashing-worker');
  expect(out + err).toContain('worker exited 3 times');
  expect(out + err).not.toContain('real processes instead');
});

test.for(['run', 'live'])(
  '%s shows the error of ready while it waits, without secrets',
  async (command, { onTestFinished }) => {
    const args = [resolve('dist/cli/main.js'), command, STARTING, '--variant=never-ready', '--workers=1'];
    const child = spawn(process.execPath, args, { cwd: temporaryFolder() });
    onTestFinished(() => void child.kill('SIGKILL'));
    let line = '';
    for await (line of createInterface({ input: child.stderr })) if (line.includes('booting')) break;
    expect(line).toMatch(/waiting for api: "ready" threw Error: 503 for .*; last output: booting/);
    expect(line).not.toContain('k3Jd8sLq0Zx7');
  },
);
