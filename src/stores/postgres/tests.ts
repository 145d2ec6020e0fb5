import type * as Pg from 'pg';
import { importPackage } from '../../support/machine.ts';
import { type Claim, defineSetting, type Setting, withTables } from '../bundled/defaults.ts';
import { lists, type ListSession, type Step, transact } from '../bundled/lists.ts';
import type { StoreOptions } from '../command-store.ts';
import { findHost } from '../requests.ts';
import { query } from './connection.ts';
import { PORT } from './engine.ts';
import { postgres } from './postgres.ts';

const PG = { package: 'pg', install: 'npm install pg' };
const SETTINGS = {
  ...{ shared_buffers: '16MB', deadlock_timeout: '20ms', lock_timeout: '1s' },
  // A client that is cut off would keep its locks.
  idle_in_transaction_session_timeout: '3s',
};
const SYNCHRONOUS = { synchronous_standby_names: 'ANY 1 (*)' };
const CREATE = 'create table lists (key int primary key, elements int[] not null)';
const APPEND =
  'insert into lists values ($1, array[$2::int]) on conflict (key) do update set elements = lists.elements || $2::int';

async function connect(host: string): Promise<Pg.Client> {
  const { default: pg } = await importPackage<{ default: typeof Pg }>('pg');
  const options = { host, port: PORT, user: 'postgres', database: 'postgres', connectionTimeoutMillis: 10_000 };
  const client = new pg.Client(options).on('error', () => undefined);
  await client.connect();
  return client;
}

async function acceptsWrites(host: string): Promise<boolean> {
  const client = await connect(host);
  const result = await client.query('select where not pg_is_in_recovery()').finally((): unknown => client.end());
  return result.rowCount === 1;
}

function openSession(client: Pg.Client, level: string): ListSession {
  let isUnreplicated = false;
  client.on('notice', ({ message }) => (isUnreplicated ||= message?.includes('synchronous replication') === true));
  return {
    begin: () => client.query(`begin isolation level ${level}`),
    async read(key) {
      const { rows } = await client.query<{ elements: number[] }>('select elements from lists where key = $1', [key]);
      return rows[0]?.elements ?? [];
    },
    append: (key, element) => client.query(APPEND, [key, element]),
    async commit() {
      await client.query('commit');
      // If the wait for a standby is cancelled, the primary commits anyway.
      if (isUnreplicated) throw new Error('committed on the primary only');
    },
    rollBack: () => client.query('rollback'),
  };
}

function setting({ count = 1, settings }: StoreOptions, level: string, claim: Claim): Setting {
  const isReplicated = count > 1;
  const db = postgres({ count, settings: { ...SETTINGS, ...settings } });
  return defineSetting('postgres', 1_500, {
    ...claim,
    ...lists(isReplicated ? 'strict-serializable' : 'serializable'),
    ...(isReplicated && { faults: ['fail-over'] }),
    nodes: { db: withTables(db, (host) => query(host, CREATE), PG) },
    async client({ home, hosts }) {
      const primary = isReplicated ? await findHost(hosts('db'), acceptsWrites) : home('db');
      if (primary === undefined) throw new Error('no node accepts writes');
      const client = await connect(primary);
      const session = openSession(client, level);
      return { txn: (steps: readonly Step[]) => transact(session, steps), close: () => client.end() };
    },
  });
}

export const serializable: Setting = setting({}, 'serializable', {
  description: 'one server, serializable transactions',
  expect: 'holds',
});

export const repeatableRead: Setting = setting({}, 'repeatable read', {
  description: 'repeatable read is snapshot isolation, which allows write skew',
  expect: 'violated',
});

export const readCommitted: Setting = setting({}, 'read committed', {
  description: "read committed, PostgreSQL's default, allows lost updates",
  expect: 'violated',
});

export const synchronousStandby: Setting = setting({ count: 3, settings: SYNCHRONOUS }, 'serializable', {
  description: 'a commit waits for one of two standbys, and the primary is lost',
  expect: 'holds',
});

export const asynchronousStandby: Setting = setting({ count: 3 }, 'serializable', {
  description: 'commits do not wait for a standby, and the primary is lost',
  expect: 'violated',
});

export default serializable;
