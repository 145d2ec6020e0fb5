// A list with five operations and three bugs, among any number of rows that no request touches.
import { createPool } from 'mysql2/promise';
import { refuse, serve } from '../services/serve.js';

const pool = createPool('mysql://root@db/test');

const transaction = (work) => async (parameters) => {
  const connection = await pool.getConnection();
  const sql = async (text, ...values) => (await connection.query(text, values))[0];
  try {
    await sql('BEGIN');
    await work(sql, parameters);
    await sql('COMMIT');
  } catch (error) {
    await sql('ROLLBACK');
    throw error;
  } finally {
    connection.release();
  }
};
const find = async (sql, lock = '') => (await sql(`SELECT title, place FROM lists WHERE id = 1 ${lock}`))[0];
const save = (sql, { title, place }) => sql('UPDATE lists SET title = ?, place = ? WHERE id = 1', title, place);

serve({
  setup: transaction(async (sql, { rows }) => {
    const [id, numbers] = ['id int AUTO_INCREMENT PRIMARY KEY', `seq_1_to_${Math.max(1, rows / 2)}`];
    await sql(`CREATE TABLE lists (${id}, title text, place text, votes int DEFAULT 0, closed int DEFAULT 0)`);
    await sql(
      `CREATE TABLE items (${id}, list int REFERENCES lists (id) ON DELETE CASCADE, name text, votes int DEFAULT 0)`,
    );
    await sql(`INSERT INTO lists (title, place) SELECT 'old', 'old' FROM ${numbers}`);
    await sql(`INSERT INTO items (list, name) SELECT seq, 'old' FROM ${numbers}`);
  }),
  // A lost update.
  rename: transaction(async (sql, { caller }) => save(sql, { ...(await find(sql)), title: `title ${caller}` })),
  move: transaction(async (sql, { caller }) =>
    save(sql, { ...(await find(sql, 'FOR UPDATE')), place: `place ${caller}` }),
  ),
  // The list can exceed its limit.
  add: transaction(async (sql, { caller }) => {
    await find(sql);
    if ((await sql('SELECT id FROM items WHERE list = 1')).length >= 2) refuse('the list is full');
    await sql('INSERT INTO items (list, name) VALUES (1, ?)', `item ${caller}`);
  }),
  // An interruption counts a vote in one table only.
  async vote() {
    for (const table of ['lists', 'items'])
      await transaction((sql) => sql(`UPDATE ${table} SET votes = votes + 1 WHERE id = 1`))();
  },
  close: transaction((sql) => sql('UPDATE lists SET closed = 1 WHERE id = 1')),
});
