// A payment API. Clients that get no reply repeat their request with the same Idempotency-Key.
import express from 'express';
import pg from 'pg';

const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
db.on('error', (error) => console.error('idle connection failed:', error.message));

const COLUMNS = 'id, idempotency_key AS "idempotencyKey", account, amount';
const app = express().use(express.json());

app.post('/charges', async (request, response) => {
  const key = request.get('idempotency-key');
  const { account, amount } = request.body;
  // The unique index decides which of two concurrent requests charges. The other one waits for it, and reads its row.
  const inserted = await db.query(
    `INSERT INTO charges (idempotency_key, account, amount) VALUES ($1, $2, $3)
     ON CONFLICT (idempotency_key) DO NOTHING RETURNING ${COLUMNS}`,
    [key, account, amount],
  );
  if (inserted.rows.length > 0) {
    console.log(`charged ${account} ${amount} cents for ${key}`);
    return response.status(201).json(inserted.rows[0]);
  }
  const earlier = await db.query(`SELECT ${COLUMNS} FROM charges WHERE idempotency_key = $1`, [key]);
  response.json(earlier.rows[0]);
});

app.get('/accounts/:account/charges', async (request, response) => {
  const { rows } = await db.query(`SELECT ${COLUMNS} FROM charges WHERE account = $1 ORDER BY id`, [
    request.params.account,
  ]);
  response.json(rows);
});

app.listen(process.env.PORT ?? 3000);
