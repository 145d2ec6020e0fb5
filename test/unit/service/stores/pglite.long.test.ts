import { resolve } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import type { PreparedNode, ProcessOptions } from '../../../../src/service/node-definition.ts';
import { on } from '../../../helpers/service-run.ts';
import {
  connectPostgres,
  increment,
  prepareAccounts,
  testPostgres,
} from '../../../helpers/stores/postgres-behavior.ts';
import { type Load, runClient, until } from '../../../helpers/stores/run-client.ts';

describe('embedded PostgreSQL', () => {
  let db: PreparedNode;
  beforeAll(async () => {
    db = await prepareAccounts('embedded');
  }, 300_000);

  testPostgres(() => db);

  it('hides a lost update, and says so', async () => {
    const { result } = await runClient({ db }, (load) => increment(load, 'begin'));
    expect(result[0]).toBe(9);
    expect(db.caveats).toEqual([expect.stringContaining('Races between transactions were not tested')]);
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
    ['discard all', 'DISCARD or DEALLOCATE'],
    ["select convert('a', 'utf8', 'euc_jp')", 'loading a library during a run'],
  ])('refuses %s', async (statement, feature) => {
    const run = runClient({ db }, async (load) => (await connectPostgres(load))(statement));
    await expect(run).rejects.toThrow(`${feature} is not supported with PGlite`);
  });
});
