// Saves and restores a running server's rows, using a separate database that holds a copy of each table.
import type { Row } from '../../atomicity/checker/trial.ts';
import { hasSteps } from '../../definition/nodes/capabilities.ts';
import { compareTables, describeNewTable, type Snapshot } from '../../definition/nodes/snapshot.ts';
import { inspect } from '../sql/footprint.ts';
import { type Sequence, Sequences } from '../sql/sequences.ts';
import { type ForeignKeyConstraint, readCatalogue, readReferences } from './catalogue.ts';
import { connect } from './connection.ts';
import { readRoutines, releasesLockEarly } from './early-release.ts';
import { copyTables, EVERYWHERE, listTables, type SavedTable } from './saved-table.ts';
import {
  aggregate,
  companionOf,
  ERROR,
  qualifiedName,
  quoteName,
  type SchemaObject,
  type Session,
  unlessRefused,
} from './session.ts';
import { passGate, stallAtTables, stallInTriggers, waitsAtGate } from './stall.ts';

const SYSTEM = "('mysql', 'sys', 'information_schema', 'performance_schema', 'capcheck')";

/** `/*M!` comments run only on MariaDB, and `/*!80000` comments only on MySQL. */
const SETTINGS = `set autocommit = 1, lock_wait_timeout = 2, innodb_lock_wait_timeout = 10
  /*M! , system_versioning_alter_history = keep */ /*!80000 , information_schema_stats_expiry = 0 */;
  set session transaction isolation level read committed`;

/**
 * Selects the server's counters for statements that may truncate a table. ALTER TABLE counts too, because it can empty
 * a partition.
 */
const TRUNCATIONS = "status where variable_name in ('Com_truncate', 'Com_alter_table')";

/**
 * For each table, the places of a set of rows. A place is an SQL tuple of column values that locates rows (see
 * `chooseLocator`).
 */
type Places = Map<SavedTable, Set<string>>;

/** A row of the table `log`. */
interface LogEntry {
  readonly id: string;
  /** The changed table's index in the list of saved tables. */
  readonly owner: number;
  readonly place: string;
  /**
   * Whether the change may have cascaded through foreign keys. Cascades fire no triggers, so they are not logged
   * themselves.
   */
  readonly cascades: number;
}

export async function saveTables(host: string): Promise<Snapshot> {
  const session = await openSession(host);
  const { query } = session;
  const references = await readReferences(session);
  const cascades = references.filter((key) => key.cascades);
  const catalogue = await readCatalogue(session, references);
  const routines = await readRoutines(session);
  await bypassTriggers(session);
  await query("set @capcheck = 1, foreign_key_checks = 0, sql_mode = 'NO_AUTO_VALUE_ON_ZERO'");
  const updateSequences = await followSequences(session);
  const tables = await copyTables(session, cascades);
  const paths = tables.map(({ path }) => path);
  const hasTriggers = await addTriggers(session, tables, cascades);
  const findChanges = await watchChanges(session, tables, cascades, hasTriggers);
  let issuedRanges: Sequences['issuedRanges'] = [];
  return {
    async restore() {
      const changed = [...(await findChanges())];
      const versions = await Promise.all(changed.map(([table, places]) => table.read(places)));
      const undo = changed.flatMap(([table, places]) => table.undo(places));
      if (undo.length > 0) await query(['begin', ...undo, 'commit'].join(';'));
      issuedRanges = await updateSequences();
      return compareTables(versions);
    },
    capabilities: {
      catalogue: inspect(catalogue),
      sequences: { issuedRanges: () => issuedRanges },
      locks: { hasWaiter: () => hasLockWait(session) },
      lockstep: { stall: () => (hasTriggers ? stallInTriggers(session) : stallAtTables(session, paths)) },
      ...(hasTriggers && { preemption: { stall: () => stallInTriggers(session) } }),
      limits: {
        async gapsIn(calls) {
          const created = (await listTables(session)).filter((table) => !paths.includes(qualifiedName(table)));
          const gaps = created.map(({ name }) => describeNewTable(name));
          const early = calls.find((call) => hasSteps(call) && releasesLockEarly(call, routines));
          if (!hasTriggers && calls.some(hasSteps))
            gaps.push(
              `races within statements need triggers, which could not be created in ${host}; see docs/how-to/running-database.md`,
            );
          else if (early !== undefined)
            gaps.push(
              `"${early.name}" may release a lock before its last write is committed, and ${host} cannot hold it there; keep its locks until the commit`,
            );
          return gaps;
        },
      },
    },
  };
}

async function openSession(host: string): Promise<Session> {
  const connection = await connect(host, {
    dateStrings: true,
    jsonStrings: true,
    supportBigNumbers: true,
    multipleStatements: true,
  });
  const query = async <Result>(sql: string): Promise<Result[]> => (await connection.query(sql))[0] as Result[];
  await query(SETTINGS);
  // For a server that capcheck did not start, the gateway selects the one database that belongs to the test.
  const { name } = (await query<{ name: string | null }>('select database() as name'))[0]!;
  if (name !== null) return { query, isTested: `= '${name}'`, own: companionOf(name) };
  await query('create database capcheck');
  return { query, isTested: `not in ${SYSTEM}`, own: 'capcheck' };
}

async function hasLockWait(session: Session): Promise<boolean> {
  const { query, isTested } = session;
  const [waits, running = []] = await query<Row[]>(`show global status like 'Innodb_row_lock_current_waits';
    select id as id, state as state from information_schema.processlist
    where coalesce(db, '') ${isTested} and info is not null and id <> connection_id() and ${waitsAtGate(session)} is not true`);
  if (running.some(({ state }) => /^User lock|^Waiting for .*lock/.test(String(state)))) return true;
  if (running.length === 0 || Number(waits![0]!['Value']) === 0) return false;
  // The lock wait counter is server-wide, so check that the waiter is one of our sessions. Don't use `innodb_trx`,
  // which can be 100 ms out of date.
  const status = await unlessRefused(query('show engine innodb status'), ERROR.lacksPrivilege);
  if (status === undefined) return true;
  const [, ...transactions] = String(status[0]!['Status']).split('\n---TRANSACTION');
  return transactions.some(
    (text) => text.includes('\nLOCK WAIT') && running.some(({ id }) => text.includes(` thread id ${String(id)},`)),
  );
}

/** Tracks sequences and AUTO_INCREMENT columns. The returned function reports the values used since its last call. */
async function followSequences({ query, isTested }: Session): Promise<() => Promise<Sequences['issuedRanges']>> {
  const tables = `from information_schema.tables where table_schema ${isTested}`;
  const objects = (
    await query<SchemaObject>(`select table_schema as db, table_name as name ${tables} and table_type = 'SEQUENCE'`)
  ).map(qualifiedName);
  const columns = await query<
    SchemaObject & Sequence
  >(`select table_schema as db, table_name as name, @@auto_increment_increment as increment,
      ~0 >> (case data_type when 'tinyint' then 57 when 'smallint' then 49 when 'mediumint' then 41 when 'int' then 33 else 1 end) as max
    from information_schema.columns where table_schema ${isTested} and extra like '%auto_increment%' order by 1, 2`);
  const all = columns.map((column): Sequence => ({ ...column, id: qualifiedName(column) }));
  for (const id of objects) {
    // Disable the cache, or values could be handed out without us seeing it.
    await query(`alter sequence ${id} nocache`);
    const [limits] = await query<Sequence>(
      `select if(increment, increment, @@auto_increment_increment) as increment, maximum_value as max from ${id}`,
    );
    all.push({ ...limits!, id });
  }

  const readPositions = async (): Promise<Record<string, string>> => {
    const rows = await query<SchemaObject & Sequence>(
      `select table_schema as db, table_name as name, auto_increment as next ${tables}`,
    );
    const positions = Object.fromEntries(rows.map((row) => [qualifiedName(row), row.next]));
    for (const id of objects)
      positions[id] = (await query<Sequence>(`select next_not_cached_value as next from ${id}`))[0]!.next;
    return positions;
  };
  const locked = new Set<string>();
  const move = async (id: string, next: bigint): Promise<boolean> => {
    if (locked.has(id)) return false;
    const sql = objects.includes(id)
      ? `do setval(${id}, ${next}, false)`
      : `alter table ${id} auto_increment = ${next}`;
    // This times out if another session leaves a transaction open on the table.
    if ((await unlessRefused(query(sql), ERROR.lockWaitTimeout)) === undefined) locked.add(id);
    return !locked.has(id);
  };
  const start = await readPositions();
  const sequences = new Sequences(
    all.map((one) => ({ ...one, next: start[one.id] ?? '1' })),
    move,
  );
  return async () => {
    if (all.length > 0) await sequences.update(await readPositions());
    return sequences.issuedRanges;
  };
}

/**
 * Returns a function that finds the rows changed since it was last called. The caller must undo those changes before
 * calling it again.
 *
 * Finds the rows that may have changed. The log lists rows that statements wrote directly. InnoDB fires no triggers for
 * cascades or TRUNCATE, so those changes are inferred.
 */
async function watchChanges(
  session: Session,
  tables: readonly SavedTable[],
  cascades: readonly ForeignKeyConstraint[],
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

/** Returns whether the place is new. */
function add(places: Places, table: SavedTable, place: string): boolean {
  const known = places.get(table) ?? new Set();
  const isNew = !known.has(place);
  places.set(table, known.add(place));
  return isNew;
}

/**
 * Extends `found` with the rows that cascading foreign keys may have changed: rows that reference a found row, either
 * now or in the saved copy.
 */
async function followCascades(
  { query }: Session,
  tables: readonly SavedTable[],
  cascades: readonly ForeignKeyConstraint[],
  found: Places,
): Promise<void> {
  const pending: Places = new Map([...found].map(([table, places]) => [table, new Set(places)]));
  for (const [parent, places] of pending) {
    pending.delete(parent);
    for (const key of cascades.filter((one) => qualifiedName(one.parent) === parent.path)) {
      const child = tables.find(({ path }) => path === qualifiedName(key.child))!;
      const [from, to] = [0, 1].map((side) => key.columns.map((pair) => quoteName(pair[side]!)).join());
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

/**
 * Adds triggers to each table that log which rows change, and then block while writes are stalled. Returns false if the
 * triggers can't be created, either because a transaction never ends, or because the server has a binary log and the
 * user lacks SUPER.
 */
async function addTriggers(
  session: Session,
  tables: readonly SavedTable[],
  cascades: readonly ForeignKeyConstraint[],
): Promise<boolean> {
  const { query, own } = session;
  // Ids come from `uuid_short()`, because an AUTO_INCREMENT lock would stop statements from overlapping.
  await query(
    `create table ${own}.log (id bigint unsigned primary key, owner int, place text, cascades bool) engine InnoDB`,
  );
  for (const [i, table] of tables.entries()) {
    const referenced = cascades.flatMap(({ parent, columns }) => (qualifiedName(parent) === table.path ? columns : []));
    const changesKey =
      referenced
        .map(([, name]) => `not (binary old.${quoteName(name)} <=> binary new.${quoteName(name)})`)
        .join(' or ') || 'false';
    const entry = (row: string, mayCascade: string): string =>
      `(uuid_short(), ${i}, ${table.placeOf(row)}, ${mayCascade})`;
    const entries = {
      insert: entry('new', 'false'),
      update: `${entry('old', changesKey)}, ${entry('new', changesKey)}`,
      delete: entry('old', 'true'),
    };
    const triggers = Object.entries(entries).map(
      ([event, values]) => `create trigger ${quoteName(table.db)}.capcheck_${event}_${i} after ${event} on ${table.path}
        for each row if @capcheck is null then insert into ${own}.log values ${values}; ${passGate(session)}; end if`,
    );
    if (!(await unlessRefused(query(triggers.join(';')), ERROR.lockWaitTimeout, ERROR.triggerNeedsSuper))) return false;
  }
  return true;
}

/**
 * Rewrites the existing triggers so that they do nothing in a session that sets `@capcheck`. MariaDB has no setting
 * that disables triggers for one session.
 */
async function bypassTriggers({ query, isTested }: Session): Promise<void> {
  const triggers =
    await query<SchemaObject>(`select trigger_schema as db, trigger_name as name from information_schema.triggers
    where trigger_schema ${isTested} order by action_order`);
  for (const trigger of triggers) {
    // Use SHOW CREATE TRIGGER, because `information_schema` drops the escapes in the body's strings. The definer is
    // removed below, since it is invalid without grant tables.
    const [row] = await query<Record<string, string>>(`show create trigger ${qualifiedName(trigger)}`);
    const original = row!['SQL Original Statement']!;
    const start = original
      .replace(/;\s*$/, '')
      .replace(/^.*?\strigger\b/is, 'create trigger')
      .replace(/\bfor\s+each\s+row\b/i, '$& if @capcheck is null then ');
    await query(
      `use ${quoteName(trigger.db)}; set sql_mode = '${row!['sql_mode']}'; drop trigger ${qualifiedName(trigger)}`,
    );
    await query(`${start}\n; end if`);
  }
}
