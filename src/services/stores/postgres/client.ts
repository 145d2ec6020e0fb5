import type * as Pg from 'pg';
import { importPackage } from '../../support/machine.ts';
import type { ListClient } from '../clients/lists.ts';
import type { RegisterClient } from '../clients/registers.ts';
import { type ClientDialect, type SqlListOptions, sqlLists, type SqlOptions, sqlRegisters } from '../clients/sql.ts';
import { PORT, POSTGRES } from './engine.ts';

const DIALECT: ClientDialect = {
  name: 'postgres',
  driver: 'pg',
  setLevel: 'set session characteristics as transaction isolation level',
  onConflict: 'on conflict (id) do update set',
  appended: 'lists.elements || ?::text',
  async connect(host, { port = PORT, user = POSTGRES, database = POSTGRES, password }) {
    const { default: pg } = await importPackage<{ default: typeof Pg }>('pg');
    const client = new pg.Client({ host, port, user, database, password, connectionTimeoutMillis: 10_000 });
    let isUnreplicated = false;
    client.on('notice', ({ message }) => (isUnreplicated ||= message?.includes('synchronous replication') === true));
    await client.on('error', () => undefined).connect();
    return {
      async query(sql, ...values) {
        let count = 0;
        const text = values.length === 0 ? sql : sql.replaceAll('?', () => `$${++count}`);
        const result = await client.query<[string | number]>({ text, values, rowMode: 'array' });
        // A multi-statement query returns one result per statement. Use the last.
        const { rows, rowCount } = [result].flat().at(-1)!;
        // If the wait for a standby is cancelled, the primary commits anyway.
        if (isUnreplicated) throw new Error('committed on the primary only');
        return { value: rows[0]?.[0], changed: rowCount ?? 0 };
      },
      close: () => client.end(),
    };
  },
};

/**
 * Checks transaction isolation over the PostgreSQL protocol, using a `lists` table. Requires the `pg` package.
 *
 * @experimental
 * @example
 * ```ts
 * import { clients, command, defineTest } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { db: command(['my-database', '--port=5433'], { cwd: 'data' }) },
 *   ...clients.postgresLists('db', { port: 5433, level: 'repeatable read', isolation: 'snapshot-isolation' }),
 * });
 * ```
 */
export function postgresLists(role: string, options: SqlListOptions = {}): ListClient {
  return sqlLists(DIALECT, role, options);
}

/**
 * Checks that rows in a `registers` table are linearizable, over the PostgreSQL protocol. Requires the `pg` package.
 *
 * @experimental
 * @example
 * ```ts
 * import { clients, command, defineTest } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { db: command(['my-database'], { cwd: 'data' }) },
 *   ...clients.postgresRegisters('db', { user: 'admin' }),
 * });
 * ```
 */
export function postgresRegisters(role: string, options: SqlOptions = {}): RegisterClient {
  return sqlRegisters(DIALECT, role, options);
}
