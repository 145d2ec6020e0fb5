import { beforeEach, expect, test } from 'vitest';
import { requireHosts } from '../helpers/programs.ts';
import { runStarting } from '../helpers/starting.ts';

beforeEach((context) => requireHosts(context, '/usr/bin/python3', 'redis-server'));

test.each(['run', 'live --proxies'])('%s: a worker needs no ready hook', async (command) => {
  expect(await runStarting(command, 'default')).toMatchObject({ code: 0 });
});

test('a refusal of the simulation has the command for a live run', async () => {
  const { err } = await runStarting('run', 'forking');
  expect(err).toMatch(
    /cluster\.fork cannot be simulated.*npx capcheck live \S+starting\/test\.ts --variant forking\n/s,
  );
});
