// One interface for PostgreSQL and MariaDB. A query returns its rows, with the number of changed ones as `count`.
const url = process.env.DATABASE_URL;
const MAX_ATTEMPTS = 5;
const ignore = () => undefined;

export const isPostgres = url.startsWith('postgres');
export const isDuplicate = ({ code }) => code === '23505' || code === 'ER_DUP_ENTRY';
const isConflict = ({ code }) => ['40001', '40P01', 'ER_LOCK_DEADLOCK', 'ER_CHECKREAD'].includes(code);

const pool = isPostgres
  ? new (await import('pg')).Pool({ connectionString: url })
      .on('error', ignore)
      .on('connect', (client) => client.on('error', ignore))
  : (await import('mysql2/promise')).createPool(url);

async function send(client, sql, values) {
  if (!isPostgres) {
    const [result] = await client.query(sql, values);
    return Object.assign(result, { count: result.affectedRows });
  }
  let n = 0;
  const { rows, rowCount } = await client.query(
    sql.replaceAll('?', () => `$${++n}`),
    values,
  );
  return Object.assign(rows, { count: rowCount });
}

export const query = (sql, ...values) => send(pool, sql, values);

async function session(work) {
  const client = await (isPostgres ? pool.connect() : pool.getConnection());
  try {
    return await work((sql, ...values) => send(client, sql, values));
  } finally {
    client.release();
  }
}

/** Repeats the work after a deadlock or a failure to serialize. */
export function transaction(work, isolation) {
  return session(async (sql) => {
    for (let attempt = 1; ; attempt++)
      try {
        if (isolation && !isPostgres) await sql(`SET TRANSACTION ISOLATION LEVEL ${isolation}`);
        await sql(isolation && isPostgres ? `BEGIN ISOLATION LEVEL ${isolation}` : 'BEGIN');
        await work(sql);
        return await sql('COMMIT');
      } catch (error) {
        await sql('ROLLBACK').catch(ignore);
        if (!isConflict(error) || attempt === MAX_ATTEMPTS) throw error;
      }
  });
}

export function withAdvisoryLock(id, work) {
  return session(async (sql) => {
    await sql(isPostgres ? 'SELECT pg_advisory_lock(?)' : 'SELECT GET_LOCK(?, 3600)', id);
    try {
      await work(sql);
    } finally {
      await sql(isPostgres ? 'SELECT pg_advisory_unlock(?)' : 'SELECT RELEASE_LOCK(?)', id);
    }
  });
}

export async function listen(channel, onNotification) {
  const client = await pool.connect();
  await client.on('notification', onNotification).query(`LISTEN ${channel}`);
}
