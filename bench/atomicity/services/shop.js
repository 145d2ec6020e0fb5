// A shop on PostgreSQL or MariaDB. With all its guards, each request is atomic.
import { randomUUID } from 'node:crypto';
import { isDuplicate, isPostgres, listen, query, transaction, withAdvisoryLock } from './database.js';
import { has, refuse, repeat, serve } from './serve.js';

const { WORKER } = process.env;
const [ROOMS, INVOICES] = ['1', '2'];

const SCHEMA = `
  CREATE TABLE wallets (id int PRIMARY KEY, balance int, updated_at timestamp(3));
  CREATE TABLE bookings (id serial PRIMARY KEY, first_day int, last_day int);
  CREATE TABLE staff (id int PRIMARY KEY, on_call boolean);
  CREATE TABLE categories (id int PRIMARY KEY, archived boolean);
  CREATE TABLE products (id int PRIMARY KEY, category int, stock int, details text, version int);
  CREATE TABLE reviews (id char(36) PRIMARY KEY, author varchar(20) ${has('review-index') ? 'UNIQUE' : ''}, stars int);
  CREATE TABLE orders (id serial PRIMARY KEY, request varchar(20) UNIQUE, status text, created_at timestamp(3) DEFAULT now());
  CREATE TABLE items (id serial PRIMARY KEY, order_id bigint, quantity int);
  CREATE TABLE refunds (id serial PRIMARY KEY, order_id bigint, amount int);
  CREATE TABLE invoices (id serial PRIMARY KEY, number int, customer text);
  INSERT INTO wallets VALUES (1, 100, now()), (2, 0, now());
  INSERT INTO staff VALUES (0, true), (1, true);
  INSERT INTO categories VALUES (1, false), (2, false);
  INSERT INTO products VALUES (1, 1, 10, '{}', 1);
  INSERT INTO orders (request, status) VALUES ('first', 'open'), ('second', 'returned')`;

const forUpdate = (guard) => (has(guard) ? 'FOR UPDATE' : '');
const transactionIf = (guard, work) => (has(guard) ? transaction(work) : work(query));
const lockIf = (guard, id, work) => (has(guard) ? withAdvisoryLock(id, work) : work(query));

function ignoreDuplicate(error) {
  if (!isDuplicate(error)) throw error;
}

serve({
  async setup() {
    for (const statement of SCHEMA.split(';')) await query(statement);
  },

  withdraw: ({ amount }) =>
    transaction(async (sql) => {
      const [{ balance }] = await sql(`SELECT balance FROM wallets WHERE id = 1 ${forUpdate('wallet-lock')}`);
      if (balance < amount) refuse('not enough money');
      await sql('UPDATE wallets SET balance = ?, updated_at = now() WHERE id = 1', balance - amount);
    }),

  transfer: ({ amount }) =>
    transactionIf('transfer-transaction', async (sql) => {
      const { count } = await sql(
        'UPDATE wallets SET balance = balance - ? WHERE id = 1 AND balance >= ?',
        amount,
        amount,
      );
      if (count === 0) refuse('not enough money');
      await sql('UPDATE wallets SET balance = balance + ? WHERE id = 2', amount);
    }),

  book: ({ first, last }) =>
    lockIf('room-lock', ROOMS, async (sql) => {
      const others = await sql('SELECT id FROM bookings WHERE first_day <= ? AND last_day >= ?', last, first);
      if (others.length > 0) refuse('taken');
      await sql('INSERT INTO bookings (first_day, last_day) VALUES (?, ?)', first, last);
    }),

  leave: ({ id }) =>
    transaction(
      async (sql) => {
        if ((await sql('SELECT id FROM staff WHERE on_call AND id <> ?', id)).length === 0)
          refuse('nobody else is on call');
        await sql('UPDATE staff SET on_call = false WHERE id = ?', id);
      },
      has('serializable') && 'SERIALIZABLE',
    ),

  async review({ author, stars }) {
    if ((await query('SELECT id FROM reviews WHERE author = ?', author)).length > 0) return;
    await query('INSERT INTO reviews VALUES (?, ?, ?)', randomUUID(), author, stars).catch(ignoreDuplicate);
  },

  async describe(fields) {
    for (;;) {
      const [{ details, version }] = await query('SELECT details, version FROM products WHERE id = 1');
      const { count } = await query(
        `UPDATE products SET details = ?, version = version + 1 WHERE id = 1 ${has('version-check') ? `AND version = ${version}` : ''}`,
        JSON.stringify({ ...JSON.parse(details), ...fields }),
      );
      if (count === 1) return;
    }
  },

  move: ({ category }) =>
    transaction(async (sql) => {
      const lock = !has('category-lock') ? '' : isPostgres ? 'FOR SHARE' : 'LOCK IN SHARE MODE';
      const [{ archived }] = await sql(`SELECT archived FROM categories WHERE id = ? ${lock}`, category);
      if (archived) refuse('archived');
      await sql('UPDATE products SET category = ? WHERE id = 1', category);
    }),

  archive: ({ category }) =>
    transaction(async (sql) => {
      await sql('UPDATE categories SET archived = true WHERE id = ?', category);
      if ((await sql('SELECT id FROM products WHERE category = ?', category)).length > 0) refuse('not empty');
    }),

  order: ({ request }) =>
    transactionIf('order-transaction', async (sql) => {
      const [{ id }] = await sql("INSERT INTO orders (request, status) VALUES (?, 'open') RETURNING id", request);
      await sql('INSERT INTO items (order_id, quantity) VALUES (?, 2)', id);
    }).catch(ignoreDuplicate),

  pay: () =>
    transaction(async (sql) => {
      if ((await sql("UPDATE orders SET status = 'paid' WHERE id = 1 AND status = 'open'")).count === 0)
        refuse('not open');
      if (WORKER === 'waiting') await sql('NOTIFY paid');
    }),

  cancel: () =>
    transaction(async (sql) => {
      const [{ status }] = await sql('SELECT status FROM orders WHERE id = 1 FOR UPDATE');
      if (status !== 'open' && status !== 'paid') refuse(status);
      await sql('UPDATE orders SET status = ? WHERE id = 1', status === 'paid' ? 'credited' : 'cancelled');
    }),

  refund: () =>
    transaction(async (sql) => {
      const [{ status }] = await sql(`SELECT status FROM orders WHERE id = 2 ${forUpdate('refund-lock')}`);
      if (status !== 'returned') refuse(status);
      await sql('INSERT INTO refunds (order_id, amount) VALUES (2, 30)');
      await sql("UPDATE orders SET status = 'refunded' WHERE id = 2");
    }),

  invoice: ({ customer }) =>
    lockIf('invoice-lock', INVOICES, (sql) =>
      sql('INSERT INTO invoices (number, customer) SELECT coalesce(max(number), 0) + 1, ? FROM invoices', customer),
    ),
});

const ship = () =>
  transaction(async (sql) => {
    for (const { id } of await sql(`SELECT id FROM orders WHERE status = 'paid' ${forUpdate('worker-lock')}`)) {
      await sql("UPDATE orders SET status = 'shipped' WHERE id = ?", id);
      await sql('UPDATE products SET stock = stock - 1 WHERE id = 1');
    }
  });

const shipUntilDone = () => void ship().catch(() => setTimeout(shipUntilDone, 200));

if (WORKER === 'waiting') await listen('paid', shipUntilDone);
if (WORKER === 'polling') {
  void repeat(100, ship);
  // Without the order, PostgreSQL would lock the rows as they lie on disk, and could deadlock with a transfer.
  const inOrder = 'SELECT id FROM (SELECT id FROM wallets ORDER BY id FOR UPDATE) AS locked';
  void repeat(150, () => query(`UPDATE wallets SET balance = balance + 1 WHERE id IN (${inOrder})`));
}
if (WORKER === 'locking') {
  void repeat(100, () => withAdvisoryLock(ROOMS, (sql) => sql('DELETE FROM bookings WHERE last_day < 4')));
  void repeat(100, () =>
    transaction(async (sql) => {
      const [{ balance }] = await sql('SELECT balance FROM wallets WHERE id = 1 FOR UPDATE');
      if (balance < 80) await sql('UPDATE wallets SET balance = ? WHERE id = 1', balance + 50);
    }),
  );
}
