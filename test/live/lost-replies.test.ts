import { createClient } from '@redis/client';
import { sql as drizzleSql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { Redis } from 'ioredis';
import { Kysely, sql as kyselySql, PostgresDialect } from 'kysely';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { checkIsolation, type History, recorder } from '../../src/api/index.ts';
import { NO_REDIS, REDIS_PASSWORD, startRedis } from '../helpers/campaign/redis-server.ts';
import { type Aftermath, startLossyProxy } from '../helpers/live/lossy-proxy.ts';
import { HAS_POSTGRES, startPostgres } from '../helpers/live/postgres-server.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

/** A client of a store with one list. An append is not idempotent, so a hidden retry shows as a duplicate. */
interface Appender {
  append(element: number): Promise<unknown>;
  close(): void;
}

interface Server {
  readonly port: number;
  /** Returns the list and empties it, without the proxy. */
  drain(): Promise<readonly number[]>;
  stop(): Promise<unknown>;
}

type Connect = (port: number) => Appender;

const AFTERMATHS: readonly Aftermath[] = ['reachable', 'unreachable'];
const host = '127.0.0.1';
const ignore = (): void => undefined;

/** One history for each reply of the server, in which that reply is lost: two appends and a final read. */
async function loseEachReply(server: Server, connect: Connect, aftermath: Aftermath): Promise<History[]> {
  const histories: History[] = [];
  for (;;) {
    const proxy = await startLossyProxy(server.port, histories.length, aftermath);
    const appender = connect(proxy.port);
    const record = recorder();
    const client = record.client();
    for (const element of [1, 2])
      await client.record({ f: 'txn', value: [['append', 'x', element]], perform: () => appender.append(element) });
    const isLossy = proxy.hasDropped();
    appender.close();
    proxy.close();
    const perform = async () => [['r', 'x', await server.drain()]];
    const read = await client.record({ f: 'txn', value: [['r', 'x', null]], isRead: true, perform });
    expect(read.type).toBe('ok');
    if (!isLossy) return histories;
    histories.push(record.history());
  }
}

function violations(histories: readonly History[]): string[] {
  return histories.flatMap((history) => {
    const verdict = checkIsolation(history, { workload: 'list-append', level: 'strict-serializable' });
    return verdict.verdict === 'violated' ? verdict.anomalies.map(({ kind }) => kind) : [];
  });
}

/** Whether an append threw although the final read has its element: the case that must not be recorded as `fail`. */
function hasHiddenCommit({ invocations }: History): boolean {
  const [[, , list]] = invocations[2]!.completion!.value as [[string, string, number[]]];
  return list.some((element) => invocations[element - 1]!.outcome !== 'ok');
}

function testClients(clients: Readonly<Record<string, Connect>>, server: () => Server): void {
  describe.each(AFTERMATHS)('if the server is %s after a lost reply', (aftermath) => {
    test.each(Object.entries(clients))('%s shows no violation', async (_, connect) => {
      const histories = await loseEachReply(server(), connect, aftermath);
      expect(violations(histories)).toEqual([]);
      expect(histories.some(hasHiddenCommit)).toBe(true);
    });
  });
}

describe.skipIf(!HAS_POSTGRES)('PostgreSQL (needs postgresql)', () => {
  const folder = temporaryFolder(afterAll);
  let server: Server;
  afterAll(() => server.stop());

  const insert = (element: number): string => `insert into list (element) values (${element})`;
  const poolAt = (port: number): pg.Pool =>
    new pg.Pool({ host, port, user: 'postgres' }).on('error', ignore).on('connect', (one) => one.on('error', ignore));
  const withPool =
    (append: (pool: pg.Pool, statement: string) => Promise<unknown>): Connect =>
    (port) => {
      const pool = poolAt(port);
      // Drizzle never releases a connection whose BEGIN failed, so `end` may stay pending.
      return { append: (element) => append(pool, insert(element)), close: () => void pool.end() };
    };

  beforeAll(async () => {
    const { port, stop } = await startPostgres(folder);
    const pool = poolAt(port);
    await pool.query('create table list (position serial, element int)');
    const drain = 'with gone as (delete from list returning *) select element from gone order by position';
    server = {
      port,
      drain: async () => (await pool.query<{ element: number }>(drain)).rows.map((row) => row.element),
      stop: () => pool.end().finally(stop),
    };
  });

  testClients(
    {
      'pg without a transaction': withPool((pool, statement) => pool.query(statement)),
      'pg with a hand-written ROLLBACK': withPool(async (pool, statement) => {
        const client = await pool.connect();
        try {
          for (const text of ['begin', statement, 'commit']) await client.query(text);
        } catch (error) {
          await client.query('rollback');
          throw error;
        } finally {
          client.release();
        }
      }),
      Drizzle: withPool((client, statement) =>
        drizzle({ client }).transaction((transaction) => transaction.execute(drizzleSql.raw(statement))),
      ),
      Kysely: withPool((pool, statement) =>
        new Kysely({ dialect: new PostgresDialect({ pool }) })
          .transaction()
          .execute((transaction) => kyselySql.raw(statement).execute(transaction)),
      ),
    },
    () => server,
  );
});

describe.skipIf(NO_REDIS !== undefined)('Redis (needs redis-server)', () => {
  const folder = temporaryFolder(afterAll);
  const password = REDIS_PASSWORD;
  let server: Server;
  afterAll(() => server.stop());

  // Which error a timeout causes does not matter here: a slow machine only adds unknown outcomes.
  const TIMEOUT_MILLIS = 500;
  const ADVISED = { autoResendUnfulfilledCommands: false, commandTimeout: TIMEOUT_MILLIS };
  const PUSH = "redis.call('rpush', 'x', ARGV[1])";
  const PUSH_THEN_FAIL = `${PUSH}; return redis.pcall('incr', 'x')`;

  const ioredis =
    (append: (redis: Redis, element: number) => Promise<unknown>, options: object = ADVISED): Connect =>
    (port) => {
      const redis = new Redis({ host, port, password, ...options }).on('error', ignore);
      return { append: (element) => append(redis, element), close: () => redis.disconnect() };
    };
  const nodeRedisAt = (port: number) =>
    createClient({ socket: { host, port }, password, commandOptions: { timeout: TIMEOUT_MILLIS } });
  const nodeRedis =
    (append: (redis: ReturnType<typeof nodeRedisAt>, element: string) => Promise<unknown>): Connect =>
    (port) => {
      const redis = nodeRedisAt(port);
      redis.on('error', ignore).connect().catch(ignore);
      return { append: (element) => append(redis, String(element)), close: () => redis.destroy() };
    };

  beforeAll(async () => {
    const { url, stop } = await startRedis(folder);
    const redis = new Redis(url);
    server = {
      port: Number(new URL(url).port),
      drain: async () => ((await redis.lpop('x', 10)) ?? []).map(Number),
      stop: () => redis.quit().finally(stop),
    };
  });

  testClients(
    {
      ioredis: ioredis((redis, element) => redis.rpush('x', element)),
      'ioredis with MULTI': ioredis((redis, element) => redis.multi().rpush('x', element).exec()),
      'ioredis with a failing script': ioredis((redis, element) => redis.eval(PUSH_THEN_FAIL, 0, element)),
      'node-redis': nodeRedis((redis, element) => redis.rPush('x', element)),
      'node-redis with MULTI': nodeRedis((redis, element) => redis.multi().rPush('x', element).exec()),
      'node-redis with a failing script': nodeRedis((redis, element) =>
        redis.eval(PUSH_THEN_FAIL, { arguments: [element] }),
      ),
    },
    () => server,
  );

  test('ioredis with its default retries appends twice, and the check finds it', async () => {
    const connect = ioredis((redis, element) => redis.rpush('x', element), {});
    expect(violations(await loseEachReply(server, connect, 'reachable'))).toContain('duplicate-elements');
  });
});
