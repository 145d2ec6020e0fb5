import { beforeEach, expect, test } from 'vitest';
import { requireHosts } from '../helpers/programs.ts';
import { runStarting } from '../helpers/starting.ts';

beforeEach((context) => requireHosts(context, '/usr/bin/python3', 'redis-server'));

test.each(['run', 'live --proxies'])('%s: a worker needs no ready hook', async (command) => {
  expect(await runStarting(command, 'default')).toMatchObject({ code: 0 });
});

test.each(['run', 'live --proxies'])(
  '%s: a failed setup names its request, and quotes only that host',
  async (command) => {
    const { err } = await runStarting(command, 'hanging-up');
    expect(err).toMatch(
      /setup failed: GET http:\/\/api:8000\/hang-up: fetch failed: .*\nLast output of api:\n  hanging up\n/,
    );
    expect(err).not.toContain('unrelated');
  },
);

test.each([
  ['run', 'second-port'],
  ['live', 'second-port'],
  ['live --proxies', 'second-port'],
  ['run', 'unused-port'],
])('%s: a command is awaited on the port that the test names, but not forever (%s)', async (command, variant) => {
  expect(await runStarting(command, variant)).toMatchObject({ code: 0 });
});

test('with proxies, two hosts can have the same port in a variable of any name', async () => {
  expect(await runStarting('live --proxies', 'named-variable')).toMatchObject({ code: 0 });
});

test('a refusal of the simulation has the command for a live run', async () => {
  const { err } = await runStarting('run', 'forking');
  expect(err).toMatch(
    /cluster\.fork cannot be simulated.*npx capcheck live \S+starting\/test\.ts --variant forking\n/s,
  );
});
