import { beforeEach, expect, test } from 'vitest';
import { migratedProject } from '../helpers/migrated-project.ts';
import { requireHosts } from '../helpers/programs.ts';
import { writeProject } from '../helpers/project.ts';

beforeEach((context) => requireHosts(context, '/usr/bin/python3', 'redis-cli'));

test('a new and a changed migration replace the cached state', async () => {
  const { folder, run } = migratedProject();
  expect(await run('a', '--variant=in-redis')).toMatchObject({ code: 0 });
  writeProject({ 'steps/2': 'b' }, folder);
  expect(await run('ab', '--variant=in-redis')).toMatchObject({ code: 0 });
  writeProject({ 'steps/1': 'c' }, folder);
  expect(await run('cb', '--variant=in-redis')).toMatchObject({ code: 0 });
});

test.each([
  ['the files that migrations write, link and remove', 'everywhere', 'aanew'],
  ['bytecode', 'bytecode', 'kept'],
])('a run begins with %s', async (_, variant, expected) => {
  expect(await migratedProject().run(expected, `--variant=${variant}`)).toMatchObject({ code: 0 });
});

test.each([[[]], [['--live', '--proxies']]])('a failed migration is reported with its output, with the flags %j', async (flags) => {
  const { code, err } = await migratedProject().run('', '--variant=failing', ...flags);
  expect(code).toBe(254);
  expect(err).toMatch(/api: the migration "sh -c echo .*" exited with code 3\.[^]*error: no table 42/);
});
