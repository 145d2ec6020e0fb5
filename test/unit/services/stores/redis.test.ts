import { beforeAll, describe, expect, it } from 'vitest';
import { embeddedRedis } from '../../../../src/services/stores/redis/embedded.ts';
import type { RedisEngine } from '../../../../src/services/stores/redis/engine.ts';
import { redis } from '../../../../src/services/stores/redis/redis.ts';
import { testRedis } from '../../../helpers/stores/redis-behavior.ts';
import { send, testRedisCommands } from '../../../helpers/stores/redis-commands.ts';
import { withRedis } from '../../../helpers/stores/redis-connection.ts';
import { prepare, runClient } from '../../../helpers/stores/run-client.ts';

describe('embedded Redis', () => {
  testRedis('embedded');

  let engine: RedisEngine;
  beforeAll(async () => {
    engine = await embeddedRedis('.');
  });

  testRedisCommands(() => engine);

  it.each([
    ['brpoplpush from to 1', 'the command BRPOPLPUSH'],
    ['multi; wait 1 0', 'the command WAIT'],
    ["eval return(redis.pcall('object','freq','a')) 0", 'the command OBJECT'],
    ['client pause 10', 'the command CLIENT PAUSE'],
    ['xsetid x 1', 'the command XSETID'],
    ['xclaim x g c 0 1 force', 'XCLAIM with FORCE or LASTID'],
    ["eval error({err='mine'}) 0", 'with a table in a script'],
    ['multi; subscribe a; exec', 'SUBSCRIBE in a transaction'],
    ['config set maxmemory 1', 'CONFIG SET maxmemory'],
    ['config set notify-keyspace-events KEA', 'notify-keyspace-events "KEA".*'],
    ['eval redis.setresp(3) 0', String.raw`redis.setresp\(3\)`],
    ["eval pcall(struct.pack,'>I8',1) 0", 'struct with an integer beyond 32 bits'],
    ["eval struct.pack('dI4',1,2^32) 0", 'struct with an integer beyond 32 bits'],
    ["eval struct.size('l') 0", 'struct with an integer beyond 32 bits'],
    ["eval string.format('%d',1/0) 0", 'of an integer beyond 64 bits'],
    ['eval cjson.encode({[2^40]=1}) 0', 'with large numbers as keys'],
    ['eval local\nt={}function\nt:format()end\nt:format() 0', 'a method named format on a table in a script'],
    ['eval #!lua\nreturn 0', 'a script that begins with "#!"'],
  ])('ends the run at %j, instead of letting the service fail', async (commands, feature) => {
    const run = withRedis(engine, async (redis) => {
      await send(redis.connect(), commands);
      await redis.sleep(1);
    });
    await expect(run).rejects.toThrow(new RegExp(`${feature} is not supported with js-redis-server.*engine: 'server'`));
  });
});

describe('redis()', () => {
  it('rejects unknown and conflicting options', () => {
    expect(() => redis({ persistance: 'always' } as object)).toThrow('Did you mean "persistence"?');
    expect(() => redis({ engine: 'real' } as object)).toThrow('Available: server, embedded.');
    expect(() => redis({ replica: 'standby', persistence: 'always' })).toThrow('not both');
  });

  it('names a replica that is not a node', async () => {
    const cache = await prepare(redis({ replica: 'standby' }));
    await expect(runClient({ cache }, () => Promise.resolve())).rejects.toThrow('add `standby: redisReplica()`');
  });
});
