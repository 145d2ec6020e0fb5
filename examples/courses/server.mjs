// A service for courses, with two races. docs/tutorials/atomicity.md finds and fixes them.
import express from 'express';
import { Pool } from 'pg';

const pool = new Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', console.error).on('connect', (client) => client.on('error', console.error));

async function create(db, { body: { title, room, seats } }) {
  const sql = 'INSERT INTO courses (title, room, seats) VALUES ($1, $2, $3) RETURNING id';
  return (await db.query(sql, [title, room, seats])).rows[0];
}

async function change(db, { params: { id }, body }) {
  const { rows } = await db.query('SELECT title, room FROM courses WHERE id = $1', [id]);
  const { title, room } = { ...rows[0], ...body };
  await db.query('UPDATE courses SET title = $1, room = $2 WHERE id = $3', [title, room, id]);
  return { title, room };
}

async function enroll(db, { params: { id }, body: { student } }) {
  const course = await db.query('SELECT seats FROM courses WHERE id = $1', [id]);
  const taken = await db.query('SELECT count(*)::int FROM enrollments WHERE course = $1', [id]);
  if (taken.rows[0].count >= course.rows[0].seats)
    throw Object.assign(new Error('the course is full'), { status: 409 });
  await db.query('INSERT INTO enrollments VALUES ($1, $2) ON CONFLICT DO NOTHING', [id, student]);
  return { student };
}

const inTransaction = (handle) => async (request, response) => {
  const db = await pool.connect();
  try {
    await db.query('BEGIN');
    const result = await handle(db, request);
    await db.query('COMMIT');
    db.release();
    response.json(result);
  } catch (error) {
    // Closing the connection rolls its transaction back.
    db.release(error);
    response.status(error.status ?? 500).json({ error: error.message });
  }
};

express()
  .use(express.json())
  .post('/courses', inTransaction(create))
  .patch('/courses/:id', inTransaction(change))
  .post('/courses/:id/students', inTransaction(enroll))
  .listen(3000);
