import type * as Net from 'node:net';
import type * as Pg from 'pg';
import { expect, it } from 'vitest';
import type { PreparedNode } from '../../../src/services/definition/nodes/node-implementation.ts';
import { postgres } from '../../../src/services/stores/postgres/postgres.ts';
import { queryPostgres } from '../../../src/services/stores/postgres/query.ts';
import { during, on } from '../service-run.ts';
import { testPostgresCalls } from './postgres-calls.ts';
import { type Load, prepare, runClient, START_MILLIS, until } from './run-client.ts';

/** A node with the table `accounts`, whose rows 1 and 2 have the balance 0. */
export function prepareAccounts(engine: 'embedded' | 'server'): Promise<PreparedNode> {
  return prepare(postgres({ engine, schema: 'test/fixtures/services/migrations' }));
}

export interface Sql {
  /** The first column of the first row, or the SQLSTATE of the error. */
  (query: string | Pg.QueryConfig): Promise<unknown>;
  readonly client: Pg.Client;
}

export async function connectPostgres(load: Load, url = 'postgres://shop:secret@db/shop'): Promise<Sql> {
  const { Client } = await load<typeof Pg>('pg');
  const client = new Client(url).on('error', () => undefined);
  await client.connect();
  const sql = (query: string | Pg.QueryConfig): Promise<unknown> =>
    client.query<Record<string, unknown>>(query).then(
      (results) => Object.values([results].flat().at(-1)?.rows[0] ?? {})[0],
      (error: Pg.DatabaseError) => error.code ?? error.message,
    );
  return Object.assign(sql, { client });
}

function pidOf({ client }: Sql): unknown {
  return Reflect.get(client, 'processID');
}

/** Three clients each add 1 three times, by a read and a write. Returns the balance and the results of the writes. */
export async function increment(load: Load, begin: string, lock = ''): Promise<[unknown, unknown[]]> {
  const clients = [await connectPostgres(load), await connectPostgres(load), await connectPostgres(load)];
  const writes: unknown[] = [];
  await Promise.all(
    clients.map(async (sql) => {
      for (let i = 0; i < 3; i++) {
        await sql(begin);
        const balance = await sql(`select balance from accounts where id = 1 ${lock}`);
        writes.push(await sql(`update accounts set balance = ${Number(balance) + 1} where id = 1 returning 'ok'`));
        await sql('commit');
      }
    }),
  );
  return [await clients[0]!('select balance from accounts where id = 1'), writes];
}

/** Declares the tests that both engines of `postgres()` must pass, for the node of `prepareAccounts`. */
export function testPostgres(db: () => PreparedNode): void {
  it('repeats time, random values and ids for a seed, whatever ran before', async () => {
    const run = (seed: number): Promise<{ readonly result: unknown[] }> =>
      runClient(
        { db: db() },
        async (load) => {
          const sql = await connectPostgres(load);
          await until(5000);
          const results = [await sql('select floor(extract(epoch from now()))::int')];
          for (const value of ['random()', 'gen_random_uuid()', 'uuid_generate_v4()', 'gen_random_bytes(8)'])
            results.push(await sql(`select ${value}::text`));
          await sql('create table orders (id serial); insert into orders default values');
          return [...results, await sql("select concat_ws(' ', txid_current(), 'orders'::regclass::oid)"), pidOf(sql)];
        },
        { seed },
      );
    const [first, other, again] = [await run(1), await run(2), await run(1)];
    expect(again).toEqual(first);
    expect(first.result[0]).toBe(START_MILLIS / 1000 + 5);
    for (const i of [1, 2, 3, 4]) expect(other.result[i]).not.toEqual(first.result[i]);
  });

  it('names the tables that the query of an invariant has examined, also through views and functions', async () => {
    const { result } = await runClient({ db: db() }, async (load) => {
      const sql = await connectPostgres(load);
      await sql(`create table "Empty" (n int); create table unread (n int); table unread;
        create function size() returns bigint language plpgsql as 'begin return (select count(*) from "Empty"); end';
        create table parts (n int) partition by list (n); create view everything as table parts;
        create table one partition of parts for values in (1); create table two partition of parts for values in (2);
        insert into parts values (1)`);
      const socket = (await load<typeof Net>('node:net')).connect(5432, 'db');
      return new Promise((resolve) =>
        queryPostgres(
          (_, { onData }) => Object.assign(socket.on('data', onData), { close: () => socket.destroy() }),
          'select n, size() from everything',
          resolve,
        ),
      );
    });
    expect(result).toEqual({ rows: [{ n: 1, size: 0 }], tables: { Empty: false, parts: true } });
  });

  it('begins each run with the tables of the schema, also after one has dropped them', async () => {
    for (const seed of [1, 2]) {
      const { result } = await runClient(
        { db: db() },
        async (load) => {
          const sql = await connectPostgres(load);
          return [
            await sql('select count(*)::int from accounts'),
            await sql('vacuum full accounts'),
            await sql('drop table accounts'),
          ];
        },
        { seed },
      );
      expect(result).toEqual([2, undefined, undefined]);
    }
  });

  it('terminates sessions with 57P01, in a transaction and while they wait for one', async () => {
    const { result } = await runClient(
      { db: db() },
      async (load) => {
        // The waiter comes first, so that it ends before its lock is released.
        const [waiter, holder] = [await connectPostgres(load), await connectPostgres(load)];
        const idleError = new Promise((resolve) =>
          holder.client.once('error', (error) => resolve(Reflect.get(error, 'code'))),
        );
        await holder('begin; update accounts set balance = 10 where id = 1');
        const waited = await waiter('update accounts set balance = 20 where id = 1');
        await until(2000);
        return [
          await idleError,
          waited,
          await (await connectPostgres(load))('select balance from accounts where id = 1'),
        ];
      },
      { faults: [{ kind: 'terminated-session', ...during(1000, 1010), targets: ['db'], perMillion: 1e6 }] },
    );
    expect(result).toEqual(['57P01', '57P01', 0]);
  });

  it('terminates sessions at their requests while the fault lasts, so that a failed write has no effect', async () => {
    const { result } = await runClient(
      { db: db() },
      async (load) => {
        const replies: unknown[] = [];
        for (let i = 0; i < 8; i++)
          replies.push(
            await (
              await connectPostgres(load)
            )("update accounts set balance = balance + 1 where id = 1 returning 'ok'"),
          );
        await until(2000);
        return [replies, await (await connectPostgres(load))('select balance from accounts where id = 1')] as const;
      },
      { faults: [{ kind: 'terminated-session', ...during(0, 1000), targets: ['db'], perMillion: 1e6 }] },
    );
    expect(new Set(result[0])).toEqual(new Set(['ok', '57P01']));
    expect(result[1]).toBe(result[0].filter((reply) => reply === 'ok').length);
  });

  it('refuses writes on old connections with 25006 during a failover, and then closes them', async () => {
    const write = { text: 'update accounts set balance = $1 where id = 1 returning balance', values: [5] };
    const { result } = await runClient(
      { db: db() },
      async (load) => {
        const old = await connectPostgres(load);
        await until(1500);
        const replies = [await old(write), await (await connectPostgres(load))(write), await old('reset all')];
        replies.push(await old(write), await old('select balance from accounts where id = 1'));
        await until(3000);
        return [...replies, await old('select 1')];
      },
      { faults: [{ kind: 'read-only', ...during(1000, 2000), targets: ['db'] }] },
    );
    expect(result).toEqual(['25006', 5, undefined, '25006', 5, expect.stringContaining('not queryable')]);
  });

  it('does not let the end of a failover disturb a server that has restarted meanwhile', async () => {
    const { result } = await runClient(
      { db: db() },
      async (load) => {
        await (
          await connectPostgres(load)
        )('begin');
        await until(2500);
        const sql = await connectPostgres(load);
        await sql('begin; update accounts set balance = 10 where id = 1');
        await until(3500);
        return sql('commit; select balance from accounts where id = 1');
      },
      {
        faults: [{ kind: 'read-only', ...during(1000, 3000), targets: ['db'] }],
        at: { 1500: on('db', 'crash'), 2000: on('db', 'restart') },
      },
    );
    expect(result).toBe(10);
  });

  testPostgresCalls(db);

  it('names a blocked statement and the session that blocks it, without a change of the run', async () => {
    const run = (withWaits: boolean) =>
      runClient(
        { db: db() },
        async (load) => {
          const [holder, waiter] = [await connectPostgres(load), await connectPostgres(load)];
          await holder('begin');
          await holder('delete from accounts');
          void waiter({ text: 'update accounts set balance = $1', values: [7] });
        },
        { withWaits },
      );
    const { waits, digest } = await run(true);
    const lock = db().engine!.startsWith('PGlite') ? 'the only session of PGlite' : 'a row lock in accounts';
    expect(waits).toEqual([
      `In db, "update accounts set balance = $1" of app waits for ${lock}. It is blocked by a session of app, ` +
        'which is idle in transaction; its last statement is "delete from accounts".',
      `app waits for db: "update accounts set balance = '7'".`,
    ]);
    expect(digest).toBe((await run(false)).digest);
  });

  it('keeps committed transactions over a crash, and aborts open ones', async () => {
    const { result } = await runClient(
      { db: db() },
      async (load) => {
        const before = await connectPostgres(load);
        await before('update accounts set balance = 10 where id = 1');
        await before('begin; update accounts set balance = 20 where id = 2');
        await until(3000);
        const after = await connectPostgres(load);
        return [await before('commit'), await after('select array_agg(balance order by id) from accounts')];
      },
      { at: { 1000: on('db', 'crash'), 2000: on('db', 'restart') } },
    );
    expect(result).toEqual([expect.stringContaining('not queryable'), [10, 0]]);
  });

  it('rolls back the transaction of a client that disconnects, and lets the next one continue', async () => {
    const { result } = await runClient({ db: db() }, async (load) => {
      const [first, second] = [await connectPostgres(load), await connectPostgres(load)];
      await first('begin; update accounts set balance = 10 where id = 1');
      const waiting = second('update accounts set balance = balance + 1 where id = 1 returning balance');
      await until(500);
      first.client.connection.stream.destroy();
      return waiting;
    });
    expect(result).toBe(1);
  });

  it('notifies exactly the listeners of a channel, at the commit', async () => {
    const { result } = await runClient({ db: db() }, async (load) => {
      const clients = [await connectPostgres(load), await connectPostgres(load), await connectPostgres(load)] as const;
      const [listener, former, sender] = clients;
      const heard = clients.map((): unknown[] => []);
      clients.forEach(({ client }, i) => client.on('notification', ({ payload }) => heard[i]!.push(payload)));
      await listener('listen "Jobs"');
      await former('listen "Jobs"');
      await former('unlisten *');
      await sender(`begin; notify "Jobs", 'aborted'; rollback`);
      await sender(`select pg_notify('Jobs', 'committed')`);
      await until(1000);
      return heard;
    });
    expect(result).toEqual([['committed'], [], []]);
  });

  it('gives each connection a process id of its own, which its notifications carry', async () => {
    const { result } = await runClient({ db: db() }, async (load) => {
      const [listener, sender] = [await connectPostgres(load), await connectPostgres(load)];
      const heard: number[] = [];
      listener.client.on('notification', ({ processId }) => heard.push(processId));
      await listener('listen jobs');
      for (const sql of [sender, listener]) await sql('notify jobs');
      await until(1000);
      return { heard, pids: [sender, listener].map(pidOf) };
    });
    expect(result.heard).toEqual(result.pids);
    expect(new Set(result.pids).size).toBe(2);
  });

  it('keeps settings, roles and prepared statements apart for each connection', async () => {
    const { result } = await runClient({ db: db() }, async (load) => {
      const owner = await connectPostgres(load, 'postgres://shop@db/shop?application_name=owner');
      const reader = await connectPostgres(load, 'postgres://reader@db/shop?options=-c%20timezone%3DAsia/Tokyo');
      await owner("set app.tenant = 'a'; set search_path = pg_catalog, public");
      const state = `concat_ws('/', current_user, ${['app.tenant', 'application_name', 'timezone', 'search_path'].map((name) => `nullif(current_setting('${name}', true), '')`).join()})`;
      const results = [];
      for (const sql of [reader, owner, reader]) results.push(await sql({ name: 'state', text: `select ${state}` }));
      return [
        ...results,
        await reader({ text: 'delete from accounts where id = $1', values: [1] }),
        await reader('select 1'),
      ];
    });
    const reader = 'reader/Asia/Tokyo/"$user", public';
    expect(result).toEqual([reader, 'postgres/a/owner/UTC/pg_catalog, public', reader, '42501', 1]);
  });

  it.each([
    ['a function of the schema', '', "select log_in('NAME')"],
    [
      'a function of another connection',
      `create function enter(name text) returns void language plpgsql
       as $$ begin execute format('set app.login.name = %L', name); end $$`,
      "select enter('NAME')",
    ],
    ['a DO block', '', "do $$ begin set app.login.name = 'NAME'; end $$"],
  ])('keeps settings apart that %s changes', async (_, definition, statement) => {
    const { result } = await runClient({ db: db() }, async (load) => {
      const [first, second, third] = [
        await connectPostgres(load),
        await connectPostgres(load),
        await connectPostgres(load),
      ];
      await third(definition);
      await first(statement.replace('NAME', 'a'));
      await second(statement.replace('NAME', 'b'));
      const read = "current_setting('app.login.name', true)";
      return [await first(`select ${read}`), await second(`select ${read}`), await third(`select nullif(${read}, '')`)];
    });
    expect(result).toEqual(['a', 'b', null]);
  });

  it('keeps an empty setting while another connection takes a turn', async () => {
    const { result } = await runClient({ db: db() }, async (load) => {
      const [first, second] = [await connectPostgres(load), await connectPostgres(load)];
      await first("select set_config('search_path', '', false)");
      return [await second('show search_path'), await first('show search_path')];
    });
    expect(result).toEqual(['"$user", public', '']);
  });

  it('transfers values that are larger than a socket buffer', async () => {
    const value = 'x'.repeat(1_500_000);
    const { result } = await runClient({ db: db() }, async (load) => {
      const sql = await connectPostgres(load);
      return (await sql({ text: 'select $1::text', values: [value] })) === value;
    });
    expect(result).toBe(true);
  });

  it('refuses a second database name', async () => {
    const run = runClient({ db: db() }, async (load) => {
      for (const name of ['shop', 'postgres', 'billing']) await connectPostgres(load, `postgres://app@db/${name}`);
    });
    await expect(run).rejects.toThrow('clients connect to "shop" and "billing"');
  });
}
