import type * as Mysql from 'mysql2/promise';
import { outcomeOf, Refused } from '../../definition/clients/client-errors.ts';
import { type Claim, defineSetting, type Setting, withTables } from '../bundled/defaults.ts';
import { lists } from '../bundled/lists.ts';
import { registerFunctions, REGISTERS } from '../bundled/registers.ts';
import type { ServerSettings } from '../command-store.ts';
import { createTables, LIMITS, listClient } from '../mariadb/client.ts';
import { connect, queryValue } from '../mariadb/connection.ts';
import { galera } from './galera.ts';

const ELECTION_MILLIS = 3_000;

const cluster = (settings: ServerSettings) =>
  withTables(galera({ settings: { ...LIMITS, ...settings } }), createTables);

/** Whether an update changed a row. After a conflict with another node, the connection remains usable. */
async function update(db: Mysql.Connection, sql: string, values: unknown[]): Promise<boolean> {
  try {
    return (await db.query<Mysql.ResultSetHeader>(sql, values))[0].affectedRows === 1;
  } catch (error) {
    throw outcomeOf(error) === 'fail' ? new Refused((error as Error).message) : error;
  }
}

/** @param syncWait the statements that first wait for the node to catch up, as a bit mask */
function onRegisters(syncWait: number, claim: Claim): Setting {
  return defineSetting('galera', ELECTION_MILLIS, {
    ...claim,
    ...REGISTERS,
    nodes: { n: cluster({ 'wsrep-sync-wait': syncWait }) },
    async client({ home }) {
      const db = await connect(home('n'));
      const functions = registerFunctions({
        read: (key) => queryValue(db, 'select value from test.registers where id = ?', [key]) as Promise<number | null>,
        async write(key, value) {
          if (!(await update(db, 'update test.registers set value = ? where id = ?', [value, key])))
            throw new Error(`the row ${key} is missing`);
        },
        cas: (key, from, to) =>
          update(db, 'update test.registers set value = ? where id = ? and value = ?', [to, key, from]),
      });
      return { ...functions, close: () => db.destroy() };
    },
  });
}

export const syncWait: Setting = onRegisters(7, {
  description: 'with `wsrep_sync_wait`, a node applies all earlier writes before a statement',
  expect: 'holds',
});

export const localReads: Setting = onRegisters(0, {
  description: "each node serves reads from its local state, Galera's default",
  expect: 'violated',
});

export const repeatableRead: Setting = defineSetting('galera', ELECTION_MILLIS, {
  description: 'repeatable read allows lost updates between transactions on the same node',
  expect: 'violated',
  ...lists('snapshot-isolation'),
  nodes: { n: cluster({ 'loose-innodb-snapshot-isolation': 'OFF' }) },
  client: ({ home }) => listClient(home('n')),
});

export default syncWait;
