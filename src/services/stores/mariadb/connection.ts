import type * as Mysql from 'mysql2/promise';
import { importPackage } from '../../support/machine.ts';

export async function connect(host: string, options: Mysql.ConnectionOptions = {}): Promise<Mysql.Connection> {
  const { createConnection } = await importPackage<typeof Mysql>('mysql2/promise');
  return (await createConnection({ host, user: 'root', ...options })).on('error', () => undefined);
}

/** Runs a statement on a connection of its own, and returns the first value of its result. */
export async function query(host: string, sql: string): Promise<unknown> {
  const db = await connect(host);
  const [rows] = await db.query<Mysql.RowDataPacket[]>({ sql, rowsAsArray: true }).finally(() => db.destroy());
  return rows[0]?.[0];
}
