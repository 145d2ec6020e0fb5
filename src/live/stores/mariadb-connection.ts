import { execFile } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type * as Mysql from 'mysql2/promise';
import type { Argv, LiveHost, Requirement, RoleContext } from '../live-role.ts';
import { importPackage } from '../machine.ts';
import type { ListSession } from './lists.ts';
import { KEYS } from './registers.ts';

export const REQUIREMENTS: readonly Requirement[] = [
  { program: 'mariadbd', install: 'apt-get install mariadb-server' },
  { package: 'mysql2', install: 'npm install mysql2' },
];

/** The default of 96 MiB slows down every copy of the data. */
const SMALL_LOG = '--innodb-log-file-size=8M';

export function serverArgv({ data, bind }: LiveHost): Argv {
  return [
    ...['mariadbd', '--no-defaults', `--datadir=${data}/db`, `--socket=${data}/socket`, `--tmpdir=${data}`, SMALL_LOG],
    ...[`--bind-address=${bind}`, '--skip-grant-tables', '--skip-name-resolve', '--innodb-lock-wait-timeout=1'],
    // Clients that time out abandon their connections, with their locks.
    ...['--max-connections=1000', '--idle-transaction-timeout=3', '--log-warnings=1'],
  ];
}

/** Creates the system tables. */
export async function prepare({ hosts: [first, ...others] }: RoleContext): Promise<void> {
  const db = join(first!.data, 'db');
  const flags = ['--no-defaults', `--datadir=${db}`, `--tmpdir=${first!.data}`, '--skip-test-db', SMALL_LOG];
  await promisify(execFile)('mariadb-install-db', flags);
  for (const { data } of others) cpSync(db, join(data, 'db'), { recursive: true });
}

export async function connect(host: string): Promise<Mysql.Connection> {
  const { createConnection } = await importPackage<typeof Mysql>('mysql2/promise');
  return (await createConnection({ host, user: 'root' })).on('error', () => undefined);
}

/** The first value of a query's result; undefined if it has no rows. */
export async function valueOf(db: Mysql.Connection, sql: string, values: unknown[] = []): Promise<unknown> {
  const [rows] = await db.query<Mysql.RowDataPacket[]>({ sql, values, rowsAsArray: true });
  return rows[0]?.[0];
}

/** Runs a statement on a connection of its own. */
export async function query(host: string, sql: string): Promise<unknown> {
  const db = await connect(host);
  return valueOf(db, sql).finally(() => db.destroy());
}

export async function createTables({ hosts }: RoleContext): Promise<void> {
  const statements = [
    'create database test',
    'create table test.lists (id int primary key, elements text not null)',
    'create table test.registers (id char(1) primary key, value int)',
    `insert into test.registers values ${KEYS.map((key) => `('${key}', null)`).join()}`,
  ];
  for (const sql of statements) await query(hosts[0]!.name, sql);
}

const APPEND = "insert into test.lists values (?, ?) on duplicate key update elements = concat(elements, ',', ?)";

export function sessionOf(db: Mysql.Connection): ListSession {
  return {
    begin: () => db.beginTransaction(),
    async read(key) {
      const text = (await valueOf(db, 'select elements from test.lists where id = ?', [key])) as string | undefined;
      return text?.split(',').map(Number) ?? [];
    },
    append: (key, element) => db.query(APPEND, [key, element, element]),
    commit: () => db.commit(),
    rollBack: () => db.rollback(),
  };
}
