import { isUtf8 } from 'node:buffer';
import { DatabaseError } from 'pg-protocol';
import { errorIn, type SqlFile } from '../sql/files.ts';
import { lexemeAt } from '../sql/tokens.ts';
import type { AdminSession } from './connection.ts';
import { POSTGRES, type Query } from './engine.ts';

/** A generator that yields statements and receives each statement's error, if any. */
type Loading = Generator<Omit<Statement, 'offset'>, void, DatabaseError | undefined>;

/** Commands of psql without an effect on the database. */
const HARMLESS_COMMAND = /^\\((un)?restrict|echo|set ON_ERROR_STOP)\b/;
/** Errors to ignore in a dump: setting a parameter that this server version lacks, and creating the `public` schema. */
const HARMLESS_ERROR = /^(42704 SET \w+ = |42P06 CREATE SCHEMA public;)/;
const PLAIN_DUMP = 'dump one database with pg_dump, without --create and --clean';

interface Statement {
  /** SQL, or a command of psql with its backslash. */
  readonly sql: string;
  /** Its position in the script. */
  readonly offset: number;
  /** The lines after a `COPY … FROM stdin`. */
  readonly rows?: string;
}

/** @throws ServiceError with the file, and the line if it is known */
export function applySchema(files: readonly SqlFile[], query: Query): void {
  const loading = load(files);
  for (let step = loading.next(); step.done !== true;) {
    let failure;
    try {
      query(step.value.sql, step.value.rows);
    } catch (error) {
      failure = asDatabaseError(error);
    }
    step = loading.next(failure);
  }
}

/** Like `applySchema`, over a connection. */
export async function sendSchema(files: readonly SqlFile[], { query }: AdminSession): Promise<void> {
  const loading = load(files);
  for (let step = loading.next(); step.done !== true;)
    step = loading.next(await query(step.value.sql, step.value.rows).then(() => undefined, asDatabaseError));
}

function asDatabaseError(error: unknown): DatabaseError {
  if (error instanceof DatabaseError) return error;
  throw error;
}

function* load(files: readonly SqlFile[]): Loading {
  for (const file of files) {
    if (!isUtf8(file.content))
      throw errorIn(file.path, undefined, 'this is not UTF-8; convert it, or use pg_dump --encoding UTF8');
    const sql = file.content.toString();
    const statements = [...splitScript(sql)];
    const isScript = file.isDump || statements.some((one) => one.rows !== undefined || one.sql.startsWith('\\'));
    for (const statement of isScript ? statements : [{ sql, offset: 0 }]) yield* execute(file, statement, isScript);
    yield { sql: `${file.isDump ? 'reset session authorization; ' : ''}reset role; reset all` };
  }
}

/** @param isSingle false if the statement is a whole file */
function* execute({ path, content, isDump }: SqlFile, statement: Statement, isSingle: boolean): Loading {
  const { sql, offset } = statement;
  const lineAfter = (start: string): number => (content.toString().slice(0, offset) + start).split('\n').length;
  if (HARMLESS_COMMAND.test(sql)) return;
  if (isDump && /^(\\connect|(CREATE|DROP) DATABASE|CREATE ROLE postgres)\b/.test(sql))
    throw errorIn(path, lineAfter(''), `a postgres() node has one database; ${PLAIN_DUMP}`);
  if (sql.startsWith('\\'))
    throw errorIn(path, lineAfter(''), `${sql.split(' ')[0]} is a psql command; use SQL, or run psql in "migrate"`);

  let error = yield statement;
  for (let role; isDump && (role = /^role "(.*)" does not exist$/.exec(error?.message ?? '')?.[1]) !== undefined;)
    error = (yield { sql: createRole(role) }) ?? (yield statement);
  if (error === undefined || (isDump && HARMLESS_ERROR.test(`${error.code} ${sql}`))) return;

  const row = /^COPY .*?, line (\d+)/m.exec(error.where ?? '')?.[1];
  const before = Array.from(sql).slice(0, Number(error.position ?? 1) - 1);
  const line = row === undefined ? lineAfter(before.join('')) : lineAfter(sql) + Number(row);
  const advice = isDump && /^(ALTER .* )?DROP /.test(sql) ? `; ${PLAIN_DUMP}` : '';
  const problem = `${error.message} (SQLSTATE ${error.code})${advice}`;
  throw errorIn(path, isSingle || error.position !== undefined ? line : undefined, problem);
}

/**
 * Returns SQL that creates a role which a dump refers to, since dumps omit roles and their database privileges. The
 * role is not a superuser, so row-level security still applies.
 */
function createRole(name: string): string {
  const role = `"${name.replaceAll('"', '""')}"`;
  return `create role ${role} login; grant all on database ${POSTGRES} to ${role}; grant all on schema public to ${role}`;
}

/**
 * Splits a SQL script into statements the way psql does. psql itself can't connect to PGlite or to a simulated server.
 */
function* splitScript(script: string): Generator<Statement> {
  for (let offset = 0; offset < script.length;) {
    const { type, text } = lexemeAt(script, offset, 'postgres');
    if (type === 'space' || type === 'comment') {
      offset += text.length;
      continue;
    }
    const end = text === '\\' ? find(/$/gm, script, offset) : endOfStatement(script, offset);
    const sql = script.slice(offset, end);
    if (/^copy\b[^]*\bfrom\s+stdin\b/i.test(sql)) {
      const first = find(/\n/g, script, end) + 1;
      const last = find(/(?<=\n)\\\.\r?$/gm, script, first);
      yield { sql, offset, rows: script.slice(first, last) };
      offset = last + 2;
    } else {
      yield { sql, offset };
      offset = end;
    }
  }
}

/** The position of the next match, or of the end. */
function find(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = start;
  return pattern.exec(text)?.index ?? text.length;
}

/**
 * Finds the semicolon that ends a statement, skipping semicolons inside parentheses (rules) and between BEGIN ATOMIC
 * and END (function bodies).
 */
function endOfStatement(script: string, start: number): number {
  let end = start;
  let brackets = 0;
  let blocks = 0;
  let previous = '';
  while (end < script.length) {
    const { type, text } = lexemeAt(script, end, 'postgres');
    end += text.length;
    if (type !== 'word' && type !== 'symbol') continue;
    const key = text.toUpperCase();
    if (key === '(') brackets++;
    else if (key === ')') brackets--;
    else if ((key === 'ATOMIC' && previous === 'BEGIN') || (key === 'CASE' && blocks > 0)) blocks++;
    else if (key === 'END' && blocks > 0) blocks--;
    else if (key === ';' && brackets <= 0 && blocks === 0) break;
    previous = key;
  }
  return end;
}
