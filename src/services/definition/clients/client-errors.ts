/**
 * Throw this when an operation definitely had no effect, so that it is recorded as `fail`. Without a `cause`, it counts
 * as a normal response and the client keeps its connection.
 *
 * @example
 * ```ts
 * import { http, Refused } from 'capcheck';
 *
 * async function reserve(seat: number) {
 *   const { isReserved } = await http.post<{ isReserved: boolean }>('http://api:3000/reservations', { seat });
 *   if (!isReserved) throw new Refused('sold out');
 * }
 * ```
 */
export class Refused extends Error {
  override readonly name = 'Refused';
}

/** Whether an error is a normal response, after which the connection can be reused. */
export function isRejection(error: unknown): boolean {
  // Checks the name, since a user's store file may import the class from another copy of this package.
  return error instanceof Error && error.name === 'Refused' && error.cause === undefined;
}

/** Whether an error is a bug in the client's code, and not a failure of the store or the connection. */
export function isClientBug(error: unknown): boolean {
  // `fetch` throws a TypeError for lost connections, with the original error as its cause.
  return error instanceof ReferenceError || (error instanceof TypeError && error.cause === undefined);
}

/** Statuses that a healthy server returns for a malformed request, or for a wrong path or method. */
const INVALID_REQUEST: readonly unknown[] = [400, 404, 405, 415, 422];

/** Whether an error suggests a mistake in the client rather than an outage. */
export function isInvalidRequest(error: unknown): boolean {
  const isHttp = error instanceof Error && error.name === 'HttpError' && 'status' in error;
  return isHttp ? INVALID_REQUEST.includes(error.status) : isClientBug(error);
}

const CONNECT_CODES: readonly unknown[] = ['ECONNREFUSED', 'ENOTFOUND', 'UND_ERR_CONNECT_TIMEOUT'];

/**
 * The messages that ioredis uses when it drops a queued request. They must be matched by text, because the errors have
 * no `cause`, and two of them have no class or code either.
 */
const IOREDIS_DROPPED = /^(Reached the max retries per request limit|Connection is closed\.|Stream isn't writeable)/;

/**
 * Whether the library dropped the request because it had no connection. After other errors, such as its own timeout, it
 * may keep the request queued and send it later.
 */
export function isAbandoned(thrown: unknown, depth = 0): boolean {
  if (!(thrown instanceof Error) || depth > MAX_WRAPPERS) return false;
  const { syscall, code, errors, message, cause } = thrown as Error & Fields;
  if (syscall === 'connect' || syscall === 'getaddrinfo' || CONNECT_CODES.includes(code)) return true;
  if (IOREDIS_DROPPED.test(message)) return true;
  const inner: readonly unknown[] = Array.isArray(errors) && errors.length > 0 ? errors : [cause];
  return inner.every((error) => isAbandoned(error, depth + 1));
}

/** Whether an error or one of its causes reports a timeout. Libraries have no common class or code for that. */
export function isTimeout(thrown: unknown, depth = 0): boolean {
  if (!(thrown instanceof Error) || depth > MAX_WRAPPERS) return false;
  return /time(d[ _-]?)?out|deadline/i.test(String(thrown)) || isTimeout(thrown.cause, depth + 1);
}

/** The text of an error and, for a bug in the client, the line of code that threw it. */
export function describeError(error: unknown): string {
  const line =
    error instanceof Error && isClientBug(error)
      ? error.stack?.split('\n').find((text) => /^ +at /.test(text))
      : undefined;
  return line === undefined ? String(error) : `${String(error)}${line.replace(/^ +/, ' ')}`;
}

type Fields = Readonly<Record<string, unknown>>;

/** A kind of error that proves that the operation had no effect. */
export interface DefiniteFailure {
  readonly library: string;
  readonly error: string;
  matches(error: Fields, className: string, message: string): boolean;
}

/** Redis sends these errors instead of executing a command (`processCommand` and `rejectCommand` in its server.c). */
const REDIS_REJECTIONS = /^(READONLY|LOADING|MASTERDOWN|CLUSTERDOWN|NOREPLICAS|OOM|MISCONF|EXECABORT|NOAUTH|NOPERM)\b/;

/**
 * Redis rolls nothing back, so an error proves nothing if other commands have run: those of a script, those after a
 * refused MULTI, and those next to a command that EXEC refuses (`execCommand` in multi.c).
 */
const REDIS_PARTIAL = /@user_(script|function)|'multi' command|ACLs rules changed/;

/**
 * SQLSTATE codes of PostgreSQL for a transaction that was rolled back or never started: serialization failure, deadlock,
 * unique and exclusion violations (its manual, "Serialization Failure Handling"), a write in a read-only transaction, and
 * a server that accepts no connections. 57014 (cancelled) and 57P01 (terminated) are not among them: they can arrive
 * between a commit and its acknowledgement (`errfinish` in elog.c checks for interrupts after each log message).
 */
const POSTGRES_ROLLBACKS: ReadonlySet<unknown> = new Set(['40001', '40P01', '23505', '23P01', '25006', '57P03']);

/** A `where` that names only a row. Any other may name a procedure, which can commit before it fails. */
const POSTGRES_ROW_CONTEXT = /^((while|COPY) .*)?$/;

/**
 * The errors that abort a DuckDB transaction (`Exception::InvalidatesTransaction` and `TransactionContext::Commit`). They
 * are matched by message, because DuckDB's client provides nothing else.
 */
const DUCKDB_ROLLBACKS =
  /^(TransactionContext Error: (Conflict on |Failed to commit: PRIMARY KEY or UNIQUE)|Constraint Error: Duplicate key)/;

/**
 * Errors of client libraries that prove that an operation had no effect. After any other error, the server may have
 * executed the operation, or may do so later. Each entry was observed with the named version.
 */
export const DEFINITE_FAILURES: readonly DefiniteFailure[] = [
  {
    // A socket holds back its writes until it is connected (`_writeGeneric` in Node's net.js).
    library: 'node:net, and clients that pass on its errors',
    error: 'the connection was never established (`syscall` is `connect`)',
    matches: ({ syscall }, className) => className === 'Error' && syscall === 'connect',
  },
  {
    // `onConnectTimeout` in its core/util.js destroys a socket that no request has been given to.
    library: 'undici',
    error: 'the connection was not established in time (`UND_ERR_CONNECT_TIMEOUT`)',
    matches: ({ code }) => code === 'UND_ERR_CONNECT_TIMEOUT',
  },
  {
    // Commands check the types of their keys before they write (`checkType` in Redis's object.c).
    library: 'ioredis 6.2.0',
    error: 'the server rejected a command other than a script: READONLY, LOADING, OOM, EXECABORT, WRONGTYPE …',
    matches: (error, className, message) =>
      className === 'ReplyError' &&
      (REDIS_REJECTIONS.test(message) || message.startsWith('WRONGTYPE')) &&
      isWholeRequest(error),
  },
  {
    // node-redis errors don't include the command, and a script or EXEC can return WRONGTYPE after a write.
    library: 'redis 6.4.0',
    error: 'the same, except for WRONGTYPE',
    matches: (_error, className, message) =>
      /^(SimpleError|ErrorReply)$/.test(className) && REDIS_REJECTIONS.test(message) && !REDIS_PARTIAL.test(message),
  },
  {
    // `#timeoutError` in its commands-queue.js; `sendCommand` and `_executeMulti` in its client/index.js.
    library: 'redis 6.4.0',
    error: '`TimeoutError` of a command that was still waiting to be sent, `ClientOfflineError`, `WatchError`',
    matches: (_error, className, message) =>
      (className === 'TimeoutError' && message.includes('waiting to be sent')) ||
      className === 'ClientOfflineError' ||
      className === 'WatchError',
  },
  {
    // `connect` in pg-pool removes the caller from its queue.
    library: 'pg 8.23.1',
    error: 'the pool had no connection in time',
    matches: (_error, _className, message) => message === 'timeout exceeded when trying to connect',
  },
  {
    library: 'pg 8.23.1, postgres 4.3.0',
    error: 'the server rolled the transaction back (SQLSTATE 40001, 40P01, 23505 …), outside a routine',
    matches: ({ code, severity, where = '' }) =>
      severity !== undefined && POSTGRES_ROLLBACKS.has(code) && POSTGRES_ROW_CONTEXT.test(String(where)),
  },
  {
    // Its README, under "QUEUE_TIMEOUT", says that the query was never sent.
    library: 'postgres 4.3.0',
    error: '`QUEUE_TIMEOUT`',
    matches: ({ code }) => code === 'QUEUE_TIMEOUT',
  },
  {
    // MDEV-35235: InnoDB rolls the transaction back. A deadlock (1213) proves less: Galera also reports it for a commit,
    // explicit or not, that lost the cluster while it was being replicated (`certify_commit` in wsrep-lib).
    library: 'mysql2 3.27.0',
    error: "a conflict under MariaDB's `innodb_snapshot_isolation` (1020), outside a `CALL`",
    matches: ({ errno, sqlState }) => sqlState !== undefined && errno === 1020,
  },
  {
    // `isTransientTransactionError` in the server's error_labels.cpp: the whole transaction can safely be repeated.
    library: 'mongodb 7.10.1',
    error:
      'the server aborted the transaction: `WriteConflict` or `NoSuchTransaction` with the label `TransientTransactionError`',
    matches: ({ code, errorLabels }, className) =>
      className === 'MongoServerError' &&
      (code === 112 || code === 251) &&
      Array.isArray(errorLabels) &&
      errorLabels.includes('TransientTransactionError'),
  },
  {
    library: '@duckdb/node-api 2.0.0-r.1',
    error: '"Conflict on update", "Conflict on tuple deletion", or a duplicate key',
    matches: (_error, _className, message) => DUCKDB_ROLLBACKS.test(message),
  },
  {
    // Turso's manual, "Concurrent Writes": the transaction must be rolled back and repeated.
    library: '@tursodatabase/database 0.8.4',
    error: '"Write-write conflict"',
    matches: (_error, _className, message) => message === 'step failed: Write-write conflict',
  },
  {
    // AWS's guide to condition expressions: a write is performed only if its condition holds.
    library: '@aws-sdk/client-dynamodb 3.1189.0',
    error: '`ConditionalCheckFailedException` of the first attempt',
    matches: (error) => error['name'] === 'ConditionalCheckFailedException' && awsAttempts(error) === 1,
  },
];

/**
 * Whether an ioredis error is about all that the request did. An error among the results of EXEC has no `command`, and
 * the error of an EXEC lists those of the commands before it (transaction.js).
 */
function isWholeRequest({ command, message, previousErrors = [] }: Fields): boolean {
  const name = (command as Fields | undefined)?.['name'];
  if (typeof name !== 'string' || /^(eval|fcall|multi)/i.test(name)) return false;
  return ![{ message }, ...(previousErrors as Fields[])].some((error) => REDIS_PARTIAL.test(String(error['message'])));
}

/** How often the AWS SDK sent a request; undefined for the errors of other libraries. */
function awsAttempts({ $metadata }: Fields): unknown {
  return ($metadata as Fields | undefined)?.['attempts'];
}

/**
 * Unwraps an error only if the wrapper represents a single attempt. In other errors, `cause` may describe just the last
 * of several requests: `fetch` follows redirects, and MongoDB's driver retries a commit whose reply was lost.
 */
function unwrap(error: Error & Fields): unknown {
  if (error.name.startsWith('Sequelize')) return error['parent'];
  return ['Error', 'DrizzleQueryError'].includes(error.constructor.name) ? error.cause : undefined;
}

const MAX_WRAPPERS = 8;

/**
 * SQL that can commit before it fails: a procedure, a `DO` block, or a COMMIT with a statement after it. The error need
 * not show that, since a deferred constraint or a serialization failure is raised after the procedure has returned.
 */
const MAY_COMMIT_EARLY = /\bcall\b|(^|;)\s*do\b|\bcommit\b[^]*;\s*\S/i;

/** mysql2 and Sequelize attach the statement as `sql`, and postgres and Drizzle as `query`. pg does not attach it. */
function mayHaveCommitted({ sql, query }: Fields): boolean {
  return [sql, query].some((text) => typeof text === 'string' && MAY_COMMIT_EARLY.test(text));
}

/** The outcome of an operation that threw: `fail` if no attempt can have taken effect, otherwise `info` (unknown). */
export function outcomeOfError(thrown: unknown): 'fail' | 'info' {
  for (let inner = thrown, depth = 0; inner instanceof Error && depth <= MAX_WRAPPERS; depth++) {
    const error = inner as Error & Fields;
    if (error.name === 'Refused') return 'fail';
    if (Number(awsAttempts(error)) > 1 || mayHaveCommitted(error)) return 'info';
    if (DEFINITE_FAILURES.some((known) => known.matches(error, error.constructor.name, error.message))) return 'fail';
    inner = unwrap(error);
  }
  return 'info';
}
