import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { Duplex, Readable } from 'node:stream';
import { createConnection } from 'mysql2/promise';
import { expect, onTestFinished, test } from 'vitest';
import { mysqlProtocol } from '../../src/services/stores/mariadb/protocol.ts';
import { hasProgram } from '../../src/services/support/machine.ts';
import { expectSameInPieces, type Traffic } from '../helpers/recorded-calls.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

/** Returns the path of its socket. Without grants, it needs no system tables. */
async function startServer(): Promise<string> {
  const folder = temporaryFolder();
  const socket = join(folder, 'socket');
  const flags = [
    '--skip-grant-tables',
    '--skip-networking',
    '--innodb-log-file-size=8M',
    `--user=${userInfo().username}`,
  ];
  const server = spawn('mariadbd', ['--no-defaults', `--datadir=${folder}`, `--socket=${socket}`, ...flags]);
  const exit = once(server, 'exit');
  onTestFinished(async () => void (server.kill('SIGKILL'), await exit));
  let log = '';
  return new Promise((resolve, reject) => {
    server.stderr.on('data', (bytes) => (log += String(bytes)).includes('ready for connections') && resolve(socket));
    server.on('exit', () => reject(new Error(log)));
  });
}

test('the calls of mysql2 to MariaDB', async ({ skip }) => {
  skip(!hasProgram('mariadbd'), 'needs mariadbd');
  const traffic: Traffic[number][] = [];
  const socket = connect(await startServer()).on('error', () => undefined);
  const stream = new Duplex({
    read: () => undefined,
    write: (bytes: Buffer, _, done) => void (traffic.push(['fromClient', bytes]), socket.write(bytes, done)),
  });
  socket.on('data', (bytes) => void (traffic.push(['fromServer', bytes]), stream.push(bytes)));
  const db = await createConnection({
    stream,
    multipleStatements: true,
    timezone: 'Z',
    infileStreamFactory: () => Readable.from([Buffer.from('3\n4\n')]),
  });
  await db.query('create database shop; use shop; create table t (id int primary key, name text, at datetime)');
  await db.query('set autocommit = 0');
  await db.execute('insert into t values (?, ?, ?)', [-1, 'é', new Date('2030-01-02T03:04:05Z')]);
  await db.execute('insert into t values (?, ?, ?)', [2, null, null]);
  await db.ping();
  await expect(db.query('insert into t (id) values (2)')).rejects.toThrow('Duplicate');
  await db.commit();
  await db.execute('select * from t where id < ?', [5]);
  await db.query('set autocommit = 1');
  await expect(db.execute('nonsense')).rejects.toThrow('syntax');
  await db.query("load data local infile 'f' into table t (id)");
  await db.query("select '', null; delete from t");
  await db.end();

  const { lines, calls, layer } = await expectSameInPieces(mysqlProtocol, traffic);
  expect(lines.slice(2)).toEqual([
    "insert into t values (-1, 'é', '2030-01-02 03:04:05') → OK, 1 row",
    'insert into t values (2, NULL, NULL) → OK, 1 row',
    expect.stringContaining('→ ERROR 1062: Duplicate entry'),
    'COMMIT → OK',
    'select * from t where id < 5 → 2 rows: (-1, é, 2030-01-02 03:04:05), (2, NULL, NULL)',
    'set autocommit = 1 → OK',
    "load data local infile 'f' into table t (id) → OK, 2 rows",
    "select '', null; delete from t → 1 row: (, NULL); OK, 4 rows",
  ]);
  expect(calls.map(({ transaction = 0 }) => transaction)).toEqual([0, 0, 1, 1, 1, 1, 2, 2, 0, 0]);
  expect(calls.flatMap(({ reply }) => reply?.cells ?? [])).toEqual([{ at: '2030-01-02 03:04:05' }]);
  expect(layer.opaqueHosts).toEqual([]);
});
