import type * as Mysql from 'mysql2/promise';
import type { ListClient } from '../clients/lists.ts';
import type { RegisterClient } from '../clients/registers.ts';
import { type ClientDialect, type SqlListOptions, sqlLists, type SqlOptions, sqlRegisters } from '../clients/sql.ts';
import { connect } from './connection.ts';

/** Server settings that cope with timed-out clients, which abandon their connections while still holding locks. */
export const SERVER_LIMITS = { 'max-connections': 1_000, 'idle-transaction-timeout': 3, 'innodb-lock-wait-timeout': 1 };

const DATABASE = 'test';

const loginOf = ({ port = 3306, user = 'root', password = '' }: SqlOptions) => ({ port, user, password });

const DIALECT: ClientDialect = {
  name: 'mysql',
  driver: 'mysql2/promise',
  setLevel: 'set session transaction isolation level',
  onConflict: 'on duplicate key update',
  appended: 'concat(elements, ?)',
  async createDatabase(host, options) {
    const db = await connect(host, loginOf(options));
    await db.query('create database if not exists ??', [options.database ?? DATABASE]).finally(() => db.destroy());
  },
  async connect(host, options) {
    const db = await connect(host, { ...loginOf(options), database: options.database ?? DATABASE });
    return {
      async query(sql, ...values) {
        const [result] = await db.query<Mysql.RowDataPacket[] | Mysql.ResultSetHeader>({
          sql,
          values,
          rowsAsArray: true,
        });
        return Array.isArray(result)
          ? { value: result[0]?.[0], changed: 0 }
          : { value: undefined, changed: result.affectedRows };
      },
      close: () => db.destroy(),
    };
  },
};

/**
 * Checks transaction isolation over the MySQL protocol, using a `lists` table. Requires the `mysql2` package.
 *
 * @experimental
 * @example
 * ```ts
 * import { clients, command, defineTest } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { db: command(['my-database', '--port=4000'], { cwd: 'data' }) },
 *   ...clients.mysqlLists('db', { port: 4000, level: 'repeatable read', isolation: 'snapshot-isolation' }),
 * });
 * ```
 */
export function mysqlLists(role: string, options: SqlListOptions = {}): ListClient {
  return sqlLists(DIALECT, role, options);
}

/**
 * Checks that rows in a `registers` table are linearizable, over the MySQL protocol. Requires the `mysql2` package.
 *
 * @experimental
 * @example
 * ```ts
 * import { clients, defineTest, galera } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { db: galera() },
 *   ...clients.mysqlRegisters('db', { onConnect: ['set wsrep_sync_wait = 7'] }),
 * });
 * ```
 */
export function mysqlRegisters(role: string, options: SqlOptions = {}): RegisterClient {
  return sqlRegisters(DIALECT, role, options);
}
