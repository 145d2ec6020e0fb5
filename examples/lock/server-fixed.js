// Issues invoices with consecutive numbers. A Redis lock lets one process at a time take the next number.
import { setTimeout as sleep } from 'node:timers/promises';
import express from 'express';
import Redis from 'ioredis';
import Redlock from 'redlock';

const redis = new Redis(process.env.REDIS_URL).on('error', (error) => console.error('redis:', error.message));
const redlock = new Redlock([redis], { retryDelay: 40, retryJitter: 20, automaticExtensionThreshold: 100 });

// A holder may lose the lock without noticing, so Redis accepts only the write of the latest holder.
redis.defineCommand('setFenced', {
  numberOfKeys: 2,
  lua: `if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
        redis.call('SET', KEYS[2], ARGV[2])
        return 1`,
});

/** Stands for the work that is done under the lock. */
const renderInvoice = () => sleep(60);

const app = express();

app.post('/invoices', async (_request, response) => {
  // `using` extends the lock while the function runs, and aborts the signal if an extension fails.
  const number = await redlock.using(['lock:invoices'], 500, async (signal) => {
    const token = await redis.incr('invoices:fence');
    const next = Number(await redis.get('invoices:last')) + 1;
    console.log(`holding the lock, next number is ${next}`);
    await renderInvoice();
    if (signal.aborted) throw signal.error;
    const isWritten = await redis.setFenced('invoices:fence', 'invoices:last', token, next);
    if (!isWritten) throw new Error('another process has taken the lock');
    response.status(201).json({ number: next });
    return next;
  });
  console.log(`issued invoice ${number}`);
});

app.use((error, _request, response, _next) => {
  console.error(error.message);
  if (!response.headersSent) response.sendStatus(503);
});

app.listen(process.env.PORT ?? 3000);
