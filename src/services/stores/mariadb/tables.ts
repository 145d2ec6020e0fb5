// Saves and restores a running server's rows, using a separate database that holds a copy of each table.
import type { Row } from '../../atomicity/checker/trial.ts';
import { hasSteps } from '../../definition/nodes/capabilities.ts';
import { compareTables, describeNewTable, type Snapshot } from '../../definition/nodes/snapshot.ts';
import { inspect } from '../sql/footprint.ts';
import { type Sequence, Sequences } from '../sql/sequences.ts';
import { readCatalogue, readReferences } from './catalogue.ts';
import { watchChanges } from './changes.ts';
import { connect } from './connection.ts';
import { readRoutines, releasesLockEarly } from './early-release.ts';
import { copyTables, listTables } from './saved-table.ts';
import { companionOf, ERROR, type Named, pathOf, type Session, unlessRefused } from './session.ts';
import { stallAtTables, stallInTriggers, waitsAtGate } from './stall.ts';
import { addTriggers, bypassTriggers } from './triggers.ts';

const SYSTEM = "('mysql', 'sys', 'information_schema', 'performance_schema', 'capcheck')";

/** `/*M!` comments run only on MariaDB, and `/*!80000` comments only on MySQL. */
const SETTINGS = `set autocommit = 1, lock_wait_timeout = 2, innodb_lock_wait_timeout = 10
  /*M! , system_versioning_alter_history = keep */ /*!80000 , information_schema_stats_expiry = 0 */;
  set session transaction isolation level read committed`;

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
          const created = (await listTables(session)).filter((table) => !paths.includes(pathOf(table)));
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
    await query<Named>(`select table_schema as db, table_name as name ${tables} and table_type = 'SEQUENCE'`)
  ).map(pathOf);
  const columns = await query<
    Named & Sequence
  >(`select table_schema as db, table_name as name, @@auto_increment_increment as increment,
      ~0 >> (case data_type when 'tinyint' then 57 when 'smallint' then 49 when 'mediumint' then 41 when 'int' then 33 else 1 end) as max
    from information_schema.columns where table_schema ${isTested} and extra like '%auto_increment%' order by 1, 2`);
  const all = columns.map((column): Sequence => ({ ...column, id: pathOf(column) }));
  for (const id of objects) {
    // Disable the cache, or values could be handed out without us seeing it.
    await query(`alter sequence ${id} nocache`);
    const [limits] = await query<Sequence>(
      `select if(increment, increment, @@auto_increment_increment) as increment, maximum_value as max from ${id}`,
    );
    all.push({ ...limits!, id });
  }

  const readPositions = async (): Promise<Record<string, string>> => {
    const rows = await query<Named & Sequence>(
      `select table_schema as db, table_name as name, auto_increment as next ${tables}`,
    );
    const positions = Object.fromEntries(rows.map((row) => [pathOf(row), row.next]));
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
