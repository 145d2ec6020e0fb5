import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { expect, test } from 'vitest';
import { outcomeOfError, Refused } from '../../../../../src/services/definition/clients/client-errors.ts';

/** An error with the class name, message and fields that were observed from a library. */
function errorOf(className: string, message: string, fields: object = {}): Error {
  const Known = { [className]: class extends Error {} }[className]!;
  return Object.assign(new Known(message), fields);
}

const set = { command: { name: 'set' } };
const refused = errorOf('Error', 'connect ECONNREFUSED 127.0.0.1:1', { code: 'ECONNREFUSED', syscall: 'connect' });
const WRONGTYPE = 'WRONGTYPE Operation against a key holding the wrong kind of value';
const NO_MULTI = "NOPERM this user has no permissions to run the 'multi' command";
const PROCEDURE = 'PL/pgSQL function pay() line 4 at SQL statement';

const pg = (code: string, severity = 'ERROR'): Error => errorOf('DatabaseError', '', { code, severity });
const within = (code: string, where: string): Error => Object.assign(pg(code), { where });
const execAfter = (earlier: string): Error =>
  errorOf('ReplyError', 'EXECABORT Transaction discarded', {
    command: { name: 'exec' },
    previousErrors: [errorOf('ReplyError', earlier)],
  });
const mysql = (errno: number, sqlState: string): Error => errorOf('Error', '', { errno, sqlState });
const mongo = (code: number, ...errorLabels: string[]): Error => errorOf('MongoServerError', '', { code, errorLabels });
const sequelize = (className: string, parent: Error): Error =>
  errorOf(className, parent.message, { name: `Sequelize${className}`, parent, original: parent });
const aws = (attempts: number): Error => errorOf('Error', '', { syscall: 'connect', $metadata: { attempts } });

test.each([
  ['fail', 'Refused', new Refused('the swap lost')],
  ['fail', 'a definite cause of a plain Error', new Error('write failed', { cause: refused })],
  ['info', 'a lost connection', errorOf('Error', 'read ECONNRESET', { code: 'ECONNRESET', syscall: 'read' })],
  ['info', 'a thrown string', 'a text'],
  ['fail', 'ioredis: a refusal', errorOf('ReplyError', 'READONLY You can’t write against a read only replica.', set)],
  [
    'info',
    'ioredis: the same from a script',
    errorOf('ReplyError', 'OOM command not allowed', { command: { name: 'eval' } }),
  ],
  [
    'info',
    'ioredis: half a transaction',
    errorOf('ReplyError', 'ERR EXEC without MULTI', { command: { name: 'exec' } }),
  ],
  ['info', 'ioredis: sent, perhaps', errorOf('MaxRetriesPerRequestError', 'Reached the max retries per request limit')],
  ['info', 'ioredis: a timeout', errorOf('Error', 'Command timed out')],
  ['fail', 'redis: never sent', errorOf('TimeoutError', 'Command timed out while waiting to be sent')],
  ['info', 'redis: a lost connection', errorOf('SocketClosedUnexpectedlyError', 'Socket closed unexpectedly')],
  ['fail', 'pg: rolled back', errorOf('DatabaseError', 'could not serialize', { code: '40001', severity: 'ERROR' })],
  ['info', 'pg: the client gave up', errorOf('Error', 'Query read timeout')],
  ['info', 'pg: a lost connection', errorOf('Error', 'Connection terminated unexpectedly')],
  [
    'fail',
    'DynamoDB: the first attempt',
    errorOf('X', '', { name: 'ConditionalCheckFailedException', $metadata: { attempts: 1 } }),
  ],
  [
    'info',
    'DynamoDB: a later one',
    errorOf('X', '', { name: 'ConditionalCheckFailedException', $metadata: { attempts: 2 } }),
  ],
  ['fail', 'AWS: no connection at the first attempt', aws(1)],
  ['info', 'AWS: no connection at the last attempt', aws(4)],
  ['info', 'AWS: the same, wrapped', new Error('put failed', { cause: aws(2) })],
  ['info', 'an unknown wrapper, which may retry', errorOf('RetryError', '', { cause: refused, syscall: 'connect' })],
  ['fail', 'ioredis: WRONGTYPE', errorOf('ReplyError', WRONGTYPE, set)],
  ['info', 'ioredis: WRONGTYPE in a script', errorOf('ReplyError', WRONGTYPE, { command: { name: 'evalsha' } })],
  ['fail', 'redis: a replica', errorOf('SimpleError', "READONLY You can't write against a read only replica.")],
  ['info', 'redis: a script', errorOf('SimpleError', `${WRONGTYPE} script: fb3cab2f, on @user_script:1.`)],
  ['info', 'redis: a function', errorOf('SimpleError', 'OOM command not allowed script: f, on @user_function:2.')],
  ['info', 'redis: a script that returns the result of pcall', errorOf('SimpleError', WRONGTYPE)],
  [
    'info',
    'pg: ROLLBACK after a lost reply',
    new Error('Client has encountered a connection error and is not queryable'),
  ],
  ['info', 'pg: terminated after the commit', pg('57P01', 'FATAL')],
  ['fail', 'Drizzle: a deadlock', errorOf('DrizzleQueryError', 'Failed query: commit', { cause: pg('40P01') })],
  ['info', 'pg: cancelled, perhaps after the commit', pg('57014')],
  ['fail', 'pg: a deadlock on a row', within('40P01', 'while updating tuple (0,1) in relation "t"')],
  ['info', 'pg: a procedure, which may have committed', within('23505', `SQL statement "insert"\n${PROCEDURE}`)],
  ['info', 'pg: a deadlock in a procedure', within('40P01', `while locking tuple (0,1) in relation "t"\n${PROCEDURE}`)],
  ['info', 'postgres: a deferred constraint after a CALL', Object.assign(pg('23505'), { query: 'call pay()' })],
  ['info', 'Drizzle: the same', errorOf('DrizzleQueryError', '', { query: 'CALL pay($1)', cause: pg('23505') })],
  ['info', 'Sequelize: a DO block', sequelize('DatabaseError', Object.assign(pg('40001'), { sql: 'DO $$ … $$' }))],
  ['info', 'postgres: a second transaction', Object.assign(pg('23505'), { query: 'begin; …; commit; insert …' })],
  ['fail', 'postgres: one transaction', Object.assign(pg('40001'), { query: 'begin; insert …; commit;' })],
  ['fail', 'postgres: an upsert', Object.assign(pg('40001'), { query: 'insert … on conflict do nothing' })],
  ['info', 'mysql2: a quoted procedure', Object.assign(mysql(1020, 'HY000'), { sql: 'CALL`pay`(1)' })],
  ['info', "mysql2: a deadlock, or Galera's lost commit", mysql(1213, '40001')],
  ['info', 'mysql2: a conflict in a procedure', Object.assign(mysql(1020, 'HY000'), { sql: 'CALL pay(1)' })],
  ['info', 'ioredis: WRONGTYPE among the results of EXEC', errorOf('ReplyError', WRONGTYPE)],
  ['fail', 'ioredis: EXEC after a refused command', execAfter("NOPERM this user can't run the 'incr' command")],
  ['info', 'ioredis: EXEC after a refused MULTI', execAfter(NO_MULTI)],
  ['info', 'redis: a refused MULTI', errorOf('SimpleError', NO_MULTI)],
  ['fail', 'redis: a refused command', errorOf('SimpleError', NO_MULTI.replace('multi', 'incr'))],
  [
    'info',
    'redis: a command that EXEC refused',
    errorOf('SimpleError', 'NOPERM ACLs rules changed between the moment'),
  ],
  ['fail', 'mysql2: a snapshot conflict in MariaDB', mysql(1020, 'HY000')],
  ['info', 'mysql2: a lock wait timeout', mysql(1205, 'HY000')],
  ['info', 'mysql2: a duplicate key', mysql(1062, '23000')],
  ['fail', 'Sequelize: a serialization failure', sequelize('DatabaseError', pg('40001'))],
  ['fail', 'Sequelize: a snapshot conflict in MariaDB', sequelize('DatabaseError', mysql(1020, 'HY000'))],
  ['fail', 'Sequelize: no connection', sequelize('ConnectionRefusedError', refused)],
  ['info', 'Sequelize: a lost reply', sequelize('DatabaseError', new Error('Connection terminated unexpectedly'))],
  ['fail', 'MongoDB: a write conflict', mongo(112, 'TransientTransactionError')],
  ['fail', 'MongoDB: the commit of an aborted transaction', mongo(251, 'TransientTransactionError')],
  ['info', 'MongoDB: NoSuchTransaction without the label', mongo(251)],
  ['info', 'MongoDB: a duplicate key, perhaps of updateMany', mongo(11_000)],
  [
    'info',
    'MongoDB: a lost reply in an open transaction',
    errorOf('MongoNetworkError', '', { errorLabels: ['TransientTransactionError'] }),
  ],
  [
    'info',
    'MongoDB: no server for the second attempt',
    errorOf('MongoServerSelectionError', '', { cause: errorOf('MongoNetworkError', '', { cause: refused }) }),
  ],
  ['fail', 'DuckDB: two updates', new Error('TransactionContext Error: Conflict on update!')],
  ['fail', 'DuckDB: two deletes', new Error('TransactionContext Error: Conflict on tuple deletion!')],
  ['fail', 'DuckDB: two inserts', new Error('Constraint Error: Duplicate key "k: 9" violates primary key constraint.')],
  [
    'fail',
    'DuckDB: two inserts, at the commit',
    new Error(
      'TransactionContext Error: Failed to commit: PRIMARY KEY or UNIQUE constraint violation: duplicate key "9"',
    ),
  ],
  ['fail', 'Turso: a conflict', errorOf('Error', 'step failed: Write-write conflict', { code: 'GenericFailure' })],
  [
    'info',
    'Turso: no transaction',
    new Error('step failed: Transaction error: cannot commit - no transaction is active'),
  ],
])('%s: %s', (outcome, _what, error) => {
  expect(outcomeOfError(error)).toBe(outcome);
});

test('a refused connection is definite', async () => {
  const error = await new Promise((resolve) => connect(1, '127.0.0.1').on('error', resolve));
  expect(outcomeOfError(error)).toBe('fail');
});

test('a refused connection is not definite if fetch followed a redirect to it', async () => {
  let posts = 0;
  const server = createServer((_request, response) => {
    posts++;
    server.close();
    response.writeHead(303, { location: '/result', connection: 'close' }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const error: unknown = await fetch(url, { method: 'POST' }).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ cause: { syscall: 'connect' } });
  expect([posts, outcomeOfError(error)]).toEqual([1, 'info']);
});
