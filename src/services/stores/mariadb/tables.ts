// Saves and restores a running server's rows, using a separate database that holds a copy of each table.
import type { Row } from '../../atomicity/checker/trial.ts';
import { hasSteps } from '../../definition/nodes/capabilities.ts';
import { compareTables, type Snapshot } from '../../definition/nodes/snapshot.ts';
import { inspect } from '../sql/footprint.ts';
import { describeNewTable } from '../sql/new-tables.ts';
import type { Sequences } from '../sql/sequences.ts';
import { readCatalogue, readReferences } from './catalogue.ts';
import { watchChanges } from './changes.ts';
import { connect } from './connection.ts';
import { readRoutines, releasesLockEarly } from './early-release.ts';
import { copyTables, listTables } from './saved-table.ts';
import { followSequences } from './sequences.ts';
import { companionOf, ERROR, pathOf, type Session, unlessRefused } from './session.ts';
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
