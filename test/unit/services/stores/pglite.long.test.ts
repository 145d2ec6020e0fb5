import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import type { PreparedNode, ProcessOptions } from '../../../../src/services/definition/nodes/node-implementation.ts';
import { postgres } from '../../../../src/services/stores/postgres/postgres.ts';
import { on } from '../../../helpers/service-run.ts';
import {
  connectPostgres,
  increment,
  prepareAccounts,
  testPostgres,
} from '../../../helpers/stores/postgres-behavior.ts';
import { type Load, prepare, runClient, until } from '../../../helpers/stores/run-client.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

describe('embedded PostgreSQL', () => {
  let db: PreparedNode;
  beforeAll(async () => {
    db = await prepareAccounts('embedded');
  }, 300_000);

  testPostgres(() => db);

  it('hides a lost update, and says so', async () => {
    const { result, limits } = await runClient({ db }, (load) => increment(load, 'begin'));
    expect(result[0]).toBe(9);
    expect(limits).toEqual([expect.stringMatching(/PGlite.*races between them are not tested/)]);
  });

  it('is not blocked by the transaction of a client that has lost power', async () => {
    const holder: PreparedNode = {
      boot(machine) {
        const main: ProcessOptions['main'] = async (process) =>
          (await connectPostgres(((name) => process.import(name)) as Load))('begin');
        machine.spawn({ cwd: resolve('.'), main });
      },
    };
    const client = async (load: Load): Promise<unknown> => {
      await until(2000);
      return (await connectPostgres(load))('select 1');
    };
    const options = { at: { 1000: on('holder', 'losePower') }, untilMs: 20_000 };
    expect((await runClient({ db, holder }, client, options)).result).toBe(1);
  });

  it.each([
    ['select lastval()', 'currval() or lastval()'],
    ['select pg_try_advisory_lock(1)', 'a session-level advisory lock'],
    ['select pg_sleep(1)', 'pg_sleep'],
    ['create temp table scratch (id int)', 'a temporary table without ON COMMIT DROP'],
    ['select pg_backend_pid()', 'pg_backend_pid()'],
    ['select count(*) from pg_catalog.pg_stat_activity', 'pg_stat_activity or pg_locks,'],
    ['declare export no scroll cursor with hold for select 1', 'a cursor WITH HOLD'],
    ['create sequence ids start 5 cache 10', 'a sequence with a CACHE above 1'],
    ['create table outbox (id int generated always as identity (cache 2))', 'a sequence with a CACHE above 1'],
    ['discard all', 'DISCARD or DEALLOCATE'],
    ['prepare one as select 1', 'the statement PREPARE'],
    ['do $$ begin listen jobs; end $$', 'LISTEN or UNLISTEN in a function or a DO block'],
    ["do $$ begin execute format('listen %I', 'jobs'); end $$", 'LISTEN or UNLISTEN in a function or a DO block'],
    ["set idle_in_transaction_session_timeout to '1s'", 'a timeout for idle sessions or whole transactions'],
    ["select set_config('app.' || 'a', 'b', false)", 'set_config() for the session with a computed name'],
    ["do $$ begin execute format('set app.%s = 1', 'a'); end $$", 'SET with a computed name'],
    ['set session authorization reader', 'SET SESSION AUTHORIZATION'],
    ['select setseed(0.5)', 'setseed()'],
    ["select convert('a', 'utf8', 'euc_jp')", 'loading a library during a run'],
  ])('refuses %s', async (statement, feature) => {
    const run = runClient({ db }, async (load) => (await connectPostgres(load))(statement));
    await expect(run).rejects.toThrow(`${feature} is not supported with PGlite`);
  });

  it('accepts a sequence with CACHE 1, and a cursor WITHOUT HOLD', async () => {
    const statements =
      "create sequence ids cache 1; declare one cursor without hold for select nextval('ids')::int; fetch one";
    expect((await runClient({ db }, async (load) => (await connectPostgres(load))(statements))).result).toBe(1);
  });

  it('accepts a timeout of 0, and a computed name of a local setting', async () => {
    const statements = "set idle_in_transaction_session_timeout = 0; select set_config(lower('app.A'), 'b', true)";
    expect((await runClient({ db }, async (load) => (await connectPostgres(load))(statements))).result).toBe('b');
  });

  it('refuses an idle timeout among the parameters of a connection', async () => {
    const url = 'postgres://shop@db/shop?idle_in_transaction_session_timeout=100';
    await expect(runClient({ db }, (load) => connectPostgres(load, url))).rejects.toThrow(
      'a timeout for idle sessions',
    );
  });

  it('refuses to read a setting that is empty only because another connection has set it', async () => {
    const run = runClient({ db }, async (load) => {
      await (
        await connectPostgres(load)
      )("begin; set local app.tenant = 'a'; commit");
      return (await connectPostgres(load))("select current_setting('app.tenant', true)");
    });
    await expect(run).rejects.toThrow('reading app.tenant without nullif');
  });

  it.each([
    ['CREATE SEQUENCE ids\n  CACHE 20;', 'a sequence with a CACHE above 1'],
    [
      "create function take() returns void language sql as 'select pg_advisory_lock(1)'",
      'a session-level advisory lock',
    ],
  ])('refuses the schema %j', async (schema, feature) => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'schema.sql'), schema);
    const prepared = prepare(postgres({ engine: 'embedded', schema: join(folder, 'schema.sql') }));
    await expect(prepared).rejects.toThrow(new RegExp(`in the schema, ${feature}.*engine: 'server'`));
  });
});
