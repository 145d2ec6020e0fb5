import { DatabaseError, serialize } from 'pg-protocol';
import type { BackendMessage, DataRowMessage, Field, RowDescriptionMessage } from 'pg-protocol/dist/messages.js';
import { Parser } from 'pg-protocol/dist/parser.js';
import { parseJson, withoutBigints } from '../../../history/json/exact-json.ts';
import type { ConnectionHandler, Querier, QueryResult, QueryRows } from '../../definition/nodes/node-implementation.ts';
import type { Peer } from '../../hosts/tcp/session.ts';
import { INTERNAL, PORT, POSTGRES } from './engine.ts';

/** The classes of SQLSTATE that concern the server or other sessions, not the query. */
const TRANSIENT = /^(08|40|53|55|57|58|XX)/;

const BOOLEAN = 16;
/** `bigint`, `smallint`, `integer`, `real`, `double precision` and `numeric`. */
const NUMBERS = [20, 21, 23, 700, 701, 1700];
const JSON_TYPES = [114, 3802];

/** The session's unreported scans of each table. A partition's scans count towards its root table. */
const SCANS = `
  select relname as name, oid::regclass::text as path, scans from pg_class join (
    select coalesce(pg_partition_root(relid)::oid, relid) as oid, sum(seq_scan + coalesce(idx_scan, 0)) as scans
    from pg_stat_xact_user_tables group by 1
  ) as counts using (oid) order by 2`;

/** A generator that yields queries, receives each query's rows, and returns the overall result. */
export type Queries = Generator<string, QueryRows, QueryRows['rows']>;

/** Opens a connection to the server. */
export type Connect = (handler: ConnectionHandler) => Peer;

type Scans = readonly { readonly name: string; readonly path: string; readonly scans: number }[];

/** Runs queries in order on a new superuser connection, stopping at the first error. */
export function runQueries(connect: Connect, queries: Queries, done: (result: QueryResult) => void): void {
  const parser = new Parser();
  let columns: readonly Field[] | undefined;
  let rows: Record<string, unknown>[] = [];
  let hasAsked = false;
  let result: QueryResult | undefined;
  const finish = (outcome: QueryResult): void => {
    if (result !== undefined) return;
    connection.close();
    done((result = outcome));
  };
  const advance = (): void => {
    const answer = hasAsked ? resultOf(columns, rows) : { rows };
    if (!('rows' in answer)) return finish(answer);
    const next = queries.next(answer.rows);
    if (next.done === true) return finish(next.value);
    [hasAsked, columns, rows] = [true, undefined, []];
    connection.write(serialize.query(next.value));
  };
  const receive = (message: BackendMessage): void => {
    if (result !== undefined) return;
    if (message instanceof DatabaseError)
      finish(
        hasAsked && !TRANSIENT.test(message.code ?? '') ? { invalid: message.message } : { failure: message.message },
      );
    else if (message.name === 'rowDescription' && columns !== undefined)
      finish({ invalid: 'several of its statements return rows; use UNION ALL, or one invariant for each' });
    else if (message.name === 'rowDescription') columns = (message as RowDescriptionMessage).fields;
    else if (message.name === 'dataRow') rows.push(rowOf(columns!, (message as DataRowMessage).fields));
    else if (message.name === 'readyForQuery') advance();
  };
  const connection = connect({
    onData: (bytes) => parser.parse(bytes, receive),
    onEnd: () => finish({ failure: 'the server closed the connection' }),
    onError: (code) => finish({ failure: code }),
  });
  connection.write(serialize.startup({ user: POSTGRES, database: POSTGRES, application_name: INTERNAL }));
}

function resultOf(columns: readonly Field[] | undefined, rows: readonly Record<string, unknown>[]): QueryResult {
  if (columns === undefined) return { invalid: 'it is not a statement that returns rows' };
  const repeated = columns.find(({ name }, i) => columns.findIndex((other) => other.name === name) < i);
  return repeated === undefined
    ? { rows }
    : { invalid: `two columns are named "${repeated.name}"; rename one with AS` };
}

function rowOf(columns: readonly Field[], texts: readonly (string | null)[]): Record<string, unknown> {
  return Object.fromEntries(columns.map(({ name, dataTypeID }, i) => [name, valueOf(dataTypeID, texts[i] ?? null)]));
}

/** Numbers beyond the safe integer range stay strings, so that distinct values stay distinct. */
function valueOf(type: number, text: string | null): unknown {
  if (text === null) return null;
  if (type === BOOLEAN) return text === 't';
  if (JSON_TYPES.includes(type)) return withoutBigints(parseJson(text));
  return NUMBERS.includes(type) && Math.abs(Number(text)) <= Number.MAX_SAFE_INTEGER ? Number(text) : text;
}

/**
 * Runs the query of an invariant, and finds the tables that it has examined. The server's counters also cover views and
 * functions, which neither the text nor the plan of the query would show.
 */
export const queryPostgres: Querier = (connect, sql, done) =>
  runQueries((handler) => connect(PORT, handler), withTables(sql), done);

function* withTables(sql: string): Queries {
  // Use a transaction so that the scan counters aren't reset, and disable parallel workers, which count separately.
  const settings = `set local max_parallel_workers_per_gather = 0;
    do $$ begin set local track_counts = on; exception when insufficient_privilege then end $$`;
  const before = (yield `begin; ${settings}; ${SCANS}`) as Scans;
  const rows = yield sql;
  const after = (yield SCANS) as Scans;
  const tables: Record<string, boolean> = {};
  for (const { name, path, scans } of after)
    if (scans > (before.find((table) => table.path === path)?.scans ?? 0))
      tables[name] ||= (yield `select 1 from ${path} limit 1`).length > 0;
  return { rows, tables };
}
