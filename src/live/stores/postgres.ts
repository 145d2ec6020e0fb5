import { appendFileSync, cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as Pg from 'pg';
import { command, defineTest, type LiveHost, type NodeDefinition, type RoleContext } from '../../service/index.ts';
import { importPackage } from '../machine.ts';
import { initdb, pathOf } from '../postgres-programs.ts';
import { type Claim, defaults, type Setting } from './defaults.ts';
import { lists, type ListSession, type Step, transact } from './lists.ts';
import { findHost, waitUntil } from './requests.ts';

const PORT = 5432;
const CONFIG = [
  'shared_buffers = 16MB',
  'deadlock_timeout = 20ms',
  'lock_timeout = 1000',
  'wal_retrieve_retry_interval = 200ms',
  // A client that is cut off would keep its locks.
  'idle_in_transaction_session_timeout = 3s',
];
const RECEIVER = 'select status from pg_stat_wal_receiver';
const APPEND =
  'insert into lists values ($1, array[$2::int]) on conflict (key) do update set elements = lists.elements || $2::int';

async function connect(host: string): Promise<Pg.Client> {
  const { default: pg } = await importPackage<{ default: typeof Pg }>('pg');
  const options = { host, port: PORT, user: 'postgres', database: 'postgres', connectionTimeoutMillis: 10_000 };
  const client = new pg.Client(options).on('error', () => undefined);
  await client.connect();
  return client;
}

/** Runs a statement on a connection of its own, and returns the first value of its result. */
async function query(host: string, text: string): Promise<unknown> {
  const client = await connect(host);
  try {
    return (await client.query({ text, rowMode: 'array' })).rows[0]?.[0];
  } finally {
    await client.end();
  }
}

const isPrimary = async (host: string): Promise<boolean> => (await query(host, 'select pg_is_in_recovery()')) === false;

/** Connection string of a standby for its primary. */
function sourceFor({ name }: LiveHost, primary: LiveHost): string {
  return `host=${primary.address} port=${PORT} user=postgres application_name=${name}`;
}

/** Copies the files of the new, stopped primary to the standbys, which replaces a base backup. */
function prepare([primary, ...standbys]: readonly LiveHost[], config: readonly string[]): void {
  const data = join(primary!.data, 'data');
  initdb(data);
  appendFileSync(join(data, 'postgresql.conf'), [...CONFIG, ...config, ''].join('\n'));
  appendFileSync(join(data, 'pg_hba.conf'), 'host all all all trust\nhost replication all all trust\n');
  for (const standby of standbys) {
    const copy = join(standby.data, 'data');
    cpSync(data, copy, { recursive: true });
    writeFileSync(join(copy, 'standby.signal'), '');
    appendFileSync(join(copy, 'postgresql.conf'), `primary_conninfo = '${sourceFor(standby, primary!)}'\n`);
  }
}

/** @param source a connection string; empty to stop replicating */
async function follow({ name }: LiveHost, source: string): Promise<void> {
  await query(name, `alter system set primary_conninfo = '${source}'`);
  await query(name, 'select pg_reload_conf()');
}

/** Promotes the standby that has most of the log. The others follow it. */
async function promote({ hosts }: RoleContext): Promise<void> {
  // Data of the old primary may still be in transit. A standby that received it after the comparison could never follow.
  await Promise.all(
    hosts.map(async (host) => {
      await follow(host, '');
      await waitUntil(`${host.name} stops replicating`, async () => (await query(host.name, RECEIVER)) === undefined);
    }),
  );
  const position = "select greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0'";
  const bytes = await Promise.all(hosts.map(async ({ name }) => Number(await query(name, position))));
  const best = hosts[bytes.indexOf(Math.max(...bytes))]!;
  await query(best.name, 'select pg_promote()');
  for (const standby of hosts) if (standby !== best) await follow(standby, sourceFor(standby, best));
}

/** A primary and its standbys. */
function servers(standbys: number, config: readonly string[] = []): NodeDefinition {
  return command(
    ({ host }) => [pathOf('postgres'), '-D', 'data', '-p', PORT, '-k', '', '-c', `listen_addresses=${host.bind}`],
    {
      count: 1 + standbys,
      cwd: 'data',
      refusesRoot: true,
      requires: [
        { program: pathOf('postgres'), install: 'apt-get install postgresql' },
        { package: 'pg', install: 'npm install pg' },
      ],
      prepare: ({ hosts }) => prepare(hosts, config),
      ready: async ({ host }) => (await isPrimary(host.name)) || (await query(host.name, RECEIVER)) === 'streaming',
      setUp: ({ hosts }) => query(hosts[0]!.name, 'create table lists (key int primary key, elements int[] not null)'),
      ...(standbys > 0 && { promote, leader: ({ hosts }: RoleContext) => findHost(hosts, isPrimary) }),
    },
  );
}

function sessionOf(client: Pg.Client, level: string): ListSession {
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

function setting(db: NodeDefinition, level: string, claim: Claim): Setting {
  const isReplicated = db.count > 1;
  return defineTest({
    ...defaults(1_500),
    ...claim,
    ...lists(isReplicated ? 'strict-serializable' : 'serializable'),
    ...(isReplicated && { faults: ['fail-over'] }),
    nodes: { db },
    async client({ home, hosts }) {
      const primary = isReplicated ? await findHost(hosts('db'), isPrimary) : home('db');
      if (primary === undefined) throw new Error('no node accepts writes');
      const client = await connect(primary);
      const session = sessionOf(client, level);
      return { txn: (steps: readonly Step[]) => transact(session, steps), close: () => client.end() };
    },
  });
}

export const serializable: Setting = setting(servers(0), 'serializable', {
  description: 'one server, serializable transactions',
  expect: 'holds',
});

export const repeatableRead: Setting = setting(servers(0), 'repeatable read', {
  description: 'repeatable read is snapshot isolation, which allows write skew',
  expect: 'violated',
});

export const readCommitted: Setting = setting(servers(0), 'read committed', {
  description: "read committed, PostgreSQL's default, allows lost updates",
  expect: 'violated',
});

export const synchronousStandby: Setting = setting(
  servers(2, ["synchronous_standby_names = 'ANY 1 (*)'"]),
  'serializable',
  { description: 'a commit waits for one of two standbys, and the primary is lost', expect: 'holds' },
);

export const asynchronousStandby: Setting = setting(servers(2), 'serializable', {
  description: 'commits do not wait for a standby, and the primary is lost',
  expect: 'violated',
});

export default serializable;
