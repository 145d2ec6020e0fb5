// Saves and restores the rows of a running server. Checksums find the tables that have changed, since InnoDB fires no
// triggers for cascading foreign keys.
import { isUtf8 } from 'node:buffer';
import type * as Mysql from 'mysql2/promise';
import { IDS_PER_SEQUENCE, MIN_GENERATED_ID, type Row, type RowChange } from '../../checkers/atomicity/experiment.ts';
import { compareRows, type Snapshot } from '../../definition/nodes/snapshot.ts';
import { groupBy } from '../../support/group-by.ts';
import { connect } from './connection.ts';

const SYSTEM = "('mysql', 'sys', 'information_schema', 'performance_schema', 'capcheck')";
const LOCK_WAIT_TIMEOUT = 1205;

const TABLES = `select table_schema as db, table_name as name, auto_increment as nextId from information_schema.tables
  where table_schema not in ${SYSTEM} and table_type in ('BASE TABLE', 'SYSTEM VERSIONED') order by 1, 2`;

const COLUMNS = `select table_schema as db, table_name as name, column_name as field, column_key = 'PRI' as isKey,
    extra regexp '(VIRTUAL|STORED) GENERATED' as isComputed, extra = 'auto_increment' and data_type in ('int', 'bigint') as isId
  from information_schema.columns where table_schema not in ${SYSTEM} order by ordinal_position`;

const TRIGGERS = `select trigger_schema as db, trigger_name as name, event_object_table as target, sql_mode as mode,
    concat(action_timing, ' ', event_manipulation) as event, action_statement as body
  from information_schema.triggers where trigger_schema not in ${SYSTEM} order by action_order`;

const VIEWS = `select table_name as name, view_definition as body from information_schema.views where table_schema not in ${SYSTEM}`;

const LOCK_WAITS = `select 1 from information_schema.processlist where state = 'User lock' or state like 'Waiting for %lock'`;

type Named = { readonly db: string; readonly name: string };
type Column = Named & { readonly field: string } & Readonly<Record<'isKey' | 'isComputed' | 'isId', number>>;

export async function saveTables(host: string): Promise<Snapshot> {
  const session = await connect(host, { dateStrings: true, supportBigNumbers: true, multipleStatements: true });
  const query = async <Result = Row>(sql: string): Promise<Result[]> => (await session.query(sql))[0] as Result[];
  const pathOf = ({ db, name }: Named): string => `${session.escapeId(db)}.${session.escapeId(name)}`;
  const read = async (path: string): Promise<readonly Row[]> => (await query(`select * from ${path}`)).map(toData);

  await query('set lock_wait_timeout = 2, innodb_lock_wait_timeout = 10');
  await bypassTriggers(session);
  await query(
    "set @capcheck = 1, foreign_key_checks = 0, sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; create database capcheck",
  );
  const columns = groupBy(await query<Column>(COLUMNS), pathOf);
  const tables = (await query<Named & { nextId: number }>(TABLES)).map((table, i) => {
    const own = columns.get(pathOf(table))!;
    return {
      ...table,
      path: pathOf(table),
      copy: `capcheck.t${i}`,
      key: own.flatMap(({ isKey, field }) => (isKey ? [field] : [])),
      stored: own.flatMap(({ isComputed, field }) => (isComputed ? [] : [session.escapeId(field)])).join(),
      hasSequence: own.some(({ isId }) => isId),
      rows: [] as readonly Row[],
    };
  });
  for (const [i, table] of tables.entries()) {
    const { path, copy, stored, hasSequence, nextId } = table;
    table.rows = await read(path);
    if (table.rows.length > 0) await query(`create table ${copy} as select ${stored} from ${path}`);
    if (!hasSequence || nextId >= MIN_GENERATED_ID) continue;
    // A session that never ends its transaction prevents this. The table's new ids are then still learned as generated.
    await query(`alter table ${path} auto_increment = ${MIN_GENERATED_ID + i * IDS_PER_SEQUENCE}`).catch(
      (error: Mysql.QueryError) => {
        if (error.errno !== LOCK_WAIT_TIMEOUT) throw error;
      },
    );
  }
  const checksums = async (): Promise<readonly unknown[]> =>
    tables.length === 0
      ? []
      : (await query(`checksum table ${tables.map(({ path }) => path).join()}`)).map((row) => row['Checksum']);
  const saved = await checksums();
  const views = await query<{ name: string; body: string }>(VIEWS);
  return {
    views: Object.fromEntries(views.map(({ name, body }) => [name, body.split('`').filter((_, i) => i % 2 === 1)])),
    async restore() {
      const current = await checksums();
      const changes: RowChange[] = [];
      const statements: string[] = [];
      for (const { name, path, copy, key, stored, rows } of tables.filter((_, i) => current[i] !== saved[i])) {
        changes.push(...compareRows(name, key, rows, await read(path)));
        statements.push(`delete from ${path}`);
        if (rows.length > 0) statements.push(`insert into ${path} (${stored}) select ${stored} from ${copy}`);
      }
      if (statements.length > 0) await query(['begin', ...statements, 'commit'].join(';'));
      return changes;
    },
    async hasLockWait() {
      // The table `innodb_trx` would be up to 100 ms old.
      const [waits, others] = await query<Row[]>(
        `show global status like 'Innodb_row_lock_current_waits'; ${LOCK_WAITS}`,
      );
      return Number(waits![0]!['Value']) > 0 || others!.length > 0;
    },
    newTables: async () =>
      (await query<Named>(TABLES)).flatMap((table) => (columns.has(pathOf(table)) ? [] : [table.name])),
  };
}

/** No setting turns triggers off for one session, so each gets a condition. */
async function bypassTriggers(session: Mysql.Connection): Promise<void> {
  const [triggers] = await session.query(TRIGGERS);
  for (const { db, name, target, mode, event, body } of triggers as Record<string, string>[]) {
    const head = session.format(`create trigger ?? ${event} on ?? for each row`, [name, target]);
    await session.query('use ??; set sql_mode = ?; drop trigger ??', [db, mode, name]);
    await session.query(`${head} if @capcheck is null then ${body}\n; end if`);
  }
}

function toData(row: Row): Row {
  const convert = (value: unknown): unknown =>
    Buffer.isBuffer(value) ? value.toString(isUtf8(value) ? 'utf8' : 'hex') : value;
  return Object.fromEntries(Object.entries(row).map(([column, value]) => [column, convert(value)]));
}
