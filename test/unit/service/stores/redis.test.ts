import { describe, expect, it } from 'vitest';
import { redis } from '../../../../src/service/stores/redis.ts';
import { connectRedis, testRedis } from '../../../helpers/stores/redis-behavior.ts';
import { prepare, runClient, until } from '../../../helpers/stores/run-client.ts';

describe('embedded Redis', () => {
  testRedis('embedded');

  it('ends the run at a command that it lacks, instead of letting the service fail', async () => {
    const run = runClient({ cache: await prepare(redis()) }, async (load) => {
      await (await connectRedis(load)).brpoplpush('from', 'to', 1).catch(String);
      await until(1000);
    });
    await expect(run).rejects.toThrow(/unknown command 'brpoplpush'.*engine: 'server'/);
  });
});

describe('redis()', () => {
  it('rejects unknown and conflicting options', () => {
    expect(() => redis({ persistance: 'always' } as object)).toThrow('Did you mean "persistence"?');
    expect(() => redis({ engine: 'real' } as object)).toThrow('Available: embedded, server.');
    expect(() => redis({ replica: 'standby', persistence: 'always' })).toThrow('not both');
  });

  it('names a replica that is not a node', async () => {
    const cache = await prepare(redis({ replica: 'standby' }));
    await expect(runClient({ cache }, () => Promise.resolve())).rejects.toThrow('add `standby: redisReplica()`');
  });
});
