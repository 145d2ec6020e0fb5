// The real tools dump a database, and each form of the store must then give the same answer as the original.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { initdb, programPath } from '../../src/services/stores/postgres/programs.ts';
import { findPackage, hasProgram, spawnAsNobody } from '../../src/services/support/machine.ts';
import { onEachLine } from '../../src/services/support/processes.ts';
import { type Finished, runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const folder = temporaryFolder(afterAll);
const run = (program: string, args: readonly string[], input = ''): string =>
  execFileSync(program, args, { cwd: folder, input, encoding: 'utf8' }).trim();

async function withServer(command: readonly string[], action: () => void, user: object = {}): Promise<void> {
  const server = spawn(command[0]!, command.slice(1), { ...user, cwd: folder });
  const exit = once(server, 'exit');
  try {
    await new Promise<void>((resolve) =>
      onEachLine(server.stderr, (line) => /ready .* connections/.test(line) && resolve()),
    );
    action();
  } finally {
    server.kill();
    await exit;
  }
}

/** Runs a test whose setup fails with the value of an expression, which can use the package `driver`. */
function ask(command: string, store: string, driver: string, expression: string): Promise<Finished> {
  const text = `import { defineTest, mariadb, postgres, workloads } from 'capcheck';
    import driver from '${findPackage(driver)}';
    export default defineTest({
      nodes: { db: ${store} },
      targets: ['db'],
      async setup() { throw new Error('answer ' + ${expression}); },
      workload: workloads.healthCheck(),
      client: () => ({ check() {} }),
    });`;
  writeFileSync(join(folder, 'test.mjs'), text);
  return runBuiltCli([...command.split(' '), 'test.mjs', '--seed', '1', '--faults', 'none'], { cwd: folder });
}

/** Writes a changed copy of a dump, and returns the place of the change. */
function damage(file: string, from: string, to: string): string {
  const text = readFileSync(join(folder, file), 'latin1');
  writeFileSync(join(folder, 'bad.sql'), text.replace(from, to), 'latin1');
  return `bad.sql:${text.slice(0, text.indexOf(from)).split('\n').length}: `;
}

describe.skipIf(!hasProgram(programPath('pg_dump')))('pg_dump', () => {
  const SCHEMA = String.raw`
    create role "Shop Owner"; create role reader login; create extension citext;
    create table notes (body text, id serial primary key, data bytea); create table empty (name citext);
    insert into notes (body, data) values ('-- migrate:down', '\x00ff'), (E'it''s;\n\\.\n\t$$ é', null), ('\restrict x', ''), ('hidden', '');
    create function one() returns int language plpgsql as $f$ begin perform $$;
\connect other
$$; return 1; end $f$;
    create function two() returns int begin atomic select 1; select case when true then 2 end; end;
    create rule twice as on insert to empty do also (select 1; select 2);
    alter table notes owner to "Shop Owner"; alter table notes enable row level security;
    create policy visible on notes to reader using (body <> 'hidden');
    grant select on notes, notes_id_seq to reader;`;
  const QUERY =
    'select md5(array_agg(notes order by id)::text) || one() || two() || (select last_value from notes_id_seq) as x from notes';
  const VALUE = `(await new driver.Pool({ host: 'db', user: 'reader' }).query('${QUERY}')).rows[0].x`;
  const askWith = (command: string, options: string) => ask(command, `postgres({ ${options} })`, 'pg', VALUE);
  let expected: string;

  beforeAll(async () => {
    chmodSync(folder, 0o777);
    initdb(join(folder, 'pg'));
    const { argv, ...user } = spawnAsNobody([programPath('postgres'), '-D', 'pg', '-k', folder, '-h', '', '-F']);
    const to = ['-h', folder, '-d', 'postgres', '-U', 'postgres'];
    const dump = (): void => {
      run(programPath('psql'), [...to, '-c', SCHEMA]);
      expected = run(programPath('psql'), [...to, '-U', 'reader', '-Atc', QUERY]);
      const flags = { 'pg.sql': '-Fp', 'pg.sql.gz': '-Z1', custom: '-Fc', tar: '-Ft', directory: '-Fd', create: '-C' };
      for (const [file, flag] of Object.entries(flags)) run(programPath('pg_dump'), [...to, flag, '-f', file]);
    };
    await withServer(argv, dump, user);
  });

  test.each([
    ['run', `engine: 'server'`],
    ['run', `engine: 'embedded'`],
    ['run', `settings: { work_mem: '8MB' }`],
    ['live', ''],
    ['live --proxies', ''],
  ])('loads with %s %s', async (command, options) => {
    expect((await askWith(command, `schema: 'pg.sql.gz', ${options}`)).err).toContain(`answer ${expected}`);
  });

  test('loads with a parameter of another version', async () => {
    damage('pg.sql', 'SET lock_timeout', 'SET future_timeout');
    expect((await askWith('run', `schema: 'bad.sql'`)).err).toContain(`answer ${expected}`);
  });

  test('names the line of an invalid row', async () => {
    const place = damage('pg.sql', 'hidden\t4', 'hidden\tfour');
    expect((await askWith('run', `schema: 'bad.sql'`)).err).toContain(`${place}invalid input syntax`);
  });

  test.each(['custom', 'tar', 'directory', 'create'])('refuses the form "%s" with advice', async (file) => {
    expect((await askWith('run', `schema: '${file}'`)).err).toMatch(/pg_restore --file|without --create/);
  });
});

describe.skipIf(!hasProgram('mariadb-dump'))('mariadb-dump', () => {
  const SCHEMA = `create database shop; use shop;
    create table notes (body text, data blob) charset utf8mb4;
    insert into notes values ('it''s; 🙂', x'00ff0d0a5c');
    create definer = owner@elsewhere view summary as select md5(group_concat(hex(body), hex(data))) as x from notes;
    delimiter //
    create definer = owner@elsewhere trigger fill before insert on notes for each row begin set new.body = 'a'; set new.data = 'b'; end//`;
  const QUERY = 'insert into notes values (); select x from summary';
  const VALUE = `(await driver.createPool('mysql://app@db/test?multipleStatements=true').query('${QUERY}'))[0][1][0].x`;
  const askWith = (command: string, file: string) =>
    ask(command, `mariadb({ schema: '${file}' })`, 'mysql2/promise', VALUE);
  let expected: string;

  beforeAll(async () => {
    const to = ['--no-defaults', `--socket=${folder}/socket`];
    const flags = [...to, `--datadir=${folder}/my`, `--user=${userInfo().username}`, '--innodb-log-file-size=8M'];
    run('mariadb-install-db', flags);
    await withServer(['mariadbd', ...flags, '--skip-grant-tables', '--skip-networking'], () => {
      run('mariadb', [...to, '--default-character-set=utf8mb4'], SCHEMA);
      run('mariadb-dump', [...to, '--result-file=my.sql', 'shop']);
      expected = run('mariadb', [...to, '-N', 'shop'], QUERY);
    });
  });

  test.each(['run', 'live', 'live --proxies'])('loads with %s', async (command) => {
    expect((await askWith(command, 'my.sql')).err).toContain(`answer ${expected}`);
  });

  test('names the line of an error', async () => {
    const place = damage('my.sql', 'LOCK TABLES `notes`', 'LOCK TABLES `other`');
    expect((await askWith('live', 'bad.sql')).err).toContain(`${place}Table 'test.other' doesn't exist`);
  });
});
