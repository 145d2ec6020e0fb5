// A shop. An order is paid by card, through Stripe.
import { randomUUID } from 'node:crypto';
import express from 'express';
import pg from 'pg';
import { Stripe } from 'stripe';

const stripe = new Stripe(process.env.STRIPE_KEY);
const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
// A broken connection also fails its queries, which is where it is handled.
db.on('connect', (connection) => connection.on('error', () => {}));
db.on('error', (error) => console.error('idle connection failed:', error.message));

const app = express().use(express.json());

app.post('/users', async (request, response) => {
  const token = randomUUID();
  await db.query('INSERT INTO users VALUES ($1, $2)', [token, request.body.name]);
  response.status(201).json({ token });
});

app.post('/orders', async (request, response) => {
  const { rows } = await db.query('INSERT INTO orders (buyer, amount) VALUES ($1, $2) RETURNING id', [
    request.get('authorization'),
    request.body.amount,
  ]);
  response.status(201).json(rows[0]);
});

app.post('/orders/:id/payment', async (request, response) => {
  const { id } = request.params;
  // The row lock makes a concurrent request wait, and then see the payment.
  const order = await inTransaction(async (tx) => {
    const { rows } = await tx.query('SELECT * FROM orders WHERE id = $1 AND buyer = $2 FOR UPDATE', [
      id,
      request.get('authorization'),
    ]);
    const [found] = rows;
    if (found === undefined || found.payment !== null) return found;
    const intent = await stripe.paymentIntents.create({
      amount: found.amount,
      currency: 'eur',
      payment_method: request.body.card,
      confirm: true,
      metadata: { order: id },
    });
    await tx.query('UPDATE orders SET payment = $1 WHERE id = $2', [intent.id, id]);
    return { ...found, payment: intent.id };
  });
  if (order === undefined) return response.sendStatus(404);
  response.json({ payment: order.payment });
});

async function inTransaction(work) {
  const tx = await db.connect();
  try {
    // Otherwise a server that loses power would keep its row locks.
    await tx.query("BEGIN; SET LOCAL idle_in_transaction_session_timeout = '5s'");
    const result = await work(tx);
    await tx.query('COMMIT');
    tx.release();
    return result;
  } catch (error) {
    // Closing the connection rolls the transaction back.
    tx.release(true);
    throw error;
  }
}

app.get('/health', async (_request, response) => {
  await db.query('SELECT 1 FROM orders LIMIT 1');
  response.sendStatus(200);
});

app.listen(process.env.PORT ?? 3000);
