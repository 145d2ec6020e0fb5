// Posts in PostgreSQL, cached in Redis. A post never changes, and the id of a deleted one is not used again.
import { setTimeout as sleep } from 'node:timers/promises';
import express from 'express';
import Redis from 'ioredis';
import pg from 'pg';

const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
db.on('error', (error) => console.error('idle connection failed:', error.message));
const cache = new Redis(process.env.REDIS_URL).on('error', (error) => console.error('redis:', error.message));

const TTL_SECONDS = 300;

/** Stands for the slow work that makes a cache worthwhile. */
const render = (text) => sleep(30, text);

const app = express().use(express.json());

app.put('/posts/:id', async ({ params: { id }, body: { body } }, response) => {
  await db.query('INSERT INTO posts (id, body) VALUES ($1, $2)', [id, body]);
  response.status(201).end();
});

app.get('/posts/:id', async ({ params: { id } }, response) => {
  const cached = await cache.get(`post:${id}`);
  if (cached !== null) return response.json({ body: cached });
  const { rows } = await db.query('SELECT body FROM posts WHERE id = $1', [id]);
  if (rows.length === 0) return response.sendStatus(404);
  const body = await render(rows[0].body);
  await cache.set(`post:${id}`, body, 'EX', TTL_SECONDS);
  console.log(`cached ${id}`);
  response.json({ body });
});

app.delete('/posts/:id', async ({ params: { id } }, response) => {
  await db.query('DELETE FROM posts WHERE id = $1', [id]);
  await cache.del(`post:${id}`);
  console.log(`deleted ${id}`);
  response.sendStatus(204);
});

app.listen(process.env.PORT ?? 3000);
