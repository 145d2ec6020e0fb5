// The database client of a toy service. Its calls are named like the SQL statements that they stand for.
import type { Row } from '../../../src/services/atomicity/checker/trial.ts';
import type { Untyped } from '../../../src/support/json-data.ts';
import type { Statement } from './connection.ts';
import type { Where } from './store.ts';

export const JOB_TABLE = 'queue_jobs';

type Rows = Promise<Untyped[]>;

/** Each method is one call, and returns the rows that it read or wrote. */
export class Database {
  readonly #send: (statement: Statement) => Promise<Row[]>;

  constructor(send: (statement: Statement) => Promise<Row[]>) {
    this.#send = send;
  }

  /** With `SKIP LOCKED`, returns at most one row. */
  select(table: string, where: Where = {}, lock?: 'FOR UPDATE' | 'SKIP LOCKED' | false): Rows {
    const skipsLocked = lock === 'SKIP LOCKED';
    const ending = skipsLocked ? ' LIMIT 1 FOR UPDATE SKIP LOCKED' : lock ? ' FOR UPDATE' : '';
    return this.#send({
      ...describe((show) => `SELECT * FROM ${table}${whereClause(where, show)}${ending}`),
      kind: 'read',
      reads: [table],
      writes: [],
      ...(lock && { locks: true }),
      ...(skipsLocked && { skipsLocked }),
      execute: (store, session) =>
        lock
          ? store.change(session, table, where, (row) => row, skipsLocked ? { skipsLocked, limit: 1 } : {})
          : store.select(session, table, where),
    });
  }

  /** Generates an id if the row has none. Fails if the id is taken, unless `onConflict` is given. */
  insert(table: string, row: Row, onConflict?: 'DO NOTHING' | false): Rows {
    const ending = onConflict ? ' ON CONFLICT DO NOTHING' : '';
    return this.#send({
      ...describe(
        (show) =>
          `INSERT INTO ${table} (${Object.keys(row).join(', ')}) VALUES (${Object.values(row).map(show).join(', ')})${ending}`,
      ),
      kind: 'write',
      reads: onConflict ? [table] : [],
      writes: [table],
      inserts: true,
      async execute(store, session) {
        const rows = await store.insert(session, table, row);
        if (rows.length === 0 && !onConflict) throw new Error(`duplicate key in ${table}`);
        return rows;
      },
    });
  }

  update(table: string, where: Where, values: Row): Rows {
    return this.#update(table, where, values, false);
  }

  /** Adds to columns within the store, as in `SET n = n + 1`. */
  add(table: string, where: Where, amounts: Readonly<Record<string, number>>): Rows {
    return this.#update(table, where, amounts, true);
  }

  delete(table: string, where: Where): Rows {
    return this.#send({
      ...describe((show) => `DELETE FROM ${table}${whereClause(where, show)}`),
      kind: 'write',
      reads: [table],
      writes: [table],
      execute: (store, session) => store.change(session, table, where, () => null),
    });
  }

  /** Queues one of the toy's `jobs`. In a transaction, the workers see it after the commit. */
  enqueue(job: string, data: unknown = null): Rows {
    return this.insert(JOB_TABLE, { job, data, state: 'waiting' });
  }

  #update(table: string, where: Where, values: Row, isSum: boolean): Rows {
    const entries = Object.entries(values);
    const assignments = (show: Show): string =>
      entries.map(([column, value]) => `${column} = ${isSum ? `${column} + ` : ''}${show(value)}`).join(', ');
    const sums = (row: Row): Row =>
      Object.fromEntries(entries.map(([column, amount]) => [column, Number(row[column]) + Number(amount)]));
    return this.#send({
      ...describe((show) => `UPDATE ${table} SET ${assignments(show)}${whereClause(where, show)}`),
      kind: 'write',
      reads: [table],
      writes: [table],
      assigns: Object.keys(values),
      execute: (store, session) =>
        store.change(session, table, where, (row) => ({ ...row, ...(isSum ? sums(row) : values) })),
    });
  }
}

export function boundary(kind: 'begin' | 'commit' | 'rollback'): Statement {
  return {
    ...describe(() => kind.toUpperCase()),
    kind,
    reads: [],
    writes: [],
    leavesTransactionOpen: kind === 'begin',
    execute(store, session) {
      if (kind === 'begin') session.isInTransaction = true;
      else store.end(session, kind);
      return [];
    },
  };
}

type Show = (value: unknown) => string;

function describe(write: (show: Show) => string): Pick<Statement, 'name' | 'text'> {
  return { name: write(() => '?'), text: write((value) => JSON.stringify(value)) };
}

function whereClause(where: Where, show: Show): string {
  const conditions = Object.entries(where).map(([column, value]) => `${column} = ${show(value)}`);
  return conditions.length === 0 ? '' : ` WHERE ${conditions.join(' AND ')}`;
}
