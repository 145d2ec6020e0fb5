// Adds queued deposits to the ledger, and notifies their owners.
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'bullmq';
import Redis from 'ioredis';

const redis = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null });
redis.on('error', (error) => console.error('redis:', error.message));

// A job runs again if its worker dies before completing it, so the entry and the record of it are written atomically.
redis.defineCommand('appendOnce', {
  numberOfKeys: 2,
  lua: `if redis.call('SADD', KEYS[1], ARGV[1]) == 0 then return 0 end
        return redis.call('RPUSH', KEYS[2], ARGV[1])`,
});

/** Stands for a call to a mail service. */
const notifyOwner = () => sleep(100);

async function apply({ data: { id } }) {
  if (await redis.appendOnce('ledger:applied', 'ledger', id)) console.log(`applied deposit ${id}`);
  await notifyOwner();
}

const options = { connection: redis, lockDuration: 2000, stalledInterval: 2000, maxStalledCount: 100 };
new Worker('deposits', apply, options)
  .on('stalled', (jobId) => console.log(`${jobId} has stalled and will run again`))
  .on('error', (error) => console.error('worker:', error.message));
