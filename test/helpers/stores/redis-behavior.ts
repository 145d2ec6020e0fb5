import type * as NodeRedis from '@redis/client';
import type * as Ioredis from 'ioredis';
import { afterAll, expect, it } from 'vitest';
import type { PreparedNode } from '../../../src/services/definition/nodes/node-implementation.ts';
import { redis, type RedisOptions, redisReplica } from '../../../src/services/stores/redis/redis.ts';
import type { Simulation } from '../../../src/simulation/simulation.ts';
import { during, on } from '../service-run.ts';
import { type Load, prepare, runClient, START_MILLIS, timed, until } from './run-client.ts';

export async function connectRedis(load: Load, url = 'redis://cache'): Promise<Ioredis.Redis> {
  const { Redis } = await load<typeof Ioredis>('ioredis');
  return new Redis(url, { maxRetriesPerRequest: null, keepAlive: 0 }).on('error', () => undefined);
}

/** Declares the tests that both engines of `redis()` must pass. */
export function testRedis(engine: 'embedded' | 'server'): void {
  const prepared = new Map<string, PreparedNode>();
  afterAll(() => prepared.forEach((node) => node.close?.()));
  async function cacheWith(options: RedisOptions = {}): Promise<PreparedNode> {
    const key = JSON.stringify(options);
    if (!prepared.has(key)) prepared.set(key, await prepare(redis({ engine, ...options })));
    return prepared.get(key)!;
  }

  it('expires keys and blocking commands in virtual time', async () => {
    const { result } = await runClient({ cache: await cacheWith() }, async (load) => {
      const client = await connectRedis(load);
      await client.set('key', 'value', 'PX', 3000);
      const blocked = await timed(500, () => client.blpop('empty', 2));
      const before = await client.get('key');
      await until(4000);
      return [blocked, before, await client.get('key'), Number((await client.time())[0])];
    });
    expect(result).toEqual([[null, 2000], 'value', null, START_MILLIS / 1000 + 4]);
  });

  it('terminates sessions, also blocked ones, and discards their transactions', async () => {
    const faults = [
      { kind: 'terminated-session', ...during(1000, 1010), targets: ['cache'], perMillion: 1e6 },
    ] as const;
    const { result } = await runClient(
      { cache: await cacheWith() },
      async (load) => {
        const { Redis } = await load<typeof Ioredis>('ioredis');
        const [blocked, writer] = [1, 2].map(() => new Redis('redis://cache', { retryStrategy: () => null }));
        await writer!.multi({ pipeline: false });
        await writer!.set('key', 'value');
        const popped = await timed(500, () => blocked!.blpop('jobs', 0).catch(String));
        await until(2000);
        const client = await connectRedis(load);
        await client.rpush('jobs', 'job');
        return [popped, writer!.status, await client.get('key'), await client.llen('jobs')];
      },
      { faults },
    );
    expect(result).toEqual([['Error: Connection is closed.', 500], 'end', null, 1]);
  });

  it('refuses writes on old connections during a failover, and then closes them', async () => {
    const { result } = await runClient(
      { cache: await cacheWith({ password: 'secret' }) },
      async (load) => {
        const old = await connectRedis(load, 'redis://:secret@cache');
        const codeOf = (reply: Promise<unknown>) => reply.catch((error: Error) => error.message.split(' ')[0]);
        await until(1500);
        await (await connectRedis(load, 'redis://:secret@cache')).set('key', 'new');
        const replies = [
          await old.set('key', 'old').catch(String),
          await codeOf(old.multi().set('key', 'old').exec()),
          await codeOf(old.eval("return redis.call('set', 'key', 'old')", 0)),
          await old.eval("return redis.call('get', 'key')", 0),
        ];
        await until(3000);
        return [...replies, await old.getset('key', 'reconnected')];
      },
      { faults: [{ kind: 'read-only', ...during(1000, 2000), targets: ['cache'] }] },
    );
    const refusal = "ReplyError: READONLY You can't write against a read only replica.";
    expect(result).toEqual([refusal, 'EXECABORT', 'READONLY', 'new', 'new']);
  });

  it('names the command for which a client waits, also at the end of a pipeline', async () => {
    const { waits } = await runClient(
      { cache: await cacheWith() },
      async (load) => {
        const [idle, blocked] = [await connectRedis(load), await connectRedis(load)];
        await idle.subscribe('news');
        void blocked.pipeline().get('key').blpop('jobs', 0).get('other').exec();
      },
      { withWaits: true },
    );
    expect(waits).toEqual(['app waits for cache: "BLPOP jobs 0".']);
  });

  it('wakes blocked clients and subscribers, also for expired keys', async () => {
    const { result } = await runClient({ cache: await cacheWith() }, async (load) => {
      const [client, blocked, subscriber] = [
        await connectRedis(load),
        await connectRedis(load),
        await connectRedis(load),
      ];
      const messages: string[] = [];
      await subscriber.on('message', (_, text) => messages.push(text)).subscribe('news', '__keyevent@0__:expired');
      const popped = blocked.blpop('jobs', 0);
      await until(1000);
      await client.config('SET', 'notify-keyspace-events', 'Ex');
      await client.multi().rpush('jobs', 'job').publish('news', 'hello').set('lease', 1, 'PX', 500).exec();
      await until(2000);
      return [await popped, messages];
    });
    expect(result).toEqual([
      ['jobs', 'job'],
      ['hello', 'lease'],
    ]);
  });

  it('transfers values that are larger than a socket buffer', async () => {
    const value = 'x'.repeat(1_000_000);
    const { result } = await runClient({ cache: await cacheWith() }, async (load) => {
      const client = await connectRedis(load);
      await client.set('key', value);
      return (await client.get('key')) === value;
    });
    expect(result).toBe(true);
  });

  it('requires its password, and speaks RESP3 with node-redis', async () => {
    const { result } = await runClient({ cache: await cacheWith({ password: 'secret' }) }, async (load) => {
      const { createClient } = await load<typeof NodeRedis>('@redis/client');
      const ask = async (password: string): Promise<unknown> => {
        const client = createClient({
          url: `redis://:${password}@cache`,
          RESP: 3,
          socket: { reconnectStrategy: false },
        });
        await client.on('error', () => undefined).connect();
        await client.hSet('hash', 'field', 'value');
        return { ...(await client.hGetAll('hash')) };
      };
      return [await ask('secret'), await ask('wrong').catch(String)];
    });
    expect(result).toEqual([{ field: 'value' }, expect.stringContaining('WRONGPASS')]);
  });

  it('repeats random choices and ids for a seed, whatever ran before', async () => {
    const cache = await cacheWith();
    const run = (seed: number): Promise<{ readonly result: unknown }> =>
      runClient(
        { cache },
        async (load) => {
          const client = await connectRedis(load);
          const members = Array.from({ length: 50 }, (_, i) => `member ${i}`);
          await client.sadd('set', members);
          const random = await client.eval('return math.random(1000000000)', 0);
          return [await client.smembers('set'), await client.spop('set', 5), await client.client('ID'), random];
        },
        { seed, untilMs: 500 },
      );
    const [first, other, again] = [await run(1), await run(2), await run(1)];
    expect(again).toEqual(first);
    expect(other.result).not.toEqual(first.result);
  });

  /** Writes at 0 s and 2.5 s, and returns what is left after a fault at 2.6 s. */
  async function survivors(
    options: RedisOptions,
    faults: Record<number, (simulation: Simulation) => void>,
  ): Promise<string[]> {
    const stores = { cache: await cacheWith(options), standby: await prepare(redisReplica()) };
    const { result } = await runClient(
      stores,
      async (load) => {
        const client = await connectRedis(load);
        await client.rpush('list', 'early');
        await until(2500);
        await client.rpush('list', 'late');
        await until(4000);
        return client.lrange('list', 0, -1);
      },
      { at: { ...faults, 3000: on('cache', 'restart') }, untilMs: 6000 },
    );
    return result;
  }

  const crash = on('cache', 'crash');
  const losePower = (simulation: Simulation): void => {
    simulation.nodeNamed('cache').disk.loseUnsynced();
    on('cache', 'losePower')(simulation);
  };

  it.each([
    ['none', 'crash', []],
    ['everysec', 'crash', ['early', 'late']],
    ['everysec', 'power loss', ['early']],
    ['always', 'power loss', ['early', 'late']],
  ] as const)('with persistence %s, a %s leaves %j', async (persistence, fault, expected) => {
    expect(await survivors({ persistence }, { 2600: fault === 'crash' ? crash : losePower })).toEqual(expected);
  });

  it('with persistence always, replies only after the sync', async () => {
    const stall = (method: 'beginStall' | 'endStall') => (simulation: Simulation) =>
      simulation.nodeNamed('cache').disk[method]();
    const { result } = await runClient(
      { cache: await cacheWith({ persistence: 'always' }) },
      async (load) => {
        const client = await connectRedis(load);
        await until(1000);
        return timed(500, () => client.incr('count'));
      },
      { at: { 500: stall('beginStall'), 2200: stall('endStall') }, untilMs: 3000 },
    );
    expect(result).toEqual([1, 1000]);
  });

  it('restores every type of value, and expiry times, after a crash', async () => {
    const { result } = await runClient(
      { cache: await cacheWith({ persistence: 'everysec' }) },
      async (load) => {
        const client = await connectRedis(load, 'redis://cache/3');
        await client.pipeline().set('flushed', 1).flushdb().set('deleted', 1).del('deleted').exec();
        await client
          .pipeline()
          .set('expired', 1, 'PX', 1500)
          .incr('expired')
          .set('lease', 1)
          .pexpireat('lease', START_MILLIS + 60_000)
          .exec();
        await client.pipeline().hset('hash', 'a', Buffer.of(255)).zadd('sorted', '+inf', 'a').sadd('set', 'a').exec();
        await client.pipeline().xadd('stream', '1-1', 'a', 'b').xgroup('CREATE', 'stream', 'group', 0).exec();
        await client.xreadgroup('GROUP', 'group', 'consumer', 'STREAMS', 'stream', '>');
        await until(3000);
        return [
          (await client.keys('*')).sort(),
          await client.pexpiretime('lease'),
          [...(await client.hgetBuffer('hash', 'a'))!],
          await client.zscore('sorted', 'a'),
          (await client.xpending('stream', 'group'))[0],
        ];
      },
      { at: { 1000: crash, 2000: on('cache', 'restart') }, untilMs: 5000 },
    );
    expect(result).toEqual([['hash', 'lease', 'set', 'sorted', 'stream'], START_MILLIS + 60_000, [255], 'inf', 1]);
  });

  it('restores libraries of functions after a crash', async () => {
    const { result } = await runClient(
      { cache: await cacheWith({ persistence: 'everysec' }) },
      async (load) => {
        const client = await connectRedis(load);
        for (const name of ['kept', 'deleted'])
          await client.function(
            'LOAD',
            `#!lua name=${name}\nredis.register_function('${name}', function() return 7 end)`,
          );
        await client.function('DELETE', 'deleted');
        await until(3000);
        return Promise.all(['kept', 'deleted'].map((name) => client.fcall(name, 0).catch(() => 'missing')));
      },
      { at: { 1000: crash, 2000: on('cache', 'restart') }, untilMs: 5000 },
    );
    expect(result).toEqual([7, 'missing']);
  });

  it('loses an acknowledged write in a failover only if the replica lags', async () => {
    const link = (method: 'beginCut' | 'endCut') => (simulation: Simulation) =>
      simulation.kernel.network[method]('cache', 'standby');
    const options = { replica: 'standby' };
    expect(await survivors(options, { 2600: crash })).toEqual(['early', 'late']);
    const lagging = { 2000: link('beginCut'), 2600: on('cache', 'losePower'), 2900: link('endCut') };
    expect(await survivors(options, lagging)).toEqual(['early']);
    const catchingUp = { 2000: on('standby', 'crash'), 2550: on('standby', 'restart'), 2900: crash };
    expect(await survivors(options, catchingUp)).toEqual(['early', 'late']);
  });
}
