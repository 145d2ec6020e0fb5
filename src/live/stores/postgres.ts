import { appendFileSync, cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { outcomeOf, Refused } from '../client-errors.ts';
import { importPackage } from '../machine.ts';
import { initdb, pathOf } from '../postgres-programs.ts';
import { defineStore, type LiveNode, type MicroOperation, type Store } from '../store.ts';

const PORT = 5432;

const LEVELS: Readonly<Record<string, string>> = {
  'repeatable-read': 'repeatable read',
  'read-committed': 'read committed',
};

/** The subset of the client library's API that is used here. */
interface Client {
  connect(): Promise<void>;
  query<Row>(sql: string, values?: readonly unknown[]): Promise<{ readonly rows: readonly Row[] }>;
  on(event: 'error' | 'notice', listener: (error: { readonly message?: string }) => void): void;
  end(): Promise<void>;
}
interface Pg {
  readonly default: { readonly Client: new (options: object) => Client };
}

async function open({ address }: LiveNode): Promise<Client> {
  const { default: pg } = await importPackage<Pg>('pg');
  const client = new pg.Client({
    host: address,
    port: PORT,
    user: 'postgres',
    database: 'postgres',
    connectionTimeoutMillis: 500,
  });
  client.on('error', () => undefined);
  await client.connect();
  return client;
}

async function query<T>(node: LiveNode, sql: string): Promise<readonly T[]> {
  const client = await open(node);
  try {
    return (await client.query<T>(sql)).rows;
  } finally {
    await client.end();
  }
}

/** Connection string of a standby for its primary. */
function sourceFor({ name }: LiveNode, primary: LiveNode): string {
  return `host=${primary.address} port=${PORT} user=postgres application_name=${name}`;
}

/** The node that accepts writes; all others are in recovery. */
async function primaryOf(nodes: readonly LiveNode[]): Promise<LiveNode | undefined> {
  const found = await Promise.all(
    nodes.map(async (node) => {
      const rows = await query<{ standby: boolean }>(node, 'select pg_is_in_recovery() as standby').catch(() => []);
      return rows[0]?.standby === false;
    }),
  );
  return nodes[found.indexOf(true)];
}

export const POSTGRES: Store = defineStore({
  name: 'postgres',
  electionMillis: 2_000,
  requires: [
    { program: pathOf('postgres'), install: 'apt-get install postgresql' },
    { program: pathOf('initdb'), install: 'apt-get install postgresql' },
    { package: 'pg', install: 'npm install pg' },
  ],
  settings: {
    serializable: {
      description: 'serializable transactions',
      expect: 'holds',
      faults: [],
      isolation: 'serializable',
    },
    'repeatable-read': {
      description: 'repeatable read transactions (snapshot isolation): write skew is possible',
      expect: 'violated',
      faults: [],
      isolation: 'serializable',
    },
    'read-committed': {
      description: 'read committed transactions (the default): updates can be lost',
      expect: 'violated',
      faults: [],
      isolation: 'serializable',
    },
    'synchronous-standby': {
      description: 'a commit waits for one of two standbys, and the primary is lost',
      expect: 'holds',
      faults: ['fail-over'],
      isolation: 'strict-serializable',
    },
    'asynchronous-standby': {
      description: 'commits do not wait for a standby (the default), and the primary is lost',
      expect: 'violated',
      faults: ['fail-over'],
      isolation: 'strict-serializable',
    },
  },
  /** Copies the files of the new, stopped primary to the standbys, which replaces a base backup. */
  async prepare(nodes, setting) {
    const [primary, ...standbys] = nodes;
    if (primary === undefined) return;
    const data = join(primary.data, 'data');
    initdb(data);
    const names = standbys.map(({ name }) => name).join(', ');
    const settings = [
      'shared_buffers = 16MB',
      'deadlock_timeout = 20ms',
      'lock_timeout = 1000',
      ...(setting === 'synchronous-standby' ? [`synchronous_standby_names = 'ANY 1 (${names})'`] : []),
    ];
    appendFileSync(join(data, 'postgresql.conf'), `${settings.join('\n')}\n`);
    appendFileSync(join(data, 'pg_hba.conf'), 'host all all all trust\nhost replication all all trust\n');
    for (const node of standbys) {
      const copy = join(node.data, 'data');
      cpSync(data, copy, { recursive: true });
      writeFileSync(join(copy, 'standby.signal'), '');
      appendFileSync(join(copy, 'postgresql.conf'), `primary_conninfo = '${sourceFor(node, primary)}'\n`);
    }
  },
  command: ({ bind }) => ({
    run: pathOf('postgres'),
    args: ['-D', 'data', '-p', PORT, '-k', '', '-c', `listen_addresses=${bind}`],
    refusesRoot: true,
  }),
  async setUp(nodes) {
    const [primary] = nodes;
    if (primary === undefined) return;
    const standbys = 'select count(*)::int as count from pg_stat_replication';
    while (((await query<{ count: number }>(primary, standbys))[0]?.count ?? 0) < nodes.length - 1)
      await new Promise((resolve) => setTimeout(resolve, 50));
    await query(primary, 'create table lists (key text primary key, elements int[] not null)');
  },
  leader: async (nodes) => (await primaryOf(nodes))?.name,
  /** Promotes the standby that has received most of the log. The others follow it. */
  async promote(standbys) {
    const received = await Promise.all(
      standbys.map((node) => query<{ bytes: string }>(node, "select pg_last_wal_receive_lsn() - '0/0' as bytes")),
    );
    const bytes = received.map((rows) => Number(rows[0]?.bytes));
    const best = standbys[bytes.indexOf(Math.max(...bytes))];
    if (best === undefined) return;
    await query(best, 'select pg_promote()');
    for (const node of standbys) {
      if (node === best) continue;
      await query(node, `alter system set primary_conninfo = '${sourceFor(node, best)}'`);
      await query(node, 'select pg_reload_conf()');
    }
  },
  async connect(_node, nodes, setting) {
    const primary = await primaryOf(nodes);
    if (primary === undefined) throw new Refused('no node accepts writes');
    const client = await open(primary);
    let isUnreplicated = false;
    client.on('notice', ({ message }) => (isUnreplicated ||= message?.includes('synchronous replication') === true));
    return {
      close: () => client.end(),
      async transact(operations) {
        const answered: MicroOperation[] = [];
        try {
          await client.query(`begin isolation level ${LEVELS[setting] ?? 'serializable'}`);
          for (const operation of operations) answered.push(await perform(client, operation));
        } catch (error) {
          throw await rollBack(client, error);
        }
        try {
          await client.query('commit');
        } catch (error) {
          if (outcomeOf(error) === 'info') throw error;
          throw await rollBack(client, error);
        }
        // If the wait for a standby is cancelled, the primary commits anyway.
        if (isUnreplicated) throw new Error('committed on the primary only');
        return answered;
      },
    };
  },
});

/** Rolls back a failed transaction. If this works, the connection stays usable. */
async function rollBack(client: Client, error: unknown): Promise<Refused> {
  try {
    await client.query('rollback');
    return new Refused(`rolled back: ${String(error)}`);
  } catch {
    return new Refused('the connection was lost before the commit', { cause: error });
  }
}

async function perform(client: Client, operation: MicroOperation): Promise<MicroOperation> {
  const [f, key, value] = operation;
  if (f === 'r') {
    const { rows } = await client.query<{ elements: number[] }>('select elements from lists where key = $1', [key]);
    return ['r', key, rows[0]?.elements ?? []];
  }
  const append =
    'insert into lists values ($1, array[$2::int]) on conflict (key) do update set elements = lists.elements || $2::int';
  await client.query(append, [key, value]);
  return operation;
}
