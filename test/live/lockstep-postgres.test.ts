import { writeFileSync } from 'node:fs';
import type * as Net from 'node:net';
import { join } from 'node:path';
import { serialize } from 'pg-protocol';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { PreparedNode } from '../../src/services/definition/nodes/node-implementation.ts';
import { postgres } from '../../src/services/stores/postgres/postgres.ts';
import { hasRealPostgres } from '../../src/services/stores/postgres/server.ts';
import { on } from '../helpers/service-run.ts';
import { connectPostgres, increment, prepareAccounts, testPostgres } from '../helpers/stores/postgres-behavior.ts';
import { type Load, prepare, runClient, timed, until } from '../helpers/stores/run-client.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const IS_AVAILABLE = hasRealPostgres();
const NEXT_SEAT = 'insert into seats select coalesce(max(id), 0) + 1 from seats';

describe('PostgreSQL in lockstep', () => {
  let db: PreparedNode;
  beforeAll(async () => {
    if (IS_AVAILABLE) db = await prepareAccounts('server');
  }, 300_000);
  beforeEach(({ skip }) => skip(!IS_AVAILABLE, 'needs Linux, PostgreSQL and cc'));
  afterAll(() => (IS_AVAILABLE ? db.close?.() : undefined));

  testPostgres(() => db);

  it('loses an update under READ COMMITTED, but not with FOR UPDATE', async () => {
    const [unlocked] = (await runClient({ db }, (load) => increment(load, 'begin'))).result;
    const [locked] = (await runClient({ db }, (load) => increment(load, 'begin', 'for update'))).result;
    expect(unlocked).toBeLessThan(9);
    expect(locked).toBe(9);
  });

  it('lets single statements overlap', async () => {
    const { result } = await runClient({ db }, async (load) => {
      const clients = [await connectPostgres(load), await connectPostgres(load)];
      await clients[0]!('create table seats (id int)');
      const book = 'insert into seats select $1::int where not exists (select from seats where id = $1)';
      for (let id = 0; id < 50; id++) await Promise.all(clients.map(({ client }) => client.query(book, [id])));
      return clients[0]!('select count(*)::int from seats');
    });
    expect(result).toBeGreaterThan(55);
  });

  it.each([
    ['a simple query', NEXT_SEAT],
    ['a transaction in one text', `begin; ${NEXT_SEAT}; commit`],
    ['a DO block', `do $$ begin ${NEXT_SEAT}; end $$`],
    ['a function', 'select next_seat()'],
  ])('lets %s overlap with another', async (_, sql) => {
    const { result } = await runClient({ db }, async (load) => {
      const clients = [await connectPostgres(load), await connectPostgres(load)];
      await clients[0]!(
        `create table seats (id int); create function next_seat() returns void language sql as '${NEXT_SEAT}'`,
      );
      for (let i = 0; i < 30; i++) await Promise.all(clients.map((client) => client(sql)));
      return clients[0]!('select array[count(*) = 60, count(distinct id) < 60] from seats');
    });
    expect(result).toEqual([true, true]);
  });

  it('lets a commit fall between two reads in one text', async () => {
    const { result } = await runClient({ db }, async (load) => {
      const [reader, writer] = [await connectPostgres(load), await connectPostgres(load)];
      const read = `do $$ declare first int := (select sum(balance) from accounts);
        begin assert first = (select sum(balance) from accounts); end $$`;
      const outcomes = [];
      for (let i = 0; i < 100; i++)
        outcomes.push(...(await Promise.all([reader(read), writer('update accounts set balance = balance + 1')])));
      return outcomes;
    });
    // The SQLSTATE assert_failure.
    expect(result).toContain('P0004');
  });

  it.each([
    ['select pg_advisory_lock(-5)', 'select pg_advisory_lock(-5)', 'the advisory lock -5'],
    ['begin; table accounts', 'drop table accounts', 'the lock AccessExclusiveLock on accounts'],
  ])('names the lock for which a statement waits after %s', async (held, wanted, lock) => {
    const client = async (load: Load): Promise<void> => {
      await (
        await connectPostgres(load)
      )(held);
      void (await connectPostgres(load))(wanted);
    };
    expect((await runClient({ db }, client, { withWaits: true })).waits[0]).toContain(`waits for ${lock}. `);
  });

  it('aborts with 40001 instead under SERIALIZABLE', async () => {
    const { result } = await runClient({ db }, (load) => increment(load, 'begin isolation level serializable'));
    const [balance, writes] = result;
    expect(new Set(writes)).toEqual(new Set(['ok', '40001']));
    expect(balance).toBe(writes.filter((write) => write === 'ok').length);
  });

  it('detects a deadlock after deadlock_timeout', async () => {
    const { result } = await runClient({ db }, async (load) => {
      const clients = [await connectPostgres(load), await connectPostgres(load)];
      const update = (id: number): string => `update accounts set balance = 1 where id = ${id} returning 'ok'`;
      await Promise.all(clients.map((sql, i) => sql(`begin; ${update(1 + i)}`)));
      return timed(100, async () => new Set(await Promise.all(clients.map((sql, i) => sql(update(2 - i))))));
    });
    expect(result).toEqual([new Set(['40P01', 'ok']), 1000]);
  });

  it('sleeps and times out in virtual time', async () => {
    const { result } = await runClient(
      { db },
      async (load) => {
        const [holder, sql] = [await connectPostgres(load), await connectPostgres(load)];
        await holder("set idle_in_transaction_session_timeout = '100s'; select 1");
        await holder('begin; lock accounts');
        return [
          await timed(1000, () => sql('select 1 from pg_sleep(30)')),
          await timed(1000, () => sql("set local lock_timeout = '20s'; select 1 from accounts")),
          await timed(1000, () => sql("set local statement_timeout = '10s'; select pg_sleep(60)")),
        ];
      },
      { untilMs: 200_000 },
    );
    expect(result).toEqual([
      [1, 30_000],
      ['55P03', 20_000],
      ['57014', 10_000],
    ]);
  });

  it('cancels a statement on request', async () => {
    const { result } = await runClient({ db }, async (load) => {
      const sql = await connectPostgres(load);
      const sleeping = sql('select pg_sleep(3600)');
      await until(1000);
      const { processID, secretKey } = sql.client as unknown as { processID: number; secretKey: number };
      (await load<typeof Net>('node:net')).connect(5432, 'db').write(serialize.cancel(processID, secretKey));
      return sleeping;
    });
    expect(result).toBe('57014');
  });

  it('loses the last transactions at a crash only with synchronous_commit = off', async () => {
    const { result } = await runClient(
      { db },
      async (load) => {
        const sql = await connectPostgres(load);
        await sql('update accounts set balance = 1 where id = 1');
        await sql('set synchronous_commit = off');
        await until(1050);
        await sql('update accounts set balance = 1 where id = 2');
        await until(3000);
        return (await connectPostgres(load))('select array_agg(balance order by id) from accounts');
      },
      { at: { 1100: on('db', 'crash'), 2000: on('db', 'restart') } },
    );
    expect(result).toEqual([1, 0]);
  });

  it('repeats runs with contended upserts and a crash, also on another server', async () => {
    const upserts = (load: Load): Promise<unknown[][]> =>
      Promise.all(
        Array.from({ length: 4 }, async () => {
          const results = [];
          for (const start of [0, 2000]) {
            await until(start);
            const sql = await connectPostgres(load);
            for (let i = 0; i < 4; i++) {
              await sql('begin');
              results.push(
                await sql(
                  `insert into accounts values (${10 + i}) on conflict (id) do update set balance = accounts.balance + 1 returning balance || '/' || txid_current()`,
                ),
              );
              await sql('commit');
            }
          }
          return results;
        }),
      );
    const other = await prepareAccounts('server');
    onTestFinished(() => other.close?.());
    const run = (node: PreparedNode, seed: number): Promise<unknown> =>
      runClient({ db: node }, upserts, { seed, at: { 20: on('db', 'crash'), 1000: on('db', 'restart') } });
    const forwards = [await run(db, 1), await run(db, 2)];
    expect([await run(other, 2), await run(other, 1)].reverse()).toEqual(forwards);
    expect(forwards[0]).not.toEqual(forwards[1]);
  });

  it('reports an error in the schema with its file and line', async () => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'schema.sql'), 'create table a (id int);\n\ncreate tabel b (id int);\n');
    const preparing = prepare(postgres({ engine: 'server', schema: 'schema.sql' }), folder);
    await expect(preparing).rejects.toThrow('schema.sql:3: syntax error at or near "tabel" (SQLSTATE 42601)');
  });
});
