// Saves and restores the rows of a running server. Checksums find the tables that have changed, since InnoDB fires no
// triggers for cascading foreign keys.
import { isUtf8 } from 'node:buffer';
import type { Row } from '../../checkers/atomicity/trial.ts';
import { compareTables, type Snapshot, type TableVersions } from '../../definition/nodes/snapshot.ts';
import { groupBy } from '../../support/group-by.ts';
import { footprintsIn } from '../sql/footprint.ts';
import type { Sequences } from '../sql/sequences.ts';
import { readCatalogue, readReferences } from './catalogue.ts';
import { connect } from './connection.ts';
import { followSequences } from './sequences.ts';
import { type Named, pathOf, quote } from './session.ts';

const SYSTEM = "('mysql', 'sys', 'information_schema', 'performance_schema', 'capcheck')";

const TABLES = `select table_schema as db, table_name as name, auto_increment as nextId from information_schema.tables
  where table_schema not in ${SYSTEM} and table_type in ('BASE TABLE', 'SYSTEM VERSIONED') order by 1, 2`;

const COLUMNS = `select table_schema as db, table_name as name, column_name as field, column_key = 'PRI' as isKey, data_type = 'float' as isFloat,
    extra regexp '(VIRTUAL|STORED) GENERATED' as isComputed, extra = 'auto_increment' and data_type in ('int', 'bigint') as isId
  from information_schema.columns where table_schema not in ${SYSTEM} order by ordinal_position`;

const TRIGGERS = `select trigger_schema as db, trigger_name as name from information_schema.triggers
  where trigger_schema not in ${SYSTEM} order by action_order`;

const LOCK_WAITS = `select 1 from information_schema.processlist where state = 'User lock' or state like 'Waiting for %lock'`;

type Column = Named & { readonly field: string } & Readonly<
    Record<'isKey' | 'isFloat' | 'isComputed' | 'isId', number>
  >;

type Table = Named & { readonly nextId: number };
type Query = <Result = Row>(sql: string) => Promise<Result[]>;

/** The text of a FLOAT has only six digits. */
const valueOf = ({ field, isFloat }: Column): string => (isFloat ? `(${quote(field)} + 0e0)` : quote(field));

export async function saveTables(host: string): Promise<Snapshot> {
  const session = await connect(host, {
    dateStrings: true,
    jsonStrings: true,
    supportBigNumbers: true,
    multipleStatements: true,
  });
  const query: Query = async <Result>(sql: string) => (await session.query(sql))[0] as Result[];

  await query(
    'set autocommit = 1, lock_wait_timeout = 2, innodb_lock_wait_timeout = 10, system_versioning_alter_history = keep',
  );
  await bypassTriggers(query);
  await query(
    "set @capcheck = 1, foreign_key_checks = 0, sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; create database capcheck",
  );
  const columns = groupBy(await query<Column>(COLUMNS), pathOf);
  const all = await query<Table>(TABLES);
  const scope = { query, isTested: `not in ${SYSTEM}` };
  const updateSequences = await followSequences(scope);
  let drawn: Sequences['drawn'] = [];
  const tables: SavedTable[] = [];
  for (const [i, table] of all.entries()) {
    const schema = all.some(({ db, name }) => name === table.name && db !== table.db) ? table.db : null;
    tables.push(await saveTable(query, columns.get(pathOf(table))!, schema, `capcheck.t${i}`));
  }
  const changed = [
    'select 0 as i from dual where false',
    ...tables.map(({ ifChanged }, i) => `select ${i} ${ifChanged}`),
  ];
  await query(`prepare changed from ${session.escape(changed.join(' union all '))}`);
  return {
    footprintOf: footprintsIn(await readCatalogue(scope, await readReferences(scope))),
    takeDrawn: () => drawn,
    async restore() {
      const dirty = (await query<{ i: number }>('execute changed')).map(({ i }) => tables[i]!);
      const versions = await Promise.all(dirty.map((table) => table.read()));
      if (dirty.length > 0) await query(['begin', ...dirty.flatMap(({ undo }) => undo), 'commit'].join(';'));
      drawn = await updateSequences();
      return compareTables(versions);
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

interface SavedTable {
  /** The end of a query that has a row if the table has changed. */
  readonly ifChanged: string;
  readonly undo: readonly string[];
  read(): Promise<TableVersions>;
}

async function saveTable(
  query: Query,
  columns: readonly Column[],
  schema: string | null,
  copy: string,
): Promise<SavedTable> {
  const path = pathOf(columns[0]!);
  const key = columns.flatMap(({ isKey, field }) => (isKey ? [field] : []));
  const stored = columns.filter(({ isComputed }) => !isComputed);
  const names = stored.map(({ field }) => quote(field)).join();
  const values = stored.map((column) => `${valueOf(column)} as ${quote(column.field)}`).join();
  const rowsOf = async (from: string): Promise<readonly Row[]> =>
    (await query(`select ${values} from ${from}`)).map(toData);
  const reader = (old: readonly Row[]) => async () => ({
    table: columns[0]!.name,
    schema,
    key,
    old,
    now: await rowsOf(path),
  });
  const clear = `delete from ${path}`;
  if ((await query(`select 1 from ${path} limit 1`)).length === 0)
    return { ifChanged: `from ${path} having count(*) > 0`, undo: [clear], read: reader([]) };

  await query(`create table ${copy} as select ${names} from ${path}`);
  // CHECKSUM TABLE ignores the boundaries of columns, and so misses a text that moves to the next one.
  const checksum = `sum(crc32(md5(concat(${stored.map((column) => `quote(binary ${valueOf(column)})`).join()}))))`;
  const [saved] = await query<{ sum: string }>(`select ${checksum} as sum from ${copy}`);
  return {
    ifChanged: `from ${path} having not (${checksum} <=> ${saved!.sum})`,
    undo: [clear, `insert into ${path} (${names}) select ${names} from ${copy}`],
    read: reader(await rowsOf(copy)),
  };
}

/** No setting turns triggers off for one session, so each gets a condition. */
async function bypassTriggers(query: Query): Promise<void> {
  for (const trigger of await query<Named>(TRIGGERS)) {
    // The body in `information_schema` lacks the escapes of its strings. Without grant tables, the definer is invalid.
    const [row] = await query<Record<string, string>>(`show create trigger ${pathOf(trigger)}`);
    const original = row!['SQL Original Statement']!;
    const start = original
      .replace(/^.*?\strigger\b/is, 'create trigger')
      .replace(/\bfor\s+each\s+row\b/i, '$& if @capcheck is null then ');
    await query(`use ${quote(trigger.db)}; set sql_mode = '${row!['sql_mode']}'; drop trigger ${pathOf(trigger)}`);
    await query(`${start}\n; end if`);
  }
}

function toData(row: Row): Row {
  const convert = (value: unknown): unknown =>
    Buffer.isBuffer(value) ? value.toString(isUtf8(value) ? 'utf8' : 'hex') : value;
  return Object.fromEntries(Object.entries(row).map(([column, value]) => [column, convert(value)]));
}
