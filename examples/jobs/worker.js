// Adds queued deposits to the ledger, and notifies their owners.
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'bullmq';
import Redis from 'ioredis';

const redis = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null });
redis.on('error', (error) => console.error('redis:', error.message));

/** Stands for a call to a mail service. */
const notifyOwner = () => sleep(100);

async function apply({ data: { id } }) {
  await redis.rpush('ledger', id);
  console.log(`applied deposit ${id}`);
  await notifyOwner();
}

const options = { connection: redis, lockDuration: 2000, stalledInterval: 2000, maxStalledCount: 100 };
new Worker('deposits', apply, options)
  .on('stalled', (jobId) => console.log(`${jobId} has stalled and will run again`))
  .on('error', (error) => console.error('worker:', error.message));
