import { symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { whyNoNamespaces } from '../../src/services/support/machine.ts';
import { migratedProject } from '../helpers/migrated-project.ts';
import { requireHosts } from '../helpers/programs.ts';
import { writeProject } from '../helpers/project.ts';

beforeEach((context) => {
  context.skip(whyNoNamespaces() !== undefined, 'requires network namespaces');
  requireHosts(context, '/usr/bin/python3', 'redis-cli', 'psql', 'mariadb');
});

const RESTORED = 'restoring the migrated data';

test.each(['in-postgres', 'in-mariadb', 'in-durable-redis'])(
  '%s: data is reused until a migration changes',
  async (variant) => {
    const { folder, run } = migratedProject('live');
    symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
    expect(await run('a', `--variant=${variant}`)).toMatchObject({ code: 0 });
    expect(await run('a', `--variant=${variant}`)).toMatchObject({ code: 0, err: expect.stringContaining(RESTORED) });
    writeProject({ 'steps/1': 'b' }, folder);
    expect(await run('b', `--variant=${variant}`)).toMatchObject({ code: 0 });
  },
);

test('a changed schema replaces the cached data', async () => {
  const { folder, run } = migratedProject('live');
  expect(await run('a a a', '--variant=in-all')).toMatchObject({ code: 0 });
  writeProject({ 'schema.sql': "create table other as select 'x' as v;" }, folder);
  expect(await run('x a a a', '--variant=in-all')).toMatchObject({ code: 0 });
});

test.each([
  ['configured', 'hz 7', [], 'their changes to db cannot be cached'],
  ['default', 'a', [], "outside their host's data folder"],
  ['stored-address', 'PONG', ['--proxies'], 'differs in each run'],
  ['rendered-address', 'PONG', ['--proxies'], 'differs in each run'],
  ['changed-by-service', 'a', ['--proxies'], 'holds'],
])('%s: the migrations run again', async (variant, expected, flags, text) => {
  const { run } = migratedProject('live');
  await run(expected, `--variant=${variant}`, ...flags);
  expect(await run(expected, `--variant=${variant}`, ...flags)).toMatchObject({
    code: 0,
    out: expect.stringContaining(text),
    err: expect.not.stringContaining(RESTORED),
  });
});
