import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { migratedProject } from '../helpers/migrated-project.ts';
import { requireHosts } from '../helpers/programs.ts';
import { writeProject } from '../helpers/project.ts';

beforeEach((context) => requireHosts(context, '/usr/bin/python3', 'redis-cli', 'psql', 'flock'));

const FLAGS = ['--variant=in-all', '--proxies'];

test('migrated data survives a failed start, and concurrent runs apply a new migration once', async () => {
  const { folder, run } = migratedProject('live');
  writeProject({ 'broken/flag': '' }, folder);
  expect(Object.values(await run('a a a', ...FLAGS)).join()).toContain('later exited 3 times');
  rmSync(join(folder, 'broken/flag'));
  expect(await run('a a a', ...FLAGS)).toMatchObject({ code: 0, err: expect.not.stringContaining('running sh') });

  writeProject({ 'steps/2': 'b' }, folder);
  const runs = await Promise.all(['one', 'two'].map((out) => run('ab ab ab', ...FLAGS, `--out=${out}`)));
  expect(runs).toMatchObject([{ code: 0 }, { code: 0 }]);
  expect(runs.filter(({ err }) => err.includes('running sh'))).toHaveLength(1);
});
