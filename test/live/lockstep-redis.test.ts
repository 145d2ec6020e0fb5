import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { obstacleTo } from '../../src/service/stores/lockstep/workspace.ts';
import { redis } from '../../src/service/stores/redis.ts';
import { REDIS_SERVER } from '../../src/service/stores/redis/server.ts';
import { connectRedis, testRedis } from '../helpers/stores/redis-behavior.ts';
import { prepare, runClient } from '../helpers/stores/run-client.ts';

const OBSTACLE = obstacleTo(REDIS_SERVER);

/** Commands separated by semicolons or line breaks. An underscore stands for a space within an argument. */
const SCRIPT = `
  set a 1; set a 2 nx; set a 3 xx get; incrby a 4; incrbyfloat a 0.5; incr a; append a x; strlen a; getrange a 1 -1
  mset b 1 c 2; msetnx c 3 d 4; mget a b c d; getdel b; exists a b c; rename c e; rename c e; type e; lpush e 1
  set t 1 ex 100; ttl t; set t 2 keepttl; ttl t; expire t 50 gt; expire t 50 lt; persist t; ttl t; ttl none; set t 1 px 0
  hset h a 1 b 2; hsetnx h a 3; hincrby h a 5; hmget h a z; hgetall h; hdel h a b; exists h
  rpush l a b c a; lpos l a rank -1; lrem l -1 a; linsert l before b z; lmove l m left right; ltrim l 1 -1; lrange l 0 -1
  lpop l 5; lpop l 5; blpop l m 1; blmove l m left left 0.1; lset l 0 a
  sadd s 1 2 3; sadd r 2 3 4; sinterstore i s r; smembers i; smismember s 1 4; smove s r 1; scard r
  zadd z 1 a 2 b 2 c; zadd z gt ch 0 a 5 b; zincrby z 1.5 a; zrange z 0 -1 withscores; zrangebyscore z (2 +inf limit 0 1
  zrank z b; zpopmin z; bzpopmin z 1; zremrangebyscore z -inf 5; zcard z; zadd z nan a
  xadd x 1-1 a 1; xadd x 1-1 a 2; xadd x 2-0 a 2; xgroup create x g 0; xreadgroup group g c count 1 streams x >
  xpending x g - + 1 nobody; xack x g 1-1; xrange x - +; xtrim x maxlen 1; xlen x; xread block 100 streams x 2-0
  multi; set k 1; lpush k 1; incr k; exec; multi; incr k; incr; exec; get k
  watch k; set k 5; multi; incr k; exec; watch k; multi; incr k; exec; discard
  eval return_{1,2.9,'a',false,true,nil,3} 0; eval return_redis.call('incrby',KEYS[1],ARGV[1]) 1 k 2
  eval return_redis.pcall('lpush','k',1) 0; eval return_redis.call('get','none')==false 0; eval return_redis.error_reply('MY_no') 0
  eval return_cjson.encode(cjson.decode(ARGV[1])) 0 {"a":[1,null,0.5]}; eval return_cmsgpack.unpack(cmsgpack.pack({1,'a'})) 0
  eval leak=1 0; script load return_1; evalsha e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0; evalsha 0000000000000000000000000000000000000000 0
  setbit bits 9 1; bitcount bits; pfadd hll a b c; pfcount hll; publish channel a; select 1; dbsize; select 16`;

describe('Redis in lockstep', () => {
  beforeEach(({ skip }) => skip(OBSTACLE !== undefined, OBSTACLE));

  testRedis('server');

  it('cannot reach the real network', async () => {
    const real = createServer().listen(0, '127.0.0.1');
    await once(real, 'listening');
    onTestFinished(() => void real.close());
    const { port } = real.address() as AddressInfo;
    const cache = await prepare(redis({ engine: 'server' }));
    onTestFinished(() => cache.close?.());
    const { result } = await runClient({ cache }, async (load) => {
      const client = await connectRedis(load);
      await client.set('a', 1);
      return client.call('migrate', '127.0.0.1', port, 'a', 0, 100).catch(String);
    });
    // With a connection, it would time out reading the reply.
    expect(result).toMatch(/IOERR error or timeout connecting/);
  });

  it('gives the same replies as js-redis-server', async () => {
    const commands = SCRIPT.trim().split(/\s*[;\n]\s*/);
    const repliesOf = async (engine: 'embedded' | 'server'): Promise<unknown> => {
      const cache = await prepare(redis({ engine }));
      onTestFinished(() => cache.close?.());
      const { result } = await runClient({ cache }, async (load) => {
        const client = await connectRedis(load);
        // The wording of errors differs between versions of Redis; their codes do not.
        const codeOf = (error: Error): string => `error ${error.message.split(' ')[0]}`;
        const replies: string[] = [];
        for (const command of commands) {
          const [name = '', ...args] = command.split(' ').map((word) => word.replace(/(?<!error)_/g, ' '));
          const reply = await client.call(name, ...args).catch(codeOf);
          replies.push(
            `${command}: ${JSON.stringify(reply, (_, value: unknown) => (value instanceof Error ? codeOf(value) : value))}`,
          );
        }
        return replies;
      });
      return result;
    };
    expect(await repliesOf('embedded')).toEqual(await repliesOf('server'));
  });
});
