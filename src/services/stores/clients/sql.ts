import { parseName } from '../../../support/unknown-name-error.ts';
import { classified } from '../requests.ts';
import { type ConnectionOptions, creatingTables, hostChoice } from './database-client.ts';
import { type ListClient, type ListOptions, lists } from './lists.ts';
import { type RegisterClient, registers } from './registers.ts';

/** @experimental */
export interface SqlOptions extends ConnectionOptions {
  /** Default: `postgres` for PostgreSQL, `root` for MySQL. */
  readonly user?: string;
  readonly password?: string;
  /** Default: `postgres` for PostgreSQL. For MySQL, `test`, which is created if it is missing. */
  readonly database?: string;
  /** Statements to run on each new connection, such as `set lock_timeout = 1000`. */
  readonly onConnect?: readonly string[];
}

/** @experimental */
export interface SqlListOptions extends SqlOptions, ListOptions {
  /** The SQL isolation level to request. Default: `serializable`. With any other level, also set `isolation`. */
  readonly level?: 'read uncommitted' | 'read committed' | 'repeatable read' | 'serializable';
}

const OPTIONS = ['user', 'password', 'database', 'onConnect'];
const LEVELS = ['read uncommitted', 'read committed', 'repeatable read', 'serializable'];

export interface SqlConnection {
  /** Runs a statement with a `?` for each value. Returns the first value of its result, and the number of changed rows. */
  query(sql: string, ...values: (string | number)[]): Promise<{ value: string | number | undefined; changed: number }>;
  close(): unknown;
}

/** The differences between the protocols of PostgreSQL and MySQL. */
export interface ClientDialect {
  readonly name: string;
  readonly driver: string;
  connect(host: string, options: SqlOptions): Promise<SqlConnection>;
  createDatabase?(host: string, options: SqlOptions): Promise<unknown>;
  /** The SQL prefix that sets the isolation level for the whole session. */
  readonly setLevel: string;
  /** The SQL clause that introduces an upsert's assignments. */
  readonly onConflict: string;
  /** The SQL expression that appends a value to the `elements` column. */
  readonly appended: string;
}

async function open(
  dialect: ClientDialect,
  host: string,
  options: SqlOptions,
  ...first: string[]
): Promise<SqlConnection> {
  const db = await dialect.connect(host, options);
  try {
    for (const sql of [...(options.onConnect ?? []), ...first]) await db.query(sql);
  } catch (error) {
    db.close();
    throw error;
  }
  return db;
}

function creatingTable(dialect: ClientDialect, role: string, options: SqlOptions, table: string) {
  return creatingTables(role, dialect.driver, async (host) => {
    await dialect.createDatabase?.(host, options);
    (await open(dialect, host, options, `create table if not exists ${table}`)).close();
  });
}

/** Lists are stored as comma-separated text, since not every database has arrays. */
export function sqlLists(dialect: ClientDialect, role: string, options: SqlListOptions): ListClient {
  const name = `${dialect.name}Lists`;
  const hostOf = hostChoice(name, role, options, [...OPTIONS, 'level', 'isolation']);
  const level = parseName(`level of clients.${name}()`, options.level ?? 'serializable', LEVELS);
  // The weaker SQL levels mean different things in different databases, so the user must say what to check.
  if (level !== 'serializable' && options.isolation === undefined)
    throw new TypeError(
      `clients.${name}(): specify which isolation level "${level}" guarantees, as in isolation: 'snapshot-isolation'.`,
    );
  const append = `insert into lists values (?, ?) ${dialect.onConflict} elements = ${dialect.appended}`;
  return {
    setup: creatingTable(dialect, role, options, 'lists (id int primary key, elements text not null)'),
    ...lists(
      async (context) => {
        const db = await open(dialect, await hostOf(context), options, `${dialect.setLevel} ${level}`);
        return {
          begin: () => db.query('begin'),
          async read(key) {
            const { value } = await db.query('select elements from lists where id = ?', key);
            return value === undefined ? [] : String(value).split(',').map(Number);
          },
          append: (key, element) => db.query(append, key, String(element), `,${element}`),
          commit: () => db.query('commit'),
          rollBack: () => db.query('rollback'),
          close: () => db.close(),
        };
      },
      { isolation: options.isolation ?? 'serializable' },
    ),
  };
}

/** Each operation is one statement, outside a transaction. */
export function sqlRegisters(dialect: ClientDialect, role: string, options: SqlOptions): RegisterClient {
  const hostOf = hostChoice(`${dialect.name}Registers`, role, options, OPTIONS);
  return {
    setup: creatingTable(dialect, role, options, 'registers (id varchar(16) primary key, val int not null)'),
    ...registers(async (context) => {
      const db = await open(dialect, await hostOf(context), options);
      const update: SqlConnection['query'] = (...args) => classified(db.query(...args));
      return {
        async read(key) {
          const { value } = await db.query('select val from registers where id = ?', key);
          return value === undefined ? null : Number(value);
        },
        write: (key, to) => update(`insert into registers values (?, ?) ${dialect.onConflict} val = ?`, key, to, to),
        cas: async (key, from, to) =>
          (await update('update registers set val = ? where id = ? and val = ?', to, key, from)).changed === 1,
        close: () => db.close(),
      };
    }),
  };
}
