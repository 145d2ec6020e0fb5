import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { Worker } from 'node:worker_threads';
import { afterAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { obstacleTo } from '../../src/services/hosts/lockstep/workspace.ts';
import { REDIS_SERVER } from '../../src/services/stores/redis/connection.ts';
import type { RedisEngine } from '../../src/services/stores/redis/engine.ts';
import { redis } from '../../src/services/stores/redis/redis.ts';
import { realRedis } from '../../src/services/stores/redis/server.ts';
import { connectRedis, testRedis } from '../helpers/stores/redis-behavior.ts';
import { testRedisCommands } from '../helpers/stores/redis-commands.ts';
import { withRedis } from '../helpers/stores/redis-connection.ts';
import { testRedisVerdicts } from '../helpers/stores/redis-verdicts.ts';
import { prepare, runClient } from '../helpers/stores/run-client.ts';

const OBSTACLE = obstacleTo(REDIS_SERVER);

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

  describe('is the default', () => {
    testRedisVerdicts('');
  });

  describe('commands', () => {
    let real: RedisEngine | undefined;
    const engine = (): RedisEngine => (real ??= realRedis());
    afterAll(() => real?.close?.());

    testRedisCommands(engine);

    it.each(['client list', 'info server'])('do not show the temporary folder: %s', async (command) => {
      const other = realRedis();
      onTestFinished(() => other.close?.());
      const replyOf = (each: RedisEngine) => withRedis(each, (server) => server.connect().send(command.split(' ')));
      expect(await replyOf(other)).toEqual(await replyOf(engine()));
    });

    it('see a closed connection at once, even while another thread starts processes', async () => {
      const spawner = new Worker("for (;;) require('node:child_process').spawnSync('true');", { eval: true });
      onTestFinished(async () => void (await spawner.terminate()));
      await withRedis(engine(), async (server) => {
        const observer = server.connect();
        for (let i = 0; i < 100; i++) {
          const subscriber = server.connect();
          await subscriber.send(['subscribe', 'news']);
          subscriber.close();
          await server.sleep(0);
          expect(await observer.send(['pubsub', 'numsub', 'news'])).toEqual([['news', ':0']]);
        }
      });
    });
  });
});
