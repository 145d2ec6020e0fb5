// Servers like those of a team: with passwords, a user without special rights, and a database `shop` that is in use.
// That user has the rights that docs/how-to/running-database.md recommends.
import { execFileSync, spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { createConnection } from 'mysql2/promise';
import pg from 'pg';
import { reservePort } from '../../../src/services/live/proxies/ports.ts';
import { initdb, programPath } from '../../../src/services/stores/postgres/programs.ts';
import { spawnAsNobody } from '../../../src/services/support/machine.ts';

export interface RunningServer {
  readonly urls: Readonly<Record<'admin' | 'plain', string>>;
  /** Its databases, users and settings, the data of `shop`, and the state of a session that stays open. */
  describe(): Promise<unknown>;
  stop(): Promise<unknown>;
}

const SHOP = 'create table counters (id int primary key, n int); insert into counters values (1, 41)';
const ignore = (): void => undefined;

/** Returns a function that stops it. */
async function start(
  [program, ...args]: readonly string[],
  options: SpawnOptions,
  signal: NodeJS.Signals,
): Promise<RunningServer['stop']> {
  const server = spawn(program!, args, options);
  const exit = once(server, 'exit');
  let log = '';
  await new Promise<void>((resolve, reject) => {
    for (const stream of [server.stdout!, server.stderr!])
      stream.on('data', (bytes) => /ready .* connections/i.test((log += String(bytes))) && resolve());
    server.on('exit', () => reject(new Error(log)));
  });
  return () => (server.kill(signal), exit);
}

function urlsOf(scheme: string, port: number, database: string): RunningServer['urls'] {
  const urlOf = (user: string): string => `${scheme}://${user}:s%40cret@localhost:${port}/${database}`;
  return { admin: urlOf('admin'), plain: urlOf('plain') };
}

export async function startPostgres(folder: string): Promise<RunningServer> {
  const port = reservePort();
  chmodSync(folder, 0o777);
  initdb(join(folder, 'data'));
  // This method also accepts SCRAM, which `admin` has.
  writeFileSync(join(folder, 'data/pg_hba.conf'), 'local all all trust\nhost all all all md5\n');
  const { argv, ...user } = spawnAsNobody([
    programPath('postgres'),
    '-D',
    'data',
    '-k',
    folder,
    '-p',
    String(port),
    '-F',
  ]);
  const stop = await start(argv, { ...user, cwd: folder }, 'SIGQUIT');
  const connect = async (database: string): Promise<pg.Client> => {
    const client = new pg.Client({ host: folder, port, user: 'postgres', database }).on('error', ignore);
    await client.connect();
    return client;
  };
  await (await connect('template1')).query('create database shop');
  const [observer, holder, waiter] = [await connect('shop'), await connect('shop'), await connect('shop')];
  await observer.query(`${SHOP}; create user admin superuser password 's@cret';
    set password_encryption = md5; create user plain createdb password 's@cret'`);
  await holder.query('begin; update counters set n = 0');
  waiter.query('update counters set n = 1').catch(ignore);
  const login = ['-h', folder, '-p', String(port), '-U', 'postgres'];
  return {
    urls: urlsOf('postgres', port, 'shop'),
    stop,
    describe: async () => [
      execFileSync(programPath('pg_dumpall'), login, { encoding: 'utf8' }).replaceAll(/^\\(un)?restrict .*/gm, ''),
      (
        await observer.query(
          'select name, setting from pg_settings union all select name, setting from pg_file_settings',
        )
      ).rows,
      (await holder.query('table counters')).rows,
    ],
  };
}

/** @param program `mariadbd`, or the `mysqld` of MySQL */
export async function startMysql(folder: string, program: string): Promise<RunningServer> {
  const [port, socketPath, isMariadb] = [reservePort(), join(folder, 'socket'), program === 'mariadbd'];
  const flags = ['--no-defaults', `--datadir=${folder}/data`, `--user=${userInfo().username}`];
  if (isMariadb)
    execFileSync('mariadb-install-db', [...flags, '--auth-root-authentication-method=normal', '--skip-test-db']);
  else execFileSync(program, [...flags, '--initialize-insecure'], { stdio: 'ignore' });
  flags.push(`--socket=${socketPath}`, `--port=${port}`, '--bind-address=127.0.0.1', '--character-set-server=utf8mb4');
  flags.push('--innodb-flush-log-at-trx-commit=2', '--sync-binlog=0', isMariadb ? '--debug-no-sync' : '--mysqlx=0');
  const stop = await start([program, ...flags], {}, 'SIGKILL');
  const connect = async () =>
    (await createConnection({ socketPath, user: 'root', multipleStatements: true })).on('error', ignore);
  const [observer, holder, waiter] = [await connect(), await connect(), await connect()];
  await observer.query(`create database old; create database shop; use shop; ${SHOP}; create user admin identified by 's@cret', plain identified by 's@cret';
    grant all on *.* to admin; grant all on \`capcheck\\_%\`.* to plain; grant process on *.* to plain`);
  await holder.query('use shop; begin; update counters set n = 0');
  waiter.query('use shop; set innodb_lock_wait_timeout = 10000; update counters set n = 1').catch(ignore);
  const state = `show databases; show global variables; select * from mysql.user; select * from mysql.db;
    show tables; show triggers; show create table counters; select * from counters`;
  return {
    urls: urlsOf('mysql', port, 'shop'),
    stop,
    describe: async () => [(await observer.query(state))[0], (await holder.query('select * from counters'))[0]],
  };
}

export async function startRedis(folder: string): Promise<RunningServer> {
  const port = reservePort();
  const stop = await start(
    ['redis-server', '--port', String(port), '--bind', '127.0.0.1', '--requirepass', 'own'],
    { cwd: folder },
    'SIGKILL',
  );
  const observer = new Redis({ port, password: 'own', retryStrategy: () => null }).on('error', ignore);
  await observer.set('count', 41);
  await observer.call('ACL', 'SETUSER', 'admin', 'on', '>s@cret', '~*', '+@all');
  const rules = `~* &* +@all -@dangerous -select -move -copy -function -script|flush -script|kill
    +select|9 +keys +flushdb +info +sort +restore +client|list`;
  await observer.call('ACL', 'SETUSER', 'plain', 'on', '>s@cret', ...rules.split(/\s+/));
  return {
    urls: urlsOf('redis', port, '9'),
    stop,
    describe: () =>
      Promise.all([
        observer.info('keyspace'),
        observer.get('count'),
        observer.call('ACL', 'LIST'),
        observer.config('GET', '*').then((words) => words.toSorted()),
      ]),
  };
}
