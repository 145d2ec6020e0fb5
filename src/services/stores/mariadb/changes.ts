// Finds the rows that may have changed. The log lists rows that statements wrote directly. InnoDB fires no triggers for
// cascades or TRUNCATE, so those changes are inferred.
import type { Row } from '../../atomicity/checker/trial.ts';
import type { Reference } from './catalogue.ts';
import { EVERYWHERE, type SavedTable } from './saved-table.ts';
import { aggregate, pathOf, quote, type Session } from './session.ts';
import type { LogEntry } from './triggers.ts';

/**
 * For each table, the places of a set of rows. A place is an SQL tuple of column values that locates rows (see
 * `chooseLocator`).
 */
type Places = Map<SavedTable, Set<string>>;

/**
 * Selects the server's counters for statements that may truncate a table. ALTER TABLE counts too, because it can empty
 * a partition.
 */
const TRUNCATIONS = "status where variable_name in ('Com_truncate', 'Com_alter_table')";

/** Returns whether the place is new. */
function add(places: Places, table: SavedTable, place: string): boolean {
  const known = places.get(table) ?? new Set();
  const isNew = !known.has(place);
  places.set(table, known.add(place));
  return isNew;
}

/**
 * Returns a function that finds the rows changed since it was last called. The caller must undo those changes before
 * calling it again.
 */
export async function watchChanges(
  session: Session,
  tables: readonly SavedTable[],
  cascades: readonly Reference[],
  hasTriggers: boolean,
): Promise<() => Promise<Places>> {
  const { query, own } = session;
  // Use checksums where the trigger log can't be trusted. Outside InnoDB, a rollback removes the log entry but doesn't
  // undo the change.
  const findUnlogged = await watchChecksums(
    session,
    tables.filter(({ engine }) => !hasTriggers || engine !== 'InnoDB'),
  );
  let truncations = await countTruncations(session);
  return async () => {
    const [changed, cascading]: [Places, Places] = [new Map(), new Map()];
    const entries = await query<LogEntry>(`select * from ${own}.log order by owner, id`);
    if (entries.length > 0) await query(`delete from ${own}.log where id in (${entries.map(({ id }) => id).join()})`);
    for (const entry of entries) {
      add(changed, tables[entry.owner]!, entry.place);
      if (entry.cascades) add(cascading, tables[entry.owner]!, entry.place);
    }
    await followCascades(session, tables, cascades, cascading);
    for (const [table, places] of cascading) for (const place of places) add(changed, table, place);
    for (const table of await findUnlogged()) add(changed, table, EVERYWHERE);

    const earlier = truncations;
    truncations = await countTruncations(session);
    for (const table of truncations === earlier ? [] : tables)
      if (await hasLostRows(session, table, changed.get(table))) add(changed, table, EVERYWHERE);
    return changed;
  };
}

/**
 * Extends `found` with the rows that cascading foreign keys may have changed: rows that reference a found row, either
 * now or in the saved copy.
 */
async function followCascades(
  { query }: Session,
  tables: readonly SavedTable[],
  cascades: readonly Reference[],
  found: Places,
): Promise<void> {
  const pending: Places = new Map([...found].map(([table, places]) => [table, new Set(places)]));
  for (const [parent, places] of pending) {
    pending.delete(parent);
    for (const key of cascades.filter((one) => pathOf(one.parent) === parent.path)) {
      const child = tables.find(({ path }) => path === pathOf(key.child))!;
      const [from, to] = [0, 1].map((side) => key.columns.map((pair) => quote(pair[side]!)).join());
      const selects = (['copy', 'path'] as const)
        .filter((version) => child[version] && parent[version])
        .map(
          (version) => `select distinct ${child.placeOf('child')} as place from ${child[version]} child
          where (${from}) in (select ${to} from ${parent[version]} where ${parent.isAt(places)})`,
        );
      for (const { place } of await query<LogEntry>(selects.join(' union ')))
        if (add(found, child, place)) add(pending, child, place);
    }
  }
}

/** Counts truncations by other sessions, including statements inside procedures. */
async function countTruncations({ query }: Session): Promise<number> {
  const scopes = await query<Row[]>(`show global ${TRUNCATIONS}; show session ${TRUNCATIONS}`);
  const [all, own] = scopes.map((rows) => rows.reduce((sum, row) => sum + Number(row['Value']), 0));
  return all! - own!;
}

/** Whether saved rows are missing outside the places that are known to have changed. */
async function hasLostRows(
  session: Session,
  table: SavedTable,
  known: ReadonlySet<string> | undefined,
): Promise<boolean> {
  const { path, copy, isPartitioned } = table;
  if (copy === undefined) return false;
  // Truncating an unpartitioned table removes every row, so checking a single row is enough.
  const rest = `where not (${known ? table.isAt(known) : 'false'}) ${isPartitioned ? '' : 'limit 1'}`;
  const count = (from: string): Promise<number> =>
    aggregate(session, 'count(*)', `(select 1 from ${from} ${rest}) rest`);
  return (await count(path)) !== (await count(copy));
}

/** Returns a function that scans the tables, and finds those that differ from their copies. */
async function watchChecksums(session: Session, tables: readonly SavedTable[]): Promise<() => Promise<SavedTable[]>> {
  const selects: string[] = [];
  for (const [i, { path, copy, checksum }] of tables.entries()) {
    const saved = copy === undefined ? 'null' : await aggregate(session, checksum, copy);
    selects.push(`select ${i} as i from ${path} having not (${checksum} <=> ${saved})`);
  }
  return async () =>
    tables.length === 0
      ? []
      : (await session.query<{ i: number }>(selects.join(' union all '))).map(({ i }) => tables[i]!);
}
