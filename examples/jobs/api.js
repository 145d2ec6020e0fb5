// Accepts deposits, and queues them for the workers, which add them to the ledger.
import { Queue } from 'bullmq';
import express from 'express';
import Redis from 'ioredis';

const redis = new Redis(process.env.REDIS_URL).on('error', (error) => console.error('redis:', error.message));
const deposits = new Queue('deposits', { connection: redis }).on('error', () => {});

const app = express().use(express.json());

app.post('/deposits', async (request, response) => {
  const { id } = request.body;
  await deposits.add('deposit', { id }, { jobId: `deposit-${id}`, attempts: 5 });
  response.status(202).end();
});

app.get('/ledger', async (_request, response) => {
  response.json((await redis.lrange('ledger', 0, -1)).map(Number));
});

app.listen(process.env.PORT ?? 3000);
