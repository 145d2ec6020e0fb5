import type * as Mysql from 'mysql2/promise';
import { importPackage } from '../../support/machine.ts';

export async function connect(host: string, options: Mysql.ConnectionOptions = {}): Promise<Mysql.Connection> {
  const { createConnection } = await importPackage<typeof Mysql>('mysql2/promise');
  return (await createConnection({ host, user: 'root', ...options })).on('error', () => undefined);
}

/** The first value of a query's result; undefined if it has no rows. */
export async function queryValue(db: Mysql.Connection, sql: string, values: unknown[] = []): Promise<unknown> {
  const [rows] = await db.query<Mysql.RowDataPacket[]>({ sql, values, rowsAsArray: true });
  return rows[0]?.[0];
}

/** Runs a statement on a connection of its own. */
export async function query(host: string, sql: string): Promise<unknown> {
  const db = await connect(host);
  return queryValue(db, sql).finally(() => db.destroy());
}
