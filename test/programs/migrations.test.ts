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
