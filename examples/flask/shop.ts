// Finds a double charge in a Flask service: two transactions both look for an earlier charge before either inserts one.
//   pip install -r examples/flask/requirements.txt
//   npx capcheck run examples/flask/shop.ts
//   npx capcheck run examples/flask/shop.ts --variant fixed
import { command, defineTest, http, postgres, workloads } from 'capcheck';

const db = postgres({ schema: './schema.sql' });
const gunicorn = ['gunicorn', '--bind', '0.0.0.0:8000', '--threads', '4', 'shop:app'];
const env = { DATABASE_URL: 'postgres://postgres@db/postgres' };

export const buggy = defineTest({
  nodes: { db, api: command(gunicorn, { count: 2, env }) },
  workload: workloads.payments(),
  client: ({ pick }) => ({
    charge: ({ idempotencyKey, ...charge }) =>
      http.post(`http://${pick('api')}:8000/charges`, charge, { headers: { 'idempotency-key': idempotencyKey } }),
    listCharges: ({ account }) => http.get(`http://${pick('api')}:8000/accounts/${account}/charges`),
  }),
});
export default buggy;

export const fixed = defineTest({
  ...buggy.definition,
  nodes: { db, api: command(gunicorn, { count: 2, env: { ...env, LOCK_KEYS: '1' } }) },
});
