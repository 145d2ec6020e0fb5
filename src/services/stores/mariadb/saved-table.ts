import { isUtf8 } from 'node:buffer';
import type { Row } from '../../atomicity/checker/trial.ts';
import type { TableVersions } from '../../definition/nodes/snapshot.ts';
import type { ForeignKeyConstraint } from './catalogue.ts';
import { aggregate, qualifiedName, quoteName, type SchemaObject, type Session } from './session.ts';

/**
 * A place identifies rows in a table, normally as an SQL tuple of their locator values (see `chooseLocator`). This
 * special place means "all rows".
 */
export const EVERYWHERE = '';
/** Limits on the locator columns, chosen so that they fit in one index. */
const MAX_LOCATOR = { columns: 3, bytes: 1_020 };
/**
 * A table without a key and with at most this many rows is restored by rewriting it completely, which also restores its
 * row order.
 */
const MAX_REWRITTEN_ROWS = 100;

type Table = SchemaObject & { readonly engine: string; readonly isPartitioned: number };
type Column = SchemaObject &
  Readonly<Record<'field' | 'type', string> & Record<'isKey' | 'isComputed' | 'canLocate', number>>;

/** A table, and the SQL that compares it with its copy. */
export interface SavedTable extends Table {
  readonly path: string;
  /** The name of the table that holds the saved rows. Undefined if the table was empty. */
  readonly copy: string | undefined;
  /** An SQL aggregate that computes a checksum of all rows. */
  readonly checksum: string;
  /** Returns an SQL expression that computes a row's place. `row` is the row's alias in the query or trigger. */
  placeOf(row: string): string;
  /** Returns an SQL condition that matches the rows at the given places. */
  isAt(places: ReadonlySet<string>): string;
  read(places: ReadonlySet<string>): Promise<TableVersions>;
  undo(places: ReadonlySet<string>): readonly string[];
}

export function listTables({ query, isTested }: Session): Promise<Table[]> {
  return query(`select table_schema as db, table_name as name, engine as engine,
      create_options like '%partitioned%' as isPartitioned from information_schema.tables
    where table_schema ${isTested} and table_type in ('BASE TABLE', 'SYSTEM VERSIONED') order by 1, 2`);
}

/** @param cascades the foreign keys along which the copies will be searched */
export async function copyTables(session: Session, cascades: readonly ForeignKeyConstraint[]): Promise<SavedTable[]> {
  const { query, isTested, own } = session;
  const columnsOf = Map.groupBy(
    await query<Column>(`select table_schema as db, table_name as name, column_name as field, data_type as type,
        column_key = 'PRI' as isKey, extra regexp '(VIRTUAL|STORED) GENERATED' as isComputed,
        column_key <> '' and is_nullable = 'NO' and coalesce(character_octet_length, 0) <= ${MAX_LOCATOR.bytes}
          and data_type regexp '^((tiny|small|medium|big)?int|decimal|(var)?(char|binary)|uuid|date|datetime)$' as canLocate
      from information_schema.columns where table_schema ${isTested} order by ordinal_position`),
    qualifiedName,
  );
  const tables = await listTables(session);
  const saved: SavedTable[] = [];
  for (const [i, table] of tables.entries()) {
    const path = qualifiedName(table);
    const columns = columnsOf.get(path)!;
    const rowCount = await aggregate(session, 'count(*)', path);
    const locator = chooseLocator(columns, rowCount);
    const copy = rowCount === 0 ? undefined : `${own}.t${i}`;
    const references = cascades.filter(({ child }) => qualifiedName(child) === path);
    const indexes = [namesOf(locator), ...references.map((key) => key.columns.map(([name]) => quoteName(name)).join())]
      .flatMap((names) => (names === '' ? [] : `index (${names})`))
      .join();
    if (copy) await query(`create table ${copy} ${indexes && `(${indexes})`} select ${namesOf(columns)} from ${path}`);
    const schema = tables.some(({ db, name }) => name === table.name && db !== table.db) ? table.db : null;
    saved.push(describe(session, { ...table, path, copy, schema }, columns, locator));
  }
  return saved;
}

/** The indexed columns by which changed rows are found. They need not be unique. */
function chooseLocator(columns: readonly Column[], rowCount: number): readonly Column[] {
  const usable = columns.filter(({ canLocate }) => canLocate && rowCount > 0);
  const key = usable.filter(({ isKey }) => isKey);
  return (key.length > 0 || rowCount <= MAX_REWRITTEN_ROWS ? key : usable).slice(0, MAX_LOCATOR.columns);
}

function describe(
  { query }: Session,
  table: Table & Pick<SavedTable, 'path' | 'copy'> & Pick<TableVersions, 'schema'>,
  columns: readonly Column[],
  locator: readonly Column[],
): SavedTable {
  const { name, schema, path, copy } = table;
  const key = columns.flatMap(({ isKey, field }) => (isKey ? [field] : []));
  const stored = columns.filter(({ isComputed }) => !isComputed);
  const names = namesOf(stored);
  const values = stored.map((column) => `${valueOf(column)} as ${quoteName(column.field)}`).join();
  const isAt: SavedTable['isAt'] = (places) =>
    places.has(EVERYWHERE) ? 'true' : `(${namesOf(locator)}) in (${[...places].join()})`;
  return {
    ...table,
    isAt,
    // CHECKSUM TABLE ignores column boundaries, so it misses text that moves to the next column.
    checksum: `sum(crc32(sha2(concat(${stored.map((column) => `quote(hex(binary ${valueOf(column)}))`).join()}), 256)))`,
    placeOf: (row) =>
      locator.length === 0
        ? `'${EVERYWHERE}'`
        : `concat('(', ${locator.map((column) => literalOf(row, column)).join(", ',', ")}, ')')`,
    async read(places) {
      const rowsOf = async (from: string): Promise<readonly Row[]> =>
        (await query(`select ${values} from ${from} where ${isAt(places)}`)).map(toData);
      return { table: name, schema, key, old: copy ? await rowsOf(copy) : [], now: await rowsOf(path) };
    },
    undo: (places) => [
      `delete from ${path} where ${isAt(places)}`,
      ...(copy ? [`insert into ${path} (${names}) select ${names} from ${copy} where ${isAt(places)}`] : []),
    ],
  };
}

function namesOf(columns: readonly Column[]): string {
  return columns.map(({ field }) => quoteName(field)).join();
}

/**
 * An SQL expression for a column's exact value. FLOAT is converted to DOUBLE, because its text form has only six
 * digits.
 */
function valueOf({ field, type }: Column): string {
  return type === 'float' ? `(${quoteName(field)} + 0e0)` : quoteName(field);
}

/** Returns an SQL expression that formats a column's value as an SQL literal. */
function literalOf(row: string, { field, type }: Column): string {
  const value = `${row}.${quoteName(field)}`;
  if (/int|decimal/.test(type)) return value;
  if (type.endsWith('binary')) return `concat("x'", hex(${value}), "'")`;
  return `concat("_utf8mb4 x'", hex(convert(${value} using utf8mb4)), "'")`;
}

function toData(row: Row): Row {
  const convert = (value: unknown): unknown =>
    Buffer.isBuffer(value) ? value.toString(isUtf8(value) ? 'utf8' : 'hex') : value;
  return Object.fromEntries(Object.entries(row).map(([column, value]) => [column, convert(value)]));
}
