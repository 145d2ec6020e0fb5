// A ticket office on Redis. With all its guards, each request is atomic.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { has, refuse, repeat, serve } from './serve.js';

const SELL = `if tonumber(redis.call('GET', KEYS[1])) < 1 then return 0 end
  redis.call('DECR', KEYS[1]) return redis.call('HSET', KEYS[2], 'owner', ARGV[1], 'soldAt', ARGV[2])`;
const UNLOCK = `if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end`;
const MAX_LOCK_ATTEMPTS = 20;

const idle = [];

/** WATCH needs a connection of its own. A broken one is dropped, since a command that is sent again may run twice. */
async function withConnection(work) {
  const redis = idle.pop() ?? new Redis('redis://db', { retryStrategy: null }).on('error', () => undefined);
  try {
    await work(redis);
  } finally {
    if (redis.status === 'ready') idle.push(redis);
  }
}

async function withLock(redis, key, work) {
  const token = randomUUID();
  for (let attempt = 1; !(await redis.set(key, token, 'PX', 30_000, 'NX')); attempt++) {
    if (attempt === MAX_LOCK_ATTEMPTS) refuse('busy');
    await sleep(25);
  }
  try {
    await work();
  } finally {
    await redis.eval(UNLOCK, 1, key, token);
  }
}

serve({
  setup: () => withConnection((redis) => redis.mset({ seats: 1, 'credit:1': 100, 'cart:1': '[]' })),

  spend: ({ amount }) =>
    withConnection(async (redis) => {
      for (;;) {
        if (has('watch')) await redis.watch('credit:1');
        const credit = await redis.get('credit:1');
        if (
          await redis
            .multi()
            .set('credit:1', Math.floor(credit * 0.99) - amount)
            .exec()
        )
          return;
      }
    }),

  sell: ({ owner }) =>
    withConnection(async (redis) => {
      const ticket = `ticket:${randomUUID()}`;
      if (has('script')) return (await redis.eval(SELL, 2, 'seats', ticket, owner, Date.now())) || refuse('sold out');
      if ((await redis.get('seats')) < 1) refuse('sold out');
      return redis.multi().decr('seats').hset(ticket, { owner, soldAt: Date.now() }).exec();
    }),

  addToCart: ({ item }) =>
    withConnection((redis) => {
      const add = async () =>
        redis.set('cart:1', JSON.stringify([...JSON.parse(await redis.get('cart:1')), item]), 'EX', 3600);
      return has('cart-lock') ? withLock(redis, 'lock:cart:1', add) : add();
    }),

  follow: () => setFollowing('sadd'),
  unfollow: () => setFollowing('srem'),

  reward: ({ amount }) =>
    withConnection((redis) => redis.rpush('rewards', JSON.stringify({ id: randomUUID(), amount }))),
});

function setFollowing(command) {
  return withConnection(async (redis) => {
    if (has('multi')) return redis.multi()[command]('fans:7', 1)[command]('bands:1', 7).exec();
    await redis[command]('fans:7', 1);
    return redis[command]('bands:1', 7);
  });
}

/** The mark makes it safe to try again until there is a reply. */
const CREDIT = `if redis.call('SADD', KEYS[1], ARGV[1]) == 1 then redis.call('INCRBY', KEYS[2], ARGV[2]) end`;

async function payReward(job) {
  if (!job) return;
  const { id, amount } = JSON.parse(job);
  await withConnection((redis) => redis.eval(CREDIT, 2, 'rewarded', 'credit:1', id, amount)).catch(() =>
    sleep(200).then(() => payReward(job)),
  );
}

if (process.env.WORKER === 'waiting')
  void repeat(0, () => withConnection(async (redis) => payReward((await redis.blpop('rewards', 1))?.[1])));
if (process.env.WORKER === 'polling') {
  void repeat(50, () => withConnection(async (redis) => payReward(await redis.lpop('rewards'))));
  void repeat(150, () => withConnection((redis) => redis.incr('credit:1')));
}
if (process.env.WORKER === 'locking')
  void repeat(100, () =>
    withConnection((redis) =>
      withLock(redis, 'lock:cart:1', async () => {
        const items = JSON.parse(await redis.get('cart:1'));
        if (items?.includes('0'))
          await redis.set('cart:1', JSON.stringify(items.filter((item) => item !== '0')), 'KEEPTTL');
      }),
    ),
  );
