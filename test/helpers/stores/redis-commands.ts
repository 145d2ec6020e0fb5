import { expect, it } from 'vitest';
import type { RedisEngine } from '../../../src/services/stores/redis/engine.ts';
import { type RedisConnection, type Reply, withRedis } from './redis-connection.ts';

const ERROR: unknown = expect.stringMatching(/^-ERR /);

/** Sends commands that are separated by semicolons. */
export function send(connection: RedisConnection, text: string): Promise<Reply[]> {
  return connection.send(...text.split(/;\s*/).map((command) => command.split(' ')));
}

/** Declares tests of the commands that js-redis-server alone executes differently from Redis. */
export function testRedisCommands(engine: () => RedisEngine): void {
  it.each<[string, string, unknown]>([
    [
      'a bad argument fails only its command of a transaction',
      'multi; incr n; expire n 1.5; incr n; exec',
      [':1', ERROR, ':2'],
    ],
    ['so does a missing value beyond the arity', 'multi; incr n; mset a 1 b; exec', [':1', ERROR]],
    ['a wrong arity discards a transaction', 'multi; incr n; sadd s; exec; exists n', ':0'],
    ['a stored union has no time to live', 'sadd s a; expire s 9; sunionstore s s; ttl s', ':-1'],
    ['nor has one of sorted sets', 'zadd z 1 a; set d 1 ex 9; zunionstore d 1 z; ttl d', ':-1'],
    [
      'rotating one element keeps the time to live',
      'rpush l a; expire l 9; rpoplpush l l; lmove l l left left; ttl l',
      ':9',
    ],
    ['floats add up as long doubles', 'incrbyfloat f 0.1; incrbyfloat f 0.2', '0.3'],
    ['also in a hash', 'hset h f 10.5; hincrbyfloat h f 0.1; hget h f', '10.6'],
    [
      'approximate trimming keeps a short stream',
      'xadd x * a 1; xadd x * a 1; xadd x maxlen ~ 1 * a 1; xtrim x maxlen ~ 1; xlen x',
      ':3',
    ],
    ['and removes whole nodes of 100 entries', `${'xadd x * a 1;'.repeat(250)} xtrim x maxlen ~ 60`, ':100'],
    ['a flush does not change a missing key', 'set a 1; watch b; flushdb; multi; exec', []],
  ])('%s', async (_, commands, lastReply) => {
    expect((await withRedis(engine(), (redis) => send(redis.connect(), commands))).at(-1)).toEqual(lastReply);
  });

  it.each([
    ['blpop k 0', 'rpush k 1', 'rpush k 2', 'rpush k 3'],
    ['bzpopmin k 0', 'zadd k 1 a', 'zadd k 1 b', 'zadd k 1 c'],
    ['xreadgroup group g c block 0 streams x >', 'xadd x * a 1', 'xadd x * a 2', 'xadd x * a 3'],
  ])('serves %s in the order of arrival, but not on a closed connection', async (block, ...writes) => {
    const served = await withRedis(engine(), async (redis) => {
      const writer = redis.connect();
      await send(writer, 'xgroup create x g $ mkstream');
      const clients = [redis.connect(), redis.connect(), redis.connect(), redis.connect()];
      for (const client of clients) await send(client, block);
      clients[1]!.close();
      const order: number[] = [];
      for (const write of writes) {
        await send(writer, write);
        order.push(clients.findIndex((client) => client.take().length > 0));
      }
      return order;
    });
    expect(served).toEqual([0, 2, 3]);
  });

  it('counts reading a pending entry as a delivery, which resets its idle time', async () => {
    const replies = await withRedis(engine(), async (redis) => {
      const client = redis.connect();
      await send(client, 'xadd x 1-1 a 1; xgroup create x g 0; xreadgroup group g c streams x >');
      await redis.sleep(500);
      return send(client, 'xreadgroup group g c streams x 0; xclaim x g other 100 1-1; xpending x g - + 9');
    });
    expect(replies.slice(1)).toEqual([[], [['1-1', 'c', ':0', ':2']]]);
  });

  it('aborts a transaction whose watched key has expired, and counts a time to live from EXEC', async () => {
    const replies = await withRedis(engine(), async (redis) => {
      const [watcher, slow] = [redis.connect(), redis.connect()];
      await send(watcher, 'set lock 1 px 100; watch lock');
      await send(slow, 'multi; set lease 1 px 100; pttl lease');
      await redis.sleep(500);
      return [await send(watcher, 'multi; exec'), await send(slow, 'exec')];
    });
    expect(replies).toEqual([['+OK', null], [['+OK', ':100']]]);
  });

  it('passes all digits of a number from a script, whose errors name its own hash', async () => {
    const script = "redis.call('set', 'n', 2^53 - 1)\nredis.call('lpop', 'n')";
    const [hash, error, value] = await withRedis(engine(), (redis) =>
      redis.connect().send(['script', 'load', script], ['eval', script, '0'], ['get', 'n']),
    );
    expect(value).toBe(String(Number.MAX_SAFE_INTEGER));
    expect(error).toMatch(new RegExp(`^-WRONGTYPE .* ${String(hash)}`));
  });

  it.each<[string, string]>([
    ["string.format('%d %i %u', 1893456000000, -2^40 - 0.5, '4294967296')", '1893456000000 -1099511627776 4294967296'],
    [
      "string.format('%x %#X %o %x', 2^40, 2^40 * 10, 2^33, -1)",
      '10000000000 0XA0000000000 100000000000 ffffffffffffffff',
    ],
    [
      "string.format('%%d %s %013d|%-12d|%+.11d', 'a', -2^32, 2^32, 2^32)",
      '%d a -004294967296|4294967296  |+04294967296',
    ],
    ["('%d:%s'):format(2^32, ('%d)'):format((2^33))) .. ':format(' --[[ :format( ]]", '4294967296:8589934592):format('],
    ["('%d %d'):format(tonumber('0xFFFFFFFFFF', 16), tonumber('1' .. ('0'):rep(32), 2))", '1099511627775 4294967296'],
    ["tostring(tonumber('-1', 16) == 2^64 and tonumber('g', 16) == nil and tonumber('1.5') == 1.5)", 'true'],
    ["string.rep('a', 2^32 + 2) .. math.random(2^32 + 1)", 'aa1'],
    [
      'tostring((function(f) return f(2^40) ~= f(2^40 + 1) end)(function(n) math.randomseed(n) return math.random() end))',
      'true',
    ],
    ["table.concat({struct.unpack('>I4d', struct.pack('>I4d', 2^32 - 1, 2^40))}, ' ')", '4294967295 1099511627776 13'],
  ])('computes with 64-bit integers in %s', async (expression, expected) => {
    const replies = await withRedis(engine(), (redis) => redis.connect().send(['eval', `return ${expression}`, '0']));
    expect(replies).toEqual([expected]);
  });

  it('scans many keys in pages, and a small hash at once', async () => {
    const numbers = Array.from({ length: 100 }, (_, i) => `${i} ${i}`).join(' ');
    const replies = await withRedis(engine(), (redis) =>
      send(redis.connect(), `mset ${numbers}; hset h ${numbers}; scan 0; hscan h 0`),
    );
    const [[keyCursor], [fieldCursor, fields]] = replies.slice(2) as [[string], [string, string[]]];
    expect([keyCursor === '0', fieldCursor, fields.length]).toEqual([false, '0', 200]);
  });
}
