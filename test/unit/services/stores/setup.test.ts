import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it, vi } from 'vitest';
import { postgres } from '../../../../src/services/stores/postgres/postgres.ts';
import { redis } from '../../../../src/services/stores/redis/redis.ts';
import { requireFrom, usesServer } from '../../../../src/services/stores/simulated/engines.ts';
import { readSqlFiles } from '../../../../src/services/stores/sql/files.ts';
import { writeProject } from '../../../helpers/project.ts';
import { prepare } from '../../../helpers/stores/run-client.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

it('names a missing package with its install command', () => {
  const missing = { name: 'not-installed', version: '1.0.0', help: 'npm install not-installed' };
  expect(() => requireFrom(missing, temporaryFolder())).toThrow('is not installed. npm install not-installed');
});

it("prefers the project's copy of a package, and refuses an untested version", async () => {
  const project = temporaryFolder();
  const folder = join(project, 'node_modules', 'js-redis-server');
  mkdirSync(join(folder, 'dist'), { recursive: true });
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ version: '0.2.0', main: 'dist/index.js' }));
  writeFileSync(join(folder, 'dist', 'index.js'), '');
  await expect(prepare(redis(), project)).rejects.toThrow(
    /0\.2\.0 is installed, but 0\.3\.0 is required.*npm install/s,
  );
});

it('orders migrations by number, without down migrations', () => {
  const files = readSqlFiles('postgres', ['migrations'], 'test/fixtures/services');
  expect(files.map(({ path }) => basename(path))).toEqual(['9_accounts.sql', '10_rows.sql']);
});

it.each(['-- migrate:down', '-- +goose Down', '-- +migrate Down', '-- Down Migration'])(
  'leaves out the part of a migration after "%s"',
  (marker) => {
    const folder = writeProject({ '1.sql': `CREATE TABLE t ();\n${marker}\nDROP TABLE t;\n` });
    expect(readSqlFiles('postgres', ['1.sql'], folder)).toMatchObject([
      { content: Buffer.from('CREATE TABLE t ();\n') },
    ]);
  },
);

it('keeps an up part that follows the down part, on its own lines', () => {
  const folder = writeProject({ '1.sql': '-- Down Migration\nDROP TABLE t;\n-- Up Migration\nCREATE TABLE t ();' });
  const [file] = readSqlFiles('postgres', ['1.sql'], folder);
  expect(String(file!.content)).toBe('\n\n-- Up Migration\nCREATE TABLE t ();');
});

it('leaves out a compressed down migration', () => {
  const folder = writeProject({ '1.up.sql': 'CREATE TABLE t ();' });
  writeFileSync(join(folder, '1.down.sql.gz'), gzipSync('DROP TABLE t;'));
  expect(readSqlFiles('postgres', ['.'], folder).map(({ path }) => basename(path))).toEqual(['1.up.sql']);
});

it('rejects a missing schema, and an unknown engine', async () => {
  await expect(prepare(postgres({ schema: 'missing.sql' }))).rejects.toThrow(/does not exist: .*missing\.sql/);
  vi.stubEnv('CAPCHECK_POSTGRES', 'pglite');
  await expect(prepare(postgres())).rejects.toThrow('unknown engine in CAPCHECK_POSTGRES "pglite"');
});

it.each([
  [undefined, '', true, true],
  [undefined, '', false, false],
  [undefined, 'embedded', true, false],
  [undefined, 'server', false, true],
  ['embedded', 'server', true, false],
])(
  'with the option %s, the variable %j and an installed server (%s), uses the server: %s',
  (option, variable, isInstalled, expected) => {
    vi.stubEnv('CAPCHECK_STORE', variable);
    expect(usesServer(option, 'CAPCHECK_STORE', () => isInstalled)).toBe(expected);
  },
);
