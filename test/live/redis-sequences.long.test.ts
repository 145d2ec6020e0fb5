import { expect, it, onTestFinished } from 'vitest';
import { obstacleTo } from '../../src/services/hosts/lockstep/workspace.ts';
import { REDIS_SERVER } from '../../src/services/stores/redis/connection.ts';
import { embeddedRedis } from '../../src/services/stores/redis/embedded.ts';
import { realRedis } from '../../src/services/stores/redis/server.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';
import { compareRedis } from '../helpers/stores/compare-redis.ts';
import { randomSequence } from '../helpers/stores/redis-sequences.ts';

const OBSTACLE = obstacleTo(REDIS_SERVER);

// `npm run soak -- redis` runs more sequences, and shrinks those that differ.
it('random sequences of commands have the same replies and effects on the embedded engine as on Redis', async ({
  skip,
}) => {
  skip(OBSTACLE !== undefined, OBSTACLE);
  const [embedded, real] = [await embeddedRedis('.'), realRedis()];
  onTestFinished(() => real.close?.());
  for (const seed of seeds(scaled(1000)))
    expect(await compareRedis(embedded, real, randomSequence(seed))).toBeUndefined();
});
