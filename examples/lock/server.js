// Issues invoices with consecutive numbers. A Redis lock lets one process at a time take the next number.
import { setTimeout as sleep } from 'node:timers/promises';
import express from 'express';
import Redis from 'ioredis';
import Redlock from 'redlock';

const redis = new Redis(process.env.REDIS_URL).on('error', (error) => console.error('redis:', error.message));
const redlock = new Redlock([redis], { retryDelay: 40, retryJitter: 20, automaticExtensionThreshold: 100 });

/** Stands for the work that is done under the lock. */
const renderInvoice = () => sleep(60);

const app = express();

app.post('/invoices', async (_request, response) => {
  // `using` extends the lock while the function runs, and aborts the signal if an extension fails.
  const number = await redlock.using(['lock:invoices'], 500, async (signal) => {
    const next = Number(await redis.get('invoices:last')) + 1;
    console.log(`holding the lock, next number is ${next}`);
    await renderInvoice();
    if (signal.aborted) throw signal.error;
    await redis.set('invoices:last', next);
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
